using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Checks the XA outcomes that any node confirmed to clients.</summary>
internal sealed partial class Checkers
{
    /// <summary>Without faults, the leader learns of an XA commit or rollback on a follower within this time.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, (long Row, bool? Commit, bool Asked, SimNode By, Instant At)> _branches = [];
    private readonly HashSet<NodeId> _removed = [];

    public void Prepared(SimNode by, string branch, long row) => _branches[branch] = (row, null, false, by, world.Now);

    /// <summary>A client requests a commit or rollback. The outcome is unknown until the client gets an answer.</summary>
    public void AskedToEnd(string branch)
    {
        if (_branches.TryGetValue(branch, out var known))
        {
            _branches[branch] = known with { Asked = true };
        }
    }

    public void Ended(SimNode by, string branch, bool commit)
    {
        if (_branches.TryGetValue(branch, out var known))
        {
            _branches[branch] = known with { Commit = commit, By = by, At = world.Now };
            world.Log(by, $"XA transaction {branch}: a client is told that it is {(commit ? "committed" : "rolled back")}");
        }
    }

    /// <summary>
    /// The errant transactions that a node may lose when its data is recreated: those that changed nothing, and those too recent for any
    /// agent to have seen. Until then, the outcome of an XA transaction that ended on a follower exists only on that machine.
    /// </summary>
    private GtidSet Discardable(SimNode node)
    {
        var errant = node.Mysqld.Binlog
            .Where(t => t.Content == 0 && (t.Xa is null || !node.Mysqld.Seen.Contains(t.Source, t.Number))).ToList();
        errant.Where(t => t.Xa is not null).ToList().ForEach(t => _branches.Remove(t.Xa!.Branch));
        return errant.Aggregate(GtidSet.Empty, (set, t) => set.Union(t.Gtid));
    }

    /// <summary>
    /// An XA outcome known only to a removed member may be lost if the member could not report it: its agent was unavailable, or the
    /// outcome was too recent. Otherwise the removal waits until the leader has absorbed it.
    /// </summary>
    private void Removed(ClusterState state)
    {
        foreach (var node in world.Nodes.Where(n => state.Removed.ContainsKey(n.Id) && _removed.Add(n.Id)))
        {
            var away = !node.AgentUp || node.Frozen(SimProcess.Agent) || world.Network.IsAlone(node, world.Nodes);
            var untold = _branches.Where(b => b.Value.By == node && b.Value.Commit is not null && (away || world.Now - b.Value.At < Delay));
            foreach (var branch in untold.Select(b => b.Key).ToList())
            {
                var end = node.Mysqld.Binlog.Find(t => t.Xa is { Commit: not null } xa && xa.Branch == branch);
                if (end is null || !world.Nodes.Any(n => n != node && HasInLog(n, end)))
                {
                    _ = _branches.Remove(branch);
                }
            }
        }
    }

    /// <summary>A clone of that member has the GTID too, but no binary log with the transaction's content.</summary>
    private static bool HasInLog(SimNode node, Transaction end) =>
        node.Mysqld.HasLogged(end.Source, end.Number) && !node.Mysqld.Purged.Contains(end.Source, end.Number);

    /// <summary>At the end of a run, each XA transaction is on every member in the state that was confirmed to the client.</summary>
    private void EndsHold()
    {
        foreach (var node in MembersNow())
        {
            foreach (var (branch, (row, commit, asked, by, _)) in _branches)
            {
                var (there, prepared) = (node.Mysqld.Rows.Contains(row), node.Mysqld.Branches.Prepared.ContainsKey(branch));
                if (commit is null ? !asked && !prepared : there != commit || prepared)
                {
                    var told = commit switch { true => "committed", false => "rolled back", null => "prepared" };
                    Fail("EndsHold", $"n{by.Number} said that XA transaction {branch} is {told}, and on n{node.Number} it is not");
                    return;
                }
            }
        }
    }
}
