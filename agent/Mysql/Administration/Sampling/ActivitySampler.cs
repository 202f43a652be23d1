using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>How much a sample contains. Each kind includes those before it.</summary>
public enum SampleDepth
{
    /// <summary>Running statements and lock waits. Without any, that is one small query.</summary>
    Running,

    /// <summary>Long transactions and deadlocks.</summary>
    Transactions,

    /// <summary>Idle sessions, whose last statements show who sends the quick ones.</summary>
    Full,
}

/// <summary>
/// Takes samples of one life of a server. None of its queries makes a temporary table on the disk, which would keep InnoDB from being idle.
/// Not thread-safe.
/// </summary>
public sealed class ActivitySampler(ServerAccess access) : IAsyncDisposable
{
    public static readonly TimeSpan LongTransaction = TimeSpan.FromSeconds(5);

    private const int MostTransactions = 10;

    private const string Counters =
        "SELECT NAME AS name, COUNT AS n FROM information_schema.INNODB_METRICS"
        + " WHERE NAME IN ('lock_deadlocks', 'lock_row_lock_current_waits')";

    private const string Transactions =
        """
        SELECT THREAD_ID AS thread, EVENT_ID AS number, TIMER_WAIT DIV 1000000000 AS age
          FROM performance_schema.events_transactions_current
          WHERE STATE = 'ACTIVE' AND COALESCE(XA_STATE, '') <> 'PREPARED' AND TIMER_WAIT DIV 1000000000 >=
        """;

    private readonly MysqlSession _session = new(access) { Blocks = true };
    private readonly LockSampler _locks = new();
    private bool? _isInstrumented;
    private long? _deadlocks;

    /// <summary>Its value is null if performance_schema is off.</summary>
    public Task<Outcome<ActivitySample?>> SampleAsync(SampleDepth depth, CancellationToken cancellation) =>
        _session.Abandoned > 0 // while a query hangs, each further one would cost the server a thread
            ? Task.FromResult<Outcome<ActivitySample?>>(new Outcome<ActivitySample?>.Unknown("The last sample is still under way."))
            : Outcomes.RunAsync(_session, connection => Task.FromResult(Sample(connection, depth)), cancellation);

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private ActivitySample? Sample(DbConnection connection, SampleDepth depth)
    {
        _isInstrumented ??= connection.QueryAll("SELECT @@performance_schema AS counts")[0][0].Flag("counts");
        if (_isInstrumented == false)
        {
            return null;
        }

        var wanted = depth == SampleDepth.Full ? SampledSessions.Clients : $"{SampledSessions.Running} AND {SampledSessions.Clients}";
        var sessions = SampledSessions.Read(connection, wanted);
        if (depth == SampleDepth.Running && sessions.Count == 0)
        {
            return new ActivitySample([], []);
        }

        if (depth == SampleDepth.Full)
        {
            _locks.ForgetNames();
        }

        var counters = connection.QueryAll(Counters)[0].ToDictionary(row => row.Text("name"), row => row.Number("n"));
        var locks = new List<SampledLock>();
        if (counters["lock_row_lock_current_waits"] != 0 && sessions.Exists(session => session.State is not null))
        {
            locks.AddRange(_locks.OfRows(connection, sessions));
        }

        if (sessions.Exists(session => session.State is TimeIn.TableLock or TimeIn.NamedLock))
        {
            locks.AddRange(LockSampler.OfObjects(connection, sessions));
        }

        var sample = new ActivitySample(sessions, locks);
        return depth == SampleDepth.Running
            ? sample
            : WithDeadlocks(connection, sample, counters["lock_deadlocks"]) with { LongTransactions = Longest(connection, sessions) };
    }

    private ActivitySample WithDeadlocks(DbConnection connection, ActivitySample sample, long counted)
    {
        var added = counted - (_deadlocks ?? counted);
        _deadlocks = counted;
        if (added <= 0)
        {
            return sample;
        }

        var parties = DeadlockText.Read(connection.QueryAll("SHOW ENGINE INNODB STATUS")[0][0].Text("Status"));
        var accounts = parties.Select(party => party.Session.Account);
        var isOwn = parties.Count > 0 && accounts.All(a => a == "replication" || a.StartsWith("mysqlha_", StringComparison.Ordinal));
        return isOwn ? sample : sample with { Deadlocks = added, LastDeadlock = parties };
    }

    /// <summary>Without those that wait for a lock now, because a pile-up would hide its cause.</summary>
    private static List<SampledTransaction> Longest(DbConnection connection, List<SampledSession> running)
    {
        var waiting = running.Where(session => session.State is TimeIn.RowLock or TimeIn.TableLock).Select(s => s.Thread).ToHashSet();
        var open = connection.QueryAll($"{Transactions} {(long)LongTransaction.TotalMilliseconds}")[0]
            .Where(row => !waiting.Contains(row.Number("thread")))
            .OrderByDescending(row => row.Number("age"))
            .Take(2 * MostTransactions) // some may be the cluster's own
            .ToList();
        if (open.Count == 0)
        {
            return [];
        }

        var threads = string.Join(", ", open.Select(row => row.Number("thread")));
        var sessions = SampledSessions.Read(connection, $"THREAD_ID IN ({threads}) AND {SampledSessions.Clients}");
        var ofClients =
            from row in open
            join session in sessions on row.Number("thread") equals session.Thread
            select new SampledTransaction(row.Number("number"), session.ToPast(), row.Number("age"));
        return [.. ofClients.Take(MostTransactions)];
    }
}
