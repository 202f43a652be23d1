namespace MySqlHa.Tests.Simulator;

/// <summary>
/// Deliberate bugs in the simulated effects on mysqld. Each omits or changes one step of <c>Receiving</c>, <c>Leading</c>,
/// <c>RunningMysqld</c> or cloning.
/// </summary>
internal sealed record EffectFaults
{
    public static readonly EffectFaults None = new();

    /// <summary>CLONE finishes even if commits wait on its donor. Real MySQL waits for each commit in progress there.</summary>
    public bool ClonesBesideWaiting { get; init; }

    /// <summary>R6: CHANGE REPLICATION SOURCE while neither thread runs, though not all of the relay log is applied.</summary>
    public bool MovesWithBothOff { get; init; }

    /// <summary>R1: a promise only sets the replica's semi-sync variable; the receiver keeps running and acknowledging.</summary>
    public bool KeepsReceiving { get; init; }

    /// <summary>R1: the sets are read before the receiver is off.</summary>
    public bool ReadsSetsFirst { get; init; }

    /// <summary>R8: a demotion counts as done once the variable reads 1, though the statement has not returned.</summary>
    public bool DemotedByVariable { get; init; }

    /// <summary>R15: a leader that becomes read-only waits for clients' statements indefinitely.</summary>
    public bool WaitsForStatements { get; init; }

    /// <summary>R1: a promise does not start the applier of a restarted mysqld.</summary>
    public bool PromisesWithoutApplying { get; init; }

    /// <summary>R8: the new leader does not wait until the old leader's last transactions are applied.</summary>
    public bool TakesOverUnapplied { get; init; }

    /// <summary>R27: a promotion waits until half a transaction is rolled back, and fails after three leases.</summary>
    public bool WaitsForRollback { get; init; }

    /// <summary>R27: the agent keeps no room with which a full node can start.</summary>
    public bool HasNoReserve { get; init; }

    /// <summary>Fence: mysqld is asked to shut down, which confirms waiting commits.</summary>
    public bool FencesByShutdown { get; init; }

    /// <summary>Late effects: the opening statement does not check whether its connection still holds the effects lock.</summary>
    public bool OpensWithoutLock { get; init; }

    /// <summary>R11: no guard kills a mysqld whose agent does not.</summary>
    public bool NoGuard { get; init; }

    /// <summary>R10: a rewind cuts without an archive.</summary>
    public bool CutsUnarchived { get; init; }

    /// <summary>R10: a rewind cuts everything written in its own epoch, even if the next epoch has it.</summary>
    public bool CutsTooMuch { get; init; }

    /// <summary>R10: a rewind cuts what its own epoch began with, and what an earlier mysqld logged.</summary>
    public bool CutsWhatItBeganWith { get; init; }

    /// <summary>R10: a repeated rewind does not find its earlier archive.</summary>
    public bool ForgetsArchives { get; init; }

    /// <summary>A server that lost transactions keeps its server_uuid, and so reuses their GTIDs.</summary>
    public bool KeepsServerUuid { get; init; }

    /// <summary>R10: a receiver drops what its own server_id wrote, as MySQL's does unless replicate_same_server_id is set.</summary>
    public bool SkipsOwnServerId { get; init; }

    /// <summary>R8: sessions in the middle of an XA transaction survive after a leader has become read-only.</summary>
    public bool KeepsXaSessions { get; init; }

    /// <summary>R10: a rewind is refused for an XA transaction that precedes the tail.</summary>
    public bool RefusesKeptXa { get; init; }

    /// <summary>R10: the folder of an undone CREATE DATABASE is not removed after a start.</summary>
    public bool KeepsFoldersAfterStart { get; init; }

    /// <summary>R10: that folder is not removed by an agent that adopts a mysqld which its predecessor has just started.</summary>
    public bool KeepsFoldersAfterAdoption { get; init; }

    /// <summary>Fence: no unit kills mysqld at a reboot, so it gets SIGTERM with all other processes.</summary>
    public bool RebootsUnfenced { get; init; }

    /// <summary>R8: the agent's unit does not ask a leader to step down at a reboot.</summary>
    public bool RebootsAsLeader { get; init; }

    /// <summary>R21: a follower ignores the link's channel, and its statements lack FOR CHANNEL.</summary>
    public bool NamesNoChannel { get; init; }

    /// <summary>R21: the link's channel is stopped and started, never removed and created.</summary>
    public bool ReusesLinkChannel { get; init; }

    /// <summary>R21: a demotion does not stop the link's channel.</summary>
    public bool DemotesWithLinkChannel { get; init; }

    /// <summary>R21: a follower's lag counts from the commit on the link's source.</summary>
    public bool LagsFromOriginalCommit { get; init; }

    /// <summary>R21: a step does not kill earlier steps' connections to the source.</summary>
    public bool ChangesSourceWithoutLock { get; init; }

    /// <summary>R21: a step does not check its lease after it got the source's named lock.</summary>
    public bool ChangesSourceWithoutLease { get; init; }

    /// <summary>R25: a former primary lists its markers as lost writes.</summary>
    public bool CountsMarkersAsLost { get; init; }

    /// <summary>R26: a standby applies each log object, whether or not it continues its data.</summary>
    public bool AppliesAnyObject { get; init; }

    /// <summary>R24: a server starts without a replay.</summary>
    public bool SkipsReplay { get; init; }

    /// <summary>R24: all that is not in the engine's GTID set is replayed.</summary>
    public bool ReplaysAllMissingGtids { get; init; }

    /// <summary>R24: the replay begins after the last GTID in the engine's set.</summary>
    public bool ReplaysAfterLastGtid { get; init; }

    /// <summary>R24: the note is written after the switch to one flush.</summary>
    public bool WritesNoteLate { get; init; }

    /// <summary>R24: the note is removed before the replay has ended.</summary>
    public bool RemovesNoteEarly { get; init; }

    /// <summary>R24: the note is removed only after the normal start has begun.</summary>
    public bool RemovesNoteLate { get; init; }

    /// <summary>R24: the page cache is not synced after kill -9.</summary>
    public bool SkipsSyncAfterKill { get; init; }

    /// <summary>R24: the end of an XA transaction counts as done if its GTID is stored.</summary>
    public bool LeavesXaEndsUnfinished { get; init; }

    /// <summary>R24: only the last binary log is replayed.</summary>
    public bool ReplaysOnlyLastFile { get; init; }

    /// <summary>R24: a lost XA PREPARE is not repeated.</summary>
    public bool SkipsLostXaPrepares { get; init; }

    /// <summary>R24: earlier logs are not searched for XA statements.</summary>
    public bool IgnoresEarlierXa { get; init; }

    /// <summary>R24: an XA transaction is ended again without its GTID.</summary>
    public bool EndsXaWithoutGtid { get; init; }

    /// <summary>R24: an overtaken XA end hides its lost XA PREPARE.</summary>
    public bool SkipsPrepareOfOvertakenXa { get; init; }
}
