using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// On a follower: ends clients' sessions whose locks block the applier, after a while, or at once if a change of leader waits for the
/// applier.
/// </summary>
internal sealed class ApplierUnblocker(NodeContext node)
{
    private readonly ApplierWatch _watch = new(node.Timing, node.Options.ReaderPatience);
    private long _killedInEpoch;

    /// <summary>The sessions that the applier waited for when this was last checked.</summary>
    public ImmutableArray<ClientSession> Sessions => _watch.Sessions;

    public void Watch()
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
            _ = node.Mysql.Kill(new Reason(
                ReasonCodes.ApplierStands,
                "the applier waits for a lock that no client session holds,"
                    + " and a change of leader waits for the applier"));
            return;
        }

        var free = _watch.Watch(node.Now, node.Mysqld.Status, waitedFor, node.Mysqld.NextId);
        if (free is not null)
        {
            node.Out.Begin(free);
        }
    }

    public void MysqldExited() => _watch.Exited();

    /// <summary>Whether this result is that of <see cref="FreeApplier"/>.</summary>
    public bool Ended(EffectDone done)
    {
        var before = _watch.Sessions;
        var asked = _watch.Ended(node.Now, done.Id, done.Result);
        if (asked is null)
        {
            return false;
        }

        if (asked.Ends)
        {
            node.Clients.LogEnded(done.Result, _ => true, "the applier waited for its lock");
        }
        else
        {
            foreach (var session in done.Result.Sessions.Where(s => before.All(b => b.Id != s.Id)))
            {
                node.Out.Event(EventCodes.ApplierBlocked, $"the applier waits for a lock of {session}");
            }
        }

        if (!before.SequenceEqual(done.Result.Sessions))
        {
            node.Reporter.ReportSoon();
        }

        return true;
    }
}
