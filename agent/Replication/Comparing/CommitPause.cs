using System.Data.Common;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// Holds back the commits of a server without followers for a moment, so that a snapshot has one known set of transactions.
/// </summary>
internal static class CommitPause
{
    private const int Attempts = 60;
    private const int LockTimedOut = 1205;

    /// <summary>The lock would wait for such a statement, and later statements on its tables would wait too.</summary>
    private const string LongStatements =
        "SELECT ID FROM information_schema.PROCESSLIST WHERE INFO IS NOT NULL AND TIME > 1 AND STATE NOT IN ('User sleep', 'User lock')";

    /// <param name="begin">Runs while commits wait.</param>
    /// <param name="read">Runs afterwards, while only DDL waits.</param>
    public static async Task<Outcome<(GtidSet Transactions, T Read)>> TakeAsync<T>(
        ServerAccess access, Func<Task> begin, Func<DbConnection, Task<T>> read, CancellationToken cancellation)
    {
        await using var control = new MysqlSession(access); // its end releases the locks
        return await LocalServer.RunAsync(control, async connection =>
        {
            for (var attempt = 1; !await TryLockAsync(connection); attempt++)
            {
                await (attempt < Attempts ? Task.Delay(TimeSpan.FromSeconds(5), cancellation)
                    : throw new RefusedException(RefusalReason.Busy, "Long statements ran during every attempt to pause commits."));
            }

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
            await connection.ExecuteAsync("SET SESSION lock_wait_timeout = 1; FLUSH TABLES WITH READ LOCK; LOCK INSTANCE FOR BACKUP");
            return true;
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == LockTimedOut)
        {
            await connection.ExecuteAsync("UNLOCK TABLES");
            return false;
        }
    }
}
