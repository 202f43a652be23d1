using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// On a follower: ends clients' sessions whose locks block the applier, after a while, or at once if a change of leader waits for the
/// applier.
/// </summary>
internal sealed class ApplierUnblocker(NodeState node, MysqldSteps steps) : NodePart
{
    private readonly ApplierTracker _watch = new(node.Timing, node.Options.ReaderPatience);
    private readonly EffectSlot _freeing = new(node.Effects);
    private long _killedInEpoch;

    /// <summary>The sessions that the applier waited for when this was last checked.</summary>
    public ImmutableArray<ClientSession> Sessions => _watch.Sessions;

    public override void Advance()
    {
        var waitedFor = BlockingSessions.AreInTheWay(node.State, node.Self);
        if (!node.Options.MysqldRules.EndBlockingReaders
            || node.Mysqld.State != MysqldState.Running)
        {
            return;
        }

        if (waitedFor && _watch.NeedsRestart(node.Now) && _killedInEpoch != node.CurrentEpoch)
        {
            _killedInEpoch = node.CurrentEpoch; // at most once per epoch, in case the restart does not help
            _ = steps.Kill(new Reason(
                ReasonCodes.ApplierStands,
                "the applier waits for a lock that no client session holds,"
                    + " and a change of leader waits for the applier"));
            return;
        }

        var free = _watch.Watch(node.Now, node.Mysqld.Status, waitedFor, _freeing.IsBusy);
        if (free is not null)
        {
            _freeing.Begin(free, (found, _) => Ended(free, found ?? ApplierBlockers.None));
        }
    }

    public override void MysqldExited()
    {
        _freeing.Abandon();
        _watch.Exited();
    }

    private void Ended(FreeApplier asked, ApplierBlockers found)
    {
        var before = _watch.Sessions;
        _watch.Found(node.Now, asked, found);
        if (asked.Ends)
        {
            node.Out.SessionsEnded(found.Sessions, "the applier waited for its lock");
        }
        else
        {
            foreach (var session in found.Sessions.Where(s => before.All(b => b.Id != s.Id)))
            {
                node.Out.Event(EventCodes.ApplierBlocked, $"the applier waits for a lock of {session}");
            }
        }

        if (!before.SequenceEqual(found.Sessions))
        {
            node.ReportSoon();
        }
    }
}
