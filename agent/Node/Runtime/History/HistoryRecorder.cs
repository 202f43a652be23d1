using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.SqlText;

namespace MySqlHa.Runtime;

/// <summary>Samples this node's server about once a second, and stores a slice for each period. Thread-safe.</summary>
internal sealed class HistoryRecorder(NodeId self, string name, MysqldSetup setup, MysqldHost host, LoopPort loop, HistoryStore store)
    : IDisposable
{
    /// <summary>After a sample, the job waits this many times as long. That bounds its cost with thousands of sessions.</summary>
    private const int PauseFactor = 50;

    /// <summary>More changes of definitions than this in a second are not even counted.</summary>
    private const int MostUnread = 10_000;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    /// <summary>An overloaded server is the one whose history is wanted.</summary>
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);

    private static readonly FrozenSet<string> OnTimeLine = new[]
    {
        EventCodes.EpochOpened, EventCodes.EpochClosed, EventCodes.Configuration, EventCodes.BackupMade, EventCodes.BackupProved,
        EventCodes.Backups, EventCodes.MysqldExited, EventCodes.SessionEnded, EventCodes.StatementEnded, EventCodes.FlowControl,
        EventCodes.LargeCommit, EventCodes.DiskFull, EventCodes.RollingRestart, EventCodes.Upgrade, EventCodes.Link, EventCodes.Standby,
    }.Select(code => code.Name).ToFrozenSet();

    private readonly SemaphoreSlim _turn = new(1);
    private readonly SliceBuilder _slice = new(name);
    private readonly ConcurrentQueue<PastChange> _defined = new();
    private readonly Stopwatch _sinceSlice = Stopwatch.StartNew();
    private readonly Stopwatch _sinceSample = Stopwatch.StartNew();
    private readonly Stopwatch _sinceTransactions = Stopwatch.StartNew();
    private DateTimeOffset _newestDefinition = DateTimeOffset.UtcNow;
    private (LocalServer Server, ActivitySampler Sampler)? _watched;
    private TimeSpan _pause = ShortestPause;
    private bool _led;
    private long _lastEvent;

    /// <summary>The server's counters have not been asked for yet.</summary>
    private bool _isNew;

    /// <summary>The next reading of the counters has only what belongs to the open slice.</summary>
    private bool _isCounting;

    /// <summary>The period of the open slice; 0: the first round is still to come.</summary>
    private long _period;

    /// <summary>An agent that adopts a leader has less than a lease for that.</summary>
    public BackgroundJob Define(TimeSpan firstDelay) =>
        new("history", "record the history of the load", () => _pause, stopping => RoundAsync(ends: false, stopping))
        {
            FirstDelay = firstDelay,
            Stop = StopAsync,
        };

    /// <summary>Stores what has happened up to now.</summary>
    public Task EndSliceAsync(CancellationToken cancellation) => RoundAsync(ends: true, cancellation);

    /// <summary>Called by one thread at a time. After a start of mysqld its log is read again, so old statements come too.</summary>
    public void Defined(DateTimeOffset at, LoggedStatement statement)
    {
        var isOwn = !UserSchemas.Include(statement.Target.Schema);
        if (at <= _newestDefinition || isOwn || _defined.Count >= MostUnread)
        {
            return;
        }

        var now = DateTimeOffset.UtcNow;
        _newestDefinition = at < now ? at : now;
        var schema = statement.Target.Schema is { Length: > 0 } named ? $"in {named}: " : "";
        _defined.Enqueue(new PastChange(at, PastChange.Schema, schema + StatementText.OfSql(statement.Tokens.ToString()), Node: null, 0));
    }

    public void Dispose() => _turn.Dispose();

    private static long PeriodOf(DateTimeOffset time) => time.UtcTicks / HistorySlice.Period.Ticks;

    private async Task<string> RoundAsync(bool ends, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            ends |= PeriodOf(DateTimeOffset.UtcNow) != _period;
            await WatchAsync(host.Server);
            var (isSampled, failure) = await SampleAsync(ends, cancellation);
            _led |= loop.LeaseRuns();
            NoteChanges();

            // If the samples stand for a slice, what MySQL has counted in it must not reach the next one.
            _isCounting &= isSampled || !ends;
            var counted = isSampled && (ends || _isNew) ? await CountAsync(cancellation) : null;
            if (ends)
            {
                EndSlice(counted);
            }

            return failure;
        }
        finally
        {
            _ = _turn.Release();
        }
    }

    /// <summary>Asks the server nothing, because the next agent has to take over within the lease.</summary>
    private async Task StopAsync()
    {
        await _turn.WaitAsync();
        try
        {
            await WatchAsync(null);
            if (_period != 0)
            {
                NoteChanges();
                EndSlice(counted: null);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The report names the gap.
        }
        finally
        {
            _ = _turn.Release();
        }
    }

    private async Task WatchAsync(LocalServer? server)
    {
        if (_watched?.Server == server)
        {
            return;
        }

        if (_watched is { } old)
        {
            await old.Sampler.DisposeAsync();
        }

        _watched = server is null ? null : (server, new ActivitySampler(setup.Agent));
        _isNew = true;
        _isCounting = false;
    }

    /// <summary>A server that is down or slow is no failure of this job, but one that refuses its queries is.</summary>
    private async Task<(bool IsSampled, string Failure)> SampleAsync(bool ends, CancellationToken cancellation)
    {
        var depth = ends || _isNew ? SampleDepth.Full
            : _sinceTransactions.Elapsed >= ActivitySampler.LongTransaction - (ShortestPause / 2) ? SampleDepth.Transactions
            : SampleDepth.Running;
        var began = Stopwatch.GetTimestamp();
        var outcome = _watched is var (_, sampler)
            ? await sampler.SampleAsync(depth, ServerCalls.Within(QueryTimeout, cancellation))
            : null;
        var now = DateTimeOffset.UtcNow;
        var stands = _sinceSample.Elapsed;
        _sinceSample.Restart();
        if (depth != SampleDepth.Full)
        {
            var pause = Stopwatch.GetElapsedTime(began) * PauseFactor;
            _pause = TimeSpan.FromTicks(Math.Clamp(pause.Ticks, ShortestPause.Ticks, LongestPause.Ticks));
        }

        if (depth != SampleDepth.Running)
        {
            _sinceTransactions.Restart();
        }

        if (outcome is Outcome<ActivitySample?>.Done { Value: { } sample })
        {
            _slice.Add(sample, now, stands < QueryTimeout ? stands : QueryTimeout);
            return (true, "");
        }

        _slice.AddUnseen(now - stands, now, outcome switch
        {
            null => "its mysqld was down",
            Outcome<ActivitySample?>.Done => "its performance_schema was off",
            _ => "its mysqld did not answer",
        });
        return (false, outcome is Outcome<ActivitySample?>.Failed ? ServerCalls.Sentence(outcome) : "");
    }

    /// <summary>Null: there is no reading, or none before it. Then the samples stand for the slice.</summary>
    private async Task<CountedStatements?> CountAsync(CancellationToken cancellation)
    {
        var server = _watched!.Value.Server;
        var wasCounting = _isCounting;
        _isNew = false;
        _isCounting = false;
        try
        {
            var outcome = await server.InspectAsync(server.Activity.TakeCountedAsync, ServerCalls.Within(QueryTimeout, cancellation));
            if (outcome is not Outcome<CountedStatements>.Done { Value: var counted })
            {
                return null;
            }

            _isCounting = true;
            if (!wasCounting)
            {
                _slice.BeginCounting();
            }

            return wasCounting ? counted : null;
        }
        catch (ObjectDisposedException)
        {
            return null; // the server has ended
        }
    }

    private void NoteChanges()
    {
        while (_defined.TryDequeue(out var change))
        {
            _slice.Add(change);
        }

        foreach (var one in loop.History.After(_lastEvent))
        {
            _lastEvent = one.Id;
            if (OnTimeLine.Contains(one.Code))
            {
                _slice.Add(new PastChange(one.At, one.Code, StatementText.Short(one.Text), one.Index == 0 ? name : null, one.Index));
            }
        }
    }

    /// <summary>The slice's length comes from a clock that does not jump.</summary>
    private void EndSlice(CountedStatements? counted)
    {
        var until = DateTimeOffset.FromUnixTimeMilliseconds(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        var from = until.AddMilliseconds(-_sinceSlice.ElapsedMilliseconds);
        var slice = _slice.End(counted, until, _led, loop.KnownView.AppliedIndex);
        _sinceSlice.Restart();
        _period = PeriodOf(until);
        _led = false;
        store.AddOwn(self, from, until, slice);
    }
}
