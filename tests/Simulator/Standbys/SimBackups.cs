using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>An object of an archived log.</summary>
internal sealed record SimLogObject(long Epoch, long Number, GtidSet Before, GtidSet Undone, Transaction[] Log, DateTimeOffset Until)
{
    public GtidSet Holds { get; } = Log.Aggregate(GtidSet.Empty, (set, transaction) => set.Union(transaction.Gtid));

    public ArchivePosition End => new(Epoch, Number, Before.Minus(Undone).Union(Holds), Until);
}

/// <summary>One cluster's backups. Its leaders write them as <c>LogArchiver</c> does, and a base copy follows each gap.</summary>
internal sealed class SimBackups(SimRegion region)
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(4);
    private readonly SortedList<(long Epoch, long Number), SimLogObject> _log = [];
    private readonly Dictionary<SimNode, Archiver> _archivers = [];
    private GtidSet? _baseCopy;

    /// <summary>Other clusters can read the turns, but not this log.</summary>
    public bool IsUnreadable { get; set; }

    public void Start() => region.World.After(700_000, () =>
    {
        region.World.Nodes.ToList().ForEach(Archive);
        Start();
    });

    /// <summary>The end of the archive as this leader knows it; null: it does not.</summary>
    public ArchivePosition? EndOn(SimNode node) => ArchiverOf(node)?.End;

    public List<SimLogObject> After(ArchivePosition place) =>
        [.. _log.Where(entry => entry.Key.CompareTo((place.Epoch, place.Number)) > 0).Select(entry => entry.Value)];

    /// <summary>The newest moment; null: it cannot be restored.</summary>
    public ArchivePosition? Restore()
    {
        if (_baseCopy is null || _log.Values[^1].End is not { } end || !end.Transactions.Contains(_baseCopy))
        {
            return null;
        }

        return _log.Values.Aggregate(_baseCopy, (set, one) => set.Union(one.Holds)).Contains(end.Transactions) ? end : null;
    }

    /// <summary>Deletes all log objects but the newest.</summary>
    public void Expire()
    {
        region.World.Fault(null, "archives expired", "old log objects are deleted");
        _log.Keys.SkipLast(1).ToList().ForEach(key => _log.Remove(key));
    }

    /// <summary>Begins a round if the node archives, and none is under way.</summary>
    public void Archive(SimNode node)
    {
        var answers = node.Mysqld.Running && !node.Frozen(SimProcess.Agent) && !node.Frozen(SimProcess.Mysqld);
        if (!answers || ArchiverOf(node) is not { IsBusy: false } archiver)
        {
            return;
        }

        var executed = node.Mysqld.Executed;
        if (archiver.End is not { } end)
        {
            archiver.IsBusy = true;
            region.Access.Request(node, () => FindEnd(archiver.Epoch, executed), archiver.Ended);
        }
        else if (!executed.Equals(end.Transactions) || region.Clock - end.Until >= Idle)
        {
            archiver.IsBusy = true;
            var next = Cut(node.Mysqld, end);
            region.Access.Request(node, () => Store(next), archiver.Ended, writes: true);
        }

        if (_baseCopy is not null && !archiver.HasReportedCopy)
        {
            archiver.HasReportedCopy = true;
            node.Step(new BackupsNoted("", Status: new BackupsStatus { Copied = region.Clock }));
        }
    }

    private SimLogObject Cut(SimMysqld mysqld, ArchivePosition end)
    {
        var news = mysqld.Executed.Minus(end.Transactions);
        var undone = end.Transactions.Minus(mysqld.Executed);
        Transaction[] log = [.. mysqld.Binlog.Where(transaction => news.Contains(transaction.Source, transaction.Number))];
        var next = new SimLogObject(end.Epoch, end.Number + 1, end.Transactions, undone, log, region.Clock);
        return next with { Before = next.Before.Union(news.Minus(next.Holds)) };
    }

    private ArchivePosition Store(SimLogObject next)
    {
        var key = (next.Epoch, next.Number);
        if (_log.TryAdd(key, next) && Restore() is null)
        {
            _baseCopy = _log.Values[^1].End.Transactions;
        }

        return _log[key].End;
    }

    private ArchivePosition FindEnd(long epoch, GtidSet executed)
    {
        var last = _log.Values.LastOrDefault(one => one.Epoch <= epoch)?.End;
        return new ArchivePosition(epoch, last?.Epoch == epoch ? last.Number : 0, last?.Transactions ?? executed, DateTimeOffset.MinValue);
    }

    private Archiver? ArchiverOf(SimNode node)
    {
        if (node.Core is not { State.Current: { Closed: false } open } core
            || ArchiveGate.EpochOf(node.Id, open.Leader, open.Number, open.Established, core.MayLead(node.LocalNow)) == 0
            || StandbyView.Of(core.State.Standby, core.State.ClusterId, null)?.AwaitsData() == true)
        {
            return null;
        }

        var known = _archivers.GetValueOrDefault(node);
        return known?.Epoch == open.Number && known.Life == node.AgentLife ? known : _archivers[node] = new(open.Number, node.AgentLife);
    }

    private sealed record Archiver(long Epoch, long Life)
    {
        public ArchivePosition? End { get; private set; }
        public bool IsBusy { get; set; }
        public bool HasReportedCopy { get; set; }

        public void Ended(ArchivePosition? end) => (End, IsBusy) = (end ?? End, false);
    }
}
