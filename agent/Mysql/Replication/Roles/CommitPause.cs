using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// Holds back the commits of a server without followers for a moment, so that a snapshot has one known set of transactions.
/// </summary>
public static class CommitPause
{
    private const int Attempts = 60;

    /// <summary>The lock would wait for such a statement, and later statements on its tables would wait too.</summary>
    private const string LongStatements =
        "SELECT ID FROM information_schema.PROCESSLIST WHERE INFO IS NOT NULL AND TIME > 1 AND STATE NOT IN ('User sleep', 'User lock')"
        + " AND INFO NOT IN ('BEGIN', 'COMMIT')"; // the time of a standby's applier counts from the primary's statement

    /// <summary>Returns the transactions of the snapshot.</summary>
    /// <param name="begin">Begins the snapshot while commits wait.</param>
    public static async Task<Outcome<GtidSet>> TakeAsync(ServerAccess access, Func<Task> begin, CancellationToken cancellation)
    {
        // The end of the session releases its lock.
        await using var control = new MysqlSession(access);
        return await Outcomes.RunAsync(control, async connection =>
        {
            await LockAsync(connection, cancellation);

            // If the agent freezes now, the server ends the session.
            await connection.ExecuteAsync("SET SESSION wait_timeout = 2");
            await begin();
            var executed = await ServerFacts.ExecutedAsync(connection);
            await connection.ExecuteAsync("UNLOCK TABLES");
            return executed;
        }, cancellation);
    }

    private static async Task LockAsync(DbConnection connection, CancellationToken cancellation)
    {
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            if (attempt > 1)
            {
                await Task.Delay(TimeSpan.FromSeconds(5), cancellation);
            }

            if (await TryLockAsync(connection))
            {
                return;
            }
        }

        throw new RefusedException(RefusalReason.Busy, "Long statements ran during every attempt to pause commits.");
    }

    private static async Task<bool> TryLockAsync(DbConnection connection)
    {
        if (await connection.QueryAsync(LongStatements) is [_, ..])
        {
            return false;
        }

        try
        {
            await connection.ExecuteAsync("SET SESSION lock_wait_timeout = 1; FLUSH TABLES WITH READ LOCK");
            return true;
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == LockErrors.Timeout)
        {
            return false;
        }
    }
}
