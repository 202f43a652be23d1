using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Stops clients' writes on one side. RDS lets nobody set read_only by a statement, so the source's accounts are locked.</summary>
public static class Writers
{
    /// <summary>This includes logins under way, which may have passed the check of the lock, and events that are running.</summary>
    private const string Sessions = "SELECT ID AS id, USER AS user FROM information_schema.PROCESSLIST"
        + $" WHERE USER NOT REGEXP '{SourceAccount.Internal}' AND COMMAND NOT LIKE 'Binlog Dump%'";

    /// <summary>A transaction that is older than the whole pause of a switch is unlikely to end within it.</summary>
    private const int LongSeconds = 2;

    /// <summary>KILL returns before its session has ended. Clients wait meanwhile, so the next look comes soon.</summary>
    private static readonly TimeSpan AfterKill = TimeSpan.FromMilliseconds(2);

    /// <summary>Work that a change of direction would end, or that would make it too slow.</summary>
    public static async Task<IEnumerable<string>> LongWorkAsync(
        TableReader writable, TableReader cluster)
    {
        var sessions = await writable.ColumnAsync(
            "SELECT DISTINCT trx_mysql_thread_id FROM information_schema.INNODB_TRX WHERE trx_mysql_thread_id > 0"
            + $" AND trx_started < CONVERT_TZ(NOW(), '+00:00', 'SYSTEM') - INTERVAL {LongSeconds} SECOND"
            + " AND (trx_rows_modified > 0 OR trx_query REGEXP '^ *(ALTER|CREATE|OPTIMIZE) ')");
        var found = new List<string>();
        if (sessions.Count > 0)
        {
            var ids = NewNames.List(sessions);
            found.Add($"these sessions have long transactions: {ids}; wait, or end them");
        }

        var prepared = await cluster.RunAsync("XA RECOVER");
        if (prepared.Length > 0)
        {
            found.Add("an XA transaction is prepared; commit it or roll it back");
        }

        return found;
    }

    /// <summary>When it returns, no client of the source can commit any more.</summary>
    internal static async Task LockSourceAsync(
        LinkSessions both, LinkRecord link, ServerProfile source)
    {
        await both.FenceAsync();
        var failed = await ScheduledEvents.SwitchAsync(both.Source, link.Locks!.Events, on: false);
        if (failed.Count > 0)
        {
            throw LinkSessions.Refused(
                $"the link cannot disable the events {NewNames.List(failed)}; do that on the source, and enable them after the switch");
        }

        await AlterAsync(both, link.Locks, "LOCK");
        await EndSessionsAsync(both, source);
        if (await HasOpenAccountAsync(both, link) || await RunsEventsAsync(both, source))
        {
            throw LinkSessions.Refused(
                "an account or an event of the source has just changed; try again");
        }
    }

    public static async Task UnlockSourceAsync(LinkSessions both, SourceLocks locks)
    {
        await both.FenceAsync();
        await AlterAsync(both, locks, "UNLOCK");
        var failed = await ScheduledEvents.SwitchAsync(both.Source, locks.Events, on: true);
        if (failed.Count > 0)
        {
            both.Node.ReportEvent(new Reason(
                RequestCodes.Link,
                $"these events are not enabled on the source: {NewNames.List(failed)}; enable them there as their definer"));
        }

        if (locks.Events.IsEmpty)
        {
            return;
        }

        var scheduler = await both.Source.RowAsync("SELECT @@global.event_scheduler");
        if (scheduler.First != "ON")
        {
            both.Node.ReportEvent(new Reason(
                RequestCodes.Link, "no events run on the source; if you need them, set event_scheduler=ON there"));
        }
    }

    /// <summary>When it returns, no client of the cluster can commit any more.</summary>
    public static async Task CloseClusterAsync(TableReader cluster)
    {
        _ = await cluster.RunAsync(
            $"SET SESSION lock_wait_timeout = 1; SET GLOBAL read_only = ON; {Statements.EventScheduler(on: false)}");
        var xa = await cluster.RowAsync(Statements.SeesXa);
        var suspects = xa.Flag("sees") ? Statements.WithinXa : Statements.Clients;
        var found = await cluster.RunAsync(suspects);
        _ = await cluster.UseAsync(
            c => Kills.AllAsync(c, suspects, [.. found.Select(r => r.Number("id"))]));
    }

    private static async Task EndSessionsAsync(LinkSessions both, ServerProfile source)
    {
        var left = (await both.Source.ColumnAsync(Sessions)).ToHashSet();
        while (left.Count > 0)
        {
            foreach (var id in left)
            {
                var kill = source.CanKill ? $"KILL {id}" : $"CALL mysql.rds_kill({id})";
                _ = await both.Source.TryAsync(kill, Kills.UnknownThread);
            }

            await Task.Delay(AfterKill, both.Cancellation);
            left.IntersectWith(await both.Source.ColumnAsync(Sessions));
        }
    }

    /// <summary>Whether an account can log in that is new, or that has to be locked.</summary>
    private static async Task<bool> HasOpenAccountAsync(LinkSessions both, LinkRecord link)
    {
        var open = await SourceAccount.NamesAsync(both.Source, "account_locked = 'N'");
        return open.Any(a => !link.Accounts.ContainsKey(a) || link.Locks!.Accounts.Contains(a));
    }

    private static async Task<bool> RunsEventsAsync(LinkSessions both, ServerProfile source) =>
        source.RunsEvents && await ScheduledEvents.EnabledAsync(both.Source) is { Count: > 0 };

    private static async Task AlterAsync(LinkSessions both, SourceLocks locks, string how)
    {
        if (!locks.Accounts.IsEmpty)
        {
            var accounts = string.Join(", ", locks.Accounts);
            _ = await both.Source.RunAsync($"ALTER USER IF EXISTS {accounts} ACCOUNT {how}");
        }
    }
}
