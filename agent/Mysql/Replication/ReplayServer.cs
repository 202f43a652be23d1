using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Replication;

/// <summary>
/// A private server whose applier replays prepared relay logs. It has no binary log, so nothing that is done here uses a GTID.
/// </summary>
/// <param name="process">Reads the work of the server's process.</param>
/// <param name="patience">How long the server may stand still.</param>
/// <param name="channel">The only channel that is touched; null: the default one is used, and all are forgotten.</param>
public sealed class ReplayServer(ServerAccess access, Func<ProcessWork> process, TimeSpan patience, string? channel = null)
    : IAsyncDisposable
{
    private const int NoSuchChannel = 3074;

    /// <summary>
    /// Two counters of InnoDB show whether the applier makes progress, because a large transaction takes long to complete.
    /// A query with a temporary table would move them too.
    /// </summary>
    private const string State =
        """
        SHOW GLOBAL STATUS WHERE Variable_name IN ('Innodb_log_write_requests', 'Innodb_buffer_pool_read_requests');
        SELECT @@global.gtid_executed AS executed
        """;

    /// <summary>After this time without an answer, the process is asked in place of the server.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(3);

    private readonly MysqlSession _session = new(access);
    private readonly string _channel = channel is null ? "" : $" FOR CHANNEL {Sql.Quoted(channel)}";
    private readonly TimedJob _job = new(patience, TimeProvider.System);
    private string? _counters;
    private long _changes;
    private ProcessWork _work;
    private long _fileSteps;

    public Task<Outcome<GtidSet>> ExecutedAsync(CancellationToken cancellation) =>
        Outcomes.RunAsync(_session, ServerFacts.ExecutedAsync, cancellation);

    /// <summary>Stops the applier, and deletes its relay logs and all source settings, including the password.</summary>
    public async Task<Outcome<Nothing>> ForgetSourceAsync(CancellationToken cancellation)
    {
        var outcome = await DoAsync($"STOP REPLICA{_channel}; RESET REPLICA ALL{_channel}", cancellation);
        return outcome is Outcome<Nothing>.Failed { ErrorNumber: NoSuchChannel }
            ? new Outcome<Nothing>.Done(default)
            : outcome;
    }

    /// <summary>The prepared XA transactions.</summary>
    public Task<Outcome<List<string>>> PreparedAsync(CancellationToken cancellation) =>
        ListAsync(PreparedBranches.List, RestoredData.Branch, cancellation);

    public Task<Outcome<List<string>>> SchemasAsync(CancellationToken cancellation) =>
        ListAsync(Statements.Schemas, row => row.Text("name"), cancellation);

    /// <summary>Starts the applier with this relay log. The index file names the logs.</summary>
    public Task<Outcome<Nothing>> BeginAsync(string firstFile, CancellationToken cancellation) => DoAsync(
        $"CHANGE REPLICATION SOURCE TO RELAY_LOG_FILE = {Sql.Quoted(firstFile)}, RELAY_LOG_POS = 4, SOURCE_HOST = 'restore.invalid'"
        + $"{_channel}; START REPLICA SQL_THREAD{_channel}", cancellation);

    /// <summary>
    /// Returns when the whole set is applied, or after a second. The outcome is unknown if the server neither answers nor works.
    /// </summary>
    public async Task<Outcome<ReplayState>> WaitAsync(GtidSet set, CancellationToken cancellation)
    {
        Task<bool> IsBusyAsync(TimeSpan spent) => Task.FromResult(!HasStalled(counters: null));
        Task<Outcome<ReplayState>> AskAsync(CancellationToken limit) =>
            Outcomes.RunAsync(_session, connection => ReadAsync(connection, set), limit);

        var outcome = await ServerCalls.WhileBusyAsync(AnswerTime, IsBusyAsync, AskAsync, cancellation);
        if (outcome is not Outcome<ReplayState>.Done { Value: var state })
        {
            return outcome;
        }

        return new Outcome<ReplayState>.Done(state with { HasStalled = HasStalled(state.Counters) });
    }

    /// <summary>
    /// After the replay: removes what belonged to the former cluster, so that another one can use the data. Returns what operators should
    /// know.
    /// </summary>
    public Task<Outcome<ImmutableArray<string>>> SettleAsync(CancellationToken cancellation) =>
        Outcomes.RunAsync(_session, RestoredData.SettleAsync, cancellation);

    /// <summary>The same for a standby, whose own accounts these statements create.</summary>
    public Task<Outcome<ImmutableArray<string>>> SettleForStandbyAsync(IReadOnlyList<string> own, CancellationToken cancellation) =>
        Outcomes.RunAsync(_session, connection => RestoredData.SettleForStandbyAsync(connection, own), cancellation);

    /// <inheritdoc cref="EventReconciler.LastChangeAsync"/>
    public Task<Outcome<DateTimeOffset?>> LastEventChangeAsync(CancellationToken cancellation) =>
        Outcomes.RunAsync(_session, EventReconciler.LastChangeAsync, cancellation);

    /// <inheritdoc cref="EventReconciler.ApplyAsync"/>
    public Task<Outcome<Nothing>> ApplyEventsAsync(IEnumerable<(GtidSet, EventStatement)> logged, CancellationToken cancellation) =>
        Outcomes.RunAsync(_session, connection => EventReconciler.ApplyAsync(connection, logged), cancellation);

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    public Task<Outcome<Nothing>> DoAsync(string statements, CancellationToken cancellation) =>
        Outcomes.ExecuteAsync(_session, statements, cancellation);

    private async Task<ReplayState> ReadAsync(DbConnection connection, GtidSet set)
    {
        _ = await connection.QueryAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET({Sql.Quoted(set.ToString())}, 1) AS late");
        var answers = await connection.QueryAllAsync($"SHOW REPLICA STATUS{_channel}; {State}");
        if (answers[0] is not [var status, ..])
        {
            throw Receiving.ChannelIsGone();
        }

        var executed = answers[2][0].Gtids("executed");
        var engine = string.Join(' ', answers[1].Select(r => r.Text("Value")));
        var runs = status.Text("Replica_SQL_Running") == "Yes";
        var error = status.Text("Last_SQL_Error");
        var position = $"{status.Text("Relay_Log_File")} {status.Text("Relay_Log_Pos")}";
        return new ReplayState(executed, runs, error, status.Number("Last_SQL_Errno"))
        {
            Counters = $"{engine} {position} {set} {executed}",
        };
    }

    private bool HasStalled(string? counters)
    {
        if (counters is not null && counters != _counters)
        {
            _counters = counters;
            _changes++;
        }

        var work = process();
        if (work.HasMadeStepSince(_work))
        {
            _fileSteps++;
        }

        _work = work;
        long? steps = work.FileBytes is null ? null : _fileSteps;
        var onFiles = new JobProgress("working on files", steps) { Busy = work.IsBusy };
        return _job.HasStalledAfter(new JobProgress("applying", _changes), onFiles);
    }

    private Task<Outcome<List<string>>> ListAsync(string query, Func<Row, string> text, CancellationToken cancellation) =>
        Outcomes.RunAsync(_session, async connection =>
        {
            var rows = await connection.QueryAsync(query);
            return rows.Select(text).ToList();
        }, cancellation);
}

/// <param name="Executed">All transactions of the server.</param>
/// <param name="Runs">The applier has not ended.</param>
/// <param name="Error">Why the applier ended; empty: no error was reported.</param>
public sealed record ReplayState(GtidSet Executed, bool Runs, string Error, long ErrorNumber)
{
    /// <summary>See <see cref="JobWatch"/>.</summary>
    public bool HasStalled { get; init; }

    internal string Counters { get; init; } = "";
}
