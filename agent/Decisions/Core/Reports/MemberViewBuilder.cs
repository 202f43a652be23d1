using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Model;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>Builds the view of each member: its report, its gossip record, and its health.</summary>
internal sealed class MemberViewBuilder(NodeContext node)
{
    public ImmutableArray<MemberView> Build(Instant now)
    {
        // Other nodes are shown only while they are alive: a removed machine that is switched off does not matter.
        var gossip = node.Gossip.Members.Where(m => node.Ring.IsOfThisGroup(m)
            && (node.IsMember(m.Id) || m.Status is MemberStatus.Alive or MemberStatus.Suspect)).ToDictionary(m => m.Id);
        var infos = node.State.Members.Values.Concat(
            gossip.Values.Where(g => !node.IsMember(g.Id)).Select(g => new MemberInfo(g.Id, g.Facts.Name, g.Address)));
        return [.. MemberOrder.ByAddress(infos).Select((info, index) => ViewOf(now, info, index + 1, gossip.GetValueOrDefault(info.Id)))];
    }

    /// <summary>How far each member uses the cluster's settings.</summary>
    public ConfigurationView BuildConfiguration(ImmutableArray<MemberView> members)
    {
        var known = node.State.Settings;
        return new ConfigurationView
        {
            Version = known.Version,
            ChangedAt = known.At == 0 ? null : ClusterViewBuilder.Time(known.At),
            ChangedBy = known.By,
            Settings = known.Values,
            Defaults = node.Settings.Defaults.Values,
            Members = [.. members.Where(m => node.IsMember(m.Id)).Select(m =>
            {
                var report = m.Mysqld == MysqldState.Unknown ? null : node.Reports.Of(m.Id);
                return new MemberConfigurationView
                {
                    Number = m.Number,
                    Id = m.Id,
                    Name = m.Name,
                    Version = report is null ? null : report.Settings?.Version ?? 0,
                    PendingRestart = report?.Settings?.PendingRestart ?? [],
                    TimeZone = report?.Settings?.RunsIn,
                    Own = report?.Settings?.Own ?? [],
                    Problems = report?.Settings?.Problems ?? [],
                };
            })],
        };
    }

    private MemberView ViewOf(Instant now, MemberInfo info, int number, MemberRecord? gossip)
    {
        var current = node.State.Current;
        var known = node.Reports.All.TryGetValue(info.Id, out var entry) ? entry.Report : null;
        // Only a recent report is shown.
        var report = known is not null && (info.Id == node.Self || now - entry.At <= node.Timing.ReportFresh * 2) ? known : null;
        var status = report?.Status;
        var inEpoch = report is not null && current is { Closed: false } && report.RoleEpoch == current.Number;
        var view = new MemberView
        {
            Number = number,
            Id = info.Id,
            Name = info.Name,
            Address = gossip?.Address ?? info.Address,
            Liveness = node.Ring.LivenessOf(info.Id, gossip),
            Voter = node.Raft?.Configuration.Voters.Contains(info.Id) ?? false,
            Standing = StandingOf(info.Id),
            Role = !inEpoch ? MemberRole.None
                : report!.Leading ? MemberRole.Leader
                : report is { Status.ReceiverRunning: true, CannotReceive: null } ? MemberRole.Follower : MemberRole.None,
            ReportAgeSeconds = known is null ? null : (now - entry.At).TotalSeconds,
            Mysqld = report?.Mysqld ?? MysqldState.Unknown,
            ServerUuid = status?.ServerUuid ?? "",
            MysqlVersion = status?.Version ?? "",
            AgentVersion = known?.AgentVersion ?? gossip?.Facts.AgentVersion ?? "",
            AgentPid = known?.AgentPid ?? 0,
            MysqldPid = known?.MysqldPid ?? 0,
            LagSeconds = known?.CatchingUp == true ? null : status?.LagSeconds,
            Connections = status?.Connections,
            DiskSize = report?.Disk?.Size,
            DiskFree = report?.Usage?.DiskFree ?? report?.Disk?.Free,
            Executed = status?.Executed ?? GtidSet.Empty,
            Received = status?.Received ?? GtidSet.Empty,
            Epoch = report?.RoleEpoch ?? 0,
            Writable = status is { Writable: true, ReadOnlyToClients: false, OfflineMode: false },
            Readable = status is { OfflineMode: false },
            ReceiverRunning = report is { Status.ReceiverRunning: true, CannotReceive: null },
            SourceHost = status?.SourceHost ?? "",
            ApplierRunning = status?.ApplierRunning ?? false,
            Acker = current?.Ackers.Contains(info.Id) ?? false,
            Activity = report is { Activity: "", Status.Applying: { } statement } ? $"applying {statement}" : report?.Activity ?? "",
            Job = report?.Job,
            BackupWork = report?.SeenOfBackups?.Work,
            Applying = status?.ApplyingWithWait(),
            LoadsCache = status?.LoadsCache ?? false,
            Defect = report?.Defect,
            Checks = report?.Checks,
            SyncMilliseconds = report?.SyncMilliseconds,
            Usage = report?.Usage,
            CertificateExpires = report?.CertificateExpires,
            TimeZones = report?.Notes?.TimeZones,
            TimeZonesChangedAt = report?.Notes?.TimeZonesChangedAt,
            PasswordRotation = report?.Notes?.Password,
            ToolLogins = report?.Notes?.ToolLogins,
            OneFlush = report?.Notes?.OneFlush,
            NeedsReboot = report?.Machine?.Need,
            Rebooting = node.State.Rolling?.RebootOf(info.Id) is not null,
            TlsRefusals = report?.Notes?.TlsRefusals,
            BinlogReaders = report?.Notes?.BinlogReaders,
            BlockedTable = report?.Notes?.BlockedTable,
            Problems =
            [
                .. report?.Problems ?? [], .. report is null ? [] : LeaseProblem(report, current), .. StrangersProblem(info.Id, gossip),
                .. node.Older.ProblemsOf(info.Id),
            ],
            Tags = [.. info.Tags.Words()],
            RingKeys = report?.RingKeys ?? [],
            Certificate = known?.Certificate ?? "",
            Identity = known?.Identity,
            Maintenance = node.State.Maintenance.TryGetValue(info.Id, out var maintenance)
                ? new MaintenanceView(
                    ClusterViewBuilder.Time(maintenance.Since), ClusterViewBuilder.Time(maintenance.Until),
                    PlainText.OneLine(maintenance.Reason))
                : null,
        };
        var catchesUp = known?.CatchingUp == true && view is { Role: MemberRole.Follower, Defect: null };
        return view with { Health = catchesUp ? MemberHealth.Warning : HealthOf(view) };
    }

    private MemberStanding StandingOf(NodeId member) =>
        node.State.Leaving?.Node == member ? MemberStanding.Leaving
        : node.Raft?.Configuration.Voters.Contains(member) == true ? MemberStanding.Voter
        : node.IsMember(member) ? MemberStanding.Learner
        : node.State.Removed.ContainsKey(member) || (member == node.Self && node.Local.RemovedBecause.Length > 0) ? MemberStanding.Removed
        : MemberStanding.Stranger;

    private static IEnumerable<Reason> LeaseProblem(MemberReport known, EpochRecord? current)
    {
        if (known.LeaseMilliseconds is { } own && current?.LeaseMilliseconds is { } counts && own != counts)
        {
            yield return new Reason(ReasonCodes.OtherLease, string.Create(
                CultureInfo.InvariantCulture, $"is configured with a lease of {own / 1000.0} s, but this epoch uses {counts / 1000.0} s"));
        }
    }

    private IEnumerable<Reason> StrangersProblem(NodeId member, MemberRecord? gossip)
    {
        if (node.Raft is null || node.IsMember(member) || gossip is null)
        {
            yield break;
        }

        yield return node.State.Removed.TryGetValue(member, out var removed)
            ? new Reason(ReasonCodes.Removed, $"was removed: {removed.Reason}")
            : gossip.Facts.ClusterId.Length > 0 && gossip.Facts.ClusterId != node.Local.ClusterId
                ? new Reason(ReasonCodes.OtherCluster, $"belongs to another cluster ({gossip.Facts.ClusterId}) and is not accepted")
            : new Reason(ReasonCodes.Stranger, "is in the ring, but not a member yet");
    }

    public bool ServesReadOnly(MemberView member) => member.Role == MemberRole.Leader
        && (node.State.Link?.KeepsClusterReadOnly() == true || node.State.Standby?.KeepsReadOnly() == true)
        && node.Reports.Fresh.GetValueOrDefault(member.Id)?.Status is { Writable: true, OfflineMode: false };

    private MemberHealth HealthOf(MemberView member) => member switch
    {
        { Liveness: MemberLiveness.Dead or MemberLiveness.Departed } => MemberHealth.Critical,
        { Mysqld: MysqldState.Unknown } => MemberHealth.Unknown,
        { Defect.OnlyStopWords: false, Role: not MemberRole.Leader } => MemberHealth.Critical,
        { Mysqld: MysqldState.Running }
            when member.Problems.Any(p => p.Is(RequestCodes.ConfigurationRefused, ReasonCodes.Damaged, ReasonCodes.SlowDisk)) =>
            MemberHealth.Warning,
        { Role: MemberRole.Follower, Checks.HasUnprovedIds: true } => MemberHealth.Warning,
        { Role: MemberRole.Leader } when member.Writable || ServesReadOnly(member) => MemberHealth.Ok,
        { Role: MemberRole.Follower, Readable: true, ApplierRunning: true, LagSeconds: null or <= 10 } => MemberHealth.Ok,
        { Role: MemberRole.Follower } => MemberHealth.Warning,
        { Mysqld: MysqldState.Running or MysqldState.Starting or MysqldState.Cloning or MysqldState.Initialising } => MemberHealth.Warning,
        _ => MemberHealth.Critical,
    };
}
