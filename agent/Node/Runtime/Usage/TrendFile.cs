using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// The newest points of a series, in memory and in a file with one line of JSON for each. Lines are appended without a sync, so a power
/// failure may cost the last ones. One thread changes it; any may read <see cref="Points"/>.
/// </summary>
/// <param name="capacity">Points are dropped by number and not by age, so that a wrong clock does not delete them all.</param>
internal sealed class TrendFile(string path, int capacity)
{
    private int _lines;
    private int _unsaved;

    public ImmutableArray<Trend> Points { get; private set; } = [];

    /// <summary>Skips damaged lines.</summary>
    public void Load()
    {
        var lines = File.Exists(path) ? File.ReadLines(path).Select(Parse).ToList() : [];
        Points = [.. lines.OfType<Trend>().TakeLast(capacity)];
        _lines = lines.Count;
    }

    public void Add(Trend point)
    {
        Points = [.. Points.TakeLast(capacity - 1), point];
        _unsaved++;
    }

    /// <summary>If it throws, the next call writes what is missing.</summary>
    public void Save()
    {
        if (_unsaved == 0)
        {
            return;
        }

        if (_lines + _unsaved > capacity * 3 / 2 || !File.Exists(path))
        {
            DurableFile.WriteAtomically(path, Lines(Points), DurableFile.Private);
            _lines = Points.Length;
        }
        else
        {
            File.AppendAllBytes(path, Lines(Points.TakeLast(_unsaved)));
            _lines += _unsaved;
        }

        _unsaved = 0;
    }

    /// <summary>The line break comes first, so that a torn line does not spoil the next one.</summary>
    private static byte[] Lines(IEnumerable<Trend> points) =>
        Encoding.UTF8.GetBytes(string.Concat(points.Select(p => "\n" + JsonSerializer.Serialize(p, ViewJson.Default.Trend))));

    private static Trend? Parse(string line)
    {
        try
        {
            // Damage can turn a digit into an exponent, and an infinite number could not be written again.
            return line.Length > 0 && JsonSerializer.Deserialize(line, ViewJson.Default.Trend) is { } p
                && new[] { p.Writes, p.LagSeconds, p.DiskUsed, p.Clients, p.Reads, p.Cpu, p.FollowerCpu }.All(v => double.IsFinite(v ?? 0))
                ? p : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
