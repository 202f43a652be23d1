using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Logging;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>Makes base copies of this node's data: on an operator's request, and when one is due and this node has to make it.</summary>
internal sealed class BaseCopying(
    BackupSettings settings, OpenBackups backups, BackupLock backupLock,
    IBackupNode node, BackupConditions conditions, Action made, ILogger logger)
{
    private static readonly TimeSpan AfterFailures = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(30);

    /// <summary>How many copies may fail in a row before that is reported as a problem.</summary>
    private const int Tolerated = 2;

    private static readonly TimeSpan CountInterval = TimeSpan.FromDays(1);

    private readonly Stopwatch _copying = new();
    private readonly RequestedCopy _requested = new(conditions);
    private TimeSpan _lastTook;
    private long _dataBytes;
    private DateTimeOffset? _newest;
    private bool _cleared;
    private int _failures;
    private DateTimeOffset _notBefore;
    private string _madeFor = "";
    private DateTimeOffset _counted;

    /// <summary>A copy from before this time is not enough; null: any is.</summary>
    public DateTimeOffset? NeededAfter { get; set; }

    /// <summary>When a survey found the newest backup damaged; null: none did since the last copy.</summary>
    public DateTimeOffset? ReplaceAfter { get; set; }

    private string Scratch => ScratchIn(settings.Scratch ?? node.Data);

    /// <summary>Why the last copy failed; null: it did not.</summary>
    public string? Error { get; private set; }

    /// <summary>Whether a copy is due now for a result that the log lacks; see <see cref="DataChecks.CopyAfter"/>.</summary>
    public bool FollowsResult => MayBegin && node.View!.Member(node.View.Self)?.Checks?.CopyAfter is { } after && !(_newest >= after);

    /// <summary>Whether a copy is due now because the archived log has a gap. Until then, no later moment can be restored.</summary>
    public bool FollowsGap => MayBegin && BackupSchedule.GapOf(node.View) is { Length: > 0 } gap && gap != _madeFor;

    private bool MayBegin =>
        CopyDuty.IsOwnJob(node.View) && BackupSchedule.MayBeginCopy(node.View)
        && backupLock.Doing is null && DateTimeOffset.UtcNow >= _notBefore;

    /// <summary>Makes a copy if one is due.</summary>
    public async Task CheckAsync(CancellationToken cancellation)
    {
        _requested.NoteCopy(node.View?.Backups?.Copied);
        await RemoveLeftoversAsync(cancellation);
        var isDue = await IsDueAsync(cancellation) || await IsDueAsStandInAsync(cancellation);
        var isWanted = isDue
            && DateTimeOffset.UtcNow >= _notBefore
            && node.View is { } view && view.Member(view.Self) is { Mysqld: MysqldState.Running }
            && BackupSchedule.MayBeginCopy(view);
        backupLock.NoteCopy(isWanted);
        if (!isWanted)
        {
            return;
        }

        var hasLock = Take();
        if (hasLock)
        {
            await CopyAsync(isRequested: false, null, cancellation);
            var pause = _failures > Tolerated ? AfterFailures : ShortestPause;
            _notBefore = DateTimeOffset.UtcNow + pause;
        }
    }

    /// <summary>Begins a copy on an operator's request.</summary>
    public OperatorAnswer Begin(CopyName? name)
    {
        if (!Take())
        {
            var why = $"{node.Name} is busy with backups already: {backupLock.Doing}";
            return new OperatorAnswer(OperatorOutcome.Refused, new Reason(ReasonCodes.BackupRuns, why));
        }

        // The operator chose this node, so it is copied even if it leads, because perhaps no follower can be copied.
        _ = Task.Run(() => CopyAsync(isRequested: true, name, node.AgentEnded));
        var text = $"{node.Name} is making a base copy;"
            + " 'mysqlha backup list' shows it when it is complete";
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(ReasonCodes.BackupBegun, text));
    }

    private static string ScratchIn(string folder) => Path.Combine(folder, "base-copy");

    /// <summary>
    /// Removes what a killed agent left, which is as large as the data. The next copy may be another node's, or be made in another folder.
    /// </summary>
    private async Task RemoveLeftoversAsync(CancellationToken cancellation)
    {
        string[] folders = _cleared ? [] : [Scratch, ScratchIn(node.Data)];
        var left = folders.Where(Directory.Exists).ToList();
        if (left.Count == 0 || node.View is not { Established: true } || backups.Vault is not { } vault)
        {
            return;
        }

        var hasLock = backupLock.Take("removing the files of an earlier base copy");
        if (!hasLock)
        {
            return;
        }

        try
        {
            foreach (var folder in left)
            {
                await BaseCopier.ClearAsync(Order() with { Scratch = folder }, vault, cancellation);
            }

            _cleared = true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var why = $"the files of an earlier copy cannot be removed: {e.Message}";
            BackupLog.NotCopied(logger, why);
        }
        finally
        {
            backupLock.End();
        }
    }

    /// <summary>Whether the newest copy is older than the interval, and this is the node that makes the next one.</summary>
    private async Task<bool> IsDueAsync(CancellationToken cancellation)
    {
        var view = node.View;
        if (!CopyDuty.IsOwnJob(view) || backups.Vault is not { } vault)
        {
            if (CopyDuty.IsAnotherNodesJob(node.View))
            {
                ClearProblems();
                conditions.SetProblem("copy-room", "");
                conditions.SetProblem("copy-late", "");
            }

            return false;
        }

        var ids = await BaseCopies.IdsAsync(vault, cancellation);
        var newest = BaseCopies.NewestOf(ids, DateTimeOffset.UtcNow);
        _newest = newest;
        conditions.Update(known => known with { Copied = newest });
        WarnOfSpace();
        WarnOfLateness();
        var isOverdue = DateTimeOffset.UtcNow - newest > settings.Every * 2;
        var overdue = FormattableString.Invariant(
            $"the newest base copy is from {newest?.UtcDateTime:yyyy-MM-dd HH:mm} UTC");
        conditions.SetProblem("copy-due", isOverdue ? $"{overdue}, and the next one is overdue" : "");
        if (newest is not null && DateTimeOffset.UtcNow - _counted > CountInterval)
        {
            await CountAsync(vault, cancellation);
        }

        var age = DateTimeOffset.UtcNow - newest;
        var isNotEnough = newest < NeededAfter || newest < ReplaceAfter || newest < view.Member(view.Self)?.Checks?.CopyAfter;
        var isOfOtherSeries = CopyDuty.HasLeadersSeries(view, view.Self) && newest < view.SeriesChangedAt;
        var isDue = IsDue(age, settings.Every, BackupSchedule.GapOf(view), _madeFor) || isNotEnough || isOfOtherSeries;
        if (!isDue)
        {
            ClearProblems();
        }

        return isDue;
    }

    private async Task<bool> IsDueAsStandInAsync(CancellationToken cancellation)
    {
        var view = node.View;
        var since = view is { Established: true } ? BackupSchedule.DueForStandIn(view) : null;
        if (since is null || backups.Vault is not { } vault)
        {
            return false;
        }

        var ids = await BaseCopies.IdsAsync(vault, cancellation);
        var isMade = BaseCopies.NewestOf(ids, DateTimeOffset.UtcNow) >= since;
        return !isMade;
    }

    /// <param name="age">The age of the newest copy; null: there is none.</param>
    /// <param name="every">The interval.</param>
    /// <param name="gap">The result of <see cref="BackupSchedule.GapOf"/>.</param>
    /// <param name="madeFor">The gap that this node's last copy was made for.</param>
    internal static bool IsDue(TimeSpan? age, TimeSpan every, string gap, string madeFor) =>
        age is null || age > every || (gap.Length > 0 && gap != madeFor);

    /// <summary>For the page and the metrics. A storage error is only logged, because the next copy counts again.</summary>
    private async Task CountAsync(BackupVault vault, CancellationToken cancellation)
    {
        _counted = DateTimeOffset.UtcNow;
        try
        {
            var host = settings.S3.Endpoint?.Host;
            var isAwsHost = host is null || host.EndsWith(".amazonaws.com", StringComparison.Ordinal);
            var onAws = settings.To.IsBucket && isAwsHost;
            var stored = await StoredObjects.CountAsync(vault, onAws, _counted, cancellation);
            conditions.Update(known => known with { Stored = stored });
        }
        catch (BackupStorageException e)
        {
            BackupLog.NotCounted(logger, e.Message);
        }
    }

    /// <summary>While a copy or a proof fills the disk, the last result stays.</summary>
    private void WarnOfSpace()
    {
        if (backupLock.Doing is null && Directory.Exists(settings.Scratch ?? node.Data))
        {
            var disk = new DriveInfo(settings.Scratch ?? node.Data);
            var own = new DriveInfo(node.Data);
            _dataBytes = ScratchSpace.SizeOf(node.MysqldDirectory, PageCheck.HasPages);
            var isShared = settings.Scratch is null
                || (disk.TotalSize, disk.AvailableFreeSpace) == (own.TotalSize, own.AvailableFreeSpace);
            var warning = ScratchSpace.Warning(disk.Name, _dataBytes, disk.AvailableFreeSpace, isShared);
            conditions.SetProblem("copy-room", warning);
        }
    }

    private void ClearProblems()
    {
        _failures = 0;
        conditions.SetProblem("copy", "");
        conditions.SetProblem("copy-due", "");
    }

    private bool Take() => backupLock.Take(Describe(null), BackupWork.Copy);

    /// <summary>Runs after <see cref="Take"/>, and undoes it at the end.</summary>
    private async Task CopyAsync(bool isRequested, CopyName? name, CancellationToken cancellation)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancellation, node.Life);
        try
        {
            if (backups.Vault is not { } vault)
            {
                return;
            }

            Error = null;
            var gap = BackupSchedule.GapOf(node.View);
            _copying.Restart();
            var needsFollower = !isRequested && node.View is not { Standalone: true };
            _ = backupLock.WatchAsync(ends, isRequested, needsFollower);
            var epoch = node.View?.Epoch ?? 0;
            var share = settings.Every * BackupSchedule.ShareOfInterval;
            var order = Order() with
            {
                Name = name,
                ArchivedFrom = await ArchiveEnd.RequiredAsync(vault, epoch, ends.Token),
                Rate = settings.Rate ?? (isRequested ? CopyRate.Unlimited : CopyRate.Gentle),
                Longest = settings.Rate is null ? share : null,
                Strain = new ClientStrain(() => node.View, TimeProvider.System),
            };
            var copy = await BaseCopier.RunAsync(order, vault, new Reports(this), ends.Token);
            var bytes = copy.Files.Sum(f => f.Length);
            var seconds = (copy.Ended - copy.Begun).TotalSeconds;
            BackupLog.Copied(logger, node.Name, bytes, (long)seconds);
            node.ReportEvent(new Reason(EventCodes.BackupMade, string.Create(
                CultureInfo.InvariantCulture,
                $"a base copy of {node.Name} is complete: {bytes >> 20} MiB in {seconds:0} s")));
            _madeFor = gap;
            _lastTook = _copying.Elapsed;
            ClearProblems();
            conditions.Update(known => known with { Copied = copy.Begun });
            _requested.NoteCopy(copy.Ended);
            _counted = default;
            ReplaceAfter = null; // the next survey shows whether this copy is enough
            made();
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            Error = e.Message;
            BackupLog.NotCopied(logger, e.Message);
            _failures++;
            var lacksRoom =
                e is CopyException { Problem: CopyProblem.NoRoom } or UnauthorizedAccessException;
            Failed(isRequested, _failures > Tolerated || lacksRoom, $"no base copy was made: {e.Message}");
        }
        catch (OperationCanceledException)
        {
            Error = backupLock.Obstacle
                ?? "this node leads now, or its server or agent ends; another node makes the copy";
            BackupLog.NotCopied(logger, Error);
            Failed(isRequested, lasts: false, $"no base copy was made: {Error}");
        }
        finally
        {
            _copying.Reset();
            conditions.Update(known => known with { ClonesItself = false });
            backupLock.End();
        }
    }

    private void Report(CopyProgress progress)
    {
        conditions.Update(known => known with { ClonesItself = progress.Step == CopyStep.Clone });
        backupLock.Report(Describe(progress));
        WarnOfLateness();
    }

    private void WarnOfLateness()
    {
        var took = _copying.Elapsed > _lastTook ? _copying.Elapsed : _lastTook;
        conditions.SetProblem("copy-late", BackupSchedule.LateCopies(settings, _dataBytes, took));
    }

    private void Failed(bool isRequested, bool lasts, string why)
    {
        if (isRequested)
        {
            _requested.NoteFailure(why);
        }
        else if (lasts)
        {
            conditions.SetProblem("copy", why);
        }
        else
        {
            node.ReportEvent(new Reason(EventCodes.Backups, why));
        }
    }

    private CopyOrder Order() => new()
    {
        Node = node.Name,
        Mysqld = node.Mysqld,
        Agent = node.Agent,
        Cloning = node.Cloning,
        Scratch = Scratch,
        Record = node.Record,
        LackingStopWords = node.LackingStopWords,
        Acknowledged = _ => Task.FromResult(ExecutedByLeader(node.View)),
    };

    private static GtidSet? ExecutedByLeader(ClusterView? view)
    {
        var leader = view is { Established: true, Leader: { } id } ? view.Member(id) : null;
        return leader is { Executed.IsEmpty: false } ? leader.Executed : null;
    }

    private string Describe(CopyProgress? progress)
    {
        if (progress is not { Total: > 0 })
        {
            return $"making a base copy of {node.Name}";
        }

        var step = progress.Step.ToString().ToLowerInvariant();
        var percent = progress.Done * 100 / progress.Total;
        return FormattableString.Invariant($"making a base copy: {step}, {percent} %");
    }

    /// <summary>Unlike <see cref="Progress{T}"/>, it keeps the order of the reports.</summary>
    private sealed class Reports(BaseCopying copying) : IProgress<CopyProgress>
    {
        public void Report(CopyProgress value) => copying.Report(value);
    }
}
