using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Purges binary logs early while the disk is short of room. <see cref="LogKeeping"/> says which.</summary>
internal sealed class BinlogPurger(NodeState node, HostConditions host) : NodePart
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan EveryRefused = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan EveryStopped = TimeSpan.FromSeconds(3);
    private readonly EffectSlot _purging = new(node.Effects);
    private readonly EffectSlot _deleting = new(node.Effects);
    private Instant _nextDeletion = Instant.Zero;
    private Reason? _lastFailure;
    private GtidSet _executed = GtidSet.Empty;
    private bool _stayedDown;
    private Instant _next = Instant.Zero;
    private DiskRoom _room;

    /// <summary>Says that the disk is short of room; empty: it is not.</summary>
    public string Problem { get; private set; } = "";

    public bool IsShort => _room == DiskRoom.Scarce;

    public DiskSpace? Disk { get; private set; }

    /// <summary>Logs of the stopped mysqld are being deleted, so it must not start, even if the disk has room by now.</summary>
    public bool DeletesFiles => _deleting.IsBusy;

    /// <summary>See <see cref="MemberReport.LastExecuted"/>.</summary>
    public GtidSet? LastExecuted => _stayedDown && !_executed.IsEmpty ? _executed : null;

    public override Instant NextDeadline
    {
        get
        {
            if (MayDelete)
            {
                return _nextDeletion;
            }

            return MayPurge ? _next : Instant.Never;
        }
    }

    private IReadOnlyCollection<NodeId> Voters => node.Raft?.Configuration.Voters ?? [];

    private bool MayPurge =>
        node.Mysqld.State == MysqldState.Running && _room != DiskRoom.Enough && !_purging.IsBusy;

    private bool MayDelete =>
        host.IsDiskFull
        && node.Mysqld is { State: MysqldState.Stopped, Busy: false }
        && !DeletesFiles
        && OwnsFiles;

    /// <summary>In maintenance an operator may work on the files, and the data of a removed node is left alone.</summary>
    private bool OwnsFiles =>
        node.Local.RemovedBecause.Length == 0 && !node.State.Maintenance.ContainsKey(node.Self);

    /// <summary>The transactions whose logs may be deleted if the disk is full and mysqld is down.</summary>
    public GtidSet PurgeableWhenStopped()
    {
        var fresh = node.Reports.Fresh;
        if (!OwnsFiles || _executed.IsEmpty || !fresh.TryGetValue(node.Self, out var own))
        {
            return GtidSet.Empty;
        }

        return LogKeeping.ExecutedByMajority(Voters, fresh.SetItem(node.Self, own with { LastExecuted = _executed }));
    }

    public void Measured(RoomNoted noted)
    {
        Disk = noted.Disk ?? Disk;
        if (noted.Room != _room || noted.Sentence != Problem)
        {
            _room = noted.Room;
            Problem = noted.Sentence;
            _next = Instant.Zero;
            node.ReportSoon();
        }
    }

    /// <summary>This also runs without a leader, because if all disks fill at the same time, perhaps no node can lead.</summary>
    public override void Advance()
    {
        var hasNoData = node.Mysqld.State
            is MysqldState.Absent or MysqldState.Initialising or MysqldState.Cloning;
        _executed = hasNoData ? GtidSet.Empty : node.Mysqld.Status?.Executed ?? _executed;
        _stayedDown = node.Mysqld.Status is null && (_stayedDown || host.IsDiskFull);
        if (MayDelete && node.Now >= _nextDeletion)
        {
            DeleteFiles();
        }

        if (MayPurge && node.Now >= _next && node.Mysqld.Status is { } status)
        {
            Purge(status);
        }
    }

    private void DeleteFiles()
    {
        // This runs even if nothing can be purged: the result has this server's executed set, which other members may wait for.
        _deleting.Begin(new PurgeLogs(PurgeableWhenStopped(), Rotate: false) { Stopped = true }, Deleted);
    }

    private void Purge(MysqldStatus status)
    {
        var reports = node.Reports.All.ToDictionary(r => r.Key, r => r.Value.Report);
        var byAll = LogKeeping.ExecutedByAll([.. node.State.Members.Keys], reports);
        var mayHarm = _room == DiskRoom.Scarce && node.Options.Rules.PurgeBeyondLaggards;
        var byMajority = mayHarm ? LogKeeping.ExecutedByMajority(Voters, node.Reports.Fresh) : GtidSet.Empty;
        if (byAll.IsEmpty && byMajority.IsEmpty)
        {
            _next = node.Now + Every;
            return;
        }

        // When a leader rotates its log, it waits for all commits under way, and its clients wait too.
        var acksNeeded = node.State.Current?.AcksNeeded ?? 0;
        var commitsFlow = status.WaitingSessions == 0 && status.AttachedAckers >= acksNeeded;
        var rotate = !status.Writable || commitsFlow;
        _purging.Begin(new PurgeLogs(byAll, rotate) { IfScarce = byMajority }, Purged);
    }

    /// <summary>An effect that was under way ended with mysqld.</summary>
    public override void MysqldExited() => _purging.Abandon();

    private void Purged(PurgeResult? result, Reason? failure)
    {
        _next = node.Now + (failure is null ? Every : EveryRefused);
        if (failure is not null)
        {
            node.Out.Event(EventCodes.EffectFailed, $"purging binary logs failed: {failure.Text}");
        }
        else if (result is { Freed: > 0 })
        {
            node.Out.Event(EventCodes.LogsPurged, $"{Problem}: {result.Freed >> 20} MiB of binary logs were purged early");
        }
    }

    private void Deleted(PurgeResult? result, Reason? failure)
    {
        if (failure is { } why && why != _lastFailure)
        {
            node.Out.Event(EventCodes.EffectFailed, $"purging binary logs failed: {why.Text}");
        }
        else if (result is { Freed: > 0 })
        {
            node.Out.Event(
                EventCodes.LogsPurged,
                $"the disk is full: {result.Freed >> 20} MiB of binary logs were purged while mysqld was down");
        }

        _nextDeletion = node.Now + EveryStopped;
        _lastFailure = failure;
        _executed = _executed.Union(result?.Committed ?? GtidSet.Empty);
    }
}
