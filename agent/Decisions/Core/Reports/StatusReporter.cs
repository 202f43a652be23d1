using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Reports this node's state to the other members, at each heartbeat and at once after a change, and receives their reports.
/// </summary>
internal sealed class StatusReporter(NodeContext node) : NodePart
{
    private Instant _next = Instant.Zero;

    public override Instant NextDeadline => _next;

    public void Received(NodeId from, MemberReport report)
    {
        if (report.Node != from || report.ClusterId != node.Local.ClusterId || node.Raft is not { } raft || !node.IsMember(from))
        {
            return;
        }

        var known = node.Reports.Of(from);
        if (node.Options.Rules.RefuseOldDisks
            && !node.Identities.Accepts(node.Now, known, report, raft.Configuration.Voters.Contains(from)))
        {
            node.Removal.NotifyIfDistrusted(from);
        }
        else if (known is null || report.Run != known.Run || report.IsNewerThan(known))
        {
            node.Reports.Keep(from, report);
            node.Errants.Hear(from == node.Self ? null : report.Errants);
        }
    }

    public override void AfterRounds()
    {
        if (node.Raft is null)
        {
            _next = Instant.Never;
            return;
        }

        if (!node.IsReportDue && node.Now < _next)
        {
            return;
        }

        _next = node.Now + node.Timing.Heartbeat;
        var report = Report();
        node.Reports.Keep(node.Self, report);
        var frame = new ReportFrame(report);
        foreach (var member in node.State.Members.Keys.Where(m => m != node.Self))
        {
            node.Send(member, frame);
        }
    }

    private MemberReport Report()
    {
        var mysqld = node.Mysqld;
        var local = node.Local;
        var effects = node.Results;
        var host = node.Host;
        return new MemberReport
        {
            Node = node.Self,
            ClusterId = local.ClusterId,
            Stamp = node.BeginReport(),
            BootId = node.Options.BootId,
            Mysqld = mysqld.ShownState(node.Now),
            Status = mysqld.Status,
            Promise = local.Promise,
            Link = node.Link.Progress,
            Standby = node.Standby.Progress,
            WaitingCommits = node.State is { Link: null, Standby: null } ? null : mysqld.Status?.UnderWay,
            Led = local.Led,
            Released = local.Released,
            RoleEpoch = mysqld.Role is MysqldRole.Following or MysqldRole.Leading ? mysqld.RoleEpoch : 0,
            Leading = mysqld.Role == MysqldRole.Leading,
            CatchingUp = mysqld.Role == MysqldRole.Following && effects.IsCatchingUp,
            AttachedAt = effects.AttachedAt,
            Blocking = node.Applier.Sessions,
            Reaches = node.Reach.Reached,
            AtRest = effects.AtRest,
            CountsAtRest = true,
            NeedsClone = node.Clones.NeedsClone,
            Size = host.Size,
            Disk = node.Binlogs.Disk,
            SeenOfBackups = host.Backups,
            AckersMissing = node.Clones.AckersMissing,
            AckHistoryInDoubt = local.Attachment is { AckHistory: not AckHistory.Complete },
            MarkedAfter = effects.MarkedAfter,
            MarkerAcknowledged = effects.MarkerAcknowledged,
            Final = effects.Final,
            FirstSet = effects.FirstSet,
            Understands = MemberReport.Present,
            LeaseMilliseconds = (int)node.Timing.Lease.TotalMilliseconds,
            Tags = host.Tags,
            Settings = node.Settings.Report,
            Restarted = node.Delegated.Restarted,
            RingKeys = host.RingKeys,
            Certificate = host.Certificate,
            MysqldEndedAgo = mysqld is { State: MysqldState.Stopped } && mysqld.StoppedAt > Instant.Zero
                ? (int)Math.Min((node.Now - mysqld.StoppedAt).TotalMilliseconds, int.MaxValue)
                : null,
            Demoted = mysqld is { Role: MysqldRole.Demoted, State: MysqldState.Running },
            Drilled = node.Operators.DrilledEpoch,
            RestartedLeading = node.Delegated.RestartedLeading,
            SwitchoverProblem = node.Drain.SwitchoverProblem,
            Clients = node.Clients.Sessions,
            AtWork = node.Busy.AtWork,
            OpenReads = !node.Busy.OpenReads.IsEmpty && node.Routing.Staleness.SuspectsSelf ? node.Busy.OpenReads : null,
            ClearFor = node.Drain.ClearFor,
            Draining = node.Drain.IsDraining,
            Announced = node.Drain.Announced,
            Pinned = node.Drain.Pinned,
            DiskFull = host.IsDiskFull,
            LastExecuted = node.Binlogs.LastExecuted,
            Unguarded = host.IsUnguarded,
            AppliedIndex = node.AppliedIndex,
            AgentPid = node.Options.AgentPid,
            MysqldPid = mysqld.Pid,
            AgentVersion = node.Options.AgentVersion,
            Activity = node.Steps.Activity.Length > 0 ? node.Steps.Activity : mysqld.Activity,
            Problems = [.. Problems()],
            Archived = local.Archived,
            Errants = node.Errants.Report,
            CannotApply = mysqld.Applier.CannotApply,
            ApplierFailure = node.State.Upgrade?.IsOpen() == true ? mysqld.Applier.Failure : null,
            CannotReceive = node.Receiver.Error,
            CannotStart = mysqld.Starts.CannotStart,
            Collation = local.Collation,
            Program = local.Program,
            UpgradeCheck = node.State.Upgrade is { Phase: UpgradePhase.Checking } ? host.UpgradeCheck : null,
            Defect = local.Defect,
            WantsRepair = node.Repairs.IsWanted,
            Repairing = node.Repairs.IsUnderWay,
            ReinitAsked = local.ReinitAsked,
            Checks = host.Checks,
            SyncMilliseconds = host.SyncMilliseconds,
            Usage = host.Usage,
            Job = host.Job,
            CertificateExpires = host.CertificateExpires,
            Identity = host.Identity,
            Notes = host.Notes,
            BinlogPort = node.Options.BinlogPort,
            Machine = host.Machine,
            Unpacks = true,
            Datagrams = true,
            Run = node.Options.Run,
            LogEnd = node.Raft?.LastIndex ?? 0,
            ControllerReasons = node.Controller.Reasons,
        };
    }

    private IEnumerable<Reason> Problems()
    {
        if (node.Local.Defect is { } defect)
        {
            yield return defect.ToReason();
        }

        if (node.Link.Progress?.Problem is { } link)
        {
            yield return new Reason(RequestCodes.Link, link);
        }

        if (node.Standby.Unrecorded is { } standby)
        {
            yield return new Reason(RequestCodes.Standby, standby);
        }

        if (node.Receiver.Error is { } error)
        {
            yield return new Reason(ReasonCodes.ReceiverError, $"the receiver fails again and again: {error}");
        }

        if (node.Local.ReinitAsked && !node.Reconciler.Reason.Is(ReasonCodes.Reinit))
        {
            yield return new Reason(ReasonCodes.Reinit, "a requested clone has not succeeded yet");
        }

        if (node.Reports.Of(node.Self) is { } own && Soundness.DiskProblem(own, node.Reports.Fresh) is { } slow)
        {
            yield return slow;
        }

        if (!node.Reconciler.Reason.IsRoutine())
        {
            yield return node.Reconciler.Reason;
        }

        if (node.Binlogs is { IsShort: true, Problem.Length: > 0 } && !node.Host.IsDiskFull)
        {
            yield return new Reason(ReasonCodes.DiskLow, node.Binlogs.Problem);
        }

        foreach (var reason in node.Host.Problems().Concat(node.Settings.Problems()).Concat(node.Host.KeyProblems()))
        {
            yield return reason;
        }

        if (node.Reconciler.Difference is { } difference)
        {
            yield return new Reason(ReasonCodes.DiffersFromLeader, difference);
        }

        if (node.Mysqld.Role == MysqldRole.Following && node.Results.IsCatchingUp)
        {
            yield return new Reason(
                ReasonCodes.CatchingUp, "this node does not yet have everything that the leader had when it began to follow");
        }

        if (node.Mysqld.Problem is { } problem)
        {
            yield return problem;
        }

        if (node.Mysqld.Status is { } status && status.Executed.ToString().Length is > MemberReport.LongestSet and var length)
        {
            yield return new Reason(
                ReasonCodes.TooManyGaps,
                $"gtid_executed has {length} characters; only {MemberReport.LongestSet} can always be sent to the other nodes");
        }

        if (!node.Applier.Sessions.IsEmpty)
        {
            yield return new Reason(
                ReasonCodes.ApplierBlocked, $"the applier waits for a lock of {BlockingSessions.Named(node.Applier.Sessions)}");
        }

        if (node.Mysqld.Status is { ApplierError.Length: > 0 } broken)
        {
            yield return new Reason(ReasonCodes.ApplierError, broken.ApplierError);
        }
    }
}
