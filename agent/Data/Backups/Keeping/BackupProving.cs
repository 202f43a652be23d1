using System.Globalization;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Backups;

/// <summary>Proves the backups on this node: every day if this node makes the base copies, and on an operator's request.</summary>
internal sealed class BackupProving(
    OpenBackups backups, BackupLock backupLock, IBackupNode node,
    BackupConditions conditions, Action needsCopy, Func<Task> compareWithLeader, ILogger logger)
{
    private const string FailedPart = "proof-failed";

    private static readonly TimeSpan Every = BackupSchedule.ProofEvery;
    private static readonly TimeSpan Overdue = TimeSpan.FromDays(2);
    private static readonly TimeSpan AfterFailure = TimeSpan.FromHours(1);

    private TimeSpan _lastTook;
    private DateTimeOffset _copyAsked;
    private DateTimeOffset _notBefore;

    /// <summary>The last proof lacked disk space or memory. This is reported at once, because an operator has to fix it.</summary>
    private bool _lacksRoom;

    public ApplierPause Pause { get; } = new();

    /// <summary>Null: this agent's last proof was made, or it has tried none.</summary>
    public FailedProof? Failed { get; private set; }

    private StandbyRecord? Following =>
        node.Standby is { Phase: StandbyPhase.Following } record ? record : null;

    private string Scratch => ScratchIn(node.Backup?.Scratch ?? node.Data);

    /// <summary>Makes a proof if one is due.</summary>
    public async Task CheckAsync(CancellationToken cancellation)
    {
        if (node.View?.Backups?.Proof?.Begun > Failed?.At)
        {
            conditions.SetProblem(FailedPart, "");
        }

        var mayBegin = await IsDueAsync(cancellation) && BackupSchedule.MayBeginProof(node.View!);
        if (!mayBegin)
        {
            return;
        }

        var hasLock = Take();
        if (hasLock)
        {
            await ProveAsync(isRequested: false, cancellation);
        }
    }

    /// <summary>The newest attempt of any node that has failed since this proof; null: none.</summary>
    public FailedProof? FailedSince(ProofRecord? proof)
    {
        // The view may not have this node's last report yet.
        var reported = node.View?.Backups?.FailedProof;
        var others = reported?.Node == node.Name ? null : reported;
        var newest = others is null || Failed?.At > others.At ? Failed : others;
        return newest?.At < proof?.Ended ? null : newest;
    }

    /// <summary>Begins a proof on an operator's request.</summary>
    public OperatorAnswer Begin()
    {
        if (node.View is not { Established: true } view || (view.Leader == view.Self && !view.Standalone))
        {
            return Refused(
                ReasonCodes.NoFollower,
                $"{node.Name} is not following a leader, and only a follower can pause for the"
                + " comparison; name one with --node");
        }

        if (!view.Standalone && view.Member(view.Self)?.Defect is { } defect)
        {
            return Refused(
                ReasonCodes.NoFollower,
                $"{node.Name} needs a repair ({defect.What}); name another follower with --node");
        }

        if (!Take())
        {
            return Refused(ReasonCodes.BackupRuns, $"{node.Name} is busy with backups already: {backupLock.Doing}");
        }

        _ = Task.Run(() => ProveAsync(isRequested: true, node.AgentEnded));
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(
            ReasonCodes.ProofBegun,
            $"{node.Name} restores the newest backup and compares it with its own tables;"
            + " 'mysqlha backup list' has the result"
            + " when that is done, and 'mysqlha compare' checks the other nodes"));
    }

    private static OperatorAnswer Refused(ReasonCode code, string why) =>
        new(OperatorOutcome.Refused, new Reason(code, why));

    /// <summary>Whether the newest proof is a day old, or failed an hour ago, and this is the node that makes the next one.</summary>
    private async Task<bool> IsDueAsync(CancellationToken cancellation)
    {
        if (!CopyDuty.IsOwnJob(node.View) || backups.Vault is not { } vault)
        {
            if (CopyDuty.IsAnotherNodesJob(node.View))
            {
                Report("");
                ReportShortage("");
                conditions.SetProblem("proof-late", "");
            }

            return false;
        }

        var copies = await BaseCopies.IdsAsync(vault, cancellation);
        if (copies.Count == 0)
        {
            return false;
        }

        var now = DateTimeOffset.UtcNow;
        var newest = await ProofRecords.NewestAsync(vault, cancellation);
        if (newest is not null && !IsOfPresentData(newest))
        {
            UpdateStatus(null);
            Report("");
            return now >= _notBefore;
        }

        var isOutdated = BaseCopies.NewestOf(copies, now) > newest?.Begun;
        var isOwnCopyBad = newest is { Primary: null } && ProofText.IsDisproved(newest) && !isOutdated;
        if (isOwnCopyBad && now - _copyAsked > Every / 4)
        {
            _copyAsked = now; // a fault that every copy has must not cause one after another
            needsCopy();
        }

        UpdateStatus(newest);
        _lastTook = (newest?.Ended - newest?.Begun) ?? TimeSpan.Zero;
        WarnOfLateness(TimeSpan.Zero);
        var since = newest?.Begun ?? BaseCopies.TimeOf(copies[0]) ?? now;
        Report(ProblemOf(newest, since, now));
        if (now < _notBefore)
        {
            return false;
        }

        if (_lacksRoom || newest is null || now - newest.Begun > Every)
        {
            return true;
        }

        // Any node's failure is reported until a proof has a result.
        if (now - FailedSince(newest)?.At > AfterFailure)
        {
            return true;
        }

        var provedNothing = newest is { Holds: false } or { Compared: 0 };
        return provedNothing && (isOutdated || now - newest.Ended > AfterFailure);
    }

    /// <summary>Empty: there is none.</summary>
    private string ProblemOf(ProofRecord? newest, DateTimeOffset since, DateTimeOffset now)
    {
        if (newest is { Holds: false })
        {
            return ProofText.Failure(newest);
        }

        if (now - since <= Overdue)
        {
            return "";
        }

        var cause = Failed is { } failed ? $": {failed.Why}" : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"no backup was restored and compared since {since.UtcDateTime:yyyy-MM-dd HH:mm} UTC{cause}");
    }

    /// <summary>False: the cluster has another primary or a new copy since.</summary>
    private bool IsOfPresentData(ProofRecord proof) =>
        proof.Primary == Following?.Turn.Primary
        && proof.Transactions.Contains(node.Standby?.Mark ?? GtidSet.Empty);

    private bool Take() =>
        backupLock.Take($"comparing the backups with {node.Name}", BackupWork.QueuedProof);

    /// <summary>Runs after <see cref="Take"/>, and undoes it at the end.</summary>
    private async Task ProveAsync(bool isRequested, CancellationToken cancellation)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancellation, node.Life);
        try
        {
            if (backups.Vault is not { } vault)
            {
                return;
            }

            var needsFollower = node.View is not { Standalone: true };
            _ = backupLock.WatchAsync(ends, isRequested, needsFollower);
            await backupLock.AwaitOtherProofsAsync(ends.Token);
            var begun = DateTimeOffset.UtcNow;
            var progress = new Progress<ProofProgress>(reached =>
            {
                backupLock.Report(ProofText.Of(reached));
                WarnOfLateness(DateTimeOffset.UtcNow - begun);
            });
            var order = Order(Following, isRequested);
            var proof = await BackupProof.RunAsync(order, vault, progress, ends.Token);
            SetFailed(null);
            conditions.SetProblem(FailedPart, "");
            ReportShortage("");
            Report(proof);
            if (!proof.Differences.IsEmpty)
            {
                // The fault may be this node's. The node keeps the lock, so that no base copy is made of its rows before that is known.
                backupLock.Report($"comparing {node.Name} with the leader, because it differs from the backups");
                await compareWithLeader();
            }
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // The daily test gets a second attempt, because a busy server or storage may fail one.
            var lacksRoom = e is ProofException { LacksSpace: true } or UnauthorizedAccessException;
            var isRepeated = Failed is not null && !(node.View?.Backups?.Proof?.Begun > Failed.At);
            RecordFailure(e.Message, isProblem: !lacksRoom && (isRequested || isRepeated));
            ReportShortage(lacksRoom ? e.Message : "");
        }
        catch (OperationCanceledException)
        {
            const string Usual = "this node leads now or needs a repair, or its server or agent ended;"
                + " another node runs the comparison";
            RecordFailure(backupLock.Obstacle ?? Usual, isProblem: false);
            if (node.Standby is not null && backupLock.Obstacle is null)
            {
                _notBefore = default; // a new role or copy needs its proof at once
            }
        }
        finally
        {
            backupLock.End();
        }
    }

    private void Report(string problem) => conditions.SetProblem("proof", problem);

    private void WarnOfLateness(TimeSpan running)
    {
        var took = running > _lastTook ? running : _lastTook;
        conditions.SetProblem("proof-late", BackupSchedule.LateProofs(node.Backup!, took));
    }

    private void ReportShortage(string lack)
    {
        _lacksRoom = lack.Length > 0;
        var problem = _lacksRoom ? $"the backups cannot be proved on {node.Name}: {lack}" : "";
        conditions.SetProblem("proof-room", problem);
    }

    private static string ScratchIn(string folder) => Path.Combine(folder, "backup-proof");

    private void UpdateStatus(ProofRecord? proof) =>
        conditions.Update(known => known with { Proof = proof is null ? null : StatusOf(proof) });

    private ProofStatus StatusOf(ProofRecord proof)
    {
        var seconds = (long)(proof.Ended - proof.Begun).TotalSeconds;
        return new ProofStatus(proof.Begun, seconds, proof.Holds, proof.Compared)
        {
            Percent = proof.Percent,
            Primary = proof.Primary,
            Copied = proof.Copied,
            Mark = proof.Primary is null ? null : node.Standby?.Mark ?? GtidSet.Empty,
            Differs = !proof.Differences.IsEmpty,
            Skips = !proof.NotCompared.IsEmpty,
        };
    }

    private void Report(ProofRecord proof)
    {
        UpdateStatus(proof);
        if (proof.Holds)
        {
            BackupLog.Proved(logger, ProofText.Compared(proof));
            Report("");
        }
        else
        {
            BackupLog.Disproved(logger, ProofText.Why(proof));
            Report(ProofText.Failure(proof));
        }

        node.ReportEvent(ProofText.Event(proof, node.Name));
    }

    private void RecordFailure(string why, bool isProblem)
    {
        BackupLog.NotProved(logger, why);
        var text = $"no restore test could be made on {node.Name}: {why}";
        if (isProblem)
        {
            conditions.SetProblem(FailedPart, text);
        }
        else
        {
            node.ReportEvent(new Reason(EventCodes.Backups, text));
        }

        var now = DateTimeOffset.UtcNow;
        _notBefore = now + AfterFailure;
        SetFailed(new FailedProof(node.Name, now, why));
    }

    private void SetFailed(FailedProof? failed)
    {
        Failed = failed;
        conditions.Update(known => known with { FailedProof = failed });
    }

    public void RemoveLeftovers()
    {
        try
        {
            // This one may be left from before a scratch folder was configured.
            BackupProof.Clear(ScratchIn(node.Data));
            BackupProof.Clear(Scratch);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var why = $"the files of an earlier comparison cannot be removed: {e.Message}";
            BackupLog.NotProved(logger, why);
        }
    }

    private ProofOrder Order(StandbyRecord? following, bool isRequested) => new()
    {
        Following = following,
        IsStillValid = () =>
            following is null || following.Turn.Generation == Following?.Turn.Generation,
        Node = node.Name,
        Mysqld = node.Mysqld.Command,
        Zone = node.Record.Zone(),
        Agent = node.Agent,
        Scratch = Scratch,
        Applier = node.View is { Standalone: true } ? null : Pause,
        Rate = node.Backup?.Rate ?? (isRequested ? CopyRate.Unlimited : CopyRate.Gentle),
        Longest = node.Backup?.Rate is null ? Every * BackupSchedule.ShareOfInterval : null,
        GentleReading = isRequested ? TimeSpan.Zero : TimeSpan.FromHours(1),
        Strain = new ClientStrain(() => node.View, TimeProvider.System),
    };
}
