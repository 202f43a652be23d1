using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// The present switchover as this node sees it: when it began, which node leads next, and whether all nodes know that. Clients are sent to
/// the next leader a moment before the old one stops, so that no read-only server refuses their statements.
/// </summary>
internal sealed class SwitchoverProgress(NodeState node) : NodePart
{
    // The next leader that was announced to clients, and when. It stays the same as long as the switchover lasts, even if another node
    // would be chosen now.
    private (long Epoch, NodeId Node, Instant Told)? _successor;
    private Instant _clientsInTheWayAt = Instant.Zero;

    /// <summary>When this node heard of the switchover.</summary>
    public Instant Since { get; private set; } = Instant.Zero;

    /// <summary>Since when the switchover has waited only for the followers' preparation, as far as this node knows.</summary>
    public Instant PreparingSince => Instant.Later(Since, _clientsInTheWayAt);

    /// <summary>The switchover's index in the Raft log.</summary>
    public long Index { get; private set; }

    /// <summary>The switchover from the open epoch; null: there is none.</summary>
    public Switchover? Current =>
        node.State is { Switchover: { } switchover, Current: { Closed: false } open } && switchover.Epoch == open.Number
            ? switchover
            : null;

    /// <summary>The next leader that was announced to clients.</summary>
    public (long Epoch, NodeId Node, Instant Told)? Successor => _successor;

    /// <summary>
    /// On the controller: clients had time to hear of the next leader. The other nodes' proxies know it from the same reports.
    /// </summary>
    public bool ClientsTold => node.Now >= ClientsToldAt;

    public Instant ClientsToldAt =>
        _successor is { } told && told.Epoch == node.State.Current?.Number ? told.Told + node.Timing.Notice : Instant.Never;

    /// <summary>
    /// On the old leader: every node that is heard knows the next leader, so their proxies send it no more clients. It does not wait for
    /// slow nodes.
    /// </summary>
    public bool SuccessorIsKnown =>
        node.Now >= LastMoment || node.Reports.Fresh.Values.All(r => r.Node == node.Self || r.AppliedIndex >= Index);

    /// <summary>When the old leader stops waiting for other nodes to hear of its successor.</summary>
    public override Instant NextDeadline => node.Mysqld.Role == MysqldRole.Leading
        && node.State.HandingOver()?.Number == node.Mysqld.RoleEpoch && node.Now < LastMoment
        ? LastMoment
        : Instant.Never;

    /// <summary>A hand-over has changed the leader a moment ago.</summary>
    public bool EndedLately => node.Now - Since < node.Timing.FirstCommit;

    /// <summary>Why this leader, which is read-only already, gives up the switchover; empty: it does not.</summary>
    public string Stuck { get; private set; } = "";

    /// <summary>Grows with each switchover and hand-over.</summary>
    public int Begun { get; private set; }

    private Instant LastMoment => Since + node.Timing.LastMoment;

    /// <summary>The index is the same for a node that learns of the switchover from a snapshot.</summary>
    public void Applied(ClusterCommand command, long index)
    {
        if (command is StartSwitchover && node.State.Switchover is { } begun)
        {
            node.State = node.State with { Switchover = begun with { Index = index } };
        }

        if (command is StartSwitchover or HandOver)
        {
            Begin(index);
        }
    }

    /// <summary>Picks up a switchover from a restored snapshot.</summary>
    public void Restored()
    {
        if (node.State.Switchover is { } begun && begun.Index != Index && node.Options.Rules.FindSwitchoverInSnapshot)
        {
            Begin(begun.Index);
        }
    }

    public void ChooseSuccessor(ImmutableSortedDictionary<NodeId, MemberReport> reports)
    {
        if (Current is not null && reports.GetValueOrDefault(node.State.Current!.Leader)?.ClearFor < Index)
        {
            _clientsInTheWayAt = node.Now;
            if (reports[node.State.Current!.Leader].Draining)
            {
                _successor = null; // a hold was released, and new clients must not wait at the next leader until another one succeeds
                return;
            }
        }

        if (Current is not { Behind.IsEmpty: false })
        {
            _successor = node.Options.Rules.ForgetFailedSuccessor ? null : _successor;
        }
        else if (_successor?.Epoch != node.CurrentEpoch && SwitchoverPreparation.Successor(node.State, reports) is { } next)
        {
            _successor = (node.CurrentEpoch, next, node.Now);
        }
    }

    /// <summary>If no node takes over from an old leader that is read-only already, the old leader continues to lead.</summary>
    public override void Advance()
    {
        if (node.Mysqld.Role == MysqldRole.Demoted && node.State.Switchover is not null && Stuck.Length == 0
            && node.Local.Released < node.Mysqld.RoleEpoch && node.Now - node.Mysqld.DemotedAt > node.Timing.Lease * 3)
        {
            Stuck = "no follower held every commit in time";
            node.ReportSoon();
        }
    }

    public void ForgetProblem() => Stuck = "";

    private void Begin(long index)
    {
        Since = node.Now;
        Index = index;
        Begun++;
    }
}
