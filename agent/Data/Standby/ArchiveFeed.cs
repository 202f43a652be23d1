using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Standby;

/// <summary>The leader's server, as far as it decides whether the primary's transactions have the same effect there.</summary>
internal sealed record ApplyingServer(string Version, ImmutableSortedDictionary<string, string> Settings, ZoneOffsets Zone)
{
    /// <summary>The object's settings; null: this server has the same.</summary>
    public ImmutableSortedDictionary<string, string>? Lacks(LogHead head)
    {
        if (head.Settings is not { } theirs || (SettingValues.Same(theirs, Settings) && OtherZone(head) is null))
        {
            return null;
        }

        return head.Record?.Zone() is { } zone ? theirs.SetItem(SettingsRecord.ZoneKey, zone) : theirs;
    }

    /// <summary>Null: it can apply the transactions of this object.</summary>
    public string? Against(LogHead head)
    {
        if (Lacks(head) is not { } theirs)
        {
            return PrimarySearch.AgainstServer(head.Server, Version);
        }

        var name = head.Settings!.Keys.Union(Settings.Keys)
            .FirstOrDefault(key => theirs.GetValueOrDefault(key) != Settings.GetValueOrDefault(key), SettingsRecord.ZoneKey);
        var change = theirs.TryGetValue(name, out var value) ? $"set {name}={PlainText.OneLine(value)}" : $"unset {name}";
        return $"the primary has another value of {name}, on which the data depends;"
            + $" run 'mysqlha config {change}' on the standby, and restart its servers if it asks for that";
    }

    /// <summary>Null: the object has this server's zone, or records none.</summary>
    private string? OtherZone(LogHead head) => head.Record?.Zone() is { } zone && !Zone.Fits(zone) ? zone : null;
}

/// <summary>Passes the primary's archived log to the leader's channel, in the background. It stays a limited amount ahead of it.</summary>
internal sealed class ArchiveFeed(
    ArchiveTail tail, LoopbackSource source, ApplyingServer server, ArchivePosition start)
    : IAsyncDisposable
{
    private const long BytesAhead = 64 << 20;
    private const int BatchesAhead = 500;
    private static readonly TimeSpan PollEvery = TimeSpan.FromSeconds(0.2);
    private static readonly TimeSpan HeartbeatEvery = TimeSpan.FromSeconds(0.5);

    private readonly ConcurrentQueue<ArchiveBatch> _sent = [];
    private readonly SemaphoreSlim _wake = new(0);
    private CancellationTokenSource? _stop;
    private Task _running = Task.CompletedTask;
    private volatile EndRequest? _request;
    private long _batchesSent;
    private long _batchesApplied;
    private long _heartbeatAt;
    private bool _hasFailed;

    public ArchivePosition Applied { get; private set; } = start;

    /// <summary>The last applied object has no transactions.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>Why nothing more can be sent at the moment; null: nothing is known.</summary>
    public string? Problem { get; private set; }

    /// <summary>See <see cref="StandbyResult.Break"/>.</summary>
    public string? Break { get; private set; }

    /// <summary>The settings that the next transactions need; null: the feed has not ended for that.</summary>
    public ImmutableSortedDictionary<string, string>? Awaited { get; private set; }

    public bool HasEnded => _running.IsCompleted;

    /// <summary>The connection has ended, so the receiver may lack what was sent.</summary>
    public bool IsCut { get; private set; }

    public bool IsAllApplied => _sent.IsEmpty;

    /// <summary>Everything is applied that was archived before <see cref="SeekEnd"/>.</summary>
    public bool HasReachedEnd => _request?.Batches <= _batchesApplied;

    public void Start(CancellationToken leads)
    {
        _stop = CancellationTokenSource.CreateLinkedTokenSource(leads);
        _running = Task.Run(() => RunAsync(_stop.Token), CancellationToken.None);
    }

    /// <param name="stops">Nothing is sent after the end.</param>
    public void SeekEnd(bool stops)
    {
        _request = new EndRequest(stops);
        _ = _wake.Release();
    }

    /// <param name="executed">The leader's transactions. They are acknowledged, so every later leader has them.</param>
    public void Confirm(GtidSet executed)
    {
        while (_sent.TryPeek(out var batch) && executed.Contains(batch.Transactions))
        {
            Applied = batch.After;
            IsIdle = batch.Head.Holds.IsEmpty;
            _batchesApplied++;
            _ = _sent.TryDequeue(out _);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_stop is not null)
        {
            await _stop.CancelAsync();
        }

        await _running;
        _stop?.Dispose();
        _wake.Dispose();
        source.Dispose();
        tail.Dispose();
    }

    private async Task RunAsync(CancellationToken cancellation)
    {
        await using var abort = cancellation.Register(source.Abort);
        try
        {
            await source.AcceptAsync(server.Version, cancellation);
            for (var goesOn = true; goesOn;)
            {
                goesOn = await AdvanceAsync(cancellation);
            }
        }
        catch (ArchiveBrokenException e)
        {
            Break = e.Message;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            Problem = $"the primary's log cannot be passed to mysqld ({e.Message}); check the leader's disk and its mysqld.log";
            IsCut = true;
        }
    }

    /// <summary>False: the feed ends.</summary>
    private async Task<bool> AdvanceAsync(CancellationToken cancellation)
    {
        var request = _request is { Batches: null } open ? open : null;
        var hasRoom = _sent.Count < BatchesAhead && _sent.Sum(batch => batch.Bytes) < BytesAhead;
        var thorough = request is not null;
        var next = hasRoom ? await WithHeartbeatsAsync(FetchAsync(thorough, cancellation)) : null;
        if (next is not null)
        {
            return await SendAsync(next);
        }

        if (hasRoom && !_hasFailed && request is not null)
        {
            request.Batches = _batchesSent;
            return !request.Stops;
        }

        var pause = Problem is null ? PollEvery : PollEvery * 5;
        _ = await WithHeartbeatsAsync(_wake.WaitAsync(pause, cancellation));
        return true;
    }

    private async Task<ArchiveBatch?> FetchAsync(bool thorough, CancellationToken cancellation)
    {
        try
        {
            var next = await Task.Run(() => tail.NextAsync(thorough, cancellation), cancellation);
            _hasFailed = false;
            Problem = tail.Damage is { } damage ? $"{damage}; check that the standby has all of the primary's backup keys" : null;
            return next;
        }
        catch (Exception e) when (e is BackupStorageException or BackupKeyException)
        {
            _hasFailed = true;
            Problem = $"the primary's backups cannot be read: {e.Message}";
            return null;
        }
    }

    private async Task<bool> SendAsync(ArchiveBatch batch)
    {
        if (!batch.Transactions.IsEmpty && server.Against(batch.Head) is { } why)
        {
            Awaited = server.Lacks(batch.Head);
            Problem = why;
            return false;
        }

        _sent.Enqueue(batch);
        _batchesSent++;
        foreach (var file in batch.Files)
        {
            await source.SendAsync(file);
        }

        return true;
    }

    /// <summary>The work has ended also if this throws, because the next feed uses the same folder.</summary>
    private async Task<T> WithHeartbeatsAsync<T>(Task<T> work)
    {
        try
        {
            while (!work.IsCompleted)
            {
                if (Stopwatch.GetElapsedTime(_heartbeatAt) >= HeartbeatEvery)
                {
                    _heartbeatAt = Stopwatch.GetTimestamp();
                    await source.SendHeartbeatAsync();
                }

                await ((Task)work).WaitAsync(HeartbeatEvery).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            await ((Task)work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await work;
    }

    private sealed record EndRequest(bool Stops)
    {
        private long _batches = -1;

        /// <summary>How many batches were sent up to the end; null: it is not found yet.</summary>
        public long? Batches
        {
            get => Volatile.Read(ref _batches) is >= 0 and var count ? count : null;
            set => Volatile.Write(ref _batches, value ?? -1);
        }
    }
}
