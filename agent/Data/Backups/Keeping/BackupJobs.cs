using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>This node's part of the cluster's backups, and the answers to operators' requests about them.</summary>
public sealed class BackupJobs : IAsyncDisposable
{
    private const string NoBackups =
        "the configuration of this node names no backups; add 'backup:' to agent.yaml on every node";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly OpenBackups? _backups;
    private readonly LogArchiving? _log;
    private readonly LogFilling? _filling;
    private readonly BaseCopying? _copies;
    private readonly BackupProving? _proofs;
    private readonly BackupSurveying? _surveys;
    private readonly IBackupNode _node;
    private readonly BackupLock _backupLock;
    private readonly BackupConditions _conditions;
    private readonly SemaphoreSlim _copyDue = new(0);
    private readonly SemaphoreSlim _surveyDue = new(0);
    private readonly SemaphoreSlim _proofDue = new(0);
    private readonly SemaphoreSlim _stopDue = new(0);
    private readonly TaskCompletionSource _cleared = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<GtidSet> _stops = [];
    private GtidSet? _lastStop;
    private bool _copiesAsStandby;

    public BackupJobs(IBackupNode node, Func<Task> compareWithLeader, ILogger logger)
    {
        var conditions = new BackupConditions(node);
        _node = node;
        _backupLock = new BackupLock(node, conditions, node.Heartbeat);
        _conditions = conditions;
        if (node.Backup is { } settings)
        {
            _backups = new OpenBackups(settings, node);
            _log = new LogArchiving(_backups, node.MysqldDirectory, node, conditions, logger);
            _filling = new LogFilling(_backups, node.MysqldDirectory, node, logger);
            _copies = new BaseCopying(settings, _backups, _backupLock, node, conditions, Copied, logger);
            _proofs = new BackupProving(
                _backups, _backupLock, node, conditions, RequestCopy, compareWithLeader, logger);
            _surveys = new BackupSurveying(settings, _backups, node, conditions, found =>
            {
                _copies.ReplaceAfter = found;
                Wake(_copyDue);
            }, logger);

            // A cluster whose nodes report nothing has no backups.
            conditions.Update(known => known);
        }
    }

    /// <summary>A base copy, a proof or a rehearsal is running.</summary>
    public bool IsBusy => _backupLock.Doing is not null;

    /// <summary>Completes when no proof has paused the applier.</summary>
    public Task ApplierPauseEnded => _proofs?.Pause.Ended ?? Task.CompletedTask;

    /// <summary>On the leader: the end of the cluster's archived log; null: not known.</summary>
    public ArchivePosition? Archived => _log?.End;

    /// <summary>Null: the node has no backups, or is in no cluster yet. Throws <see cref="BackupKeyException"/>.</summary>
    public BackupVault? Vault => _backups?.Vault;

    /// <summary>The backups of this cluster, or of another one in the same place. Throws <see cref="BackupKeyException"/>.</summary>
    public BackupVault VaultOf(string cluster) =>
        _backups?.Vault?.Of(cluster) ?? throw new BackupKeyException(NoBackups);

    /// <summary>On the leader: returns as soon as these transactions are archived.</summary>
    public Task ArchiveNowAsync(GtidSet transactions, CancellationToken cancellation) =>
        _log?.ArchiveNowAsync(transactions, cancellation)
        ?? throw new BackupKeyException(NoBackups);

    /// <summary>A job that keeps failing is a problem of the backups, so their alarm covers it.</summary>
    public IEnumerable<BackgroundJob> Jobs()
    {
        var clearing = BackgroundJob.Once("rehearsal-leftovers", "remove the files of an earlier rehearsal", ClearRehearsal);
        if (_log is null)
        {
            return [clearing];
        }

        var second = TimeSpan.FromSeconds(1);
        return
        [
            clearing,
            BackgroundJob.Once("restore-test-leftovers", "remove the files of an earlier restore test", _proofs!.RemoveLeftovers),
            _log.Job(),
            Job("log-supply", "supply transactions that the leader has to archive", second, _filling!.SupplyAsync),
            Job("standby-copies", "watch its role as a standby", 2 * second, WatchStandbyAsync),
            Job("base-copies", "check whether a base copy is due", Minute, _copies!.CheckAsync, _copyDue),
            Job("backup-survey", "survey and retire the backups", Minute, _surveys!.CheckAsync, _surveyDue),
            Job("applier-stops", "record where its applier failed", Minute, RecordStopsAsync, _stopDue),
            Job("restore-tests", "check whether a restore test is due", Minute, ProveAsync, _proofDue),
        ];

        Task ProveAsync(CancellationToken ends) => _copies.FollowsGap ? Task.CompletedTask : _proofs.CheckAsync(ends);

        BackgroundJob Job(string name, string purpose, TimeSpan pause, Func<CancellationToken, Task> round, SemaphoreSlim? wake = null) =>
            new(name, purpose, () => pause, round) { Wake = wake, ReportProblem = problem => _conditions.SetProblem(purpose, problem) };
    }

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
    public async Task<UpgradeCheck> RehearseAsync(
        string program, UpgradeCheck check, Action<string> report, CancellationToken cancellation)
    {
        await _cleared.Task.WaitAsync(cancellation);
        while (!_backupLock.Take("rehearsing an upgrade"))
        {
            report($"the rehearsal waits for this: {_backupLock.Doing}");
            await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
        }

        try
        {
            return await new Rehearsal(_node, program, report).RunAsync(check, cancellation);
        }
        finally
        {
            _backupLock.End();
        }
    }

    public async Task<OperatorAnswer> AnswerAsync(
        ServerRequest request, CancellationToken cancellation)
    {
        if (_backups is null)
        {
            return Refused(ReasonCodes.NoBackups, NoBackups);
        }

        var readsData = request is BackupRequest or VerifyBackupsRequest;
        if (readsData && _node.View?.Standby?.AwaitsData() == true)
        {
            const string Why = "this standby is getting its data; wait until it follows its primary";
            return Refused(RequestCodes.Standby, Why);
        }

        try
        {
            if (_backups.Vault is not { } vault)
            {
                return Refused(RequestCodes.NotFounded, "this node is in no cluster yet");
            }

            return request switch
            {
                ListBackupsRequest => await ListAsync(vault, cancellation),
                KeepKeyRequest keep => await KeepAsync(vault, keep.Answer, cancellation),
                VerifyBackupsRequest when _copies!.FollowsGap =>
                    Refused(
                        ReasonCodes.BackupRuns, "a base copy comes first, because the archived log has a gap; add --queue to wait for it"),
                VerifyBackupsRequest => _proofs!.Begin(),
                BackupRequest { Name: { } name } named => await BeginNamedAsync(vault, name, named.KeepDays, cancellation),
                _ => _copies!.Begin(null),
            };
        }
        catch (Exception e) when (IsAboutBackups(e))
        {
            return Refused(ReasonCodes.Backups, e.Message);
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
            if (_backups is null || transactions.IsEmpty)
            {
                return transactions;
            }

            if (_backups.Vault is not { } vault)
            {
                return GtidSet.Empty;
            }

            var end = await ArchiveEnd.FindAsync(vault, _node.View?.Epoch ?? 0, cancellation);
            return end is null ? GtidSet.Empty : transactions.Common(end.Transactions);
        }
        catch (Exception e) when (IsAboutBackups(e) || e is OperationCanceledException)
        {
            var why = $"the agent cannot determine which logs are archived: {e.Message}";
            throw new IOException(why, e);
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

    private static bool IsAboutBackups(Exception e) =>
        e is BackupStorageException or BackupDamagedException or BackupKeyException;

    private static void Wake(SemaphoreSlim loop)
    {
        if (loop.CurrentCount == 0)
        {
            _ = loop.Release();
        }
    }

    private static OperatorAnswer Refused(ReasonCode code, string why) =>
        new(OperatorOutcome.Refused, new Reason(code, why));

    /// <summary>If that fails, the next rehearsal tries again and reports why.</summary>
    private void ClearRehearsal()
    {
        try
        {
            Rehearsal.Clear(_node);
        }
        finally
        {
            _cleared.SetResult();
        }
    }

    private void Copied()
    {
        Wake(_copyDue);
        Wake(_surveyDue);
        if (_copiesAsStandby)
        {
            Wake(_proofDue);
        }
    }

    /// <summary>A standby may be promoted at any moment, so its new data is backed up at once. So are new ids, and a gap.</summary>
    private Task WatchStandbyAsync(CancellationToken cancellation)
    {
        var copies = _node.View is { Standby.Phase: StandbyPhase.Following } view
            && CopyDuty.Copier(view) == view.Self;
        if (_copies!.FollowsResult || _copies.FollowsGap || (copies && !_copiesAsStandby))
        {
            Wake(_copyDue);
        }

        _copiesAsStandby = copies;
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
        var doing = _backupLock.Doing;
        var reader = new ArchiveReader(vault, retries: false)
        {
            RequestLimit = ArchiveReader.Quick,
        };
        var survey = await ArchiveSurvey.TakeAsync(reader, null, cancellation);

        // A storage that takes no writes is listed nevertheless. The next survey marks the faults, or reports why it cannot.
        await survey.RecordAsync(cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var view = await BackupListing.OfAsync(vault, survey, _node.Backup, cancellation);
        var proof = await ProofRecords.NewestAsync(vault, cancellation);
        view = view with
        {
            Doing = doing,
            CopyError = _copies!.Error,
            Question = await KeptKey.QuestionAsync(vault, vault.Key, cancellation) is { } question
                ? new KeyQuestion(question.Name, Convert.ToBase64String(question.Sealed))
                : null,
            Proof = proof is null ? null : ProofText.View(proof),
            FailedProof = _proofs!.FailedSince(proof),
        };
        var summary = new Reason(ReasonCodes.Backups, $"{view.Copies.Length} base copies in {vault.Place}");
        return new OperatorAnswer(OperatorOutcome.Done, summary) { Backups = view };
    }

    private async Task<OperatorAnswer> BeginNamedAsync(BackupVault vault, string name, int? days, CancellationToken cancellation)
    {
        var inventory = await Inventory.ReadAsync(vault, cancellation);
        if (inventory.IdsOf(name).FirstOrDefault() is { } id)
        {
            var why = $"the base copy {id} has the name '{name}' already; choose another, or run 'mysqlha backup delete {name}' first";
            return Refused(ReasonCodes.Backups, why);
        }

        return _copies!.Begin(new CopyName(name, days is { } count ? DateTimeOffset.UtcNow.AddDays(count) : null));
    }

    private static async Task<OperatorAnswer> KeepAsync(
        BackupVault vault, string answer, CancellationToken cancellation)
    {
        var key = vault.Key;
        var isRight = await KeptKey.ConfirmAsync(vault, key, answer, DateTimeOffset.UtcNow, cancellation);
        if (!isRight)
        {
            var why = $"the answer does not match the backup key {key}; check your copy of the key";
            return Refused(ReasonCodes.WrongKey, why);
        }

        var kept = new Reason(ReasonCodes.KeyKept, $"your copy of the backup key {key} opens the backups");
        return new OperatorAnswer(OperatorOutcome.Done, kept);
    }
}
