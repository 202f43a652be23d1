using System.Buffers;
using System.Collections.Concurrent;

namespace MySqlHa.Importing;

/// <summary>
/// Runs steps in several sessions, with the same result as in one. Definitions run in their order, after the rows of their table. Rows with
/// primary keys run in any order. Short INSERT statements are joined, because each commit waits for a follower.
/// A batch is open while statements join it, and then pending until a session has committed it. Rows without keys keep their order, so that
/// <see cref="StepRun"/> can count them. A batch that may touch other tables runs alone. After the first failure no batch begins.
/// </summary>
internal sealed class Loader(
    LeaderSession main, Func<LeaderSession> open, Plan plan, int jobs, int limit)
    : IStepTarget, IAsyncDisposable
{
    /// <summary>The reader runs ahead of the sessions by this much memory: a full batch for each of the most jobs, 32.</summary>
    private const int MaxPendingBytes = 32 << 20;

    private const int MaxPending = 64;

    /// <summary>A larger batch saves commits, but is a longer transaction for followers to apply.</summary>
    private const int MaxBatchBytes = 1 << 20;

    private readonly int _batchBytes = Math.Min(MaxBatchBytes, limit);
    private readonly List<(KnownObject Table, int Bytes, bool IsOrdered, Task Done)> _pending = [];
    private readonly ConcurrentStack<LeaderSession> _idle = [];
    private readonly SemaphoreSlim _turns = new(jobs);
    private readonly ArrayBufferWriter<byte> _text = new();
    private Step? _batch;
    private volatile bool _hasEnded;
    private Exception? _failure;

    public Task<KnownColumn[]> ColumnsAsync(Step step) =>
        main.ColumnsAsync(step.Place, step.Table!.Name);

    public async Task TakeAsync(Step step)
    {
        if (step.Rows is { } rows && !main.IsBound)
        {
            if (CanJoin(step, rows))
            {
                Join(step, rows);
            }
            else
            {
                await SendBatchAsync();
                _batch = step;
                _text.Write(step.Sql.Span);
            }

            return;
        }

        await FinishAsync(step.Table);
        await new StepRun(step, plan).RunAsync(main);
        main.IsBound |= step.BindsSession;
    }

    /// <summary>Waits for the rows of a table; null: of all tables.</summary>
    public async Task FinishAsync(KnownObject? table = null)
    {
        await SendBatchAsync();
        await WhileAsync(() => _pending.Exists(p => table is null || p.Table == table));
    }

    public async ValueTask DisposeAsync()
    {
        _hasEnded = true;
        await Task.WhenAll(_pending.Select(p => p.Done));
        _idle.ToList().ForEach(session => session.Dispose());
        _turns.Dispose();
    }

    private bool CanJoin(Step step, RowScanner rows)
    {
        var fits = _text.WrittenCount + step.Sql.Length <= _batchBytes;
        if (!fits || _batch is not { Rows: { } joined })
        {
            return false;
        }

        var hasSameContext = _batch.Settings == step.Settings
            && _batch.Place.File == step.Place.File;
        var head = step.Sql.Span[..rows.HeadLength];
        var hasSameHead = _text.WrittenSpan[..joined.HeadLength].SequenceEqual(head);
        if (!hasSameContext || !hasSameHead || joined.HasKeys != rows.HasKeys)
        {
            return false;
        }

        // InnoDB skips numbers if only some rows of a statement get one.
        var numbered = joined.Numbered + rows.Numbered;
        var numbersAll = numbered >= joined.Count + rows.Count && !rows.Merges;
        return numbered == 0 || numbersAll;
    }

    private void Join(Step step, RowScanner rows)
    {
        _text.Write(","u8);
        _text.Write(step.Sql.Span[rows.HeadLength..]);
        var joined = _batch!.Rows!;
        joined.Count += rows.Count;
        joined.Numbered += rows.Numbered;
        joined.EmptyEnums += rows.EmptyEnums;
        _batch = _batch with { Place = _batch.Place with { LastLine = step.Place.Line } };
    }

    private async Task SendBatchAsync()
    {
        if (_batch is not { Table: { } table, Rows: { } rows } batch)
        {
            return;
        }

        var bytes = _text.WrittenCount;
        var isAlone = table.HasTriggers
            || table.Kind != "TABLE"
            || batch.Settings.ChecksForeignKeys;
        await WhileAsync(() => isAlone || !HasRoomFor(bytes));
        var run = new StepRun(batch with { Sql = _text.WrittenSpan.ToArray() }, plan);
        _batch = null;
        _text.ResetWrittenCount();
        var isOrdered = !rows.HasKeys || rows.Merges;
        var earlier = _pending.Where(p => p.Table == table && (isOrdered || p.IsOrdered));
        var before = Task.WhenAll(earlier.Select(p => p.Done));
        _pending.Add((table, bytes, isOrdered, RunAsync(run, before)));
        await WhileAsync(() => isAlone);
    }

    private bool HasRoomFor(int bytes) =>
        _pending.Count < MaxPending && _pending.Sum(p => (long)p.Bytes) + bytes <= MaxPendingBytes;

    private async Task RunAsync(StepRun run, Task before)
    {
        await before;
        await _turns.WaitAsync();
        var session = _idle.TryPop(out var idle) ? idle : open();
        try
        {
            if (!_hasEnded)
            {
                await run.RunAsync(session);
            }
        }
        catch (Exception e)
        {
            _ = Interlocked.CompareExchange(ref _failure, e, null);
            _hasEnded = true;
            session.Dispose(); // rolls back
        }

        _idle.Push(session);
        _ = _turns.Release();
    }

    private async Task WhileAsync(Func<bool> mustWait)
    {
        while (true)
        {
            _ = _pending.RemoveAll(p => p.Done.IsCompleted);
            if (_hasEnded)
            {
                await Task.FromException(_failure!);
            }

            if (_pending.Count == 0 || !mustWait())
            {
                return;
            }

            _ = await Task.WhenAny(_pending.Select(p => p.Done));
        }
    }
}
