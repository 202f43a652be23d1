using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// R24: what InnoDB has of the binary log since the last normal start, as a redo log. <see cref="SimMysqld"/> assumes that a started server
/// has the rows of its log, and <see cref="Open"/> checks that. A position is an index in <see cref="Log"/>.
/// </summary>
internal sealed class SimEngine(World world, SimNode node)
{
    private readonly List<(int Position, Parts Stored)> _redo = [];

    // Where each new file begins, and how many transactions its head (Previous_gtids) names.
    private readonly List<(int Start, int InHead)> _rotations = [];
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

    /// <summary>The files of the log, oldest first: the first position of each, and the GTIDs in its head.</summary>
    public IEnumerable<(int Start, GtidSet Head)> Files =>
        _rotations.Select(file => (file.Start, GtidsAt(Enumerable.Range(0, file.InHead)))).Prepend((0, GtidSet.Empty));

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

    /// <summary>
    /// Commits everything up to this transaction as one group, in the order of the log. An XA PREPARE takes effect only at the end of its
    /// group, but its GTID may be stored before.
    /// </summary>
    public void Commit(Transaction transaction)
    {
        var last = Log.FindIndex(_committed, c => c.Number == transaction.Number && c.Source == transaction.Source);
        var late = new List<LoggedCommit>();
        for (; _committed <= last; _committed++)
        {
            var commit = Log[_committed];
            if (commit.Kind != CommitKind.XaPrepare)
            {
                Apply(commit);
                continue;
            }

            late.Add(commit);
            if (SkipsSync && world.Random.Next(2) == 0)
            {
                StoreGtid(commit);
            }
        }

        late.ForEach(Apply);
        SyncUnlessSkipped();
    }

    /// <summary>
    /// Begins a new file, which is durable at once, and stores the GTIDs of its head like any other commit. The head lacks the
    /// transactions that are still in progress; the caller waits for all but XA COMMIT and XA ROLLBACK.
    /// </summary>
    public void Rotate()
    {
        _rotations.Add((Log.Count, _committed));
        foreach (var position in Enumerable.Range(0, _committed).Except(With(Parts.Gtid)).ToList())
        {
            StoreGtid(Log[position]);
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
        _ = _rotations.RemoveAll(file => file.Start > kept);
    }

    /// <summary>Rolls back the commits that are only prepared, and returns gtid_executed.</summary>
    public GtidSet StartWithoutLog()
    {
        _ = _redo.RemoveAll(entry => entry.Stored == Parts.Prepare);
        Sync();
        return GtidsAt(With(Parts.Gtid));
    }

    /// <summary>For the last statement of an XA transaction, XA RECOVER shows this.</summary>
    public bool HasEffect(LoggedCommit commit) => With(Parts.Effect).Contains((int)commit.Start);

    public void StoreEffect(LoggedCommit commit) => _redo.Add(((int)commit.Start, Parts.Effect));

    public void StoreGtid(LoggedCommit commit) => _redo.Add(((int)commit.Start, Parts.Gtid));

    /// <summary>A normal start first commits the prepared transactions of the log, without their GTIDs.</summary>
    public void CommitPrepared()
    {
        foreach (var position in With(Parts.Prepare).Except(With(Parts.Effect)).ToList())
        {
            _redo.Add((position, Parts.Effect));
        }

        Sync();
    }

    /// <summary>A normal start then stores the GTIDs of the last file and its head, so each difference is final.</summary>
    public void Open()
    {
        if ((WrongOrder() ?? MissingEffect() ?? MissingGtid()) is { } difference)
        {
            world.Checkers.Fail("RowsMatchLog", $"n{node.Number} has started, and {difference}");
        }

        Reset();
    }

    public void Reset()
    {
        Log.Clear();
        _redo.Clear();
        _rotations.Clear();
        (_synced, _committed, SkipsSync) = (0, 0, false);
    }

    /// <summary>
    /// An unordered statement changes nothing in its place. After a later commit, DROP TABLE IF EXISTS would. A prepared XA transaction
    /// holds its locks, so its XA PREPARE only has to precede its own end, and the ends of different ones may change places.
    /// </summary>
    private string? WrongOrder()
    {
        var last = -1;
        var lastExceptXaEnds = -1;
        var lastOfBranch = new Dictionary<string, int>();
        foreach (var position in With(Parts.Effect))
        {
            var commit = Log[position];
            var isXaEnd = commit.Kind is CommitKind.XaCommit or CommitKind.XaRollback;
            var previous = last;
            if (commit.Branch is { } branch)
            {
                var own = lastOfBranch.GetValueOrDefault(branch, -1);
                previous = isXaEnd ? Math.Max(own, lastExceptXaEnds) : own;
                lastOfBranch[branch] = position;
            }

            if (position <= previous)
            {
                return $"{NameOf(position)} was applied after {NameOf(previous)}";
            }

            if (IsOrdered(position))
            {
                last = Math.Max(last, position);
                lastExceptXaEnds = isXaEnd ? lastExceptXaEnds : Math.Max(lastExceptXaEnds, position);
            }
        }

        return null;
    }

    private string? MissingEffect()
    {
        var missing = Enumerable.Range(0, Log.Count).Where(IsOrdered).Except(With(Parts.Effect));
        return missing.Select(position => $"its engine lacks {NameOf(position)}").FirstOrDefault();
    }

    /// <summary>Only InnoDB can supply the GTIDs that the last rotation has overtaken.</summary>
    private string? MissingGtid()
    {
        var (start, inHead) = _rotations.LastOrDefault();
        var missing = Enumerable.Range(inHead, start - inHead).Except(With(Parts.Gtid));
        return missing.Select(position => $"its gtid_executed lacks {NameOf(position)}").FirstOrDefault();
    }

    private GtidSet GtidsAt(IEnumerable<int> positions) =>
        positions.Aggregate(GtidSet.Empty, (set, at) => set.Union(GtidSet.Of(Log[at].Source, Log[at].Number)));

    private void SyncUnlessSkipped() => _synced = SkipsSync ? _synced : _redo.Count;

    private bool IsOrdered(int position) => Log[position].Kind != CommitKind.Unordered;

    private string NameOf(int position) => $"{Log[position].Source}:{Log[position].Number} ({Log[position].Kind})";

    private IEnumerable<int> With(Parts part) => _redo.Where(entry => entry.Stored.HasFlag(part)).Select(entry => entry.Position);
}
