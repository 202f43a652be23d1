using System.Data.Common;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// Pauses a follower's applier for a moment, so that whatever begins then sees one known set of transactions. The pause cannot be
/// cancelled: the applier always runs again afterwards. If the agent ends in between, the next one finds the applier off and starts it.
/// </summary>
public static class ApplierPause
{
    private const int StillStopping = 1875; // after the two seconds of rpl_stop_replica_timeout
    private const int Attempts = 5;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private const string State =
        """
        SELECT (SELECT SERVICE_STATE FROM performance_schema.replication_applier_status WHERE CHANNEL_NAME = '') AS applier,
          @@global.gtid_executed AS executed
        """;

    public static async Task<Outcome<(GtidSet Transactions, T Read)>> TakeAsync<T>(
        ServerAccess access, Func<DbConnection, Task<T>> begin, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        await using var control = new MysqlSession(access);
        using var limit = new CancellationTokenSource(Timeout);
        var taken = await LocalServer.RunAsync(control, connection => TakeAsync(connection, begin), limit.Token);
        cancellation.ThrowIfCancellationRequested();
        return taken;
    }

    /// <summary>Returns when the applier is off, which is after its current transaction.</summary>
    public static async Task<Nothing> StopAsync(DbConnection connection)
    {
        try
        {
            await connection.ExecuteAsync(Statements.StopApplier);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == StillStopping)
        {
            while (await ReadStateAsync(connection) is { Applier: "ON" })
            {
                await Task.Delay(50);
            }
        }

        return default;
    }

    private static async Task<(GtidSet, T)> TakeAsync<T>(DbConnection connection, Func<DbConnection, Task<T>> begin)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            if (await ReadStateAsync(connection) is { Applier: not "ON" })
            {
                throw new RefusedException(RefusalReason.NotApplied, "This server is not applying a leader's transactions at the moment.");
            }

            _ = await StopAsync(connection);
            try
            {
                var before = await ReadStateAsync(connection);
                var tables = await begin(connection);
                // The agent may have started it, because it restarts stopped appliers.
                if (before.Applier == "OFF" && await ReadStateAsync(connection) == before)
                {
                    return (GtidSet.Parse(before.Executed), tables);
                }
            }
            finally
            {
                await connection.ExecuteAsync(Statements.StartApplier);
            }
        }

        throw new RefusedException(RefusalReason.Busy, "The applier was restarted during every attempt to pause it.");
    }

    private static async Task<(string Applier, string Executed)> ReadStateAsync(DbConnection connection)
    {
        var seen = await connection.RowAsync(State);
        return (seen.Text("applier"), seen.Text("executed"));
    }
}
