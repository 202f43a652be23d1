using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <summary>What the beginning of a file creates, needs and includes.</summary>
internal sealed class FileOutline
{
    /// <summary>Only so much is read, so that ordering the files does not cost a pass over all rows.</summary>
    private const int Length = 4 << 20;

    /// <summary>The server's limit is not known yet. This is the default of max_allowed_packet.</summary>
    private const int LongestStatement = 16 * Length;

    private readonly HashSet<string> _creates = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _needs = new(StringComparer.OrdinalIgnoreCase);

    public FileOutline(DumpFile file)
    {
        File = file;
        try
        {
            using var text = file.Unpack().Text;
            var reader = new DumpReader(text, file, LongestStatement, int.MaxValue);
            var read = 0;
            while (read < Length && reader.Next(default) is { } statement)
            {
                See(statement);
                read += statement.Text.Length + 1;
            }
        }
        catch (ImportException)
        {
            // The check of the file reports it.
        }
    }

    public DumpFile File { get; }

    public List<string> Includes { get; } = [];

    /// <summary>Keeps the order, except that a file waits for the first one that creates a table which it needs.</summary>
    public static List<DumpFile> InOrder(List<FileOutline> left)
    {
        var missing = left.SelectMany(outline => outline._creates)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        var ordered = new List<DumpFile>();
        while (left.Count > 0)
        {
            var next = left.Find(outline => !missing.Overlaps(outline._needs)) ?? left[0];
            missing.ExceptWith(next._creates);
            ordered.Add(next.File);
            _ = left.Remove(next);
        }

        return ordered;
    }

    private void See(Statement statement)
    {
        if (statement.Includes is { } path)
        {
            Includes.Add(path);
        }

        var t = new SqlTokens(statement.Text, default, withRows: false);
        var ddl = TableStatement.Read("", t);
        var table = (ddl?.Table ?? LoggedStatement.WrittenTable("", t))?.Name;
        if (table is not null && t[0] != "DROP" && !_creates.Contains(table))
        {
            var tables = ddl?.Verb == "CREATE TABLE" ? _creates : _needs;
            _ = tables.Add(table);
        }
    }
}
