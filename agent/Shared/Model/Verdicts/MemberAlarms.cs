namespace MySqlHa.Model;

/// <summary>The part of the <see cref="ClusterVerdict"/> that concerns one member.</summary>
public static class MemberAlarms
{
    private const string LateChecks = "a check of its data takes more than half a week; raise 'check-percent', or use faster machines";

    private const long MiB = 1024 * 1024;
    private const long EnoughRootDisk = 2048 * MiB;
    private const long EnoughMemory = 256 * MiB;
    private const int MostLagSeconds = 30;

    public static IEnumerable<Alarm> Of(ClusterView view, MemberView member)
    {
        var isInPlannedWork = PlannedWork.On(view, member) is not null;
        var failsToFollow = !isInPlannedWork && FailsToFollow(view, member);
        var gap = view.Standby?.AwaitsData() == true ? null : Problem(member, ReasonCodes.BackupGap);
        var silence = Problem(member, ReasonCodes.OlderAgent) ?? "does not report; check its machine, agent and network";
        (string Code, string? Text)[] checks =
        [
            (Alarm.MemberGone, IsGone(member) && !member.Rebooting ? silence : null),
            (Alarm.NotFollowing, failsToFollow ? "does not follow the leader; see 'mysqlha explain'" : null),
            (Alarm.Lagging, isInPlannedWork ? null : Lag(member)),
            (Alarm.Unguarded, Problem(member, ReasonCodes.Unguarded)),
            (Alarm.Sessions, member.Rebooting ? null : Problem(member, ReasonCodes.SessionProxy)),
            (Alarm.Defect, member.Defect?.What ?? SetAside(member)),
            (Alarm.Backups, Problem(member, ReasonCodes.Backups) ?? gap),
            (Alarm.DiskFull, Problem(member, ReasonCodes.DiskFull)),
            (Alarm.SlowDisk, SlowSync(member)),
            (Alarm.RootDisk, RootDiskShortage(member.Usage)),
            (Alarm.Memory, MemoryShortage(member.Usage)),
            (Alarm.ChecksLate, member.Checks is { IsLate: true } ? LateChecks : null),
        ];
        return checks.Where(c => c.Text is not null).Select(c => new Alarm(c.Code, $"{member.Name}: {c.Text}", member.Id));
    }

    /// <summary>The state of its mysqld is unknown exactly if no recent report has arrived.</summary>
    public static bool IsGone(MemberView member) =>
        member.Liveness is MemberLiveness.Dead or MemberLiveness.Departed || member.Mysqld == MysqldState.Unknown;

    private static string? SetAside(MemberView member) =>
        member.Role == MemberRole.Leader && member.Checks?.Unproved?.FirstOrDefault(one => one.IsAside) is { } aside
            ? PlainText.OneLine($"{aside.Table} is set aside, because its rows may have other ids than clients were told;"
                + " bring the former leader back, or rename the table to accept these ids")
            : null;

    private static bool FailsToFollow(ClusterView view, MemberView member)
    {
        var hasOtherLeader = ClusterAlarms.WhyNobodyServes(view) is null && view.Leader != member.Id;
        var follows = member is { Role: MemberRole.Follower, ReceiverRunning: true, ApplierRunning: true };
        return hasOtherLeader && !IsGone(member) && member.Maintenance is null && !follows;
    }

    private static string? Problem(MemberView member, ReasonCode code) => member.Problems.FirstOrDefault(p => p.Is(code))?.Text;

    private static string? Lag(MemberView member) => member switch
    {
        not { Role: MemberRole.Follower, LagSeconds: > MostLagSeconds } => null,
        { Applying: { } statement } => $"is {member.LagSeconds:0} s behind, in {statement}; wait for its end",
        _ => $"is {member.LagSeconds:0} s behind; look for long transactions, a slow disk and tables without a primary key",
    };

    private static string? SlowSync(MemberView member) => member.SyncMilliseconds > MemberView.SlowSyncMilliseconds
        ? $"a sync of its disk takes {member.SyncMilliseconds} ms; check the volume's limits"
        : null;

    private static string? RootDiskShortage(NodeUsage? usage) =>
        usage is { RootFree: { } free, RootSize: { } size } && free < Math.Min(size / 10, EnoughRootDisk)
            ? $"its root disk has {free / MiB} of {size / MiB} MiB free; free some space, or enlarge it"
            : null;

    private static string? MemoryShortage(NodeUsage? usage) =>
        usage is { MemoryAvailable: { } free, MemorySize: { } size } && free < Math.Min(size / 20, EnoughMemory)
            ? $"{free / MiB} of {size / MiB} MiB of memory are available; lower innodb_buffer_pool_size, or add memory"
            : null;
}
