using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>
/// Writers that run in the background until they are stopped or disposed, and the record of what each was told. A subclass defines
/// their load and its checks.
/// </summary>
internal abstract class WriterGroup : IAsyncDisposable
{
    public const int ReadOnlyError = 1290;

    private static long _lastId; // shared, so that a row of an earlier group matches no write

    private readonly ConcurrentQueue<Write> _writes = [];
    private int _acknowledged;
    private volatile bool _isStopped;

    /// <summary>In the order of their ends.</summary>
    public IReadOnlyCollection<Write> Writes => _writes;

    public IEnumerable<Write> Acknowledged => _writes.Where(write => write.Outcome == WriteOutcome.Acknowledged);

    /// <summary>The number of acknowledged writes.</summary>
    public int Count => Volatile.Read(ref _acknowledged);

    /// <summary>Completes when all writers have ended.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>Does not wait for the writes under way.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>Waits for the writes under way. Throws if a writer has failed.</summary>
    public Task StopAsync()
    {
        Stop();
        return Ended;
    }

    public virtual async ValueTask DisposeAsync() => await StopAsync();

    /// <summary>A write that is not sent yet, with an id that no other has.</summary>
    protected static Write NewWrite(int writer = 0) =>
        new(Interlocked.Increment(ref _lastId), Node: 0, Session: 0, Sent: 0, Ended: 0, WriteOutcome.Unknown) { Writer = writer };

    /// <param name="writerOf">Gets the writer's number, from 0.</param>
    /// <param name="stagger">Each writer starts so much later than the one before it.</param>
    protected void StartWriters<TConnection>(int count, Func<int, Writer<TConnection>> writerOf, TimeSpan stagger = default)
        where TConnection : class, IDisposable =>
        Ended = Task.WhenAll(Enumerable.Range(0, count).Select(number => Task.Run(async () =>
        {
            await Task.Delay(stagger * number);
            await writerOf(number).RunAsync(() => _isStopped);
        })));

    /// <summary>Sends a write once, and records what its client was told. An error is thrown on.</summary>
    /// <param name="askNode">Names the node after the acknowledgement. If it fails, the write still counts as acknowledged.</param>
    protected async Task AttemptAsync(Write write, Func<Task> send, Func<Task<int>>? askNode = null)
    {
        write = write with { SentAt = DateTimeOffset.UtcNow, Sent = Stopwatch.GetTimestamp() };
        try
        {
            await send();
        }
        catch (Exception e)
        {
            Record(Told(write, IsRefusal(e) ? WriteOutcome.Refused : WriteOutcome.Unknown));
            throw;
        }

        write = Told(write, WriteOutcome.Acknowledged);
        try
        {
            if (askNode is not null)
            {
                write = write with { Node = await askNode() };
            }
        }
        finally
        {
            Record(write);
        }
    }

    /// <summary>Whether this error proves that nothing was written.</summary>
    protected virtual bool IsRefusal(Exception e) => e is DbException error && MysqlDriver.ErrorNumber(error) == ReadOnlyError;

    /// <summary>Returns the record, and begins a new one. Nobody may write meanwhile.</summary>
    protected List<Write> TakeWrites()
    {
        List<Write> taken = [.. _writes];
        _writes.Clear();
        return taken;
    }

    private static Write Told(Write write, WriteOutcome outcome) =>
        write with { Ended = Stopwatch.GetTimestamp(), EndedAt = DateTimeOffset.UtcNow, Outcome = outcome };

    private void Record(Write write)
    {
        _writes.Enqueue(write);
        if (write.Outcome == WriteOutcome.Acknowledged)
        {
            _ = Interlocked.Increment(ref _acknowledged);
        }
    }
}
