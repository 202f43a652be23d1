using System.Data.Common;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// Holds back the commits of a server without followers for a moment, so that a snapshot has one known set of transactions.
/// </summary>
public static class CommitPause
{
    private const int Attempts = 60;
    private const int LockTimedOut = 1205;

    /// <summary>The lock would wait for such a statement, and later statements on its tables would wait too.</summary>
    private const string LongStatements =
        "SELECT ID FROM information_schema.PROCESSLIST WHERE INFO IS NOT NULL AND TIME > 1 AND STATE NOT IN ('User sleep', 'User lock')"
        + " AND INFO NOT IN ('BEGIN', 'COMMIT')"; // the time of a standby's applier counts from the primary's statement

    /// <param name="cloning">An account that may block DDL.</param>
    /// <param name="begin">Runs while commits wait.</param>
    /// <param name="read">Runs afterwards, while only DDL waits.</param>
    public static async Task<Outcome<(GtidSet Transactions, T Read)>> TakeAsync<T>(
        ServerAccess access, MysqlAccount cloning, Func<Task> begin, Func<DbConnection, Task<T>> read, CancellationToken cancellation)
    {
        // The ends of the sessions release their locks.
        await using var control = new MysqlSession(access);
        await using var guard = new MysqlSession(new ServerAccess(access.Socket, cloning.User, cloning.Password));
        return await LocalServer.RunAsync(control, async connection =>
        {
            _ = await guard.UseAsync(c => c.QueryAllAsync("DO 0"), cancellation); // logs in before commits wait
            for (var attempt = 1; !await TryLockAsync(connection); attempt++)
            {
                await (attempt < Attempts ? Task.Delay(TimeSpan.FromSeconds(5), cancellation)
                    : throw new RefusedException(RefusalReason.Busy, "Long statements ran during every attempt to pause commits."));
            }

            _ = await guard.UseAsync(c => c.QueryAllAsync("SET SESSION lock_wait_timeout = 1; LOCK INSTANCE FOR BACKUP"), cancellation);
            await begin();
            var executed = (await connection.RowAsync("SELECT @@global.gtid_executed AS executed")).Gtids("executed");
            await connection.ExecuteAsync("UNLOCK TABLES");
            return (executed, await read(connection));
        }, cancellation);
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
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == LockTimedOut)
        {
            return false;
        }
    }
}
