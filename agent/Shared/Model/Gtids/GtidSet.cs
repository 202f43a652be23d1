using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>
/// A set of global transaction identifiers, as MySQL writes them:
/// <c>uuid:1-5:7, uuid:tag:1-3</c> (tags since 8.3). Immutable; always in canonical form
/// (sources in order, intervals in order, touching intervals joined), so equal sets have equal text.
/// </summary>
[JsonConverter(typeof(GtidSetJsonConverter))]
public sealed class GtidSet : IEquatable<GtidSet>
{
    public static readonly GtidSet Empty = new([]);

    // Sorted by name. Arrays, because sets are small, and are united and compared in every step of a node.
    private readonly Source[] _sources;
    private string? _text;

    private GtidSet(Source[] sources) => _sources = sources;

    public bool IsEmpty => _sources.Length == 0;

    /// <summary>The highest transaction number that MySQL uses.</summary>
    public const long LastNumber = long.MaxValue - 1;

    /// <summary>How many transactions the set contains; <see cref="long.MaxValue"/> if there are more.</summary>
    public long Count
    {
        get
        {
            var count = 0UL; // one source's count fits into a long, but the sum of two may not
            foreach (var source in _sources)
            {
                foreach (var (first, last) in source.Intervals)
                {
                    count = Math.Min(long.MaxValue, count + (ulong)(last - first + 1));
                }
            }

            return (long)count;
        }
    }

    /// <summary>One transaction.</summary>
    public static GtidSet Of(string source, long number) => Of(source, number, number);

    /// <summary>Transactions first..last (both included, from 1) of one source ("uuid" or "uuid:tag").</summary>
    public static GtidSet Of(string source, long first, long last) => Of(source, [new GtidInterval(first, last)]);

    /// <summary>
    /// The set of these intervals of one source, in any order; empty if there are none. Throws <see cref="ArgumentOutOfRangeException"/> if
    /// an interval is not within 1 to <see cref="LastNumber"/>.
    /// </summary>
    public static GtidSet Of(string source, IReadOnlyCollection<GtidInterval> intervals)
    {
        foreach (var (first, last) in intervals)
        {
            if (!IsInterval(first, last))
            {
                throw new ArgumentOutOfRangeException(nameof(intervals), $"{first}-{last} is not a valid interval of transactions");
            }
        }

        return intervals.Count == 0 ? Empty : new GtidSet([new Source(source.ToLowerInvariant(), Joined([.. intervals]))]);
    }

    /// <summary>
    /// Reads MySQL's text, line breaks and blanks allowed. Throws <see cref="FormatException"/> naming the part that is wrong.
    /// </summary>
    public static GtidSet Parse(string text) => Of(GtidText.Read(text));

    /// <summary>All intervals of many sources at once ("uuid" or "uuid:tag", lower case), each in any order.</summary>
    public static GtidSet Of(SortedDictionary<string, List<GtidInterval>> sources) =>
        new([.. sources.Where(s => s.Value.Count > 0).Select(s => new Source(s.Key, Joined([.. s.Value])))]);

    /// <summary>Whether every transaction of the other set is in this one.</summary>
    public bool Contains(GtidSet other)
    {
        if (ReferenceEquals(this, other))
        {
            return true;
        }

        foreach (var (name, intervals) in other._sources)
        {
            if (!Cover(IntervalsOf(name), intervals))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The last number of a source; 0: it has none. Null: there is a gap, which a later transaction would fill.</summary>
    public long? UnbrokenEnd(string source) => IntervalsOf(source) switch
    {
        [] => 0,
        [(1, var last)] => last,
        _ => null,
    };

    /// <summary>Whether one transaction is in the set. Fast enough to check many.</summary>
    public bool Contains(string source, long number)
    {
        var intervals = IntervalsOf(source);
        var (low, high) = (0, intervals.Length - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var (first, last) = intervals[middle];
            if (number >= first && number <= last)
            {
                return true;
            }

            (low, high) = number < first ? (low, middle - 1) : (middle + 1, high);
        }

        return false;
    }

    public GtidSet Union(GtidSet other)
    {
        if (other.IsEmpty || Contains(other))
        {
            return this;
        }

        if (IsEmpty)
        {
            return other;
        }

        var sources = new List<Source>(_sources.Length + other._sources.Length);
        var (mine, theirs) = (0, 0);
        while (mine < _sources.Length || theirs < other._sources.Length)
        {
            var order = mine == _sources.Length ? 1
                : theirs == other._sources.Length ? -1
                : string.CompareOrdinal(_sources[mine].Name, other._sources[theirs].Name);
            sources.Add(order < 0 ? _sources[mine]
                : order > 0 ? other._sources[theirs]
                : new Source(_sources[mine].Name, Joined([.. _sources[mine].Intervals, .. other._sources[theirs].Intervals])));
            mine += order <= 0 ? 1 : 0;
            theirs += order >= 0 ? 1 : 0;
        }

        return new GtidSet([.. sources]);
    }

    /// <summary>The transactions of this set that the other one lacks.</summary>
    public GtidSet Minus(GtidSet other)
    {
        if (IsEmpty || other.Contains(this))
        {
            return Empty;
        }

        var sources = new List<Source>(_sources.Length);
        foreach (var source in _sources)
        {
            var theirs = other.IntervalsOf(source.Name);
            var rest = theirs.Length > 0 ? Without(source.Intervals, theirs) : source.Intervals;
            if (rest.Length > 0)
            {
                sources.Add(source with { Intervals = rest });
            }
        }

        return new GtidSet([.. sources]);
    }

    /// <summary>This set without the transactions of one server, tagged ones included.</summary>
    public GtidSet WithoutServer(string serverUuid)
    {
        var uuid = serverUuid.ToLowerInvariant();
        return new GtidSet([.. _sources.Where(s => s.Name != uuid && !s.Name.StartsWith(uuid + ":", StringComparison.Ordinal))]);
    }

    /// <summary>The transactions of one server alone, tagged ones included.</summary>
    public GtidSet OnlyServer(string serverUuid) => Minus(WithoutServer(serverUuid));

    /// <summary>The intersection of both sets.</summary>
    public GtidSet Common(GtidSet other) => Minus(Minus(other));

    /// <summary>One transaction after another, each source in the order of its numbers.</summary>
    public IEnumerable<(string Source, long Number)> Each()
    {
        foreach (var source in _sources)
        {
            foreach (var (first, last) in source.Intervals)
            {
                for (var number = first; number <= last; number++)
                {
                    yield return (source.Name, number);
                }
            }
        }
    }

    public IEnumerable<(string Source, GtidInterval Interval)> Intervals() =>
        _sources.SelectMany(source => source.Intervals.Select(interval => (source.Name, interval)));

    public bool Equals(GtidSet? other)
    {
        if (other is null || ReferenceEquals(this, other) || _sources.Length != other._sources.Length)
        {
            return ReferenceEquals(this, other);
        }

        for (var i = 0; i < _sources.Length; i++)
        {
            var mine = _sources[i];
            var theirs = other._sources[i];
            if (mine.Name != theirs.Name || !mine.Intervals.AsSpan().SequenceEqual(theirs.Intervals))
            {
                return false;
            }
        }

        return true;
    }

    public override bool Equals(object? obj) => Equals(obj as GtidSet);

    public override int GetHashCode() => string.GetHashCode(ToString(), StringComparison.Ordinal);

    public override string ToString() => _text ??= Text();

    private string Text()
    {
        var text = new StringBuilder();
        foreach (var (source, intervals) in _sources)
        {
            _ = text.Append(text.Length > 0 ? "," : "").Append(source);
            foreach (var (first, last) in intervals)
            {
                _ = text.Append(CultureInfo.InvariantCulture, $":{first}");
                _ = last > first ? text.Append(CultureInfo.InvariantCulture, $"-{last}") : text;
            }
        }

        return text.ToString();
    }

    // One more than the highest number still fits into a long, which joining and dividing intervals relies on.
    public static bool IsInterval(long first, long last) => first >= 1 && last >= first && last <= LastNumber;

    private GtidInterval[] IntervalsOf(string source)
    {
        var (low, high) = (0, _sources.Length - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var order = string.CompareOrdinal(source, _sources[middle].Name);
            if (order == 0)
            {
                return _sources[middle].Intervals;
            }

            (low, high) = order < 0 ? (low, middle - 1) : (middle + 1, high);
        }

        return [];
    }

    /// <summary>Sorted, with adjacent intervals joined.</summary>
    private static GtidInterval[] Joined(List<GtidInterval> intervals)
    {
        if (!IsSorted(intervals))
        {
            intervals.Sort(static (a, b) => a.First.CompareTo(b.First));
        }

        var joined = 0;
        for (var i = 1; i < intervals.Count; i++)
        {
            var last = intervals[joined];
            var next = intervals[i];
            if (next.First <= last.Last + 1)
            {
                intervals[joined] = last with { Last = Math.Max(last.Last, next.Last) };
            }
            else
            {
                intervals[++joined] = next;
            }
        }

        return [.. intervals[..(joined + 1)]];
    }

    /// <summary>MySQL writes intervals sorted, so usually there is nothing to do.</summary>
    private static bool IsSorted(List<GtidInterval> intervals)
    {
        for (var i = 1; i < intervals.Count; i++)
        {
            if (intervals[i].First < intervals[i - 1].First)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether each of their intervals lies within one of mine. Mine are never adjacent.</summary>
    private static bool Cover(GtidInterval[] mine, GtidInterval[] theirs)
    {
        var i = 0;
        foreach (var (first, last) in theirs)
        {
            while (i < mine.Length && mine[i].Last < first)
            {
                i++;
            }

            if (i == mine.Length || mine[i].First > first || mine[i].Last < last)
            {
                return false;
            }
        }

        return true;
    }

    private static GtidInterval[] Without(GtidInterval[] mine, GtidInterval[] theirs)
    {
        var rest = new List<GtidInterval>(mine.Length + theirs.Length);
        var i = 0;
        foreach (var interval in mine)
        {
            var first = interval.First;
            while (i < theirs.Length && theirs[i].Last < first)
            {
                i++;
            }

            for (var gap = i; gap < theirs.Length && theirs[gap].First <= interval.Last; gap++)
            {
                if (theirs[gap].First > first)
                {
                    rest.Add(new GtidInterval(first, theirs[gap].First - 1));
                }

                first = theirs[gap].Last + 1;
            }

            if (first <= interval.Last)
            {
                rest.Add(new GtidInterval(first, interval.Last));
            }
        }

        return [.. rest];
    }

    /// <param name="Name">"uuid" or "uuid:tag", lower case.</param>
    /// <param name="Intervals">At least one, sorted and not adjacent. Never modified.</param>
    private readonly record struct Source(string Name, GtidInterval[] Intervals);
}

/// <summary>Transactions <paramref name="First"/>..<paramref name="Last"/>, both included.</summary>
public readonly record struct GtidInterval(long First, long Last);

/// <summary>A GTID set as its MySQL text.</summary>
public sealed class GtidSetJsonConverter : JsonConverter<GtidSet>
{
    public override GtidSet Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        try
        {
            return GtidSet.Parse(reader.GetString() ?? "");
        }
        catch (FormatException e)
        {
            throw new JsonException(e.Message, e);
        }
    }

    public override void Write(Utf8JsonWriter writer, GtidSet value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
