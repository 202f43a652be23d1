using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Nodes that no longer count: members that were removed, and members that have forgotten stored data (<see cref="MemberIdentities"/>).
/// They are notified, because they may not know.
/// </summary>
internal sealed class MemberRemoval(NodeContext node)
{
    private const string StartAnew = "Stop its agent, empty its data directory, including node-id, and start it: it joins as a new node";
    private readonly Dictionary<NodeId, Instant> _notifyAgainAt = [];

    /// <summary>The members that are no longer accepted, with reasons.</summary>
    public IEnumerable<Reason> Distrusted =>
        from refused in node.Identities.Refused
        where node.IsMember(refused.Node)
        select refused.Why with
        {
            Text = $"{node.NameOf(refused.Node)}: {refused.Why.Text}. Neither its votes nor its promises count. {StartAnew}",
        };

    /// <summary>
    /// Whether a message is ignored because its sender no longer counts. Its reports are still read, because they show when the problem is
    /// solved, and it may ask to join again.
    /// </summary>
    public bool Ignores(NodeId from, PeerMessage message) => message is not (ReportFrame or JoinRequest) && node.Identities.Refuses(from);

    /// <summary>Tells the sender that it was removed. False: it was not.</summary>
    public bool NotifyIfRemoved(NodeId from)
    {
        if (node.Raft is null || !node.State.Removed.TryGetValue(from, out var removed))
        {
            return false;
        }

        Notify(from, () => new RemovedNotice(node.Local.ClusterId, removed.Reason));
        return true;
    }

    /// <summary>A report of this member was not accepted: tells it why.</summary>
    public void NotifyIfDistrusted(NodeId from)
    {
        if (!node.Identities.Refuses(from))
        {
            return; // the report was only late
        }

        node.Reports.Distrust(from);
        var why = node.Identities.Refused.First(r => r.Node == from).Why;
        Notify(from, () => new RemovedNotice(node.Local.ClusterId, why.Text) { Code = why.Code, Run = node.Identities.RefusedRun(from) });
    }

    /// <summary>This node was removed: it stops voting, reporting and running mysqld.</summary>
    public void Notified(NodeId from, RemovedNotice notice)
    {
        if (node.Raft is null || notice.ClusterId != node.Local.ClusterId || !(node.IsMember(from) || node.WaitsForTheLog)
            || (notice.Run != 0 && notice.Run != node.Options.Run))
        {
            return;
        }

        node.KeepLocal(
            node.Local with { RemovedBecause = notice.Why.Length > 0 ? notice.Why : "no reason was given", Disbelieved = notice.Code });
        node.Log.Stop();
        node.Leases.Drop();
        node.Reports.Clear();
        node.Join.ForgetNewcomers();
        node.Out.Event(EventCodes.Removed, notice.Code.Length > 0
            ? $"the other members no longer accept this node: {notice.Why}"
            : $"this node was removed from the cluster: {notice.Why}");
    }

    private void Notify(NodeId to, Func<RemovedNotice> notice)
    {
        if (node.Now >= _notifyAgainAt.GetValueOrDefault(to))
        {
            _notifyAgainAt[to] = node.Now + node.Timing.Heartbeat;
            node.Send(to, notice());
        }
    }
}
