namespace MySqlHa.Model;

/// <summary>The part of the <see cref="ClusterVerdict"/> that concerns no single member.</summary>
internal static class ClusterAlarms
{
    /// <param name="lacksOnlyPlanned">Planned work has a voter out of service, and no other member is lost.</param>
    public static IEnumerable<Alarm> Of(ClusterView view, bool lacksOnlyPlanned)
    {
        if (!AwaitsClones(view) && Outage(view) is { } outage)
        {
            yield return outage;
        }

        var isExpected = IsAlone(view) || (lacksOnlyPlanned && !view.Paused);
        if (IsOutdated(view) || (!CanFailOver(view) && !isExpected))
        {
            yield return new Alarm(Alarm.NoFailover, "a failover would not work now");
        }

        if (view.Link?.Problem is { } problem)
        {
            yield return new Alarm(Alarm.Link, problem);
        }

        if (StandbyProblem(view.Standby) is { } ofStandby)
        {
            yield return new Alarm(Alarm.Standby, ofStandby);
        }

        if (view.Reasons.FirstOrDefault(r => r.Is(RequestCodes.RebootStopped)) is { } stopped)
        {
            yield return new Alarm(Alarm.RebootStopped, stopped.Text);
        }
    }

    public static bool IsAlone(ClusterView view) => view is { Standalone: true, VotersExpected: 1 };

    /// <summary>Null: a leader serves.</summary>
    public static string? WhyNobodyServes(ClusterView view) => view switch
    {
        _ when IsOutdated(view) => "This agent hangs, so the state of the cluster is unknown",
        { Election: ElectionStatus.NoQuorum } when HearsMajority(view) => "No controller: the voters are electing one",
        { Election: ElectionStatus.NoQuorum } => "No quorum: this node reaches no majority of the voters",
        { EpochOpen: true, Leader: not null, LeaderServes: true } => null,
        { Leader: { } id, Paused: true } when LeaderIsDown(view) => $"The leader {view.NameOf(id)} is down, and failover is paused",
        { Leader: { } id } when LeaderIsDown(view) => $"The leader {view.NameOf(id)} is down",
        { Established: true, Leader: { } id } when view.Member(id) is { Mysqld: MysqldState.Unknown } =>
            $"The leader {view.NameOf(id)} does not report",
        { EpochOpen: true, Leader: { } id, Link.ReadOnly: true } => $"{view.NameOf(id)} is elected, but not ready yet",
        { EpochOpen: true, Leader: { } id, Standby.ReadOnly: true } => $"{view.NameOf(id)} is elected, but not ready yet",
        { EpochOpen: true, Leader: { } id } => $"{view.NameOf(id)} is elected, but not writable yet",
        { Election: ElectionStatus.None } => $"Not founded yet: {view.Members.Length} of {view.VotersExpected} nodes found",
        _ => $"No leader: epoch {view.Epoch} is closed, an election is running",
    };

    /// <summary>The open epoch's leader answers nobody, or its mysqld has ended or hangs.</summary>
    public static bool LeaderIsDown(ClusterView view) =>
        view is { EpochOpen: true, LeaderServes: false, Leader: { } id, Election: not ElectionStatus.NoQuorum }
        && view.Member(id) is { } leader
        && (leader.Liveness is MemberLiveness.Dead or MemberLiveness.Departed
            || leader is { Mysqld: MysqldState.Unknown, Liveness: MemberLiveness.Suspect }
            || (view.Established && leader.Mysqld is MysqldState.Stopped or MysqldState.Hung or MysqldState.Absent));

    /// <summary>A standby's leader has a new copy, and serves as soon as enough followers are cloned from it.</summary>
    public static bool AwaitsClones(ClusterView view) =>
        view is { Standby.Phase: StandbyPhase.Replacing, EpochOpen: true, Leader: not null, Election: not ElectionStatus.NoQuorum }
        && !IsOutdated(view)
        && view.Members.Any(m => m.Mysqld == MysqldState.Cloning);

    private static bool HearsMajority(ClusterView view) =>
        view.Members.Count(m => m is { Voter: true, Liveness: MemberLiveness.Alive, Mysqld: not MysqldState.Unknown })
            > view.VotersExpected / 2;

    private static Alarm? Outage(ClusterView view)
    {
        if (WhyNobodyServes(view) is { } why)
        {
            return new Alarm(Alarm.NoLeader, why);
        }

        var leader = view.NameOf(view.Leader!.Value);
        if (view.Standby?.Phase == StandbyPhase.Closing)
        {
            return new Alarm(Alarm.NoLeader, $"{leader} leads, and writes are paused while they move to a standby");
        }

        if (PossibleAckers(view) < view.AcksNeeded)
        {
            return new Alarm(Alarm.WritesWait, $"{leader} leads, and commits wait: too few followers receive");
        }

        return view.LeaderCommits ? null : new Alarm(Alarm.WritesWait, $"{leader} leads, and commits wait for acknowledgements");
    }

    /// <summary>A cluster that is fenced or being promoted neither takes writes nor follows, so these phases must not last.</summary>
    private static string? StandbyProblem(StandbyView? standby) => standby switch
    {
        { Problem: { } problem } => problem,
        { Phase: StandbyPhase.Fenced or StandbyPhase.Promoting } => $"{standby.Summary}; see 'mysqlha standby status'",
        _ => null,
    };

    /// <summary>Monitors take the best of all nodes' verdicts on the leader, so an old good one would hide an outage.</summary>
    private static bool IsOutdated(ClusterView view) => view.Reasons.Any(r => r.Is(ReasonCodes.LoopHeldUp));

    private static bool CanFailOver(ClusterView view) => view.Explanation is { FailoverPossible: true };

    /// <summary>A server whose agent is silent may still acknowledge.</summary>
    private static int PossibleAckers(ClusterView view) =>
        view.Ackers.Count(id => view.Member(id) is not { ReceiverRunning: false, Mysqld: not MysqldState.Unknown });
}
