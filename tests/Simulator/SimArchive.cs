using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Deliberate bugs in the simulated log archive, which <c>LogArchiving</c> and <c>LogCutter</c> must not have.</summary>
internal sealed record ArchiveFaults
{
    public static readonly ArchiveFaults None = new();

    /// <summary>The leader's whole log is archived, not only its executed transactions.</summary>
    public bool TakesWholeLog { get; init; }

    /// <summary>Followers archive as well.</summary>
    public bool TakesFromFollowers { get; init; }

    /// <summary>A leader archives before a commit of its epoch was acknowledged.</summary>
    public bool TakesBeforeProof { get; init; }
}

/// <summary>
/// The cluster's archived log. Like <c>LogArchiving</c>, each agent periodically checks whether it should archive. This class draws no
/// random numbers, so it does not change any run.
/// </summary>
internal sealed class SimArchive(World world)
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(700);
    private readonly Dictionary<long, SimNode> _rows = [];
    private readonly Dictionary<string, long> _prepared = [];
    private GtidSet _archived = GtidSet.Empty;

    private ArchiveFaults Faults => world.Mutation.Archive;

    /// <summary>Transactions that were no longer in a leader's log when due for archiving. Such a gap is reported.</summary>
    public GtidSet Missing { get; private set; } = GtidSet.Empty;

    public void Start() => world.At(world.Now + Every, () =>
    {
        foreach (var node in world.Nodes)
        {
            Poll(node);
        }

        Start();
    });

    /// <summary>Null: each row that was acknowledged is archived, and none that the cluster does not have.</summary>
    public string? WhyIncomplete(SimNode leader, IEnumerable<long> acknowledged)
    {
        Poll(leader);
        Archive(leader, EpochOf(leader), leader.Mysqld.Executed);
        var undone = _rows.FirstOrDefault(r => !leader.Mysqld.Rows.Contains(r.Key));
        if (undone.Value is not null)
        {
            return $"row {undone.Key}, which n{undone.Value.Number} archived, is no part of the cluster's data";
        }

        return Missing.IsEmpty && acknowledged.Where(row => !_rows.ContainsKey(row)).Take(1).ToList() is [var row]
            ? $"row {row} was acknowledged, and is not archived" : null;
    }

    /// <summary>Applies a transaction as a restore would: the row of an XA transaction appears at its commit.</summary>
    private void Replay(Transaction transaction, SimNode node)
    {
        var row = transaction.Content;
        switch (transaction.Xa)
        {
            case { Commit: null } prepared:
                _prepared[prepared.Branch] = row;
                return;
            case { } ended:
                row = _prepared.Remove(ended.Branch, out var content) && ended.Commit == true ? content : 0;
                break;
        }

        if (row > 0)
        {
            _ = _rows.TryAdd(row, node);
        }
    }

    private void Poll(SimNode node)
    {
        if (node.Frozen(SimProcess.Agent) || EpochOf(node) is not (> 0 and var epoch) || !node.Mysqld.Running)
        {
            return;
        }

        var executed = node.Mysqld.Executed;
        Defer(node, () => Archive(node, epoch, executed));
    }

    /// <summary>Runs the action after a short delay, once the agent is not frozen.</summary>
    private void Defer(SimNode node, Action action) => world.After(3_000, () =>
    {
        if (node.Frozen(SimProcess.Agent))
        {
            Defer(node, action);
        }
        else
        {
            action();
        }
    });

    private long EpochOf(SimNode node) =>
        node.Core is not { State.Current: { Closed: false } open } core ? 0
        : Faults.TakesFromFollowers ? open.Number
        : ArchiveGate.EpochOf(node.Id, open.Leader, open.Number, open.Established || Faults.TakesBeforeProof, core.MayLead(node.LocalNow));

    private void Archive(SimNode node, long epoch, GtidSet executed)
    {
        if (epoch == 0 || EpochOf(node) != epoch)
        {
            return;
        }

        if (_archived.Contains(executed) && !Faults.TakesWholeLog)
        {
            return;
        }

        var taken = new GtidCollector();
        foreach (var transaction in node.Mysqld.Binlog)
        {
            var (source, number) = (transaction.Source, transaction.Number);
            if (!_archived.Contains(source, number) && (Faults.TakesWholeLog || executed.Contains(source, number)))
            {
                taken.Add(source, number);
                Replay(transaction, node);
            }
        }

        _archived = _archived.Union(taken.ToSet());
        Missing = Missing.Union(executed.Minus(_archived));
        _archived = _archived.Union(executed);
    }
}
