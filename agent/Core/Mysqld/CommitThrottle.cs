using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Flow control: a leader delays its commits while every follower lags too much. A server that no longer leads has no delay.
/// </summary>
internal sealed class CommitThrottle(NodeContext node)
{
    private const string Setting = "binlog_group_commit_sync_delay";
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    private Instant _next = Instant.Zero;
    private long _mysqldRun = -1; // identifies the current run of mysqld
    private long _underWay;
    private int? _delay; // in microseconds; null: unknown
    private (long Committed, long Applied)? _before; // transaction counts at the last adjustment

    /// <summary>The interval between adjustments: long enough for every member to report a new lag.</summary>
    private TimeSpan Every
    {
        get
        {
            var untilReported = node.Timing.Heartbeat + node.Timing.Probe;
            return untilReported > Shortest ? untilReported : Shortest;
        }
    }

    /// <summary>A planned switchover needs followers that are nearly up to date.</summary>
    private TimeSpan Bound =>
        node.Switchover.Current is { Behind.IsEmpty: false } && node.Options.FlowControl > Shortest
            ? Shortest
            : node.Options.FlowControl;

    public void Advance()
    {
        var isIdle = node.Mysqld is { State: MysqldState.Running, Status: not null, Busy: false };
        if (!isIdle || _underWay != 0 || node.Now < _next)
        {
            return;
        }

        if (node.Mysqld.Stops != _mysqldRun)
        {
            // A mysqld that starts has no delay. One that ran before this agent started may have one.
            _mysqldRun = node.Mysqld.Stops;
            _underWay = 0;
            _delay = node.Mysqld.Found ? null : 0;
        }

        var leads = node.Mysqld.Role == MysqldRole.Leading
            && node.State.Current is { Closed: false } open
            && open.Number == node.Mysqld.RoleEpoch;
        var best = leads ? FlowControl.Best(node.State.Current!, node.Reports.Fresh) : null;
        var next = FlowControl.Next(_delay ?? 0, best?.LagSeconds, FallsBehind(best), Bound);
        _next = node.Now + Every;
        if (next != _delay)
        {
            Delay(next);
        }
    }

    /// <summary>Whether this result is that of <see cref="DelayCommits"/>.</summary>
    public bool Ended(EffectDone done)
    {
        if (done.Id != _underWay)
        {
            return false;
        }

        _underWay = 0;
        if (!done.Result.Ok)
        {
            _delay = null;
        }

        return true;
    }

    /// <summary>
    /// Compares how many transactions were committed and applied since the last call, because a lag shows the effect of a delay only after
    /// some seconds. The followers have to be a tenth faster, so that they catch up.
    /// </summary>
    private bool FallsBehind(MysqldStatus? best)
    {
        var before = _before;
        _before = best is null ? null : (node.Mysqld.Status!.Executed.Count, best.Executed.Count);
        if (before is not { } then || _before is not { } now)
        {
            return false;
        }

        var committed = now.Committed - then.Committed;
        var applied = now.Applied - then.Applied;
        return applied > 0 && committed > applied * 0.9;
    }

    private void Delay(int microseconds)
    {
        if (_delay == 0 || (microseconds == 0 && _delay > 0))
        {
            node.Out.Event("flow-control", microseconds == 0
                ? "the followers keep up: commits are not delayed any more"
                : $"every follower is more than {node.Options.FlowControl.TotalSeconds:0} s behind:"
                    + " commits are delayed until they keep up");
        }

        var usual = int.TryParse(node.State.Settings.Values.GetValueOrDefault(Setting), out var set)
            ? set
            : 0;
        _underWay = node.Mysqld.NextId();
        _delay = microseconds;
        node.Out.Begin(new DelayCommits(_underWay, microseconds, usual));
    }
}
