using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// R24: what InnoDB has of the binary log since the last normal start, as a redo log. <see cref="SimMysqld"/> assumes that a started server
/// has the rows of its log, and <see cref="Open"/> checks that. A position is an index in <see cref="Log"/>.
/// </summary>
internal sealed class SimEngine(World world, SimNode node)
{
    private readonly List<(int Position, Parts Stored)> _redo = [];
    private int _synced;
    private int _committed;

    [Flags]
    private enum Parts
    {
        Prepare = 1,
        Gtid = 2,
        Effect = 4,
    }

    public List<LoggedCommit> Log { get; } = [];

    /// <summary>innodb_flush_log_at_trx_commit is 2.</summary>
    public bool SkipsSync { get; set; }

    public void Prepare(Transaction transaction)
    {
        var kind = transaction switch
        {
            { Xa.Commit: true } => CommitKind.XaCommit,
            { Xa.Commit: false } => CommitKind.XaRollback,
            { Xa: not null } => CommitKind.XaPrepare,
            { Ddl: not null } => CommitKind.Definition,
            { Content: 0 } => CommitKind.Unordered,
            _ => CommitKind.Rows,
        };
        if (kind != CommitKind.Unordered)
        {
            _redo.Add((Log.Count, Parts.Prepare));
        }

        Log.Add(new LoggedCommit(transaction.Source, transaction.Number, kind, transaction.Xa?.Branch) { Start = Log.Count });
        SyncUnlessSkipped();
    }

    /// <summary>Commits everything up to this transaction, in the order of the log.</summary>
    public void Commit(Transaction transaction)
    {
        var last = Log.FindIndex(_committed, c => c.Number == transaction.Number && c.Source == transaction.Source);
        while (_committed <= last)
        {
            Apply(Log[_committed++]);
        }

        SyncUnlessSkipped();
    }

    /// <summary>Runs a transaction without a sync.</summary>
    public void Apply(LoggedCommit commit)
    {
        var position = (int)commit.Start;
        if (commit.Kind is CommitKind.Rows or CommitKind.Definition or CommitKind.XaPrepare)
        {
            _redo.Add((position, Parts.Gtid | Parts.Effect));
            return;
        }

        if (commit.Kind != CommitKind.Unordered)
        {
            _redo.Add((position, Parts.Gtid));
        }
        else if (world.Random.Next(2) == 0)
        {
            // The GTID of ANALYZE may overtake earlier commits. That of DDL which changed nothing is not stored.
            _redo.Insert(world.Random.Next(_synced, _redo.Count + 1), (position, Parts.Gtid));
        }

        _redo.Add((position, Parts.Effect));
    }

    public void Sync() => _synced = _redo.Count;

    public void LosePower()
    {
        _synced = world.Random.Next(_synced, _redo.Count + 1);
        _redo.RemoveRange(_synced, _redo.Count - _synced);
    }

    /// <summary>Removes the last transactions. <see cref="Checkers.Cutting"/> checks that they were only prepared.</summary>
    public void Cut(int count)
    {
        var kept = Math.Max(0, Log.Count - count);
        Log.RemoveRange(kept, Log.Count - kept);
        _committed = Math.Min(_committed, kept);
        _synced = _redo.Take(_synced).Count(entry => entry.Position < kept);
        _ = _redo.RemoveAll(entry => entry.Position >= kept);
    }

    /// <summary>Rolls back the commits that are only prepared, and returns gtid_executed.</summary>
    public GtidSet StartWithoutLog()
    {
        _ = _redo.RemoveAll(entry => entry.Stored == Parts.Prepare);
        Sync();
        return With(Parts.Gtid).Aggregate(GtidSet.Empty, (set, at) => set.Union(GtidSet.Of(Log[at].Source, Log[at].Number)));
    }

    /// <summary>XA COMMIT or XA ROLLBACK, if the transaction is still prepared.</summary>
    public void Finish(string branch, CommitKind end)
    {
        var position = Log.FindIndex(c => c.Branch == branch && c.Kind == end);
        if (!With(Parts.Effect).Contains(position))
        {
            _redo.Add((position, Parts.Effect));
        }
    }

    /// <summary>A normal start first commits the prepared transactions of the log, without their GTIDs.</summary>
    public void CommitPrepared()
    {
        foreach (var position in With(Parts.Prepare).Except(With(Parts.Effect)).ToList())
        {
            _redo.Add((position, Parts.Effect));
        }

        Sync();
    }

    /// <summary>A normal start then stores all GTIDs of the log, whatever InnoDB has, so each difference is final.</summary>
    public void Open()
    {
        if (Difference() is { } difference)
        {
            world.Checkers.Fail("RowsMatchLog", $"n{node.Number} has started, and {difference}");
        }

        Reset();
    }

    public void Reset()
    {
        Log.Clear();
        _redo.Clear();
        (_synced, _committed, SkipsSync) = (0, 0, false);
    }

    /// <summary>An unordered statement changes nothing in its place. After a later commit, DROP TABLE IF EXISTS would.</summary>
    private string? Difference()
    {
        var last = -1;
        foreach (var position in With(Parts.Effect))
        {
            if (position <= last)
            {
                return $"{NameOf(position)} was applied after {NameOf(last)}";
            }

            last = IsOrdered(position) ? position : last;
        }

        var missing = Enumerable.Range(0, Log.Count).Where(IsOrdered).Except(With(Parts.Effect));
        return missing.Select(position => $"its engine lacks {NameOf(position)}").FirstOrDefault();
    }

    private void SyncUnlessSkipped() => _synced = SkipsSync ? _synced : _redo.Count;

    private bool IsOrdered(int position) => Log[position].Kind != CommitKind.Unordered;

    private string NameOf(int position) => $"{Log[position].Source}:{Log[position].Number} ({Log[position].Kind})";

    private IEnumerable<int> With(Parts part) => _redo.Where(entry => entry.Stored.HasFlag(part)).Select(entry => entry.Position);
}
