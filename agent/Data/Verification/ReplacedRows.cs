using System.IO.Compression;
using System.Text;
using MySqlHa.Linux;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>
/// The rows that a repair replaces, as SQL in the node's archive. They may be the right ones, if the leader changed before the difference
/// was found. Each statement is a gzip member of its own, and is on the disk before its rows are deleted.
/// </summary>
internal sealed class ReplacedRows(string archive)
{
    /// <summary>Null: no row was replaced.</summary>
    public string? Path { get; private set; }

    public async Task SaveAsync(string statement)
    {
        if (Path is null)
        {
            SecretFile.CreateDirectory(archive);
            var time = FormattableString.Invariant($"{DateTime.UtcNow:yyyyMMdd'T'HHmmss.fff'Z'}");
            Path = System.IO.Path.Combine(archive, $"{time}-replaced-rows.sql.gz");
            SecretFile.Write(Path, "");
            DurableDirectory.Sync(archive);
            statement =
                $"SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = '{TableReader.SqlMode}',"
                    + $" foreign_key_checks = 0;\n{statement}";
        }

        await using var file = new FileStream(Path, FileMode.Append);
        await using (var member = new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true))
        {
            await member.WriteAsync(Encoding.UTF8.GetBytes($"{statement};\n"));
        }

        file.Flush(flushToDisk: true);
    }
}
