using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>Reads MySQL's slow query log, with memory that depends neither on the file's size nor on that of its statements.</summary>
internal static partial class SlowLogFile
{
    public const int LongestText = 2_000;

    /// <summary>Only this many bytes at the end of a file are read.</summary>
    private const long LongestTail = 64 << 20;

    /// <summary>The newest entries of clients in the file and in its rotated predecessor, newest first.</summary>
    public static (List<SlowStatement> Entries, bool More) Newest(string path, int most)
    {
        var found = new List<SlowStatement>();
        foreach (var name in new[] { path, $"{path}.1" }.Where(n => new FileInfo(n) is { Exists: true, Length: > 0 }))
        {
            using var file = new FileStream(name, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var skipped = file.Seek(Math.Max(0, file.Length - LongestTail), SeekOrigin.Begin);
            using var text = new StreamReader(file, Encoding.UTF8, detectEncodingFromByteOrderMarks: false, 1 << 16);
            found.AddRange(Read(text).Where(e => !e.Account.StartsWith("mysqlha_", StringComparison.Ordinal)).TakeLast(most + 1).Reverse());
            if (found.Count > most || skipped > 0)
            {
                return ([.. found.Take(most)], true);
            }
        }

        return (found, false);
    }

    /// <summary>The log does not escape statements, so an entry ends only where a complete header of three lines begins.</summary>
    public static IEnumerable<SlowStatement> Read(TextReader log)
    {
        var (ahead, text) = (new List<string>(), new StringBuilder());
        var (entry, schema, inText) = (default(SlowStatement), default(string), false);
        while (true)
        {
            while (ahead.Count < 3 && ReadLine(log) is { } read)
            {
                ahead.Add(read);
            }

            var next = HeaderOf(ahead);
            if (next is not null || ahead is [] or [_, _, "Time                 Id Command    Argument"])
            {
                if (entry is not null && text.Length > 0)
                {
                    yield return entry with { Schema = schema, Text = Cut(text.ToString(0, text.Length - 1)) };
                }

                if (ahead is [])
                {
                    yield break;
                }

                (entry, schema, inText) = (next, next is null ? null : schema, false);
                _ = text.Clear();
                ahead.Clear();
                continue;
            }

            var line = ahead[0];
            ahead.RemoveAt(0);
            if (!inText)
            {
                schema = line is ['u', 's', 'e', ' ', .. var name, ';'] ? name : schema;
                inText = line.StartsWith("SET ", StringComparison.Ordinal); // the timestamp
            }
            else if (text.Length <= LongestText + 1)
            {
                _ = text.Append(line).Append('\n');
            }
        }
    }

    private static string Cut(string text) => text.Length <= LongestText ? text
        : string.Concat(text.AsSpan(0, LongestText - (char.IsLowSurrogate(text[LongestText - 1]) ? 2 : 1)), "…");

    private static string? ReadLine(TextReader log)
    {
        var line = new StringBuilder();
        for (int c; (c = log.Read()) >= 0;)
        {
            if (c == '\n')
            {
                return line.ToString();
            }

            if (line.Length <= LongestText)
            {
                _ = line.Append((char)c);
            }
        }

        return null; // mysqld has not finished this line
    }

    private static SlowStatement? HeaderOf(List<string> lines)
    {
        if (lines is not [['#', ..], _, _] || Header().Match(string.Join('\n', lines)) is not { Success: true, Groups: var found }
            || !DateTimeOffset.TryParse(found["at"].ValueSpan, CultureInfo.InvariantCulture, out var at))
        {
            return null;
        }

        decimal Number(string name) => decimal.Parse(found[name].ValueSpan, CultureInfo.InvariantCulture);
        return new SlowStatement(
            at, $"{found["user"]}@{found[found["ip"].Length > 0 ? "ip" : "host"]}", (long)Number("id"), null,
            (double)(Number("time") * 1000), (double)(Number("lock") * 1000), (long)Number("examined"), (long)Number("sent"), "");
    }

    [GeneratedRegex(@"\A# Time: (?<at>\S+)\n# User@Host: [^\[\n]*\[(?<user>.*)\] @ (?<host>\S*) \[(?<ip>\S*)\] +Id: +(?<id>[0-9]{1,18})\n"
        + @"# Query_time: (?<time>[0-9]{1,18}\.[0-9]{6}) +Lock_time: (?<lock>[0-9]{1,18}\.[0-9]{6})"
        + " +Rows_sent: (?<sent>[0-9]{1,18}) +Rows_examined: (?<examined>[0-9]{1,18})")]
    private static partial Regex Header();
}
