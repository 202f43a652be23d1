using System.Diagnostics;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Lets a private server apply archived transactions. They are given to it as relay logs, one batch at a time. While it applies one batch,
/// the next one is fetched. Only the server's set of executed transactions counts as proof of progress.
/// </summary>
/// <param name="archive">Reads the archived log.</param>
/// <param name="host">A server with the data of the base copy.</param>
/// <param name="folder">The folder for the relay logs.</param>
/// <param name="progress">Receives the number of applied transactions.</param>
/// <param name="batchLength">A batch ends after this number of bytes. A transaction is never divided between two batches.</param>
internal sealed class LogReplay(
    ArchiveReader archive,
    ReplayHost host,
    RestoreFolder folder,
    IProgress<RestoreProgress> progress,
    long batchLength)
{
    /// <summary>The usual size of a batch. Two batches are on the disk at a time.</summary>
    public const long BatchBytes = 128 << 20;

    /// <summary>With less free space the replay ends, because mysqld would wait for ever on a full disk.</summary>
    private const long MinFree = 64 << 20;

    private const string IndexName = "relay.index";

    /// <summary>The current object belongs to the next batch.</summary>
    private bool _isPending;

    /// <summary>The work steps back while this is seen; null: there are no clients.</summary>
    public ClientStrain? Strain { get; init; }

    public required RestoredSettings Settings { get; init; }

    /// <summary>Is given each object that is replayed.</summary>
    public required NumberedTables Numbered { get; init; }

    public RestoredStopWords StopWords { get; } = new();

    /// <summary>Returns when the server has applied all transactions of the plan. Throws <see cref="RestoreFailedException"/>.</summary>
    public async Task RunAsync(RestorePlan plan, CancellationToken cancellation)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var log = archive.LogOfAsync(plan, ends.Token);
        await using var objects = log.GetAsyncEnumerator(CancellationToken.None);
        StopWords.Add(plan.Copy.Copy.StopWords);
        var number = 0;
        if (!plan.Replayed.IsEmpty)
        {
            progress.Report(new RestoreProgress(RestoreStep.Replay, 0, plan.Replayed.Count));
        }

        var next = WriteAsync(objects, number, plan.Replayed, ends.Token);
        var worked = TimeSpan.Zero;
        try
        {
            while (await next is { Files.Count: > 0 } batch)
            {
                await RestAsync(worked, cancellation);
                var begun = Stopwatch.GetTimestamp();
                number++;
                next = WriteAsync(objects, number, batch.Left, ends.Token);
                var awaited = plan.Transactions.Minus(batch.Left);
                await ApplyAsync(batch, awaited, plan, cancellation);
                worked = Stopwatch.GetElapsedTime(begun);
            }
        }
        catch
        {
            await ends.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        await ArchivedEvents.ApplyAsync(archive, await host.WithAsync(null, cancellation), plan, cancellation);
    }

    /// <summary>Waits until clients have recovered, but no longer than the last batch took.</summary>
    private async Task RestAsync(TimeSpan longest, CancellationToken cancellation)
    {
        var rested = Stopwatch.StartNew();
        while (rested.Elapsed < longest && Strain?.IsSeen() == true)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
        }
    }

    private async Task<RelayLogWriter> WriteAsync(
        IAsyncEnumerator<(string Name, LogObject Log)> objects,
        int number,
        GtidSet wanted,
        CancellationToken cancellation)
    {
        var directory = $"{folder.Relay}-{number}";
        SecretFile.CreateDirectory(directory);
        using var batch = new RelayLogWriter(directory, wanted);
        while (batch.Length < batchLength || batch.IsMidTransaction)
        {
            var hasObject = _isPending || await objects.MoveNextAsync();
            if (!hasObject)
            {
                break;
            }

            cancellation.ThrowIfCancellationRequested();
            var settings = Settings.Of(objects.Current.Log.Head);
            _isPending = !batch.Takes(objects.Current.Log.Head, settings);
            if (_isPending)
            {
                break;
            }

            Settings.Replays(objects.Current.Log);
            batch.Add(objects.Current.Name, objects.Current.Log, settings);
            Numbered.Add(objects.Current.Log);
            StopWords.Add(objects.Current.Log.Head.StopWords);
        }

        return batch;
    }

    private async Task ApplyAsync(
        RelayLogWriter batch, GtidSet awaited, RestorePlan plan, CancellationToken cancellation)
    {
        var server = await host.WithAsync(batch.Settings, cancellation);
        if (Directory.Exists(folder.Relay))
        {
            Directory.Delete(folder.Relay, recursive: true);
        }

        Directory.Move(Path.GetDirectoryName(batch.Files[0])!, folder.Relay);
        var files = batch.Files.Select(Path.GetFileName)
            .Select(name => Path.Combine(folder.Relay, name!))
            .ToList();
        var index = string.Concat(files.Select(file => $"{file}\n"));
        SecretFile.Write(Path.Combine(folder.Relay, IndexName), index);
        _ = RestoreFailedException.Of(await server.BeginAsync(files[0], cancellation));

        while (true)
        {
            var state = RestoreFailedException.Of(await server.WaitAsync(awaited, cancellation));
            var applied = state.Executed.Common(plan.Replayed).Count;
            var statement = batch.Ddl.After(state.Executed);
            progress.Report(new RestoreProgress(RestoreStep.Replay, applied, plan.Replayed.Count)
            {
                Statement = statement,
            });
            if (state.Executed.Contains(awaited))
            {
                return;
            }

            var missing = awaited.Minus(state.Executed);
            if (folder.Free < MinFree)
            {
                throw new RestoreFailedException(
                    "the data has grown by the log until the disk was full: use a larger disk");
            }

            if (!state.Runs || state.Error.Length > 0)
            {
                var why = "MySQL stopped applying the archived log,"
                    + $" and {Count(missing)} are missing";
                throw new RestoreFailedException(why) { Missing = missing };
            }

            if (state.HasStalled)
            {
                var place = statement is null ? "" : $"; it stands in {statement}";
                var seconds = host.Patience.TotalSeconds;
                var why = $"MySQL has applied nothing of the archived log for {seconds:0} s and does"
                    + $" no other work, and {Count(missing)} are missing{place}";
                throw new RestoreFailedException(why) { Missing = missing };
            }
        }
    }

    private static string Count(GtidSet missing) =>
        $"{missing.Count} transactions ({RestorePlanner.Shortened(missing)})";
}
