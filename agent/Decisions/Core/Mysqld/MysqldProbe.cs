using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Decides how often the node queries the status of its own mysqld.</summary>
internal sealed class MysqldProbe(NodeState node) : NodePart
{
    private (long Epoch, bool Closed, bool Switchover) _phase;
    private Instant _fastUntil = Instant.Zero;

    public override Instant NextDeadline => node.Mysqld.NextDeadline(node.Now);

    public override void Advance()
    {
        node.Mysqld.ProbeInterval = Interval();
        if (node.Mysqld.ProbeIsDue(node.Now))
        {
            var changes = _phase.Switchover || node.State.Current is not { Closed: false, Established: true };
            node.Mysqld.Started(node.Effects.Begin(new ProbeMysqld(changes)), node.Now);
        }
    }

    /// <summary>
    /// A change of leader waits for the applier, and only these queries show its progress. If there is no progress, they become rare again.
    /// </summary>
    private TimeSpan Interval()
    {
        (long Epoch, bool Closed, bool Switchover) phase = node.State.Current is { } current
            ? (current.Number, current.Closed, node.State.Switchover?.Epoch == current.Number)
            : default;
        if (phase != _phase)
        {
            _phase = phase;
            _fastUntil = node.Now + (node.Timing.Lease * 2);
        }

        return node.Now >= _fastUntil ? node.Timing.Probe
            : phase.Closed && node.Mysqld.Status is { AllApplied: false } ? node.Timing.FastProbe
            : phase.Closed || !phase.Switchover ? node.Timing.Probe
            : node.State.Switchover!.Behind.IsEmpty ? node.Timing.FastProbe
            : node.Timing.SwitchoverProbe;
    }
}
