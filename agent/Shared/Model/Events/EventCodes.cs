using System.Collections.Frozen;
using static MySqlHa.Model.EventScope;

namespace MySqlHa.Model;

/// <summary>The codes of all events. They never change, because programs wait for them.</summary>
public static class EventCodes
{
    private static readonly List<EventDescription> Declared = [];

    public static readonly EventCode AccountDropped = Add(
        "account-dropped", Node, "The leader deleted an account that would have matched members at login and locked them out");
    public static readonly EventCode Admitted = Add("admitted", Cluster, "A node became a member");
    public static readonly EventCode AdoptNote = Add(
        "adopt-note", Node, "Something in the data that is taken over will not work as before");
    public static readonly EventCode Adopted = Add("adopted", Node, "The agent took over a `mysqld` that had kept running without it");
    public static readonly EventCode ApiAccess = Add(
        "api-access", Node, "The API's tokens or certificate cannot be used, or can be used again");
    public static readonly EventCode ApplierBlocked = Add("applier-blocked", Node, "A client's session blocks replication on this node");
    public static readonly EventCode Asked = Add("asked", Cluster, "An operator requested a change");
    public static readonly EventCode AuditGap = Add(
        "audit-gap", Node, "The audit of this node lacks records of some time", "operation/audit.md#gaps");
    public static readonly EventCode BackupGap = Add(
        "backup-gap", Node, "The archived log lacks transactions that no node has any more, or a base copy holds them now");
    public static readonly EventCode BackupMade = Add("backup-made", Node, "A base copy of this node's data is complete");
    public static readonly EventCode BackupProved = Add(
        "backup-proved", Node, "The newest backup was restored on this node and matches its tables. A failure is the event `backups`");
    public static readonly EventCode Backups = Add("backups", Node, "Something is wrong with the backups, or they are in order again");
    public static readonly EventCode ClientsAwaited = Add(
        "clients-awaited", Node, "A `restart-mysqld` or `reinit` with `--grace` waits for the sessions that the message names");
    public static readonly EventCode Configuration = Add("configuration", Cluster, "The configuration of all nodes was changed");
    public static readonly EventCode ConfigurationRefused = Add(
        "configuration-refused", Node, "`mysqld` does not accept a setting of the configuration of all nodes, or did not start with it");
    public static readonly EventCode Controller = Add("controller", Node, "This node became the controller");
    public static readonly EventCode ControllerMoves = Add("controller-moves", Node, "This node hands the role of controller over");
    public static readonly EventCode DataDefect = Add(
        "data-defect", Node, "A check found that the node's data differs from the leader's or is damaged");
    public static readonly EventCode DiskFull = Add("disk-full", Node, "The disk is full, or has room again");
    public static readonly EventCode DrainIncomplete = Add(
        "drain-incomplete", Node, "A switchover went on although transactions on port 6450 were still open",
        "applications/proxy.md#planned-changes");
    public static readonly EventCode Drill = Add("drill", Node, "A drill was requested");
    public static readonly EventCode Duty = Add("duty", Node, "The role of the `mysqld` on this node changed");
    public static readonly EventCode EffectFailed = Add("effect-failed", Node, "A step on `mysqld` failed and is repeated");
    public static readonly EventCode EngineRefused = Add(
        "engine-refused", Node, "Tables of an engine that cannot work in the cluster were removed or renamed: the message lists them");
    public static readonly EventCode EngineReplaced = Add(
        "engine-replaced", Node, "Tables were created with InnoDB in place of the engine that the statement named: the message lists them");
    public static readonly EventCode EpochClosed = Add("epoch-closed", Cluster, "A leader's epoch ended");
    public static readonly EventCode EpochEstablished = Add(
        "epoch-established", Cluster, "Followers acknowledged a commit of the new leader");
    public static readonly EventCode EpochOpened = Add("epoch-opened", Cluster, "A new leader was chosen");
    public static readonly EventCode EventOff = Add(
        "event-off", Node, "Scheduled events stay disabled although no statement said `DISABLE`: the message lists them, and says why");
    public static readonly EventCode Fence = Add("fence", Node, "The node kills its own `mysqld`");
    public static readonly EventCode FlowControl = Add(
        "flow-control", Node, "The leader slows commits down because its followers lag, or stops doing so");
    public static readonly EventCode Follows = Add("follows", Node, "The node follows a leader");
    public static readonly EventCode Founded = Add("founded", Node, "A cluster was created");
    public static readonly EventCode GrantPattern = Add(
        "grant-pattern", Node, "The leader found grants whose schema is written as a pattern, which MySQL takes literally here");
    public static readonly EventCode HandedOver = Add("handed-over", Cluster, "The old leader of a switchover has handed over");
    public static readonly EventCode JoinRefused = Add("join-refused", Node, "The node may not join");
    public static readonly EventCode JobFails = Add("job-fails", Node, "Background jobs of the agent keep failing, or work again");
    public static readonly EventCode Joined = Add("joined", Node, "The node joined a cluster");
    public static readonly EventCode LargeCommit = Add(
        "large-commit", Node,
        "All commits wait while followers receive a large transaction. The message names its session and the number of rows");
    public static readonly EventCode Leaving = Add("leaving", Cluster, "A member is leaving");
    public static readonly EventCode LeavingDropped = Add("leaving-dropped", Cluster, "The removal of a member was dropped");
    public static readonly EventCode Link = Add(
        "link", Cluster, "The link has entered another phase. Its leader also reports problems with this code", "start/link.md");
    public static readonly EventCode LogReplayed = Add(
        "log-replayed", Node, "The node replayed the end of its binary log before it started `mysqld`",
        "operation/one-flush.md#after-a-power-loss");
    public static readonly EventCode LogsPurged = Add(
        "logs-purged", Node, "Binary logs were purged early because the disk is short of room");
    public static readonly EventCode Maintenance = Add("maintenance", Cluster, "A node is in maintenance");
    public static readonly EventCode MaintenanceOver = Add("maintenance-over", Cluster, "The maintenance ended");
    public static readonly EventCode MemberAlive = Add("member-alive", Node, "A member is heard");
    public static readonly EventCode MemberConfirmed = Add("member-confirmed", Node, "A member is confirmed dead");
    public static readonly EventCode MemberDeparted = Add("member-departed", Node, "A member has been gone for a long time");
    public static readonly EventCode MemberSuspect = Add("member-suspect", Node, "A member does not answer");
    public static readonly EventCode MysqldExited = Add("mysqld-exited", Node, "`mysqld` ended");
    public static readonly EventCode NoKey = Add(
        "no-key", Node, "The leader found tables without a key", "operation/verification.md#tables-without-a-key");
    public static readonly EventCode OtherCluster = Add("other-cluster", Node, "A node of another cluster is in the ring");
    public static readonly EventCode Paused = Add("paused", Cluster, "Automatic failover was switched off");
    public static readonly EventCode Phases = Add("phases", Cluster, "Duration of the last change of leader, phase by phase");
    public static readonly EventCode PlacementAbandoned = Add(
        "placement-abandoned", Cluster, "Followers did not connect to the next leader in time, so the switchover takes the longer way");
    public static readonly EventCode PlanDropped = Add("plan-dropped", Cluster, "A planned switchover was dropped");
    public static readonly EventCode Promised = Add("promised", Node, "The node accepts nothing more from an epoch");
    public static readonly EventCode Promoted = Add("promoted", Node, "`mysqld` on this node became writable");
    public static readonly EventCode ReaderBehind = Add(
        "reader-behind", Node, "A reader of old binary logs keeps them on a disk that is short of room, or was disconnected for that",
        "applications/binlog.md");
    public static readonly EventCode ReaderEnded = Add(
        "reader-ended", Node,
        "The leader disconnected a reader of its binary log that acknowledged commits like a member, and took `REPLICATION SLAVE` "
        + "from its account");
    public static readonly EventCode ReaderRefused = Add(
        "reader-refused", Node, "The leader refused or disconnected a reader of its binary log, which has to use port 6451",
        "applications/binlog.md");
    public static readonly EventCode RelayLogLost = Add(
        "relay-log-lost", Node, "Received transactions were deleted before they were applied. They are fetched again");
    public static readonly EventCode Removed = Add("removed", Cluster, "A member was removed");
    public static readonly EventCode Repaired = Add("repaired", Node, "The node's defect is gone");
    public static readonly EventCode Restart = Add("restart", Node, "A requested restart of a follower's `mysqld` begins");
    public static readonly EventCode RestartPending = Add("restart-pending", Node, "Settings wait for a restart of `mysqld` on this node");
    public static readonly EventCode Resumed = Add("resumed", Cluster, "Automatic failover was switched on");
    public static readonly EventCode Rewound = Add(
        "rewound", Node, "Unacknowledged transactions were archived and removed from the binary log");
    public static readonly EventCode RightsPending = Add(
        "rights-pending", Node, "The cluster's accounts keep the rights of an earlier version until each `mysqld` has been restarted once");
    public static readonly EventCode RightsRenewed = Add("rights-renewed", Node, "The cluster's accounts have the rights of this version");
    public static readonly EventCode RingKey = Add("ring-key", Node, "The node uses another ring key, or its key file is damaged");
    public static readonly EventCode RollingEnded = Add("rolling-ended", Cluster, "A rolling restart or reboot is complete");
    public static readonly EventCode RollingRestart = Add("rolling-restart", Cluster, "A rolling restart or reboot begins");
    public static readonly EventCode RollingStep = Add(
        "rolling-step", Cluster, "A step of a rolling restart or reboot began or ended, or it will stop after the current step");
    public static readonly EventCode RollingStopped = Add("rolling-stopped", Cluster, "A rolling restart or reboot stopped early");
    public static readonly EventCode RowsArchived = Add(
        "rows-archived", Node, "A repair replaced rows. The message names the file with the old ones");
    public static readonly EventCode SessionEnded = Add(
        "session-ended", Node,
        "A client's session was ended because it blocked replication, a change of leader or, with a global read lock, all writes; or "
        + "it filled the disk; or it was busy when its server was restarted or cloned");
    public static readonly EventCode SessionProxy = Add("session-proxy", Node, "The node's session proxy has failed, or runs again");
    public static readonly EventCode Standby = Add(
        "standby", Cluster,
        "The cluster's role as a primary or a standby has changed. A standby's leader also reports with this code that it has ended "
        + "sessions",
        "operation/standby.md");
    public static readonly EventCode StatementEnded = Add(
        "statement-ended", Node,
        "A client's statement was ended because it filled the disk. Or an account statement waited for followers and was ended before "
        + "it changed anything, because it kept them from connecting");
    public static readonly EventCode StatementSuspected = Add(
        "statement-suspected", Node,
        "A statement on port 6450 may have killed the last leader. The message names it without its values, its account and the reason",
        "applications/proxy.md#a-statement-that-may-have-killed-its-server");
    public static readonly EventCode StopWordsTaken = Add(
        "stop-words-taken", Node, "A standby has rebuilt a table with its primary's stop words", "operation/hidden-state.md#stop-words");
    public static readonly EventCode Suitability = Add("suitability", Node, "The answer of the hook `suitability` changed");
    public static readonly EventCode SwitchoverDropped = Add("switchover-dropped", Cluster, "A switchover was dropped");
    public static readonly EventCode SwitchoverPlanned = Add("switchover-planned", Cluster, "A switchover was planned");
    public static readonly EventCode SwitchoverStarted = Add("switchover-started", Cluster, "A switchover begins");
    public static readonly EventCode TableBlocked = Add(
        "table-blocked", Node,
        "Statements on the leader have waited for a table's lock for 3 s. The message names the session that holds it",
        "applications/schema-changes.md#a-blocked-table");
    public static readonly EventCode TablePutBack = Add(
        "table-put-back", Node, "A table that was set aside has its name again, with the right ids",
        "operation/verification.md#numbered-rows");
    public static readonly EventCode TableSetAside = Add(
        "table-set-aside", Node, "A new leader has renamed a table, because it may have given the rows other ids",
        "operation/verification.md#numbered-rows");
    public static readonly EventCode Unguarded = Add("unguarded", Node, "The guard is missing, or is back");
    public static readonly EventCode Upgrade = Add("upgrade", Cluster, "An upgrade of MySQL has taken a step", "operation/upgrade.md");
    public static readonly EventCode VoteWished = Add(
        "vote-wished", Cluster, "An operator requested that a member votes, or does not vote");
    public static readonly EventCode Voters = Add("voters", Node, "This node, as controller, changes the voters");
    public static readonly EventCode VotersTarget = Add("voters-target", Cluster, "An operator changed how many members vote");

    public static readonly FrozenSet<string> All =
        Descriptions.Select(e => e.Code).ToFrozenSet(StringComparer.Ordinal);

    internal static IReadOnlyList<EventDescription> Descriptions => Declared;

    public static EventDescription? Find(string code) =>
        Descriptions.FirstOrDefault(e => e.Code == code);

    private static EventCode Add(string name, EventScope scope, string meaning, string? page = null)
    {
        Declared.Add(new EventDescription(name, scope, meaning, page));
        return new EventCode(name);
    }
}

/// <param name="Page">The page with the details, relative to docs/.</param>
public sealed record EventDescription(
    string Code, EventScope Scope, string Meaning, string? Page = null);
