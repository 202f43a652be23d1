using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Standby;

/// <summary>Reads the turns and carries out the steps for standbys. A failure becomes the problem of the result.</summary>
public sealed class StandbyRunner(IStandbyNode node, BackupJobs backups, StagedData staged)
    : IAsyncDisposable
{
    private static readonly TimeSpan AppendTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan TidyEvery = TimeSpan.FromSeconds(10);
    private readonly SemaphoreSlim _inUse = new(1);
    private StandbySteps? _steps;
    private (long Generation, string Primary) _stepsFor;

    /// <summary>The progress of the copy of the primary's data; null: this node restores none.</summary>
    public JobProgress? Job => _steps?.Job;

    public Task<StandbyResult> ReadPrimaryTermAsync(string root, PrimaryTerm? known, TimeSpan timeout) =>
        TurnAsync(limit => NewestAsync(backups.VaultOf(root), known, limit), timeout);

    /// <param name="leads">Cancelled before a demotion begins.</param>
    public async Task<StandbyResult> RunAsync(
        LocalServer server,
        StandbyStep step,
        StandbyRecord record,
        PrimaryTerm turn,
        CancellationToken leads)
    {
        if (step == StandbyStep.Append)
        {
            return await TurnAsync(limit => PrimaryTermLog.AppendAsync(backups.VaultOf(record.Root), turn, limit), AppendTimeout);
        }

        await _inUse.WaitAsync(leads);
        try
        {
            var primary = (record.Turn.Generation, record.Turn.Primary);
            if (_steps is { HasEnded: true } || _stepsFor != primary)
            {
                await EndStepsAsync();
            }

            _stepsFor = primary;
            _steps ??= new StandbySteps(node, backups, staged, server, leads);
            var steps = _steps;
            var outcome = await Outcomes.OfAsync(
                () => steps.RunAsync(step, record, turn), () => "a step for the standby");
            return outcome is Outcome<StandbyResult>.Done done
                ? done.Value
                : new StandbyResult { Problem = ServerCalls.Sentence(outcome) };
        }
        catch (Exception e) when (e is BackupStorageException or BackupKeyException)
        {
            return new StandbyResult { Problem = e.Message };
        }
        finally
        {
            _ = _inUse.Release();
        }
    }

    public IEnumerable<BackgroundJob> Jobs() => node.Backup is null ? [] :
    [
        new RefusedWriters(node).Job(),
        new("standby-leftovers", "remove the files of an earlier copy", () => TidyEvery, TidyAsync) { FirstDelay = TidyEvery },
    ];

    /// <summary>A step that is under way ends with its server or with the leader's token.</summary>
    public async ValueTask DisposeAsync()
    {
        await _inUse.WaitAsync();
        await EndStepsAsync();
        _inUse.Dispose();
    }

    /// <summary>Removes what this node has left as a leader, and the data that a copy has replaced.</summary>
    private async Task TidyAsync(CancellationToken cancellation)
    {
        if (!await _inUse.WaitAsync(0, cancellation))
        {
            return;
        }

        try
        {
            if (_steps is { HasEnded: true })
            {
                await EndStepsAsync();
            }

            var isCopying = _steps is { IsCopying: true };
            if (!isCopying && node is { Standby.Staged: null, View.Established: true })
            {
                CopyJob.Clear(staged);
            }
        }
        finally
        {
            _ = _inUse.Release();
        }
    }

    private async Task EndStepsAsync()
    {
        var steps = _steps;
        _steps = null;
        if (steps is not null)
        {
            await steps.DisposeAsync();
        }
    }

    private async Task<PrimaryTerm> NewestAsync(
        BackupVault root, PrimaryTerm? known, CancellationToken cancellation)
    {
        try
        {
            return await PrimaryTermLog.NewestAsync(root, known, cancellation);
        }
        catch (BackupDamagedException)
        {
            var logged = node.Standby?.Turn ?? PrimaryTerm.First(root.Cluster);
            if (await PrimaryTermLog.DespiteDamageAsync(root, logged, cancellation) is { } turn)
            {
                return turn;
            }

            throw;
        }
    }

    /// <summary>A call to a folder may hang for ever, so the limit does not rely on its cancellation.</summary>
    private async Task<StandbyResult> TurnAsync(
        Func<CancellationToken, Task<PrimaryTerm>> call, TimeSpan timeout)
    {
        var limit = ServerCalls.Within(timeout, node.AgentEnded);
        try
        {
            return new StandbyResult { Turn = await Task.Run(() => call(limit), limit).WaitAsync(limit) };
        }
        catch (OperationCanceledException)
        {
            return new StandbyResult { Problem = $"{node.Backup?.To} does not answer; check the storage and the network" };
        }
        catch (Exception e) when (e is BackupStorageException or BackupDamagedException or BackupKeyException)
        {
            return new StandbyResult { Problem = e.Message, IsUnreadable = e is BackupDamagedException };
        }
    }
}
