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

    /// <summary>The last of the three lines with which a server begins its part of the log.</summary>
    private const string Titles = "Time                 Id Command    Argument";

    /// <summary>The newest entries of clients in the file and in its rotated predecessor, newest first.</summary>
    /// <param name="since">Only statements that ran at some moment from then to <paramref name="until"/>; null: no limit.</param>
    public static (List<SlowStatement> Entries, bool More) Newest(
        string path, int most, DateTimeOffset? since = null, DateTimeOffset? until = null)
    {
        bool IsOutside(SlowStatement entry) => entry.At < since || (entry.At - until)?.TotalMilliseconds > entry.Milliseconds;
        var found = new List<SlowStatement>();
        string[] names = [path, $"{path}.1"];
        foreach (var name in names.Where(n => new FileInfo(n) is { Exists: true, Length: > 0 }))
        {
            const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;
            using var file = new FileStream(name, FileMode.Open, FileAccess.Read, Shared);
            var skipped = file.Seek(Math.Max(0, file.Length - LongestTail), SeekOrigin.Begin);
            using var text = new StreamReader(file, Encoding.UTF8, detectEncodingFromByteOrderMarks: false, 1 << 16);
            found.AddRange(Read(text).Where(entry => IsOfClient(entry) && !IsOutside(entry)).TakeLast(most + 1).Reverse());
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
        var ahead = new List<string>();
        var text = new StringBuilder();
        SlowStatement? entry = null;
        string? schema = null;
        var inText = false;
        while (true)
        {
            while (ahead.Count < 3 && ReadLine(log) is { } read)
            {
                ahead.Add(read);
            }

            var next = HeaderOf(ahead);
            if (next is not null || ahead is [] or [_, _, Titles])
            {
                if (entry is not null && text.Length > 0)
                {
                    var statement = Cut(text.ToString(0, text.Length - 1));
                    yield return entry with { Schema = schema, Text = statement };
                }

                if (ahead is [])
                {
                    yield break;
                }

                entry = next;
                schema = next is null ? null : schema;
                inText = false;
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

    private static bool IsOfClient(SlowStatement entry) =>
        !entry.Account.StartsWith("mysqlha_", StringComparison.Ordinal);

    private static string Cut(string text)
    {
        if (text.Length <= LongestText)
        {
            return text;
        }

        var wouldSplitPair = char.IsLowSurrogate(text[LongestText - 1]);
        var kept = LongestText - (wouldSplitPair ? 2 : 1);
        return string.Concat(text.AsSpan(0, kept), "…");
    }

    private static string? ReadLine(TextReader log)
    {
        var line = new StringBuilder();
        for (var c = log.Read(); c >= 0; c = log.Read())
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
        if (lines is not [['#', ..], _, _])
        {
            return null;
        }

        var culture = CultureInfo.InvariantCulture;
        var header = Header().Match(string.Join('\n', lines));
        var found = header.Groups;
        if (!header.Success || !DateTimeOffset.TryParse(found["at"].ValueSpan, culture, out var at))
        {
            return null;
        }

        long Count(string name) => long.Parse(found[name].ValueSpan, culture);
        double Milliseconds(string name) =>
            (double)(decimal.Parse(found[name].ValueSpan, culture) * 1000);

        var host = found["ip"].Length > 0 ? found["ip"] : found["host"];
        return new SlowStatement(
            at, $"{found["user"]}@{host}", Count("id"), null,
            Milliseconds("time"), Milliseconds("lock"), Count("examined"), Count("sent"), "");
    }

    [GeneratedRegex(@"\A# Time: (?<at>\S+)\n# User@Host: [^\[\n]*\[(?<user>.*)\] @ (?<host>\S*) \[(?<ip>\S*)\] +Id: +(?<id>[0-9]{1,18})\n"
        + @"# Query_time: (?<time>[0-9]{1,18}\.[0-9]{6}) +Lock_time: (?<lock>[0-9]{1,18}\.[0-9]{6})"
        + " +Rows_sent: (?<sent>[0-9]{1,18}) +Rows_examined: (?<examined>[0-9]{1,18})")]
    private static partial Regex Header();
}
