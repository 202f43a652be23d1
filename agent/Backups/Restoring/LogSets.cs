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
        var (undone, there) = (GtidSet.Empty, GtidSet.Empty);
        for (var i = 0; i < log.Length; i++)
        {
            _undone[i] = undone = undone.Union(log[i].Head.Undone);
            _whole[i] = BeginningOf(i) is null ? GtidSet.Empty : log[i].Head.Holds;
            there = there.Union(_whole[i]);
        }

        Stored = there;
    }

    /// <summary>All transactions that the log objects contain completely.</summary>
    public GtidSet Stored { get; }

    /// <summary>Returns the transactions that were given up in this object or in earlier ones.</summary>
    public GtidSet Undone(int index) => index < 0 ? GtidSet.Empty : _undone[index];

    /// <summary>Returns the cluster's transactions after an object.</summary>
    public GtidSet After(int index) => _log[index].Head.Before.Union(_log[index].Head.Holds).Minus(_undone[index]);

    /// <summary>Returns the cluster's transactions right before an object, including those that this object gives up.</summary>
    public GtidSet Start(int index) => _log[index].Head.Before.Union(_log[index].Head.Undone).Minus(Undone(index - 1));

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
        var heads = _log.Select(o => o.Head).OrderBy(h => h.Epoch).ThenBy(h => h.Number).ToList();
        for (var i = 1; i < heads.Count; i++)
        {
            var head = heads[i];
            var from = heads[i - 1].Epoch == head.Epoch ? heads[i - 1].Number + 1 : 1;
            for (var number = from; number < head.Number; number++)
            {
                yield return ObjectNames.Log(head.Epoch, number);
            }
        }
    }

    /// <summary>
    /// Returns the index of the object in which this one's transactions begin. That is another object only for the last part of a large
    /// transaction. Null: an earlier part is missing.
    /// </summary>
    private int? BeginningOf(int index)
    {
        var at = index;
        while (_log[at].Head is { PartAt: > 0 } here)
        {
            if (--at < 0 || _log[at].Head is var before
                && (before.Part != here.Part || before.PartAt >= here.PartAt || before.PartAt + _log[at].Length < here.PartAt
                    || before.Epoch != here.Epoch || before.Number + 1 != here.Number))
            {
                return null;
            }
        }

        return at;
    }
}
