using System.Text;
using System.Text.Unicode;

namespace MySqlHa.Importing;

/// <summary>Reads a short script of SQL into memory, as the client mysql would split it.</summary>
public static class SqlScript
{
    private const int MaxBytes = 16 << 20;

    /// <summary>Comments with code stay for the server to judge.</summary>
    private const int AnyVersion = int.MaxValue;

    /// <summary>Returns at least one statement, each with its file and line. Throws <see cref="ImportException"/>.</summary>
    public static List<(string Place, string Sql)> Read(string path)
    {
        var file = new DumpFile(Path.GetFileName(path), 0, () => File.OpenRead(path));
        using var text = new MemoryStream(TextOf(file));
        var reader = new DumpReader(text, file, MaxBytes, AnyVersion) { Kind = "script" };
        var statements = new List<(string, string)>();
        while (reader.Next(default) is { } statement)
        {
            if (statement.Includes is not null)
            {
                throw new ImportException(statement.Place, "a script cannot include another one; put its statements here");
            }

            if (!statement.IsComment && !statement.Text.IsEmpty)
            {
                statements.Add(($"{statement.Place}", Encoding.UTF8.GetString(statement.Text.Span)));
            }
        }

        return statements.Count > 0
            ? statements
            : throw new ImportException(new Place(file.Name), "it has no statement; check its name and its content");
    }

    private static byte[] TextOf(DumpFile file)
    {
        var whole = new Place(file.Name);
        var bytes = new byte[MaxBytes + 1];
        try
        {
            using var stream = file.Unpack().Text;
            bytes = bytes[..stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
        }
        catch (Exception e) when (DumpFile.IsUnreadable(e))
        {
            throw DumpFile.Unreadable(whole, e);
        }

        var wrong = bytes.AsSpan() switch
        {
            { Length: > MaxBytes } => $"it is longer than {MaxBytes >> 20} MiB; pass a shorter script",
            var all when !Utf8.IsValid(all) => "it is neither UTF-8 nor UTF-16; save it as UTF-8",
            var all when all.Count((byte)'\r') > all.Count("\r\n"u8) =>
                "a line ends with CR alone, so a comment would hide the lines that follow; use LF or CRLF",
            _ => null,
        };
        return wrong is null ? bytes : throw new ImportException(whole, wrong);
    }
}
