using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Flow control: a leader delays its commits while every follower lags too much. A server that no longer leads has no delay.
/// </summary>
internal sealed class CommitThrottle(NodeState node, SwitchoverProgress switchovers) : NodePart
{
    private const string Setting = "binlog_group_commit_sync_delay";
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    private readonly EffectSlot _delaying = new(node.Effects);
    private Instant _next = Instant.Zero;
    private long _mysqldRun = -1; // identifies the current run of mysqld
    private int? _delay; // in microseconds; null: unknown
    private FlowState _flow = new(0);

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
        switchovers.Current is { Behind.IsEmpty: false } && node.Options.FlowControl > Shortest
            ? Shortest
            : node.Options.FlowControl;

    public override void Advance()
    {
        var isIdle = node.Mysqld is { State: MysqldState.Running, Status: not null, Busy: false };
        if (!isIdle || _delaying.IsBusy || node.Now < _next)
        {
            return;
        }

        if (node.Mysqld.Stops != _mysqldRun)
        {
            // A mysqld that starts has no delay. One that ran before this agent started may have one.
            _mysqldRun = node.Mysqld.Stops;
            _delay = node.Mysqld.Found ? null : 0;
        }

        var leads = node.Mysqld.Role == MysqldRole.Leading
            && node.State.Current is { Closed: false } open
            && open.Number == node.Mysqld.RoleEpoch;
        var best = leads ? FlowControl.Best(node.State.Current!, node.Reports.Fresh) : null;
        var counts = best is null ? null : new CommitCounts(node.Mysqld.Status!.Executed.Count, best.Executed.Count);
        _flow = FlowControl.Adjust(_flow with { Delay = _delay ?? 0 }, counts, best?.LagSeconds, Bound, Every);
        _next = node.Now + Every;
        if (_flow.Delay != _delay)
        {
            Delay(_flow.Delay);
        }
    }

    private void Delay(int microseconds)
    {
        if (_delay == 0 || (microseconds == 0 && _delay > 0))
        {
            node.Out.Event(EventCodes.FlowControl, microseconds == 0
                ? "the followers keep up: commits are not delayed any more"
                : $"every follower is more than {node.Options.FlowControl.TotalSeconds:0} s behind:"
                    + " commits are delayed until they keep up");
        }

        var usual = int.TryParse(node.State.Settings.Values.GetValueOrDefault(Setting), out var set)
            ? set
            : 0;
        _delay = microseconds;
        _delaying.Begin(new DelayCommits(microseconds, usual), failure => _delay = failure is null ? _delay : null);
    }
}
