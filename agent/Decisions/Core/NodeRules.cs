namespace MySqlHa.Core;

/// <summary>
/// Rules of a node that belong to no policy. All are in force in a running agent. Tests switch off one at a time, to show that a checker
/// notices.
/// </summary>
public sealed record NodeRules
{
    public static readonly NodeRules All = new();

    internal NodeRules()
    {
    }

    /// <summary>R6: after a relay log was dropped, what was acknowledged counts as lost until it is fetched again.</summary>
    public bool DoubtDroppedRelayLog { get; internal init; } = true;

    /// <summary>A leader whose mysqld is restarted remembers which ackers have long been missing.</summary>
    public bool RememberMissingAckers { get; internal init; } = true;

    /// <summary>R15: an operator can have clients' statements ended before the leader stops.</summary>
    public bool EndClientsOnRequest { get; internal init; } = true;

    /// <summary>R15: after a long statement, a switchover waits until the followers' reports can show that they apply it.</summary>
    public bool AwaitLagOfLongStatement { get; internal init; } = true;

    /// <summary>Account statements wait while too few followers are connected, so that followers can still log in.</summary>
    public bool HoldAccountStatements { get; internal init; } = true;

    /// <summary>Account statements that wait for followers do not delay a change of ackers.</summary>
    public bool EndHeldAccountStatements { get; internal init; } = true;

    /// <summary>A leader commits the errant transactions of followers.</summary>
    public bool TakeInErrants { get; internal init; } = true;

    /// <summary>A leader commits an errant transaction as an empty one only if a member says that it changed nothing.</summary>
    public bool TakeInOnlyDescribed { get; internal init; } = true;

    /// <summary>A node keeps the outcome of an XA transaction that ended just before it became the leader.</summary>
    public bool KeepLateXaEnds { get; internal init; } = true;

    /// <summary>An applier that finds an XA transaction already ended continues.</summary>
    public bool PassKnownXaEnds { get; internal init; } = true;

    /// <summary>R15: a node that restores a snapshot notices the switchover in it.</summary>
    public bool FindSwitchoverInSnapshot { get; internal init; } = true;

    /// <summary>R8: after an old leader has reported its final GTID set, no session there waits for acknowledgements.</summary>
    public bool EndWaitsAfterFinalSet { get; internal init; } = true;

    /// <summary>R12: another marker is committed, however many are waiting.</summary>
    public bool RepeatMarkers { get; internal init; } = true;

    /// <summary>R2: a marker proves something about its own epoch only.</summary>
    public bool IgnoreLateMarkers { get; internal init; } = true;

    /// <summary>A leader uses its epoch's lease, if that is shorter than its own.</summary>
    public bool LeaderCountsEpochsLease { get; internal init; } = true;

    /// <summary>A controller waits for the longest lease that a leader may have.</summary>
    public bool ControllerCountsEpochsLease { get; internal init; } = true;

    /// <summary>A new controller waits until every earlier lease is over.</summary>
    public bool NewControllerWaitsForLeases { get; internal init; } = true;

    /// <summary>Every node knows that a leader's agent may be away for a while.</summary>
    public bool ShareAgentRestarts { get; internal init; } = true;

    /// <summary>An agent that adopts a writable mysqld checks in the log whether a commit of its epoch was acknowledged.</summary>
    public bool ProveAdoptedEpoch { get; internal init; } = true;

    /// <summary>A restarted agent still knows that the leader's agent may be away.</summary>
    public bool RememberAgentRestarts { get; internal init; } = true;

    /// <summary>A restarted agent reports that it is back, which ends its longer lease.</summary>
    public bool AgentRestartsEndWithLease { get; internal init; } = true;

    /// <summary>A restarted agent keeps the longer lease until its renewals are steady, and not only until the first answer.</summary>
    public bool KeepLongLeaseUntilSteady { get; internal init; } = true;

    /// <summary>Only a later run of an agent ends the absence that an earlier run announced.</summary>
    public bool LaterLifeEndsAgentRestart { get; internal init; } = true;

    /// <summary>A longer lease for a restart ends with its epoch, and delays no later leader.</summary>
    public bool AgentRestartsEndWithEpoch { get; internal init; } = true;

    /// <summary>If a receiver does not stop in time, the stop is retried before mysqld is killed.</summary>
    public bool RetrySlowStop { get; internal init; } = true;

    /// <summary>R1: a node whose disk went back to an older copy does not count.</summary>
    public bool RefuseOldDisks { get; internal init; } = true;

    /// <summary>Nothing but gossip is exchanged with a member whose agent is too old.</summary>
    public bool ShunOlderAgents { get; internal init; } = true;

    /// <summary>Urgent messages go as datagrams too.</summary>
    public bool UseDatagrams { get; internal init; } = true;

    /// <summary>The next leader gets its lease when the old one's is over.</summary>
    public bool GrantAfterOldLease { get; internal init; } = true;

    /// <summary>The next leader's lease also waits until the old leader's guard has had time to kill mysqld.</summary>
    public bool GrantAfterGuard { get; internal init; } = true;

    /// <summary>An agent that was paused does not take its own pause for silence of its mysqld.</summary>
    public bool ForgiveOwnPause { get; internal init; } = true;

    /// <summary>R10: a majority confirms the current epoch before mysqld is started.</summary>
    public bool ConfirmEpochBeforeStart { get; internal init; } = true;

    /// <summary>An agent that restarts within its lease keeps it.</summary>
    public bool ResumeLease { get; internal init; } = true;

    /// <summary>After a restart there may be newer epochs than those that this node knows to be committed.</summary>
    public bool DoubtRestartedLog { get; internal init; } = true;

    /// <summary>A request counts only in the epoch that its operator saw.</summary>
    public bool CheckSeenEpoch { get; internal init; } = true;

    /// <summary>Clients stop logging in to the next leader if the switchover is dropped.</summary>
    public bool ForgetFailedSuccessor { get; internal init; } = true;

    /// <summary>A follower that is too far behind loses the readers that it has.</summary>
    public bool CloseStaleReaders { get; internal init; } = true;

    /// <summary>A cluster is founded by members of one service group.</summary>
    public bool FoundWithinGroup { get; internal init; } = true;

    /// <summary>R1: a voter that lost its log cannot come back under its id.</summary>
    public bool RefuseForgetfulVoters { get; internal init; } = true;

    /// <summary>A node joins a cluster of its own service group.</summary>
    public bool JoinWithinGroup { get; internal init; } = true;

    /// <summary>The cluster's settings are set on every mysqld, whenever it was started.</summary>
    public bool SetAtEachStart { get; internal init; } = true;

    /// <summary>If mysqld does not start with new settings, it is started with the last good ones.</summary>
    public bool FallBackToGoodSettings { get; internal init; } = true;

    /// <summary>R28: all members take the time zone that was recorded first.</summary>
    public bool TakeEarliestZone { get; internal init; } = true;

    /// <summary>R20: a leader stops only when the session proxies hold their clients.</summary>
    public bool WaitForProxies { get; internal init; } = true;

    /// <summary>R20: the last hold gives up on long transactions, but still waits until the other sessions are saved.</summary>
    public bool SaveInLastHold { get; internal init; } = true;

    /// <summary>R20: a last hold that was released before the leader stopped is repeated.</summary>
    public bool RepeatLastHold { get; internal init; } = true;

    /// <summary>R20: a switchover without a target names a next leader to the proxies too, and that node is preferred.</summary>
    public bool AnnounceOnLongerWay { get; internal init; } = true;

    /// <summary>R20: the direction of a link changes only when the session proxies hold their clients.</summary>
    public bool DrainForLink { get; internal init; } = true;

    /// <summary>R21: a new leader, or a new run of its agent, logs a revision of the link before its first step.</summary>
    public bool ClaimLink { get; internal init; } = true;

    /// <summary>R21: the link's channel is started only while enough followers are attached.</summary>
    public bool LinkNeedsAckers { get; internal init; } = true;

    /// <summary>R21: the source is copied again after a failover that may have lost transactions.</summary>
    public bool CopyAgainAfterLoss { get; internal init; } = true;

    /// <summary>R27: the work of a client that fills the disk is ended before the server is.</summary>
    public bool EndFillingClients { get; internal init; } = true;

    /// <summary>R27: a member that is far behind does not keep the others from purging their logs.</summary>
    public bool PurgeBeyondLaggards { get; internal init; } = true;

    /// <summary>R27: a failover does not wait for the backlog of a follower that alone has received the last commits.</summary>
    public bool FetchLastCommits { get; internal init; } = true;

    /// <summary>R8: the controller answers open requests before it moves away from the leader's node.</summary>
    public bool AnswerBeforeMoving { get; internal init; } = true;

    /// <summary>R8: the node that forwarded a switchover answers it from its own state if the controller has changed.</summary>
    public bool AnswerFromState { get; internal init; } = true;

    /// <summary>R29: readers leave the followers when the leader has numbered rows, before these apply the statement.</summary>
    public bool AnnounceNumberings { get; internal init; } = true;
}
