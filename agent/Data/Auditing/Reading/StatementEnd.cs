using System.Text;
using MySqlHa.SqlText;

namespace MySqlHa.Auditing;

/// <summary>
/// Where a statement of the general log ends. The server logs only statements that it could parse, and the head of an entry is no valid
/// SQL. So a head is real exactly if it is outside of quotes and comments. That depends on the session's sql_mode and character set, which
/// the log does not show. If the possible ones disagree, the earliest end counts, so that no other session's entry is swallowed.
/// </summary>
/// <param name="PlainLength">The beginning that all possible dialects read like the default one.</param>
/// <param name="IsDoubtful">The entries after it may be more of its text.</param>
/// <param name="Imitates">It has lines that look like entries.</param>
internal readonly record struct StatementEnd(int PlainLength, bool IsDoubtful, bool Imitates)
{
    /// <summary>A client chooses its character set at the login. In the last three, a character may end with a backslash.</summary>
    private static readonly string[] CharacterSets = ["", "gbk", "big5", "sjis"];

    /// <summary>Extends the reader's entry to the end of the statement.</summary>
    public static StatementEnd Find(GeneralLogReader entry, SqlModes possible)
    {
        var first = entry.Text;
        var isAscii = Ascii.IsValid(first);
        if (!first.Contains((byte)'\\') && (isAscii || !first.Contains((byte)'`')))
        {
            var only = new QuoteScanner(new SqlDialect(CharacterSet: ""));
            only.Scan(first);
            if (only is { IsClosed: true, OddAt: null })
            {
                return new StatementEnd(first.Length, IsDoubtful: false, Imitates: false);
            }
        }

        var scanners = ScannersFor(possible);
        var imitates = false;
        while (true)
        {
            foreach (var scanner in scanners)
            {
                scanner.Scan(entry.Text);
            }

            if (scanners.Exists(scanner => scanner.IsClosed))
            {
                return Judge(entry.Text, scanners, imitates);
            }

            if (scanners.TrueForAll(scanner => scanner.IsInvalid) || !entry.Extend())
            {
                entry.Shorten();
                return new StatementEnd(CommonLength(entry.Text, scanners[0]), IsDoubtful: true, Imitates: false);
            }

            imitates = true;
        }
    }

    /// <summary>The first is the default dialect.</summary>
    private static List<QuoteScanner> ScannersFor(SqlModes possible)
    {
        List<SqlDialect> modes = [new(NoBackslashEscapes: false)];
        if (possible.HasFlag(SqlModes.NoBackslashEscapes))
        {
            modes.Add(new SqlDialect(NoBackslashEscapes: true));
        }

        if (possible.HasFlag(SqlModes.AnsiQuotes))
        {
            modes.Add(new SqlDialect(AnsiQuotes: true));
        }

        return [.. from mode in modes from set in CharacterSets select new QuoteScanner(mode with { CharacterSet = set })];
    }

    private static StatementEnd Judge(ReadOnlySpan<byte> text, List<QuoteScanner> scanners, bool imitates)
    {
        var usual = scanners[0];
        var valid = scanners.FindAll(scanner => !scanner.IsInvalid);
        var closed = valid.FindAll(scanner => scanner.IsClosed);
        var isDoubtful = closed.Count < valid.Count || closed.Exists(scanner => scanner.OddAt is not null);
        var isPlain = usual.IsClosed && !isDoubtful && closed.TrueForAll(scanner => scanner.Course == usual.Course);
        return new StatementEnd(isPlain ? text.Length : CommonLength(text, usual), isDoubtful, imitates);
    }

    private static int CommonLength(ReadOnlySpan<byte> text, QuoteScanner usual)
    {
        int[] ends = [text.IndexOf((byte)'\\'), text.IndexOfAnyInRange((byte)0x80, (byte)0xff), usual.OddAt ?? -1, text.Length];
        return ends.Where(end => end >= 0).Min();
    }
}
