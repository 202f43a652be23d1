using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// On the controller: takes a rolling restart or reboot one step further. The decisions are <see cref="RollingPolicy"/>'s.
/// </summary>
internal sealed class RollingRestartDriver(NodeContext node)
{
    private (long Term, long Revision, Instant Since) _step;
    private Instant _orderSentAt = Instant.Zero;
    private JobWatch _work = new();
    private Instant _workSeenAt;

    /// <summary>The next command to propose; null: none now. If a node has to restart its mysqld, this also sends it the order.</summary>
    public ClusterCommand? Next()
    {
        if (node.State.Rolling is not { EndedAt: 0 } rolling)
        {
            var matters = node.State.Rolling?.NotReturned() is not null || node.Reports.Fresh.Any(r => r.Value.Machine?.Need is not null);
            var hasOtherZones = node.Reports.Fresh.Any(r => r.Value.Settings is { HasOtherZone: true });
            return (matters ? RebootSchedule.Decide(node.Observer.Observe()) : null)
                ?? (hasOtherZones ? ZoneRestarts.Decide(node.Observer.Observe()) : null);
        }

        if (_step.Term != node.Controller.Term || _step.Revision != rolling.Revision)
        {
            _step = (node.Controller.Term, rolling.Revision, node.Now);
            _orderSentAt = Instant.Zero;
            _work = new JobWatch();
            _workSeenAt = node.Now;
        }

        WatchWork(rolling);

        var heard = node.Reports.All.TryGetValue(rolling.Driver, out var driver) && driver.At > node.Controller.Since;
        var token = node.Delegated.NextToken;
        var patienceOver = node.Now - node.Controller.Since > node.Timing.Lease * 2;
        var progress = new RollingInput(node.Now - _step.Since, heard, patienceOver, token) { Work = _work };
        var act = RollingPolicy.Decide(node.Observer.Observe(), rolling, progress);
        if (act.Propose is SetRolling { Next.UnderWay.Token: var taken } && taken == token)
        {
            node.Delegated.UseToken(); // only when needed: this runs many times a second, and a term has a million tokens
        }

        if (act.Restart is { } step && node.Now - _orderSentAt > node.Timing.Heartbeat * 4 && node.State.Current is { Closed: false } open)
        {
            _orderSentAt = node.Now;
            node.Send(
                step.Node, step.Reboot is null ? new RestartOrder(open.Number, step.Token, act.Leading) : new RebootOrder(open.Number));
        }

        return act.Propose;
    }

    private void WatchWork(RollingRestart rolling)
    {
        var report = rolling.UnderWay is { } step ? node.Reports.Fresh.GetValueOrDefault(step.Node) : null;
        _work = _work.After(node.Now - _workSeenAt, report?.Job is { } job ? [job] : []);
        _workSeenAt = node.Now;
    }
}
