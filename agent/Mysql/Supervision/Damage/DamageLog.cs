using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>Finds reports of damaged or missing files in mysqld's error log. Each line is read once. Thread-safe.</summary>
public sealed partial class DamageLog(string path)
{
    private const string Line = @"\A\S+ [0-9]+ (?<text>\[ERROR\] ";

    private readonly Lock _gate = new();
    private long _position = File.Exists(path) ? new FileInfo(path).Length : 0;

    /// <summary>Reads the lines since the last call.</summary>
    /// <param name="startFailed">mysqld ended during its start, so no client's statement can have caused a message.</param>
    /// <returns>The first report of damage, and whether mysqld missed the file of a table.</returns>
    public (string? Damage, bool MissesFile) ReadNew(bool startFailed)
    {
        lock (_gate)
        {
            if (new FileInfo(path) is not { Exists: true } log || log.Length == _position)
            {
                return default;
            }

            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            file.Position = _position > file.Length ? 0 : _position; // a file that shrank was replaced
            using var reader = new StreamReader(file);
            (string? Damage, bool MissesFile) found = default;
            while (reader.ReadLine() is { } line)
            {
                found = (found.Damage ?? In(line, startFailed), found.MissesFile || line.Contains("[MY-012351]", StringComparison.Ordinal));
            }

            _position = file.Position;
            return found;
        }
    }

    internal static string? In(string line, bool startFailed) =>
        (Certain().Match(line) is { Success: true } certain ? certain : startFailed ? AtStart().Match(line)
            : null) is { Success: true } found
            ? $"mysqld reports: {Quoted.Of(MysqlWords.OfLog(found.Groups["text"].Value))}"
            : null;

    // The patterns begin with the line, because other messages quote clients' statements and names. A page of zeros passes InnoDB's
    // checksum, and fails an assertion about the links between pages or about their records.
    [GeneratedRegex(Line + @"(?:\[MY-(?:011906|011899|012153)\] |\[MY-[0-9]+\] \[InnoDB\] (?:\[FATAL\] )?(?:Database page corruption"
        + "|Apparent corruption|Corruption (?:of|in) |Probable data corruption|Flagged corruption|Compressed page checksum mismatch"
        + "|Space id and page no stored in the page|Assertion failure: (?:btr0pcur|btr0btr|fut0lst|page0|rem0))).{0,160})")]
    private static partial Regex Certain();

    // InnoDB's error 71 is a missing file. The two codes are those of a binary log that cannot be opened or recovered.
    [GeneratedRegex(Line + @"(?:\[MY-(?:010958|010041)\] |\[MY-[0-9]+\] \[InnoDB\] (?=.*(?:[Cc]orrupt|OS error:? 71\b|Checksum mismatch"
        + "|consists of zero bytes|Missing redo log|is missing|No valid checkpoint))).{0,160})")]
    private static partial Regex AtStart();
}
