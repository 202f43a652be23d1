namespace MySqlHa.Failover;

/// <summary>
/// Rules by which a node treats its own mysqld. All are in force in a running agent. Tests switch one off at a time, to show that a checker
/// notices.
/// </summary>
public sealed record MysqldRules
{
    public static readonly MysqldRules All = new();

    internal MysqldRules()
    {
    }

    /// <summary>R7: after a reboot something that this node acknowledged may be lost.</summary>
    public bool DoubtAckHistoryAfterReboot { get; internal init; } = true;

    /// <summary>R2: all that was received is applied before this node leads.</summary>
    public bool ApplyBeforePromotion { get; internal init; } = true;

    /// <summary>Transactions that the leader never had are removed, by a clone.</summary>
    public bool RemoveSurplus { get; internal init; } = true;

    /// <summary>A node that lost its data after its epoch was opened does not lead.</summary>
    public bool CheckFirstSet { get; internal init; } = true;

    /// <summary>Surplus transactions are archived before they are removed.</summary>
    public bool ArchiveSurplus { get; internal init; } = true;

    /// <summary>R10: a former leader's mysqld is started after the next epoch is known.</summary>
    public bool WaitForSuccessor { get; internal init; } = true;

    /// <summary>R10: a former leader's mysqld starts after the next leader's first commit, unless that needs it or is overdue.</summary>
    public bool StartAfterFirstCommit { get; internal init; } = true;

    /// <summary>R10: nothing is cut from the log after semi-sync was seen to be off.</summary>
    public bool NoRewindWithoutSemiSync { get; internal init; } = true;

    /// <summary>R10: the log is cut only by a first set that is known.</summary>
    public bool RewindToKnownSets { get; internal init; } = true;

    /// <summary>R10: after a rewind the data is compared with the leader's.</summary>
    public bool CheckAfterRewind { get; internal init; } = true;

    /// <summary>R5: only ackers of the epoch acknowledge.</summary>
    public bool OnlyAckersAcknowledge { get; internal init; } = true;

    /// <summary>R5: a leader locks out replicas that might acknowledge and do not count.</summary>
    public bool LockOutOthers { get; internal init; } = true;

    /// <summary>R1: a leader whose epoch was closed is killed before this node promises.</summary>
    public bool FenceBeforePromise { get; internal init; } = true;

    /// <summary>R8: after a hand-over the next leader waits for the old leader's final GTID set.</summary>
    public bool WaitForFinalSet { get; internal init; } = true;

    /// <summary>R27: a promotion begins only when that set is applied.</summary>
    public bool ApplyFinalSetFirst { get; internal init; } = true;

    /// <summary>Semi-sync is switched on again if it went off on a leader, for example after a jump of the clock.</summary>
    public bool RestoreSemiSync { get; internal init; } = true;

    /// <summary>R12: a marker is committed while clients wait for an acknowledgement that may be lost.</summary>
    public bool MarkForWaiters { get; internal init; } = true;

    /// <summary>R12: only if no commit completes. Under load some commit always waits, and a marker would delay the next one.</summary>
    public bool MarkOnlyAtStandstill { get; internal init; } = true;

    /// <summary>R7: a marker is committed for a follower that may have lost something that it acknowledged.</summary>
    public bool MarkForDoubt { get; internal init; } = true;

    /// <summary>R10: clients are let in after a marker was acknowledged.</summary>
    public bool MarkBeforeOpening { get; internal init; } = true;

    /// <summary>A new leader enables scheduled events, even if clients were let in before.</summary>
    public bool EnableEventsAlways { get; internal init; } = true;

    /// <summary>R10: clients cannot read from a new leader until other nodes are known to hold everything that it applied.</summary>
    public bool HideUnsettled { get; internal init; } = true;

    /// <summary>R8: an old leader follows the next one before its epoch is established, if acknowledgements are missing.</summary>
    public bool FollowUnestablished { get; internal init; } = true;

    /// <summary>R8: an old leader also follows if the first commit is overdue, however many followers are attached.</summary>
    public bool FollowWhenOverdue { get; internal init; } = true;

    /// <summary>A leader that somebody made read-only by hand is opened again.</summary>
    public bool ReopenLeader { get; internal init; } = true;

    /// <summary>R21: a leader stays read-only for clients while the source of the link takes the writes.</summary>
    public bool ReadOnlyForLink { get; internal init; } = true;

    /// <summary>R21: a restarted agent opens nothing by an older revision of the link than it has seen.</summary>
    public bool RememberLink { get; internal init; } = true;

    /// <summary>R21: scheduled events run only after the switch.</summary>
    public bool EventsAfterSwitch { get; internal init; } = true;

    /// <summary>R21: transactions of the source that wait on the leader for an acknowledgement are no surplus of a follower.</summary>
    public bool SpareWaitingLinkCommits { get; internal init; } = true;

    /// <summary>A leader that followed before forgets its source.</summary>
    public bool ForgetOldSource { get; internal init; } = true;

    /// <summary>A follower is cloned if the leader has purged the logs that it needs.</summary>
    public bool CloneWhenPurged { get; internal init; } = true;

    /// <summary>R6: a relay log that cannot be read is dropped, and its transactions are fetched again.</summary>
    public bool DropUnreadableRelayLog { get; internal init; } = true;

    /// <summary>An applier that ended with an error is started again.</summary>
    public bool RestartApplier { get; internal init; } = true;

    /// <summary>A node that cannot apply what it receives is cloned.</summary>
    public bool CloneBrokenFollower { get; internal init; } = true;

    /// <summary>A node that cannot apply acknowledges nothing until it is cloned.</summary>
    public bool StopBrokenFollower { get; internal init; } = true;

    /// <summary>A node stops acknowledging at the applier's first error, not only after restarts have failed too.</summary>
    public bool StopAtFirstFailure { get; internal init; } = true;

    /// <summary>Before a broken follower stops acknowledging, a member tagged nosync gets time to become an acker.</summary>
    public bool WaitForOtherAckers { get; internal init; } = true;

    /// <summary>A node is cloned only while the leader reports, because the leader may have to commit its errant transactions.</summary>
    public bool CloneOnlyBesideLeader { get; internal init; } = true;

    /// <summary>R16: a clone waits for the end of an XA transaction also while the leader's followers are still connecting.</summary>
    public bool WaitForAttachingFollowers { get; internal init; } = true;

    /// <summary>R16: such a clone also waits while the leader is not writable yet.</summary>
    public bool WaitForPromotion { get; internal init; } = true;

    /// <summary>Clients whose locks hold up the applier are ended.</summary>
    public bool EndBlockingReaders { get; internal init; } = true;

    /// <summary>R10: a node whose data was lost is cloned, and not filled from binary logs.</summary>
    public bool CloneLostData { get; internal init; } = true;

    /// <summary>R10: a leader begins no commit while the nodes that could acknowledge it have to be cloned from it.</summary>
    public bool CloneBeforeCommits { get; internal init; } = true;

    /// <summary>R10: a clone that waits for the leader's commits is ended if a follower can be the donor.</summary>
    public bool AbandonBlockedClone { get; internal init; } = true;

    /// <summary>R7: a new member counts without a marker, because no earlier epoch counts on it.</summary>
    public bool NewcomersCountAtOnce { get; internal init; } = true;

    /// <summary>R10: a node's data is given up only if it can be cloned.</summary>
    public bool CheckBeforeClone { get; internal init; } = true;

    /// <summary>R10: a crashed leader promises with its mysqld down.</summary>
    public bool PromiseAtRest { get; internal init; } = true;

    /// <summary>A follower that has moved to the next leader does not count as attached to the present one.</summary>
    public bool CountOwnFollowers { get; internal init; } = true;

    /// <summary>R13: mysqld is not started in maintenance.</summary>
    public bool StayDownInMaintenance { get; internal init; } = true;

    /// <summary>R13: no node is cloned automatically while the cluster is paused.</summary>
    public bool KeepDataWhilePaused { get; internal init; } = true;

    /// <summary>A leader is killed if a commit there keeps its own ackers from logging in.</summary>
    public bool FreeLogins { get; internal init; } = true;

    /// <summary>A leader is also killed if such a commit keeps a restarted agent from logging in.</summary>
    public bool FreeOwnLogin { get; internal init; } = true;

    /// <summary>Errant transactions do not count as surplus.</summary>
    public bool IgnoreErrants { get; internal init; } = true;

    /// <summary>R12: a leader is killed if its commits hang though its followers have them, and no marker helps.</summary>
    public bool ReplaceStuckLeader { get; internal init; } = true;

    /// <summary>R12: followers that have just received commits which waited for long get time to acknowledge them.</summary>
    public bool LetAcksArrive { get; internal init; } = true;

    /// <summary>R12: that time does not begin again with each new commit.</summary>
    public bool IgnoreLaterCommits { get; internal init; } = true;

    /// <summary>R8: a leader that hands over stops when the other nodes' clients know its successor.</summary>
    public bool AnnounceBeforeStop { get; internal init; } = true;

    /// <summary>R17: a node with a defect is repaired without an operator.</summary>
    public bool RepairDefects { get; internal init; } = true;

    /// <summary>R17: a table is repaired without a clone.</summary>
    public bool RepairTablesInPlace { get; internal init; } = true;

    /// <summary>R17: one node is repaired at a time, while the others acknowledge.</summary>
    public bool RepairInTurn { get; internal init; } = true;

    /// <summary>R17: a node with a defect is not a donor.</summary>
    public bool OnlySoundDonors { get; internal init; } = true;

    /// <summary>R29: a node is neither repaired nor cloned while it has the right ids of a table, and the leader may not.</summary>
    public bool KeepRightIds { get; internal init; } = true;

    /// <summary>R18: the data of a mysqld that cannot start can be replaced.</summary>
    public bool DiscardUnstartable { get; internal init; } = true;

    /// <summary>R18: a follower whose receiver fails for good is cloned.</summary>
    public bool CloneWhenReceiverFails { get; internal init; } = true;

    /// <summary>R18: after an accepted loss, transactions that cannot be applied are archived and deleted.</summary>
    public bool DropInapplicable { get; internal init; } = true;

    /// <summary>R10: after an accepted loss, the old leader is cloned and not rewound.</summary>
    public bool NoRewindAfterLoss { get; internal init; } = true;

    /// <summary>R22: a node ends its mysqld for an upgrade only while enough others acknowledge.</summary>
    public bool UpgradeOnlyIfSpare { get; internal init; } = true;

    /// <summary>R22: a node that is about to attach to the leader is needed like one that is attached.</summary>
    public bool AttachBeforeUpgrade { get; internal init; } = true;

    /// <summary>R22: a node that returns to an older series gives its data up, and is cloned.</summary>
    public bool ReplaceNewerData { get; internal init; } = true;
}
