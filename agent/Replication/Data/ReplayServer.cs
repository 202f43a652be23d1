using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// A private server whose applier replays prepared relay logs. It has no binary log, so nothing that is done here uses a GTID.
/// </summary>
public sealed class ReplayServer(ServerAccess access) : IAsyncDisposable
{
    private const string Forget = "STOP REPLICA; RESET REPLICA ALL";

    /// <summary>
    /// Two counters of InnoDB show whether the applier makes progress, because a large transaction takes long to complete.
    /// </summary>
    private const string State =
        """
        SHOW REPLICA STATUS;
        SHOW GLOBAL STATUS WHERE Variable_name IN ('Innodb_log_write_requests', 'Innodb_buffer_pool_read_requests');
        SELECT @@global.gtid_executed AS executed
        """;

    private readonly MysqlSession _session = new(access);

    public Task<Outcome<GtidSet>> ExecutedAsync(CancellationToken cancellation) => LocalServer.RunAsync(
        _session, async connection => (await connection.RowAsync("SELECT @@global.gtid_executed AS executed")).Gtids("executed"),
        cancellation);

    /// <summary>Stops the applier, and deletes its relay logs and all source settings, including the password.</summary>
    public Task<Outcome<Nothing>> ForgetSourceAsync(CancellationToken cancellation) => DoAsync(Forget, cancellation);

    /// <summary>Starts the applier with this relay log. The index file names the logs.</summary>
    public Task<Outcome<Nothing>> BeginAsync(string firstFile, CancellationToken cancellation) => DoAsync(
        $"CHANGE REPLICATION SOURCE TO RELAY_LOG_FILE = {Sql.Quoted(firstFile)}, RELAY_LOG_POS = 4, SOURCE_HOST = 'restore.invalid';"
        + " START REPLICA SQL_THREAD", cancellation);

    /// <summary>Returns when the whole set is applied, or after a second.</summary>
    public Task<Outcome<ReplayState>> WaitAsync(
        GtidSet set, CancellationToken cancellation) => LocalServer.RunAsync(_session, async connection =>
    {
        _ = await connection.QueryAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET({Sql.Quoted(set.ToString())}, 1) AS late");
        var answers = await connection.QueryAllAsync(State);
        var status = answers[0] is [var row, ..] ? row
            : throw new RefusedException(RefusalReason.NotInForce, "The replication channel is gone.");
        var work = string.Join(
            ' ', answers[1].Select(r => r.Text("Value")).Append(status.Text("Relay_Log_File")).Append(status.Text("Relay_Log_Pos")));
        return new ReplayState(
            answers[2][0].Gtids("executed"), status.Text("Replica_SQL_Running") == "Yes", status.Text("Last_SQL_Error"), work);
    }, cancellation);

    /// <summary>
    /// After the replay: removes what belonged to the former cluster, so that another one can use the data. Returns what operators should
    /// know.
    /// </summary>
    public Task<Outcome<ImmutableArray<string>>> SettleAsync(CancellationToken cancellation) =>
        LocalServer.RunAsync(_session, connection => RestoredData.SettleAsync(connection), cancellation);

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private Task<Outcome<Nothing>> DoAsync(
        string statements, CancellationToken cancellation) => LocalServer.RunAsync(_session, async connection =>
    {
        await connection.ExecuteAsync(statements);
        return default(Nothing);
    }, cancellation);
}

/// <param name="Executed">All transactions of the server.</param>
/// <param name="Runs">The applier has not ended.</param>
/// <param name="Error">Why the applier ended; empty: no error was reported.</param>
/// <param name="Work">Changes as long as the server works.</param>
public sealed record ReplayState(GtidSet Executed, bool Runs, string Error, string Work);
