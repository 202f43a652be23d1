using System.Collections.Frozen;
using static MySqlHa.Model.EventScope;

namespace MySqlHa.Model;

/// <summary>The codes of all events. They never change, because programs wait for them.</summary>
public static class EventCodes
{
    internal static IReadOnlyList<EventDescription> Descriptions { get; } =
    [
        new("account-dropped", Node,
            "The leader deleted an account that would have matched members at login and locked them out"),
        new("admitted", Cluster, "A node became a member"),
        new("adopt-note", Node, "Something in the data that is taken over will not work as before"),
        new("adopted", Node, "The agent took over a `mysqld` that had kept running without it"),
        new("api-access", Node, "The API's tokens or certificate cannot be used, or can be used again"),
        new("applier-blocked", Node, "A client's session blocks replication on this node"),
        new("asked", Cluster, "An operator requested a change"),
        new("backup-gap", Node,
            "The archived log lacks transactions that no node has any "
            + "more, or a base copy holds them now"),
        new("backup-made", Node, "A base copy of this node's data is complete"),
        new("backup-proved", Node,
            "The newest backup was restored on this node and compared "
            + "with its tables. The text has the result"),
        new("backups", Node, "Something is wrong with the backups, or they are in order again"),
        new("clients-awaited", Node,
            "A `restart-mysqld` or `reinit` with `--grace` waits for "
            + "the sessions that the message names"),
        new("configuration", Cluster, "The configuration of all nodes was changed"),
        new("configuration-refused", Node,
            "`mysqld` does not accept a setting of the configuration of "
            + "all nodes, or did not start with it"),
        new("controller", Node, "This node became the controller"),
        new("controller-moves", Node, "This node hands the role of controller over"),
        new("data-defect", Node,
            "A check found that the node's data differs from the leader's or is damaged"),
        new("disk-full", Node, "The disk is full, or has room again"),
        new("drain-incomplete", Node,
            "A switchover went on although transactions on port 6450 were still open",
            "applications/proxy.md#planned-changes"),
        new("drill", Node, "A drill was requested"),
        new("duty", Node, "The role of the `mysqld` on this node changed"),
        new("effect-failed", Node, "A step on `mysqld` failed and is repeated"),
        new("engine-refused", Node, "Tables of an engine that cannot work in the cluster were removed or renamed: the message lists them"),
        new("engine-replaced", Node,
            "Tables were created with InnoDB in place of the engine that "
            + "the statement named: the message lists them"),
        new("epoch-closed", Cluster, "A leader's epoch ended"),
        new("epoch-established", Cluster, "Followers acknowledged a commit of the new leader"),
        new("epoch-opened", Cluster, "A new leader was chosen"),
        new("event-off", Node, "Scheduled events stay disabled although no statement said `DISABLE`: the message lists them, and says why"),
        new("fence", Node, "The node kills its own `mysqld`"),
        new("flow-control", Node,
            "The leader slows commits down because its followers lag, or stops doing so"),
        new("follows", Node, "The node follows a leader"),
        new("founded", Node, "A cluster was created"),
        new("grant-pattern", Node,
            "The leader found grants whose schema is written as a "
            + "pattern, which MySQL takes literally here"),
        new("handed-over", Cluster, "The old leader of a switchover has handed over"),
        new("join-refused", Node, "The node may not join"),
        new("joined", Node, "The node joined a cluster"),
        new("large-commit", Node,
            "All commits wait while followers receive a large transaction. The "
            + "message names its session and the number of rows"),
        new("leaving", Cluster, "A member is leaving"),
        new("leaving-dropped", Cluster, "The removal of a member was dropped"),
        new("link", Cluster,
            "The link has entered another phase. Its leader also reports problems with this code",
            "start/link.md"),
        new("log-replayed", Node,
            "The node replayed the end of its binary log before it started `mysqld`",
            "operation/one-flush.md#after-a-power-loss"),
        new("logs-purged", Node, "Binary logs were purged early because the disk is short of room"),
        new("maintenance", Cluster, "A node is in maintenance"),
        new("maintenance-over", Cluster, "The maintenance ended"),
        new("member-alive", Node, "A member is heard"),
        new("member-confirmed", Node, "A member is confirmed dead"),
        new("member-departed", Node, "A member has been gone for a long time"),
        new("member-suspect", Node, "A member does not answer"),
        new("mysqld-exited", Node, "`mysqld` ended"),
        new("no-key", Node, "The leader found tables without a key",
            "operation/verification.md#tables-without-a-key"),
        new("other-cluster", Node, "A node of another cluster is in the ring"),
        new("paused", Cluster, "Automatic failover was switched off"),
        new("phases", Cluster, "Duration of the last change of leader, phase by phase"),
        new("placement-abandoned", Cluster,
            "Followers did not connect to the next leader in time, so "
            + "the switchover takes the longer way"),
        new("plan-dropped", Cluster, "A planned switchover was dropped"),
        new("promised", Node, "The node accepts nothing more from an epoch"),
        new("promoted", Node, "`mysqld` on this node became writable"),
        new("reader-behind", Node,
            "A reader of old binary logs keeps them on a disk that is short of room, or was disconnected for that",
            "applications/binlog.md"),
        new("reader-ended", Node,
            "The leader disconnected a reader of its binary log that acknowledged commits "
            + "like a member, and took `REPLICATION SLAVE` from its account"),
        new("reader-refused", Node,
            "The leader refused or disconnected a reader of its binary log, which has to use port 6451",
            "applications/binlog.md"),
        new("relay-log-lost", Node,
            "Received transactions were deleted before they were applied. They are fetched again"),
        new("removed", Cluster, "A member was removed"),
        new("repaired", Node, "The node's defect is gone"),
        new("restart", Node, "A requested restart of a follower's `mysqld` begins"),
        new("restart-pending", Node, "Settings wait for a restart of `mysqld` on this node"),
        new("resumed", Cluster, "Automatic failover was switched on"),
        new("rewound", Node,
            "Unacknowledged transactions were archived and removed from the binary log"),
        new("rights-pending", Node,
            "The cluster's accounts keep the rights of an earlier version "
            + "until each `mysqld` has been restarted once"),
        new("rights-renewed", Node, "The cluster's accounts have the rights of this version"),
        new("ring-key", Node, "The node uses another ring key, or its key file is damaged"),
        new("rolling-ended", Cluster, "A rolling restart or reboot is complete"),
        new("rolling-restart", Cluster, "A rolling restart or reboot begins"),
        new("rolling-step", Cluster,
            "A step of a rolling restart or reboot began or ended, or "
            + "it will stop after the current step"),
        new("rolling-stopped", Cluster, "A rolling restart or reboot stopped early"),
        new("rows-archived", Node,
            "A repair replaced rows. The message names the file with the old ones"),
        new("session-ended", Node,
            "A client's session was ended because it blocked replication, a change "
            + "of leader or, with a global read lock, all writes; or it filled the disk; or it was busy "
            + "when its server was restarted or cloned"),
        new("session-proxy", Node, "The node's session proxy has failed, or runs again"),
        new("standby", Cluster,
            "The cluster's role as a primary or a standby has changed. A standby's "
            + "leader also reports with this code that it has ended sessions",
            "operation/standby.md"),
        new("statement-ended", Node,
            "A client's statement was ended because it filled the disk. Or an account statement waited for followers "
            + "and was ended before it changed anything, because it kept them from connecting"),
        new("statement-suspected", Node,
            "A statement on port 6450 may have killed the last leader. The message "
            + "names it without its values, its account and the reason",
            "applications/proxy.md#a-statement-that-may-have-killed-its-server"),
        new("stop-words-taken", Node, "A standby has rebuilt a table with its primary's stop words",
            "operation/hidden-state.md#stop-words"),
        new("suitability", Node, "The answer of the hook `suitability` changed"),
        new("switchover-dropped", Cluster, "A switchover was dropped"),
        new("switchover-planned", Cluster, "A switchover was planned"),
        new("switchover-started", Cluster, "A switchover begins"),
        new("table-blocked", Node,
            "Statements on the leader have waited for a table's lock for 3 s. The message names the session that holds it",
            "applications/schema-changes.md#a-blocked-table"),
        new("table-put-back", Node, "A table that was set aside has its name again, with the right ids",
            "operation/verification.md#numbered-rows"),
        new("table-set-aside", Node, "A new leader has renamed a table, because it may have given the rows other ids",
            "operation/verification.md#numbered-rows"),
        new("unguarded", Node, "The guard is missing, or is back"),
        new("upgrade", Cluster, "An upgrade of MySQL has taken a step", "operation/upgrade.md"),
        new("vote-wished", Cluster, "An operator requested that a member votes, or does not vote"),
        new("voters", Node, "This node, as controller, changes the voters"),
        new("voters-target", Cluster, "An operator changed how many members vote"),
    ];

    public static readonly FrozenSet<string> All =
        Descriptions.Select(e => e.Code).ToFrozenSet(StringComparer.Ordinal);

    public static EventDescription? Find(string code) =>
        Descriptions.FirstOrDefault(e => e.Code == code);
}

/// <param name="Page">The page with the details, relative to docs/.</param>
public sealed record EventDescription(
    string Code, EventScope Scope, string Meaning, string? Page = null);
