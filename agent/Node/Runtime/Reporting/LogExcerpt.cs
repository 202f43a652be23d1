using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>What a report gets of a log: the lines since a moment, as <see cref="Shareable"/> text of a bounded size.</summary>
internal sealed partial class LogExcerpt(DateTimeOffset since)
{
    /// <summary>In characters. If there are more, the newest are kept.</summary>
    internal const int Longest = 1 << 20;

    private const long LongestRead = 32 << 20;

    private readonly Queue<string> _lines = new();
    private int _length;
    private bool _isCut;
    private bool _isRecent;

    /// <summary>The last line without its counters, and how often it has been repeated since, and until when.</summary>
    private (string Shape, int Count, string Until) _repeated = ("", 0, "");

    /// <summary>Also reads the earlier file of a rotated log.</summary>
    public static ReportFile Of(string path, DateTimeOffset since)
    {
        var excerpt = new LogExcerpt(since);
        string? missing = File.Exists(path) ? null : "there is no such file";
        try
        {
            foreach (var file in new[] { $"{path}.1", path }.Select(name => new FileInfo(name)))
            {
                if (file.Exists && file.LastWriteTimeUtc >= since)
                {
                    excerpt.Read(file);
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            missing = $"it cannot be read: {Shareable.Line(e.Message)}";
        }

        excerpt.EndRepetition();
        return new ReportFile(Path.GetFileName(path), string.Concat(excerpt._lines))
        {
            Missing = missing ?? (excerpt._isCut ? "it is too long, so only its newest lines are kept" : null),
        };
    }

    private void Read(FileInfo file)
    {
        using var stream = file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        stream.Position = Math.Max(0, stream.Length - LongestRead);
        var mayLackBeginning = stream.Position > 0;
        using var reader = new StreamReader(stream);
        while (reader.ReadLine() is { } line)
        {
            if (Stamp().Match(line) is { Success: true } stamp
                && DateTimeOffset.TryParse(stamp.ValueSpan, CultureInfo.InvariantCulture, out var at))
            {
                _isRecent = at >= since;
                _isCut |= mayLackBeginning && _isRecent;
                mayLackBeginning = false;
                Add(stamp.Value, line[stamp.Length..]);
            }
            else
            {
                Add("", CrashLine().IsMatch(line) ? line : "…");
            }
        }
    }

    private void Add(string stamp, string text)
    {
        if (!_isRecent)
        {
            return;
        }

        var shown = Shareable.Line(Note().Match(text) is { Success: true } note ? $"{note.Value} …" : text);
        var shape = Counters().Replace(shown, "");
        if (shape == _repeated.Shape)
        {
            _repeated = (shape, _repeated.Count + 1, stamp);
            return;
        }

        EndRepetition();
        _repeated = (shape, 0, "");
        Keep(stamp + shown);
    }

    private void EndRepetition()
    {
        if (_repeated.Count > 0)
        {
            Keep($"{_repeated.Until} ({_repeated.Count} more like the line before)".TrimStart());
        }
    }

    private void Keep(string line)
    {
        _lines.Enqueue($"{line}\n");
        _length += line.Length + 1;
        while (_length > Longest)
        {
            _length -= _lines.Dequeue().Length;
            _isCut = true;
        }
    }

    [GeneratedRegex(@"\A[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]{8,15}(Z|[+-][0-9]{2}:[0-9]{2})(?= )")]
    private static partial Regex Stamp();

    // Of lines without a time only these are kept: the others may be the rest of a statement, or a record as InnoDB prints it.
    [GeneratedRegex(@"\A( ?#[0-9]+ 0x[0-9a-f]+ |/\S+\(.*\) \[0x[0-9a-f]+\]\z|   at [\w.<>`|+]+[(\[]|[\w.]+Exception\z)")]
    private static partial Regex CrashLine();

    // mysqld's notes, which it logs only on request, print statements without any marks.
    [GeneratedRegex(@"\A [0-9]+ \[Note\] \[MY-[0-9]+\] \[\w+\]")]
    private static partial Regex Note();

    // mysqld's thread, and the attempt of a receiver.
    [GeneratedRegex(@"\A [0-9]+ |attempt [0-9]+")]
    private static partial Regex Counters();
}
