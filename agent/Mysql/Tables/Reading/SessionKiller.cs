using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>The session was ended, so that clients need not wait for it. Its work can begin again in a new one.</summary>
public sealed class YieldedException() : RefusedException(
    RefusalReason.Busy, "The work gave way to clients that needed the same lock; try again later.");

/// <summary>
/// Ends a session of the agent from a second one. Only that releases its locks at once, even while it waits for the network. Work that ends
/// within <see cref="Interval"/> costs no second session.
/// </summary>
internal sealed class SessionKiller(ServerAccess access, long id, CancellationToken cancellation)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Throws <see cref="YieldedException"/> if the session was ended.</summary>
    /// <param name="isInTheWay">Is asked with the second session, after each interval.</param>
    public async Task<T> RunAsync<T>(Func<Task<T>> work, Func<DbConnection, Task<bool>> isInTheWay)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var watching = WatchAsync(isInTheWay, done.Token);
        var running = work();
        await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await done.CancelAsync();
        var wasEnded = await watching;
        return wasEnded ? throw new YieldedException() : await running;
    }

    /// <summary>
    /// Whether the session reads a table for which DDL waits. Every later statement on that table queues behind the DDL, and so does this
    /// probe. It needs neither a privilege nor performance_schema.
    /// </summary>
    public async Task<bool> HoldsUpAsync(DbConnection aside, TableName table)
    {
        var waiting = await aside.QueryAsync(FormattableString.Invariant(
            $"SELECT 1 FROM information_schema.PROCESSLIST WHERE ID = {id} AND STATE LIKE 'Waiting for table%'"));
        if (!waiting.IsEmpty)
        {
            return false;
        }

        try
        {
            _ = await aside.QueryAsync($"SELECT /*+ MAX_EXECUTION_TIME(200) */ 1 FROM {Sql.Name(table)} LIMIT 0");
            return false;
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == TableReader.TookTooLong)
        {
            return true;
        }
    }

    private async Task<bool> WatchAsync(Func<DbConnection, Task<bool>> isInTheWay, CancellationToken done)
    {
        await using var aside = new MysqlSession(access) { OnOpen = TableReader.HideAsync };
        while (true)
        {
            await Task.Delay(Interval, done).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (done.IsCancellationRequested)
            {
                return false;
            }

            var answer = await Outcomes.RunAsync(aside, isInTheWay, done);
            if (answer is Outcome<bool>.Done { Value: true })
            {
                // The end of the work must not cancel this, or the session might end later, within other work.
                var killed = await Outcomes.RunAsync(aside, KillAsync, cancellation);
                if (killed is Outcome<Nothing>.Done)
                {
                    return true;
                }
            }
        }
    }

    private async Task<Nothing> KillAsync(DbConnection aside)
    {
        await Kills.SessionAsync(aside, id);
        return default;
    }
}
