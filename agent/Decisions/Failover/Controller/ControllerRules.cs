namespace MySqlHa.Failover;

/// <summary>
/// Rules of the controller. All are in force in a running agent. Tests switch one off at a time, to show that a checker notices.
/// </summary>
public sealed record ControllerRules
{
    public static readonly ControllerRules All = new();

    internal ControllerRules()
    {
    }

    /// <summary>R15: a switchover waits for clients' statements before the leader stops.</summary>
    public bool WaitForClients { get; internal init; } = true;

    /// <summary>A member is removed only after other members know the outcome of the XA transactions that ended on it.</summary>
    public bool KeepXaEndsBeforeRemoval { get; internal init; } = true;

    /// <summary>R7: a promise does not count while something that its node acknowledged may be lost.</summary>
    public bool RequireCompleteAckHistory { get; internal init; } = true;

    /// <summary>R2: the next leader has applied all that it received.</summary>
    public bool ApplyBeforeOpening { get; internal init; } = true;

    /// <summary>A voter leaves only when no epoch counts on its acknowledgements and its promise.</summary>
    public bool NewEpochBeforeRemoval { get; internal init; } = true;

    /// <summary>A newcomer votes when it has the log and the data.</summary>
    public bool CatchUpBeforeVoting { get; internal init; } = true;

    /// <summary>R2: promises cover all epochs since the last one that was established.</summary>
    public bool CoverUnestablishedEpochs { get; internal init; } = true;

    /// <summary>R8: the leader of an epoch that was handed over proves only the commits of that epoch.</summary>
    public bool ProveHandOver { get; internal init; } = true;

    /// <summary>R8: if followers do not attach to the next leader in time, the old one stops first.</summary>
    public bool AbandonSlowPreparation { get; internal init; } = true;

    /// <summary>R7: after a reboot the closed epoch's leader still proves its own commits, which are in its synced log.</summary>
    public bool TrustLeadersLog { get; internal init; } = true;

    /// <summary>R7: the previous leader also proves its commits, if the closed epoch was handed over and never established.</summary>
    public bool TrustOlderLeadersLog { get; internal init; } = true;

    /// <summary>R2: a leader after the first epoch holds the data that the first leader brought.</summary>
    public bool CoverAdoptedData { get; internal init; } = true;

    /// <summary>A planned switchover is dropped when its leader is replaced otherwise.</summary>
    public bool PlansEndWithTheirLeader { get; internal init; } = true;

    /// <summary>A leader whose server its followers cannot reach is replaced, though its agent is heard.</summary>
    public bool ReplaceCutOffLeader { get; internal init; } = true;

    /// <summary>A cut-off leader is replaced only if the followers can reach another candidate.</summary>
    public bool ReplaceOnlyForBetter { get; internal init; } = true;

    /// <summary>A leader that a single follower cannot reach is not cut off.</summary>
    public bool OneIsNotCutOff { get; internal init; } = true;

    /// <summary>A plan is removed when its switchover begins.</summary>
    public bool BegunPlansAreOver { get; internal init; } = true;

    /// <summary>R13: tags and maintenance count.</summary>
    public bool HonourPreferences { get; internal init; } = true;

    /// <summary>R13: a node that runs without the cluster's settings leads only if no other node can.</summary>
    public bool RequireClusterSettings { get; internal init; } = true;

    /// <summary>R28: members whose mysqld runs in another time zone are restarted.</summary>
    public bool RestartForZone { get; internal init; } = true;

    /// <summary>R28: so is the only voter of a standby, while that follows its primary.</summary>
    public bool RestartLoneStandby { get; internal init; } = true;

    /// <summary>R28: a leader in another time zone does not hand over to a server in that same zone.</summary>
    public bool CompareZones { get; internal init; } = true;

    /// <summary>R28: no step of a rolling restart begins during a switchover, whose target it could take.</summary>
    public bool AwaitSwitchover { get; internal init; } = true;

    /// <summary>R13: while the cluster is paused, only an operator's request changes the leader.</summary>
    public bool HonourPause { get; internal init; } = true;

    /// <summary>R13: a node tagged nosync acknowledges when the others are dead.</summary>
    public bool ReplaceDeadAckers { get; internal init; } = true;

    /// <summary>R13: at the opening of an epoch, nodes that are not heard do not count as alive.</summary>
    public bool CountOnlyTheHeard { get; internal init; } = true;

    /// <summary>R13: an epoch that too few living ackers could establish is replaced by another.</summary>
    public bool ReplaceHopelessEpochs { get; internal init; } = true;

    /// <summary>R13: operators decide who may vote.</summary>
    public bool HonourVotePreferences { get; internal init; } = true;

    /// <summary>R13: a node gets a vote when it is ready for it.</summary>
    public bool VoteOnlyWhenReady { get; internal init; } = true;

    /// <summary>R9: there are never two voters that both have to live.</summary>
    public bool AvoidTwoVoters { get; internal init; } = true;

    /// <summary>A rolling restart switches over before it restarts the leader's mysqld.</summary>
    public bool HandOverBeforeRestart { get; internal init; } = true;

    /// <summary>A mysqld is restarted only if the cluster can do without it now.</summary>
    public bool RestartOnlyWhenSafe { get; internal init; } = true;

    /// <summary>A restart waits for another one that was begun a moment ago.</summary>
    public bool RestartOneAtATime { get; internal init; } = true;

    /// <summary>Rolling restarts and reboots wait for a node as long as it makes progress.</summary>
    public bool AwaitNodeThatAdvances { get; internal init; } = true;

    /// <summary>A new controller continues the rolling restart of the one before.</summary>
    public bool ContinueRollingRestart { get; internal init; } = true;

    /// <summary>A rolling restart waits until each node knows whether a restart is pending.</summary>
    public bool LookBeforeNextRestart { get; internal init; } = true;

    /// <summary>A rolling restart stops if the node that drove it is lost.</summary>
    public bool StopWithLostDriver { get; internal init; } = true;

    /// <summary>R23: a machine is rebooted only if the others can carry on.</summary>
    public bool RebootOnlyWhenSafe { get; internal init; } = true;

    /// <summary>R23: a reboot waits for backups, clones, repairs and steps of the link.</summary>
    public bool RebootAwaitsWork { get; internal init; } = true;

    /// <summary>R23: load balancers and sessions get time before a reboot.</summary>
    public bool DrainBeforeReboot { get; internal init; } = true;

    /// <summary>R23: a node has returned only when it reports another boot id.</summary>
    public bool RebootNeedsNewBoot { get; internal init; } = true;

    /// <summary>R23: the next controller continues a rolling reboot.</summary>
    public bool RebootOutlivesDriver { get; internal init; } = true;

    /// <summary>R13: a voter that is dead for long loses its vote to another member.</summary>
    public bool ReplaceDeadVoters { get; internal init; } = true;

    /// <summary>Errant transactions do not count when members are compared.</summary>
    public bool IgnoreErrants { get; internal init; } = true;

    /// <summary>Of otherwise equal candidates, the one that holds more errant transactions leads.</summary>
    public bool PreferHolderOfErrants { get; internal init; } = true;

    /// <summary>R10: a leader that was chosen with its mysqld down, and takes long to start it, is replaced.</summary>
    public bool ReplaceSlowStarters { get; internal init; } = true;

    /// <summary>Voters can be changed while no commit is acknowledged, if those that could acknowledge are down.</summary>
    public bool ChangeVotersWithoutAcks { get; internal init; } = true;

    /// <summary>R17: a node that differs does not lead, and a damaged one hands over.</summary>
    public bool OnlySoundLeaders { get; internal init; } = true;

    /// <summary>R29: a node that differs only in unproved ids may lead after a failover.</summary>
    public bool LeadDespiteOtherIds { get; internal init; } = true;

    /// <summary>R29: a node that has the right ids of a table leads rather than one that has not proved them.</summary>
    public bool LeadWithRightIds { get; internal init; } = true;

    /// <summary>R17: a switchover waits until altered tables are compared.</summary>
    public bool CompareBeforeSwitchover { get; internal init; } = true;

    /// <summary>R18: a leader from which too few followers can receive is replaced.</summary>
    public bool ReplaceUnreadableLeader { get; internal init; } = true;

    /// <summary>R18: a leader with a slow disk hands over.</summary>
    public bool LeaveSlowDisks { get; internal init; } = true;

    /// <summary>R18: after that, no leader hands over for this reason for an hour.</summary>
    public bool LeaveSlowDisksRarely { get; internal init; } = true;

    /// <summary>R18: a forecast counts only nodes that could acknowledge afterwards.</summary>
    public bool ForecastAckers { get; internal init; } = true;

    /// <summary>R18: a request to accept a loss keeps no other node from leading.</summary>
    public bool LimitAcceptedLoss { get; internal init; } = true;

    /// <summary>R22: a node with the last leader's series of MySQL leads before others.</summary>
    public bool PreferLeadersSeries { get; internal init; } = true;

    /// <summary>R22: a leader hands over if too few voters have its series or a newer one.</summary>
    public bool LeaveLoneNewSeries { get; internal init; } = true;

    /// <summary>R22: a node changes its program only after the one before has caught up.</summary>
    public bool UpgradeInTurn { get; internal init; } = true;

    /// <summary>R22: one node stays in the old series until an operator finishes the upgrade.</summary>
    public bool KeepWayBack { get; internal init; } = true;

    /// <summary>R22: the way back is refused if no node of the old series can apply the leader's commits.</summary>
    public bool CheckWayBack { get; internal init; } = true;

    /// <summary>R22: an applier that only tries again does not open the way back.</summary>
    public bool RememberApplierFailure { get; internal init; } = true;

    /// <summary>R22: a return is given up if the old series fails to apply a commit before it leads.</summary>
    public bool GiveUpLostReturn { get; internal init; } = true;

    /// <summary>R22: a node has not changed its program until its repair is done, because a clone takes it down again.</summary>
    public bool UpgradeAwaitsRepair { get; internal init; } = true;
}
