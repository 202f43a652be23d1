using System.Globalization;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Backups;

/// <summary>Proves the backups on this node: every day if this node makes the base copies, and on an operator's request.</summary>
internal sealed class BackupProving(
    OpenBackups backups, BackupTurn turn, IBackupNode node,
    BackupConditions conditions, Action needsCopy, Func<Task> compareWithLeader, ILogger logger)
{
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

    private StandbyRecord? Following => node.Standby is { Phase: StandbyPhase.Following } record ? record : null;

    private string Scratch => ScratchIn(node.Backup?.Scratch ?? node.Data);

    public static ProofView View(ProofRecord proof) => new(
        proof.Holds, proof.Node, proof.Moment, proof.Begun, proof.Ended, proof.Compared, proof.Bytes, proof.BytesCompared,
        [.. proof.NotCompared.Select(t => $"{t.Table}: {t.Why}")], proof.Differences, IsDisproved(proof) ? proof.Problem : Why(proof));

    /// <summary>Makes a proof if one is due.</summary>
    public async Task CheckAsync(CancellationToken cancellation)
    {
        if (await IsDueAsync(cancellation) && BackupSchedule.MayBeginProof(node.View!) && Take())
        {
            await ProveAsync(isRequested: false, cancellation);
        }
    }

    /// <summary>The newest attempt of any node that has failed since this proof; null: none.</summary>
    public FailedProof? FailedSince(ProofRecord? proof)
    {
        // The view may not have this node's last report yet.
        var others = node.View?.Backups?.FailedProof is { } reported && reported.Node != node.Name ? reported : null;
        var newest = others is null || Failed?.At > others.At ? Failed : others;
        return newest?.At < proof?.Ended ? null : newest;
    }

    /// <summary>Begins a proof on an operator's request.</summary>
    public OperatorAnswer Begin()
    {
        if (node.View is not { Established: true } view || (view.Leader == view.Self && !view.Standalone))
        {
            return new OperatorAnswer(OperatorOutcome.Refused, new Reason(
                "no-follower",
                $"{node.Name} is not following a leader, and only a follower can pause for the comparison; name one with --node"));
        }

        if (!view.Standalone && view.Member(view.Self)?.Defect is { } defect)
        {
            return new OperatorAnswer(OperatorOutcome.Refused, new Reason(
                "no-follower", $"{node.Name} needs a repair ({defect.What}); name another follower with --node"));
        }

        if (!Take())
        {
            return new OperatorAnswer(
                OperatorOutcome.Refused, new Reason("backup-runs", $"{node.Name} is busy with backups already: {turn.Doing}"));
        }

        _ = Task.Run(() => ProveAsync(isRequested: true, node.AgentEnded));
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(
            "proof-begun",
            $"{node.Name} restores the newest backup and compares it with its own tables; 'mysqlha backup list' has the result"
                + " when that is done, and 'mysqlha compare' checks the other nodes"));
    }

    /// <summary>Whether the newest proof is a day old, or failed an hour ago, and this is the node that makes the next one.</summary>
    private async Task<bool> IsDueAsync(CancellationToken cancellation)
    {
        if (node.View is not { Established: true } view || BaseCopying.Copier(view) != view.Self
            || backups.Vault is not { } vault)
        {
            if (BaseCopying.IsAnotherNodesJob(node.View))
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

        var (now, newest) = (DateTimeOffset.UtcNow, await ProofRecords.NewestAsync(vault, cancellation));
        if (newest is not null && !IsOfPresentData(newest))
        {
            UpdateStatus(null);
            Report("");
            return now >= _notBefore;
        }

        var isOutdated = BaseCopies.NewestOf(copies, now) > newest?.Begun;
        if (newest is { Primary: null } && IsDisproved(newest) && !isOutdated && now - _copyAsked > Every / 4)
        {
            _copyAsked = now; // a fault that every copy has must not cause one after another
            needsCopy();
        }

        UpdateStatus(newest);
        _lastTook = (newest?.Ended - newest?.Begun) ?? TimeSpan.Zero;
        WarnOfLateness(TimeSpan.Zero);
        var since = newest?.Begun ?? BaseCopies.TimeOf(copies[0]) ?? now;
        Report(newest is { Holds: false } ? Failure(newest)
            : now - since > Overdue ? string.Create(
                CultureInfo.InvariantCulture,
                $"no backup was restored and compared since {since.UtcDateTime:yyyy-MM-dd HH:mm} UTC"
                + $"{(Failed is { } failed ? $": {failed.Why}" : "")}")
            : "");
        return now >= _notBefore
            && (_lacksRoom || newest is null || now - newest.Begun > Every
                || (newest is { Holds: false } or { Compared: 0 } && (isOutdated || now - newest.Ended > AfterFailure)));
    }

    /// <summary>False: the cluster has another primary or a new copy since.</summary>
    private bool IsOfPresentData(ProofRecord proof) =>
        proof.Primary == Following?.Turn.Primary && proof.Transactions.Contains(node.Standby?.Mark ?? GtidSet.Empty);

    private bool Take() => turn.Take($"comparing the backups with {node.Name}", BackupWork.QueuedProof);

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

            _ = turn.WatchAsync(ends, isRequested, needsFollower: node.View is not { Standalone: true });
            await turn.AwaitOtherProofsAsync(ends.Token);
            var begun = DateTimeOffset.UtcNow;
            var progress = new Progress<ProofProgress>(reached =>
            {
                turn.Report(Describe(reached));
                WarnOfLateness(DateTimeOffset.UtcNow - begun);
            });
            var proof = await BackupProof.RunAsync(Order(Following, isRequested), vault, progress, ends.Token);
            SetFailed(null);
            ReportShortage("");
            Report(proof);
            if (!proof.Differences.IsEmpty)
            {
                // The fault may be this node's. It keeps its turn, so that no base copy is made of its rows before that is known.
                turn.Report($"comparing {node.Name} with the leader, because it differs from the backups");
                await compareWithLeader();
            }
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            RecordFailure(e.Message);
            ReportShortage(e is ProofException { LacksSpace: true } or UnauthorizedAccessException ? e.Message : "");
        }
        catch (OperationCanceledException)
        {
            RecordFailure(
                turn.Obstacle ?? "this node leads now or needs a repair, or its server or agent ended; another node runs the comparison");
            if (node.Standby is not null && turn.Obstacle is null)
            {
                _notBefore = default; // a new role or copy needs its proof at once
            }
        }
        finally
        {
            turn.End();
        }
    }

    private void Report(string problem) => conditions.SetProblem("proof", problem);

    private void WarnOfLateness(TimeSpan running) =>
        conditions.SetProblem("proof-late", BackupSchedule.LateProofs(node.Backup!, running > _lastTook ? running : _lastTook));

    private void ReportShortage(string lack)
    {
        _lacksRoom = lack.Length > 0;
        conditions.SetProblem("proof-room", _lacksRoom ? $"the backups cannot be proved on {node.Name}: {lack}" : "");
    }

    private static string ScratchIn(string folder) => Path.Combine(folder, "backup-proof");

    private void UpdateStatus(ProofRecord? proof) => conditions.Update(known => known with
    {
        Proof = proof is null ? null
            : new ProofStatus(proof.Begun, (long)(proof.Ended - proof.Begun).TotalSeconds, proof.Holds, proof.Compared)
            {
                Percent = proof.Percent,
                Primary = proof.Primary,
                Copied = proof.Copied,
                Mark = proof.Primary is null ? null : node.Standby?.Mark ?? GtidSet.Empty,
                Differs = !proof.Differences.IsEmpty,
                Skips = !proof.NotCompared.IsEmpty,
            },
    });

    private void Report(ProofRecord proof)
    {
        UpdateStatus(proof);
        var what = proof.Holds ? Compared(proof) : Why(proof);
        if (proof.Holds)
        {
            BackupLog.Proved(logger, what);
            Report("");
        }
        else
        {
            BackupLog.Disproved(logger, what);
            Report(Failure(proof));
        }

        node.ReportEvent(new Reason("backup-proved", proof.Holds
            ? $"the newest backup was restored on {node.Name}, and matches the cluster: {what}"
            : !IsDisproved(proof) ? Failure(proof)
            : $"the newest backup was restored on {node.Name}, and does not match the cluster: {what}"));
    }

    private static string Why(ProofRecord proof) =>
        proof.Problem.Length > 0 ? proof.Problem : !proof.Differences.IsEmpty ? string.Join("; ", proof.Differences.Take(3))
        : proof.ComparedNothing ? $"no table could be compared ({proof.NotCompared[0].Table}: {proof.NotCompared[0].Why})" : "";

    private static bool IsDisproved(ProofRecord proof) => proof.Problem.Length > 0 || !proof.Differences.IsEmpty;

    private static string Failure(ProofRecord proof) => proof is { Primary: not null, Differences.IsEmpty: false }
        ? $"the standby differs from the primary's backups: {Why(proof)}; run 'mysqlha standby recopy'"
        : $"the backups {(IsDisproved(proof) ? "do not restore what the cluster held" : "are not proved")}: {Why(proof)}";

    private static string Compared(ProofRecord proof) => proof.Compared == 0 ? "it has no tables yet" : string.Create(
        CultureInfo.InvariantCulture,
        $"{proof.Compared} tables with {proof.BytesCompared >> 20} MiB are equal ({proof.Percent} % of the data)"
        + $"{(proof.NotCompared.IsEmpty ? "" : $", {proof.NotCompared.Length} were not compared")}");

    private void RecordFailure(string why)
    {
        BackupLog.NotProved(logger, why);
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
            BackupProof.Clear(ScratchIn(node.Data)); // left from before a scratch folder was configured
            BackupProof.Clear(Scratch);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            BackupLog.NotProved(logger, $"the files of an earlier comparison cannot be removed: {e.Message}");
        }
    }

    private ProofOrder Order(StandbyRecord? following, bool isRequested) => new()
    {
        Following = following,
        IsStillValid = () => following is null || following.Turn.Generation == Following?.Turn.Generation,
        Node = node.Name,
        Mysqld = node.Mysqld.Command,
        Agent = node.Agent,
        Scratch = Scratch,
        Applier = node.View is { Standalone: true } ? null : Pause,
        Rate = node.Backup?.Rate ?? (isRequested ? CopyRate.Unlimited : CopyRate.Gentle),
        Longest = node.Backup?.Rate is null ? Every * BackupSchedule.ShareOfInterval : null,
        GentleReading = isRequested ? TimeSpan.Zero : TimeSpan.FromHours(1),
        Strain = new ClientStrain(() => node.View, TimeProvider.System),
    };

    private static string Describe(ProofProgress progress)
    {
        var what = progress.Step switch
        {
            ProofStep.Read => "comparing backups: reading this node's tables",
            ProofStep.Restore => $"comparing backups: {progress.Restore}",
            _ => "comparing backups: reading the restored tables",
        };
        return progress.Total > 0 ? string.Create(CultureInfo.InvariantCulture, $"{what}, {progress.Done * 100 / progress.Total} %") : what;
    }
}
