using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>This node's part of the cluster's backups, and the answers to operators' requests about them.</summary>
public sealed class BackupKeeper : IAsyncDisposable
{
    private const string NoBackups = "the configuration of this node names no backups; add 'backup:' to agent.yaml on every node";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly OpenBackups? _backups;
    private readonly LogArchiving? _log;
    private readonly LogFilling? _filling;
    private readonly BaseCopying? _copies;
    private readonly BackupProving? _proofs;
    private readonly BackupSurveying? _surveys;
    private readonly IBackupNode _node;
    private readonly BackupTurn _turn;
    private readonly BackupLoop _loop;
    private readonly SemaphoreSlim _copyDue = new(0);
    private readonly SemaphoreSlim _surveyDue = new(0);
    private readonly SemaphoreSlim _proofDue = new(0);
    private readonly SemaphoreSlim _stopDue = new(0);
    private readonly ConcurrentQueue<GtidSet> _stops = [];
    private GtidSet? _lastStop;
    private (bool Copies, string Gap) _asStandby = (false, "");
    private Task _cleared = Task.CompletedTask;

    public BackupKeeper(IBackupNode node, Func<Task> compareWithLeader, ILogger logger)
    {
        var conditions = new BackupConditions(node);
        _node = node;
        _turn = new BackupTurn(node, conditions, node.Heartbeat);
        _loop = new BackupLoop(conditions, logger);
        if (node.Backup is { } settings)
        {
            _backups = new OpenBackups(settings, node);
            _log = new LogArchiving(_backups, node.MysqldDirectory, node, conditions, logger);
            _filling = new LogFilling(_backups, node.MysqldDirectory, node, logger);
            _copies = new BaseCopying(settings, _backups, _turn, node, conditions, Copied, logger);
            _proofs = new BackupProving(_backups, _turn, node, conditions, RequestCopy, compareWithLeader, logger);
            _surveys = new BackupSurveying(settings, _backups, node, conditions, found =>
            {
                _copies.ReplaceAfter = found;
                Wake(_copyDue);
            }, logger);
            conditions.Update(known => known); // a cluster whose nodes report nothing has no backups
        }
    }

    /// <summary>A base copy, a proof or a rehearsal is running.</summary>
    public bool IsBusy => _turn.Doing is not null;

    /// <summary>Completes when no proof has paused the applier.</summary>
    public Task ApplierPauseEnded => _proofs?.Pause.Ended ?? Task.CompletedTask;

    /// <summary>On the leader: the end of the cluster's archived log; null: not known.</summary>
    public ArchivePosition? Archived => _log?.End;

    /// <summary>The backups of this cluster, or of another one in the same place. Throws <see cref="BackupKeyException"/>.</summary>
    public BackupVault VaultOf(string cluster) => _backups?.Vault?.Of(cluster) ?? throw new BackupKeyException(NoBackups);

    /// <summary>On the leader: returns as soon as these transactions are archived.</summary>
    public Task ArchiveNowAsync(GtidSet transactions, CancellationToken cancellation) =>
        _log?.ArchiveNowAsync(transactions, cancellation) ?? throw new BackupKeyException(NoBackups);

    /// <summary>Runs until cancelled, or until it has cleaned up if the configuration names no backups.</summary>
    public Task RunAsync(CancellationToken cancellation) => _log is null ? ClearRehearsalAsync() : Task.WhenAll(
        ClearRehearsalAsync(),
        _log.RunAsync(cancellation),
        _loop.RunAsync(
            "supply transactions that the leader has to archive", TimeSpan.FromSeconds(1), _filling!.SupplyAsync, null, cancellation),
        _loop.RunAsync("watch its role as a standby", TimeSpan.FromSeconds(2), WatchStandbyAsync, null, cancellation),
        _loop.RunAsync("check whether a base copy is due", Minute, _copies!.CheckAsync, _copyDue, cancellation),
        _loop.RunAsync("survey and retire the backups", Minute, _surveys!.CheckAsync, _surveyDue, cancellation),
        _loop.RunAsync("record where its applier failed", Minute, RecordStopsAsync, _stopDue, cancellation),
        Task.Run(_proofs!.RemoveLeftovers, CancellationToken.None),
        _loop.RunAsync("check whether the backups were compared", Minute, _proofs.CheckAsync, _proofDue, cancellation));

    /// <summary>
    /// A replay of the archived log may go wrong as this node's applier did, so a new base copy is due if it is this node's job.
    /// </summary>
    public void RequestCopy() => _copies?.NeededAfter = DateTimeOffset.UtcNow;

    /// <summary>Tells all nodes, through the backups, that a base copy with more than these transactions is due.</summary>
    public void ApplierFailedAfter(GtidSet applied)
    {
        if (_backups is not null && !applied.Equals(_lastStop))
        {
            _lastStop = applied;
            _stops.Enqueue(applied);
            Wake(_stopDue);
        }
    }

    /// <summary>Waits for a base copy or a proof, because a server makes only one clone at a time.</summary>
    public async Task<UpgradeCheck> RehearseAsync(string program, UpgradeCheck check, Action<string> report, CancellationToken cancellation)
    {
        await _cleared;
        while (!_turn.Take("rehearsing an upgrade"))
        {
            report($"the rehearsal waits for this: {_turn.Doing}");
            await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
        }

        try
        {
            return await new Rehearsal(_node, program, report).RunAsync(check, cancellation);
        }
        finally
        {
            _turn.End();
        }
    }

    public async Task<OperatorAnswer> AnswerAsync(ServerRequest request, CancellationToken cancellation)
    {
        if (_backups is null)
        {
            return Refused("no-backups", NoBackups);
        }

        if (request is BackupRequest or VerifyBackupsRequest && _node.View?.Standby?.AwaitsData() == true)
        {
            return Refused("standby", "this standby is getting its data; wait until it follows its primary");
        }

        try
        {
            return _backups.Vault is not { } vault ? Refused("not-founded", "this node is in no cluster yet")
                : request is ListBackupsRequest ? await ListAsync(vault, cancellation)
                : request is KeepKeyRequest { Answer: var answer } ? await KeepAsync(vault, answer, cancellation)
                : request is VerifyBackupsRequest ? _proofs!.Begin()
                : _copies!.Begin();
        }
        catch (Exception e) when (e is BackupStorageException or BackupDamagedException or BackupKeyException)
        {
            return Refused("backups", e.Message);
        }
    }

    /// <summary>
    /// Returns the transactions that the archive no longer needs from a binary log; all of them if there are no backups. Reads the storage,
    /// because there may be no leader to ask. Throws <see cref="IOException"/> if that fails.
    /// </summary>
    public async Task<GtidSet> ArchivedOfAsync(GtidSet transactions, CancellationToken cancellation)
    {
        try
        {
            return _backups is null || transactions.IsEmpty ? transactions
                : _backups.Vault is { } vault && await ArchiveEnd.FindAsync(vault, _node.View?.Epoch ?? 0, cancellation) is { } end
                    ? transactions.Common(end.Transactions)
                : GtidSet.Empty;
        }
        catch (Exception e) when (e is BackupStorageException or BackupDamagedException or BackupKeyException or OperationCanceledException)
        {
            throw new IOException($"the agent cannot determine which logs are archived: {e.Message}", e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _copyDue.Dispose();
        _surveyDue.Dispose();
        _proofDue.Dispose();
        _stopDue.Dispose();
        if (_log is not null)
        {
            await _log.DisposeAsync();
        }

        if (_backups is not null)
        {
            await _backups.DisposeAsync();
        }
    }

    private static void Wake(params SemaphoreSlim[] loops) => Array.ForEach(loops, loop => _ = loop.CurrentCount > 0 ? 0 : loop.Release());

    private static OperatorAnswer Refused(string code, string why) => new(OperatorOutcome.Refused, new Reason(code, why));

    /// <summary>If that fails, the next rehearsal tries again and reports why.</summary>
    private Task ClearRehearsalAsync() => _cleared = Task.Run(() => Rehearsal.Clear(_node)).ContinueWith(_ => { }, TaskScheduler.Default);

    private void Copied()
    {
        Wake(_copyDue, _surveyDue);
        if (_asStandby.Copies)
        {
            Wake(_proofDue);
        }
    }

    /// <summary>A standby may be promoted at any moment, so its new data is backed up at once.</summary>
    private Task WatchStandbyAsync(CancellationToken cancellation)
    {
        var copies = _node.View is { Standby.Phase: StandbyPhase.Following } view && BaseCopying.Copier(view) == view.Self;
        var now = (copies, copies ? BaseCopying.GapOf(_node.View) : "");
        if (copies && now != _asStandby)
        {
            Wake(_copyDue);
        }

        _asStandby = now;
        return Task.CompletedTask;
    }

    private async Task RecordStopsAsync(CancellationToken cancellation)
    {
        while (_stops.TryPeek(out var applied) && _backups!.Vault is { } vault)
        {
            await ApplierStop.WriteAsync(vault, applied, cancellation);
            _ = _stops.TryDequeue(out _);
        }
    }

    private async Task<OperatorAnswer> ListAsync(BackupVault vault, CancellationToken cancellation)
    {
        var doing = _turn.Doing;
        var reader = new ArchiveReader(vault, retries: false) { RequestLimit = ArchiveReader.Quick };
        var survey = await ArchiveSurvey.TakeAsync(reader, null, cancellation);

        // A storage that takes no writes is listed nevertheless. The next survey marks the faults, or reports why it cannot.
        await survey.RecordAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var views = survey.Usable.Select(c => new BaseCopyView(
                c.Id, c.Copy.Node, c.Copy.Begun, c.Copy.Ended, c.Copy.Files.Sum(f => f.Length), c.Copy.Transactions))
            .Reverse().ToImmutableArray();
        var (periods, ends) = (survey.Periods(), survey.Archive.Log.LastOrDefault()?.Head.Until);
        var from = periods.LastOrDefault()?.From ?? views.FirstOrDefault()?.Ended;
        var proof = await ProofRecords.NewestAsync(vault, cancellation);
        var view = new BackupsView(vault.Place, vault.Key, from, periods.LastOrDefault()?.Until ?? (ends > from ? from : ends), views)
        {
            Periods = periods,
            Notes = [.. survey.Faults.Take(20), .. survey.IsComplete ? [] : (string[])[ArchiveSurvey.Partly]],
            Doing = doing,
            CopyError = _copies!.Error,
            Question = await KeptKey.QuestionAsync(vault, vault.Key, cancellation) is { } question
                ? new KeyQuestion(question.Name, Convert.ToBase64String(question.Sealed))
                : null,
            Proof = proof is null ? null : BackupProving.View(proof),
            FailedProof = _proofs!.FailedSince(proof),
        };
        return new OperatorAnswer(OperatorOutcome.Done, new Reason("backups", $"{views.Length} base copies in {vault.Place}"))
        {
            Backups = view,
        };
    }

    private static async Task<OperatorAnswer> KeepAsync(BackupVault vault, string answer, CancellationToken cancellation) =>
        await KeptKey.ConfirmAsync(vault, vault.Key, answer, DateTimeOffset.UtcNow, cancellation)
            ? new OperatorAnswer(
                OperatorOutcome.Done, new Reason("key-kept", $"your copy of the backup key {vault.Key} opens the backups"))
            : Refused("wrong-key", $"the answer does not match the backup key {vault.Key}; check your copy of the key");
}
