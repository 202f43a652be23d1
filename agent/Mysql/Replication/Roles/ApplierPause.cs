using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// Pauses a follower's applier for a moment, so that a snapshot has one known set of transactions. A node has one of these, because its
/// agent restarts a stopped applier and has to know of the pause. After a cancellation or the agent's end, that restart ends the pause.
/// </summary>
public sealed class ApplierPause
{
    private const int StillStopping = 1875; // after the two seconds of rpl_stop_replica_timeout
    private const int Attempts = 5;

    private const string State =
        """
        SELECT (SELECT SERVICE_STATE FROM performance_schema.replication_applier_status WHERE CHANNEL_NAME = '') AS applier,
          @@global.gtid_executed AS executed
        """;

    private volatile Task _ended = Task.CompletedTask;

    /// <summary>Completes when no pause is under way.</summary>
    public Task Ended => _ended;

    /// <summary>Returns the transactions of the snapshot. Waits for the applier's current transaction, however long that takes.</summary>
    /// <param name="begin">Begins the snapshot. Its time must not depend on the data.</param>
    public async Task<Outcome<GtidSet>> TakeAsync(ServerAccess access, Func<Task> begin, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        await using var control = new MysqlSession(access);
        var taking = Outcomes.RunAsync(control, connection => TakeAsync(connection, begin), cancellation);
        _ended = taking;
        var taken = await taking;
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

    private static async Task<GtidSet> TakeAsync(DbConnection connection, Func<Task> begin)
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
                await begin();
                // A change of role also starts the applier, and so may a person.
                if (before.Applier == "OFF" && await ReadStateAsync(connection) == before)
                {
                    return GtidSet.Parse(before.Executed);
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
