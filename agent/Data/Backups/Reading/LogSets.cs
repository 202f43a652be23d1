using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Computes which transactions the cluster had at each position of its archived log, and which of them the log objects contain.
/// </summary>
internal sealed class LogSets
{
    private readonly ImmutableArray<ArchivedObject> _log;
    private readonly GtidSet[] _undone; // up to and including each object
    private readonly GtidSet[] _whole; // the transactions that each object completes

    public LogSets(ImmutableArray<ArchivedObject> log)
    {
        _log = log;
        _undone = new GtidSet[log.Length];
        _whole = new GtidSet[log.Length];
        var undone = GtidSet.Empty;
        var there = GtidSet.Empty;
        for (var i = 0; i < log.Length; i++)
        {
            var head = log[i].Head;
            undone = undone.Union(head.Undone);
            _undone[i] = undone;
            var lacksPart = BeginningOf(i) is null;
            _whole[i] = lacksPart ? head.Holds.Minus(GtidSet.Parse(head.Part ?? "")) : head.Holds;
            there = there.Union(_whole[i]);
        }

        Stored = there;
    }

    /// <summary>All transactions that the log objects contain completely.</summary>
    public GtidSet Stored { get; }

    /// <summary>Returns the transactions that were given up in this object or in earlier ones.</summary>
    public GtidSet Undone(int index) => index < 0 ? GtidSet.Empty : _undone[index];

    /// <summary>Returns the cluster's transactions after an object.</summary>
    public GtidSet After(int index) =>
        _log[index].Head.Before.Union(_log[index].Head.Holds).Minus(_undone[index]);

    /// <summary>Returns the cluster's transactions right before an object, including those that this object gives up.</summary>
    public GtidSet Start(int index) =>
        _log[index].Head.Before.Union(_log[index].Head.Undone).Minus(Undone(index - 1));

    /// <summary>Returns the cluster's transactions after the first transactions of an object.</summary>
    public GtidSet Within(int index, ImmutableArray<LoggedTransaction> first)
    {
        var inside = new SortedDictionary<string, List<GtidInterval>>(StringComparer.Ordinal);
        foreach (var (source, number, _) in first)
        {
            if (!inside.TryGetValue(source, out var intervals))
            {
                inside[source] = intervals = [];
            }

            intervals.Add(new GtidInterval(number, number));
        }

        return _log[index].Head.Before.Union(GtidSet.Of(inside)).Minus(_undone[index]);
    }

    /// <summary>
    /// Returns the objects that contain these transactions, without objects that only repeat transactions of earlier ones.
    /// </summary>
    public ImmutableArray<ArchivedObject> Needed(GtidSet wanted)
    {
        var needed = new SortedSet<int>();
        for (var i = 0; i < _log.Length && !wanted.IsEmpty; i++)
        {
            var found = _whole[i].Common(wanted);
            if (found.IsEmpty)
            {
                continue;
            }

            wanted = wanted.Minus(found);
            for (var from = BeginningOf(i) ?? i; from <= i; from++)
            {
                _ = needed.Add(from);
            }
        }

        return [.. needed.Select(i => _log[i])];
    }

    /// <summary>
    /// Returns the names that are missing between the log objects. Before the first object, names may be missing because of the retention.
    /// </summary>
    public IEnumerable<string> MissingNames()
    {
        var heads = _log.Select(o => (o.Head.Epoch, o.Head.Number, o.Count)).Order().ToList();
        for (var i = 1; i < heads.Count; i++)
        {
            var head = heads[i];
            var before = heads[i - 1];
            var from = before.Epoch == head.Epoch ? before.Number + before.Count : 1;
            for (var number = from; number < head.Number; number++)
            {
                yield return ObjectNames.Log(head.Epoch, number);
            }
        }
    }

    /// <summary>Returns the transactions that the cluster had before an object, and that the log before it does not name.</summary>
    public GtidSet LostBefore(int index) =>
        index == 0 ? GtidSet.Empty : Start(index).Minus(After(index - 1));

    /// <summary>Describes transactions that no object contains, with the index of the object after them.</summary>
    public IEnumerable<(int Index, string Text)> Gaps() =>
        from index in Enumerable.Range(0, _log.Length).Skip(1)
        let lost = LostBefore(index).Union(_log[index].Head.Holds).Minus(Stored)
        where !lost.IsEmpty
        let time = RestorePoint.TextOf(_log[index - 1].Head.Until)
        select (index, $"The log lacks {lost.Count} transactions after {time}, before "
            + $"{_log[index].Name}: {RestorePlanner.Shortened(lost)}");

    /// <summary>Returns the names at both ends of each place where objects or transactions are missing.</summary>
    public IEnumerable<string> Breaks() =>
        from index in Enumerable.Range(0, _log.Length).Skip(1)
        let head = _log[index].Head
        let before = _log[index - 1].Head
        where !LostBefore(index).IsEmpty || (head.Number > 1 && !Follows(index))
        let first = ObjectNames.Log(before.Epoch, before.Number + 1)
        let last = ObjectNames.Log(head.Epoch, Math.Max(1, head.Number - 1))
        from name in (string[])[first, last]
        select name;

    private bool Follows(int index)
    {
        var before = _log[index - 1];
        var head = _log[index].Head;
        return before.Head.Epoch == head.Epoch && before.Head.Number + before.Count == head.Number;
    }

    /// <summary>Whether an object has the part before this one. Of an unread run that is assumed.</summary>
    private static bool HasPartBefore(ArchivedObject before, LogHead head)
    {
        if (before.Unread is not null)
        {
            return true;
        }

        var start = before.Head.PartAt;
        return before.Head.Part == head.Part
            && start < head.PartAt
            && start + before.Length >= head.PartAt;
    }

    /// <summary>
    /// Returns the index of the object in which this one's transactions begin. That is another object only for the last part of a large
    /// transaction. Null: an earlier part is missing.
    /// </summary>
    private int? BeginningOf(int index)
    {
        var at = index;
        while (_log[at].Head is { PartAt: > 0 } here && here.Part == _log[index].Head.Part)
        {
            if (at == 0 || !Follows(at) || !HasPartBefore(_log[at - 1], here))
            {
                return null;
            }

            at--;
        }

        return at;
    }
}
