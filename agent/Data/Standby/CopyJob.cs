using System.Diagnostics;
using MySqlHa.Backups;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Standby;

/// <summary>R26: restores the primary's backups beside this node's data, in the background, until that has succeeded.</summary>
internal sealed class CopyJob(
    IStandbyNode node, StagedData staged, Func<BackupVault> primary, bool hasData)
    : IProgress<RestoreProgress>, IAsyncDisposable
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AfterRefusal = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AfterFailure = TimeSpan.FromMinutes(10);

    private CancellationTokenSource? _stop;
    private Task _running = Task.CompletedTask;

    /// <summary>The newest base copy at the last attempt, and how long to wait unless there is a newer one.</summary>
    private (string Copy, long At, TimeSpan Pause) _failed = ("", 0, TimeSpan.Zero);

    public string Doing { get; private set; } = "looking for the primary's backups";

    /// <summary>Null: no restore runs.</summary>
    public JobProgress? Job { get; private set; }

    /// <summary>Why the last attempt has failed; null: none has.</summary>
    public string? Problem { get; private set; }

    /// <summary>Null: it is not complete.</summary>
    public StagedCopy? Result { get; private set; }

    /// <summary>Removes a copy that nobody needs, and a server that has outlived its agent.</summary>
    public static void Clear(StagedData staged)
    {
        if (Directory.Exists(staged.Folder))
        {
            RestoreRun.EndEarlier(staged.Folder);
            staged.Delete();
        }
    }

    public void Start(CancellationToken leads)
    {
        _stop = CancellationTokenSource.CreateLinkedTokenSource(leads);
        _running = Task.Run(() => RunAsync(_stop.Token), CancellationToken.None);
    }

    public void Report(RestoreProgress value)
    {
        Problem = null;
        Doing = value.ToString();

        // The restore ends by itself if it stands still, also within one long statement.
        Job = new JobProgress("restoring the primary's backups", (Job?.Counter ?? 0) + 1) { Busy = true };
    }

    public async ValueTask DisposeAsync()
    {
        if (_stop is not null)
        {
            await _stop.CancelAsync();
        }

        await _running;
        _stop?.Dispose();
    }

    private async Task RunAsync(CancellationToken cancellation)
    {
        while (Result is null && !cancellation.IsCancellationRequested)
        {
            try
            {
                await TryAsync(cancellation);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                var pause = e is RestoreFailedException { IsPassing: false } ? AfterFailure : AfterRefusal;
                _failed = (_failed.Copy, Stopwatch.GetTimestamp(), pause);
                Problem = $"the primary's backups cannot be restored yet: {e.Message}";
                Doing = "waiting for the next attempt";
            }

            Job = null;
            await Task.Delay(LookEvery, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task TryAsync(CancellationToken cancellation)
    {
        var mark = GtidSet.Of(Guid.NewGuid().ToString("D"), 1);
        string[] statements = [.. node.OwnAccounts, $"SET GLOBAL gtid_purged = '+{mark}'"];
        var copy = new PrimaryCopy(node, primary(), staged.Folder, statements) { InBackground = hasData };
        if (await copy.BaseCopiesAsync(cancellation) is not [.., var newest])
        {
            Doing = "waiting for the primary's first base copy";
            return;
        }

        if (newest == _failed.Copy && Stopwatch.GetElapsedTime(_failed.At) < _failed.Pause)
        {
            return;
        }

        _failed.Copy = newest;
        staged.RequireExchangeable();
        if (!RestoreRun.CanResume(staged.Folder))
        {
            Clear(staged);
        }

        var position = await copy.RunAsync(this, cancellation);
        var view = node.View!;
        staged.Complete(mark, view.ClusterId, view.Self.Hex);
        Doing = "complete; the nodes take it unless the cluster is paused or one is in maintenance";
        Result = new StagedCopy(view.Self, mark, position);
        Heap.Trim();
    }
}
