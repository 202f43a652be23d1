using System.Globalization;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// The slices of all nodes, in a file of <see cref="JsonLines"/> for each node and hour. It takes a node's slices only in the order of
/// their numbers, so the newest number says what it lacks. Nothing is synced: the other nodes have copies. Thread-safe.
/// </summary>
/// <param name="mostBytes">Beyond that, the oldest hours are deleted.</param>
internal sealed class HistoryStore(string directory, long mostBytes = HistoryStore.MostBytes)
{
    public const long MostBytes = 256 << 20;

    /// <summary>Hours are dropped by number and not by age, so that a wrong clock does not delete them all.</summary>
    private static readonly int MostHours = (int)PastLoad.Kept.TotalHours + 1;

    /// <summary>So many slices of each node stay in memory, for the regular copies.</summary>
    private const int InMemory = 4;

    private readonly Lock _lock = new();

    private Dictionary<NodeId, Series> Nodes => field ??= Load();

    public IReadOnlyList<SliceMark> Marks()
    {
        lock (_lock)
        {
            return [.. Nodes.Select(node => new SliceMark(node.Key, node.Value.Newest))];
        }
    }

    /// <summary>The end of the node's newest slice; null: there is none.</summary>
    public DateTimeOffset? EndOf(NodeId node)
    {
        lock (_lock)
        {
            return Nodes.GetValueOrDefault(node)?.Recent.LastOrDefault()?.Until;
        }
    }

    /// <summary>Adds a slice of this node. The clock is part of its number, so a node that has lost files uses no number again.</summary>
    public void AddOwn(NodeId self, DateTimeOffset from, DateTimeOffset until, HistorySlice slice)
    {
        var content = slice.Pack();
        lock (_lock)
        {
            var number = Math.Max((Nodes.GetValueOrDefault(self)?.Newest ?? 0) + 1, until.ToUnixTimeMilliseconds());
            Add([new PackedSlice(self, number, from, until, content)]);
        }
    }

    /// <summary>Ignores slices that are not newer than those of their node.</summary>
    public void Add(IEnumerable<PackedSlice> slices)
    {
        lock (_lock)
        {
            foreach (var slice in slices)
            {
                var series = Nodes.GetValueOrDefault(slice.Node) ?? (Nodes[slice.Node] = new Series());
                if (slice.Number > series.Newest)
                {
                    Append(series, slice);
                }
            }

            DropOldest();
        }
    }

    /// <summary>The slices that end in this span, those of each node in order.</summary>
    public IEnumerable<PackedSlice> Ending(DateTimeOffset since, DateTimeOffset until)
    {
        List<Hour> hours;
        lock (_lock)
        {
            hours = [.. Nodes.Values.SelectMany(series => series.Hours).Where(h => h.Number >= HourOf(since) && h.Number <= HourOf(until))];
        }

        return hours.SelectMany(Read).Where(slice => slice.Until >= since && slice.Until <= until);
    }

    /// <summary>What another node lacks, as far as it fits into about this many characters.</summary>
    /// <param name="first">The node whose slices come first.</param>
    public HistoryCopy After(IReadOnlyList<SliceMark> has, DateTimeOffset since, NodeId first, int room)
    {
        List<IEnumerable<PackedSlice>> lacking;
        lock (_lock)
        {
            lacking =
            [
                .. from node in Nodes
                   orderby node.Key != first
                   select After(node.Value, has.FirstOrDefault(mark => mark.Node == node.Key)?.Number ?? 0, since),
            ];
        }

        var slices = new List<PackedSlice>();
        foreach (var slice in lacking.SelectMany(ofNode => ofNode))
        {
            if (room <= 0)
            {
                return new HistoryCopy(slices, More: true);
            }

            slices.Add(slice);
            room -= slice.Content.Length;
        }

        return new HistoryCopy(slices, More: false);
    }

    /// <summary>The files are read later, without the lock.</summary>
    private static IEnumerable<PackedSlice> After(Series series, long number, DateTimeOffset since)
    {
        var begin = Math.Max(0, series.Hours.FindLastIndex(hour => hour.First <= number));
        var slices = series.Recent is [var oldest, ..] && oldest.Number <= number
            ? series.Recent.ToList()
            : series.Hours.Skip(begin).Where(hour => hour.Number >= HourOf(since)).ToList().SelectMany(Read);
        return slices.Where(slice => slice.Number > number);
    }

    private static long HourOf(DateTimeOffset time) => time.ToUnixTimeSeconds() / 3600;

    /// <summary>Damage to a line's head must not give its slice another node or hour, nor a number that hides all later ones.</summary>
    private static IEnumerable<PackedSlice> Read(Hour hour) =>
        JsonLines.Read(hour.Path, HistoryJson.Default.PackedSlice).OfType<PackedSlice>().Where(hour.MayHold);

    private void Append(Series series, PackedSlice slice)
    {
        var hour = series.Hours.LastOrDefault();
        if (hour?.MayHold(slice) != true)
        {
            var number = HourOf(slice.Until);
            var name = string.Create(CultureInfo.InvariantCulture, $"{slice.Node.Hex}.{slice.Number}.{number}.jsonl");
            hour = new Hour(Path.Combine(directory, name), slice.Node, slice.Number, number);
            series.Hours.Add(hour);
        }

        _ = Directory.CreateDirectory(directory, DurableFile.Private | UnixFileMode.UserExecute);
        var line = JsonLines.Of([slice], HistoryJson.Default.PackedSlice);
        File.AppendAllBytes(hour.Path, line);
        hour.Bytes += line.Length;
        series.Newest = slice.Number;
        series.Recent = [.. series.Recent.TakeLast(InMemory - 1), slice];
    }

    private void DropOldest()
    {
        var hours = Nodes.Values.SelectMany(series => series.Hours).GroupBy(hour => hour.Number).OrderBy(same => same.Key).ToList();
        var bytes = hours.Sum(same => same.Sum(hour => hour.Bytes));
        for (var dropped = 0; hours.Count - dropped > MostHours || bytes > mostBytes; dropped++)
        {
            foreach (var hour in hours[dropped])
            {
                File.Delete(hour.Path);
                _ = Nodes[hour.Node].Hours.Remove(hour);
                bytes -= hour.Bytes;
            }
        }
    }

    private Dictionary<NodeId, Series> Load()
    {
        var files = Directory.Exists(directory) ? new DirectoryInfo(directory).GetFiles("*.jsonl") : [];
        var nodes = new Dictionary<NodeId, Series>();
        foreach (var ofNode in files.Select(HourIn).OfType<Hour>().OrderBy(hour => hour.First).GroupBy(hour => hour.Node))
        {
            var recent = Read(ofNode.Last()).TakeLast(InMemory).ToList();
            var newest = recent.LastOrDefault()?.Number ?? ofNode.Last().First - 1;
            nodes[ofNode.Key] = new Series { Hours = [.. ofNode], Recent = recent, Newest = newest };
        }

        return nodes;
    }

    private static Hour? HourIn(FileInfo file) =>
        file.Name.Split('.') is [var node, var first, var hour, _]
        && NodeId.TryParse(node, out var id)
        && long.TryParse(first, CultureInfo.InvariantCulture, out var firstNumber)
        && long.TryParse(hour, CultureInfo.InvariantCulture, out var number)
            ? new Hour(file.FullName, id, firstNumber, number) { Bytes = file.Length }
            : null;

    private sealed class Series
    {
        /// <summary>In the order of their slices' numbers.</summary>
        public List<Hour> Hours { get; init; } = [];

        public List<PackedSlice> Recent { get; set; } = [];

        /// <summary>It stays when the node's last hour is dropped, so that this one is not fetched again.</summary>
        public long Newest { get; set; }
    }

    /// <param name="First">The number of its first slice.</param>
    /// <param name="Number">Hours since 1970.</param>
    private sealed record Hour(string Path, NodeId Node, long First, long Number)
    {
        public long Bytes { get; set; }

        public bool MayHold(PackedSlice slice) =>
            slice.Node == Node && HourOf(slice.Until) == Number && slice.Number >= First
            && slice.Number - First < TimeSpan.MillisecondsPerHour;
    }
}
