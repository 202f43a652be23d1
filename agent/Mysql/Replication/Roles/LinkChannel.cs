using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Replication;

/// <summary>R21: the channel by which a leader follows an outside server or its primary. No other server may run it.</summary>
public static class LinkChannel
{
    public const string Name = "link";
    public const string For = $"FOR CHANNEL '{Name}'";

    /// <summary>A wait for a position ends only at a checkpoint of the applier, by default after up to 0.3 s.</summary>
    private const string FrequentCheckpoints = "SET GLOBAL replica_checkpoint_period = 10";

    private const string Configured =
        $"SELECT 1 FROM performance_schema.replication_connection_configuration WHERE CHANNEL_NAME = '{Name}'";

    /// <summary>The applier stops first: without its receiver, it would wait a minute for the rest of a transaction.</summary>
    private const string Remove =
        $"STOP REPLICA SQL_THREAD {For}; STOP REPLICA {For}; RESET REPLICA ALL {For};"
        + " SET GLOBAL replica_checkpoint_period = DEFAULT";

    private const int ApplierStillRuns = 1875;
    private const int ReceiverStillRuns = 1876;
    private const int NoSuchChannel = 3074;

    /// <param name="writing">A demotion holds it.</param>
    /// <param name="leads">Cancelled before a demotion begins.</param>
    internal static async Task<Nothing> StartAsync(
        DbConnection connection, string statements, SemaphoreSlim writing, CancellationToken leads)
    {
        await writing.WaitAsync(leads);
        try
        {
            leads.ThrowIfCancellationRequested();
            await connection.ExecuteAsync($"{FrequentCheckpoints}; {statements}");
            return default;
        }
        finally
        {
            _ = writing.Release();
        }
    }

    /// <summary>A channel outlives a restart and a clone, but its filter does not, so it is never kept.</summary>
    public static async Task<Nothing> RemoveAsync(DbConnection connection)
    {
        while (await connection.QueryAsync(Configured) is [_])
        {
            try
            {
                await connection.ExecuteAsync(Remove);
            }
            catch (DbException e)
                when (MysqlDriver.ErrorNumber(e) is ApplierStillRuns or ReceiverStillRuns or NoSuchChannel)
            {
                await Task.Delay(1); // it goes on stopping, or another session has removed it
            }
        }

        return default;
    }
}
