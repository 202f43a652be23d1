using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Finds out which servers can connect to each other, because agents may be able to while servers are not. A follower measures that while
/// its receiver is off, or while some member is cut off from the leader's server.
/// </summary>
internal sealed class ReplicationReachability(NodeState node) : NodePart
{
    private MeasureReach? _measuring; // null: no measurement is under way, or its result is no longer wanted
    private Instant _next = Instant.Zero;
    private Instant? _receiverOffSince;

    /// <summary>The nodes whose server answered; null: this node has no reason to measure.</summary>
    public ImmutableSortedSet<NodeId>? Reached { get; private set; }

    public override void AfterRounds()
    {
        if (!IsWanted())
        {
            Reached = null;
            _measuring = null;
            return;
        }

        if (_measuring is not null || node.Now < _next)
        {
            return;
        }

        _next = node.Now + (node.Timing.Lease / 4);
        var others = node.Raft!.Configuration.Voters.Remove(node.Self)
            .Where(node.State.Members.ContainsKey).Select(v => node.State.Members[v] with { Address = node.AddressOf(v)! });
        var measure = _measuring = new MeasureReach([.. others], node.Timing.Lease / 2);
        _ = node.Effects.Begin(measure, (reached, _) => Measured(measure, reached));
    }

    private void Measured(MeasureReach measure, ImmutableSortedSet<NodeId>? reached)
    {
        if (!ReferenceEquals(measure, _measuring))
        {
            return;
        }

        _measuring = null;
        if (reached is null != Reached is null || (reached is not null && !reached.SetEquals(Reached!)))
        {
            node.ReportSoon();
        }

        Reached = reached;
    }

    /// <summary>Measures only if the problem lasts longer than an ordinary change of leader.</summary>
    private bool IsWanted()
    {
        var follows = node.Mysqld is { State: MysqldState.Running, Role: not (MysqldRole.Leading or MysqldRole.Demoted), Status: not null };
        var off = follows && node.Mysqld.Status is { ReceiverRunning: false };
        _receiverOffSince = off ? _receiverOffSince ?? node.Now : null;
        return follows && node.Raft is not null && node.State.Current is { } current && current.Leader != node.Self
            && (node.Now - _receiverOffSince >= node.Timing.Lease / 2
                || (node.Reports.AnyMeasuredReach && node.Reports.Fresh.Values.Any(r => LeaderReachability.IsParted(r, current.Leader))));
    }
}
