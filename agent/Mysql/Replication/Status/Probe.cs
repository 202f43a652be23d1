using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Replication;

/// <summary>
/// The status query of the local server, in one round trip on a connection of its own. While an earlier query hangs, a few more are tried
/// on new connections, and then none, because each would cost the server a thread.
/// </summary>
public sealed partial class Probe(ServerAccess access) : IAsyncDisposable
{
    private const int MaxHanging = 8;
    private readonly MysqlSession _session = new(access) { Blocks = true };
    private readonly ClockDifference _clocks = new();
    private bool _hasChannel = true;
    private bool _isAtRest;
    private GtidSet _executed = GtidSet.Empty;

    public async Task<ProbeOutcome> RunAsync(CancellationToken cancellation)
    {
        if (_session.Abandoned >= MaxHanging)
        {
            return new ProbeOutcome.Hangs($"mysqld has not answered {MaxHanging} earlier probes.");
        }

        var started = Stopwatch.GetTimestamp();
        try
        {
            var answers = await _session.UseAsync(connection => Task.FromResult(Query(connection)), cancellation);
            var status = Read(answers);
            _isAtRest = status is { Applier.State: ReplicationState.On, AllApplied: true } && status.Executed.Equals(_executed);
            _executed = status.Executed;
            return new ProbeOutcome.Answered(status, Stopwatch.GetElapsedTime(started));
        }
        catch (OperationCanceledException)
        {
            var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
            return new ProbeOutcome.Hangs($"mysqld did not answer a probe for {seconds:0.0} s.");
        }
        catch (DbException e) when (RejectsLogin(MysqlDriver.ErrorNumber(e)))
        {
            var number = MysqlDriver.ErrorNumber(e);
            return new ProbeOutcome.TurnedAway(
                number, $"mysqld runs, but rejected the agent's connection, error {number}: {Quoted.Of(e.Message)}");
        }
        catch (Exception e) when (MysqlDriver.IsFailure(e))
        {
            return new ProbeOutcome.Unreachable($"mysqld could not be reached: {e.Message}");
        }
    }

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private static bool RejectsLogin(int error) =>
        error is 1040 or 1044 or 1045 or 1129 or 1130 or 1203 or 1226 or 3032 or 3118;

    private ImmutableArray<ImmutableArray<Row>> Query(DbConnection connection)
    {
        var fewer = _hasChannel ? [] : connection.QueryAll(Statements.ProbeWithoutChannel);
        if (fewer is [var variables, var counters, { IsEmpty: true } received, var executed])
        {
            return [variables, counters, [], [], received, executed];
        }

        if (_isAtRest && connection.QueryAll(Statements.ProbeAtRest) is var brief && ShowsRest(brief))
        {
            return brief;
        }

        var answers = connection.QueryAll(Statements.Probe);
        _hasChannel = !answers[2].IsEmpty;
        return answers;
    }

    /// <summary>An applier that runs and has applied everything has no error, lag or statement.</summary>
    private static bool ShowsRest(ImmutableArray<ImmutableArray<Row>> answers)
    {
        var (received, executed) = ReadSets(answers[4], answers[5]);
        return answers[3] is [var applier] && State(applier.Text("state")) == ReplicationState.On && executed.Contains(received);
    }

    private ServerStatus Read(ImmutableArray<ImmutableArray<Row>> answers)
    {
        var variables = answers[0][0];
        var counters = answers[1].ToDictionary(r => r.Text("name"), r => r);
        var receiver = answers[2] is [var r] ? Receiver(r) : ReceiverStatus.None;
        var applier = answers[3] is [var a] ? Applier(a) : ApplierStatus.None;
        var (received, executed) = ReadSets(answers[4], answers[5]);
        int Counter(string name) => (int)counters[name].Number("value");

        var semiSync = new SemiSyncStatus(
            variables.Flag("source_enabled"),
            counters["rpl_semi_sync_source_status"].Flag("value"),
            Counter("rpl_semi_sync_source_clients"),
            Counter("rpl_semi_sync_source_wait_sessions"),
            (int)variables.Number("wait_count"),
            variables.Flag("replica_enabled"),
            counters["rpl_semi_sync_replica_status"].Flag("value"));
        var clockSkew = answers[2] is [var queue] ? ClockSkew(queue) : 0;
        var lag = Lag(receiver, allApplied: executed.Contains(received), answers[3], clockSkew);
        var loginsWait = counters["rpl_semi_sync_source_wait_sessions"].Number("logins_wait") > 0;
        return new ServerStatus(
            variables.Text("server_uuid"),
            variables.Text("version"),
            variables.Flag("super_read_only"),
            variables.Flag("read_only"),
            variables.Flag("offline_mode"),
            executed,
            variables.Gtids("gtid_purged"),
            received,
            receiver,
            applier,
            semiSync,
            lag,
            Counter("threads_connected"),
            variables.Text("markers"),
            loginsWait,
            CloneSettingsOf(variables))
        {
            UnderWay = Owned(variables.Text("gtid_owned")),
            LoadsCache = IsLoading(counters["innodb_buffer_pool_load_status"].Text("value")),
        };
    }

    private static CloneSettings CloneSettingsOf(Row variables) => new(
        variables.Text("character_set"),
        variables.Text("collation"),
        variables.Text("page_size"),
        variables.Text("data_file_path"),
        variables.Text("lower_case"),
        variables.Number("max_packet"));

    /// <summary>A server that is set to load nothing says "Loading of buffer pool not started" for as long as it runs.</summary>
    private static bool IsLoading(string status) =>
        status.StartsWith("Loading buffer pool", StringComparison.Ordinal)
        || status.StartsWith("Loaded ", StringComparison.Ordinal);

    /// <summary>
    /// Parses <c>uuid:7#31:8#32</c>: each transaction with the thread that commits it. MySQL writes no separator between that number and
    /// the next uuid, which may begin with a digit too.
    /// </summary>
    public static GtidSet Owned(string text)
    {
        return GtidSet.Parse(Owner().Replace(text, SeparatorAfter));

        string SeparatorAfter(Match owner)
        {
            var next = owner.Index + owner.Length;
            var uuidFollows = next < text.Length && text[next] != ':';
            return uuidFollows ? "," : "";
        }
    }

    internal static (GtidSet Received, GtidSet Executed) ReadSets(ImmutableArray<Row> received, ImmutableArray<Row> executed)
    {
        var inRelayLog = received is [var row] ? row.Gtids("received") : GtidSet.Empty;
        return (inRelayLog, executed[0].Gtids("executed"));
    }

    internal static ReceiverStatus Receiver(Row row) => new(
        State(row.Text(row.Has("state") ? "state" : "receiver")),
        row.Text("host"),
        (int)row.Number("port"),
        row.Text("user"),
        row.Has("source_uuid") ? row.Text("source_uuid").Trim() : "",
        (int)row.Number("error_number"),
        row.Text("error_text"));

    /// <summary>MySQL's message contains rows and statements of clients, which must not leave this method.</summary>
    private static ApplierStatus Applier(Row row)
    {
        if (!row.Has("error_number"))
        {
            return ApplierStatus.None with { State = State(row.Text("state")) };
        }

        var number = (int)row.Number("error_number");
        var said = row.Text("error_text");
        var table = ApplierMessage.TableIn(said);
        return new(State(row.Text("state")), number, MysqlWords.OfApplier(number, said))
        {
            Table = table is { } named && UserSchemas.Include(named.Schema) ? table : null,
            Applying = Applying(row),
        };
    }

    /// <summary>
    /// A worker's time counts from the statement's beginning on the leader, and the age from its commit there. So their difference is how
    /// long the leader needed, whatever the two clocks show.
    /// </summary>
    private static AppliedStatement? Applying(Row row)
    {
        if (row["applying"]?.Split('\0', 3) is not [var time, var schema, var text]
            || TableStatement.Read(schema, text) is not { } statement)
        {
            return null;
        }

        var sinceBeginning = TimeSpan.FromSeconds(long.Parse(time, CultureInfo.InvariantCulture));
        var onLeader = sinceBeginning - TimeSpan.FromMicroseconds(row.Number("applying_age"));
        var left = onLeader - TimeSpan.FromMicroseconds(row.Number("working_for"));
        var isLate = left <= TimeSpan.FromSeconds(1);
        return new AppliedStatement($"{statement.Verb} {statement.Table}", isLate ? null : left);
    }

    /// <summary>In microseconds. MySQL has no times for a transaction that it did not receive since it started.</summary>
    private long ClockSkew(Row queue)
    {
        if (queue["queued_at"] is null || queue["queued_after"] is null)
        {
            return 0;
        }

        var source = queue.Text("source_uuid");
        return _clocks.Observe(source, queue.Number("queued_at"), queue.Number("queued_after"));
    }

    private static TimeSpan? Lag(ReceiverStatus receiver, bool allApplied, ImmutableArray<Row> applier, long clockSkew)
    {
        if (allApplied)
        {
            return receiver.State == ReplicationState.On ? TimeSpan.Zero : null;
        }

        // The transaction that is being applied, or else the one that waits for a worker, or else (if the applier is off) the last one.
        long? Age(string column) =>
            applier is [var row] && row[column] is not null ? row.Number(column) : null;
        var age = Age("applying_age") ?? Age("queued_age") ?? Age("applied_age");
        return age is null ? null : TimeSpan.FromMicroseconds(Math.Max(0, age.Value - clockSkew));
    }

    internal static ReplicationState State(string word) => word switch
    {
        "ON" => ReplicationState.On,
        "OFF" => ReplicationState.Off,
        "CONNECTING" => ReplicationState.Connecting,
        _ => throw new FormatException($"'{word}' is not a known state of a replication thread"),
    };

    [GeneratedRegex("#[0-9]+?(?=:|$|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})")]
    private static partial Regex Owner();
}
