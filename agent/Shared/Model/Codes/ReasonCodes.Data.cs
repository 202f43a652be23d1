namespace MySqlHa.Model;

// The reason codes about a member's data.
public static partial class ReasonCodes
{
    private static readonly ReasonGroup ReplicationGroup = new("Replication");

    public static readonly ReasonCode ReceiverStopped = ReplicationGroup.Add(
        "receiver-stopped", "It receives nothing from the leader. The receiver is being restarted", "Check port 3306 to the leader",
        "operation/runbook.md#mysqlhafollowernotreceiving");
    public static readonly ReasonCode ApplierError = ReplicationGroup.Add(
        "applier-error",
        "The applier failed. The message has the error number, table and transaction; MySQL's full message, which may contain rows, "
        + "is in `mysqld.log` of that node",
        "Wait: the applier is restarted, and the node is cloned if that does not help");
    public static readonly ReasonCode ApplierOff = ReplicationGroup.Add(
        "applier-off", "The applier stopped and is being restarted", "Wait");
    public static readonly ReasonCode ApplierFailed = ReplicationGroup.Add(
        "applier-failed", "The node cannot apply what it received. It acknowledges nothing until it is cloned",
        "Wait. In a paused cluster or in maintenance, repair the data or end that state");
    public static readonly ReasonCode ApplierBlocked = ReplicationGroup.Add(
        "applier-blocked",
        "A client's session holds a lock that the applier needs. The session is ended after `reader-patience`, or at once if this "
        + "node is to become leader",
        "End the session, or wait. The message names session, account and statement");
    public static readonly ReasonCode ApplierStands = ReplicationGroup.Add(
        "applier-stands",
        "A change of leader waited for an applier that is blocked by a lock without a session, and the agent could not end its "
        + "holder. `mysqld` is restarted",
        "Wait");
    public static readonly ReasonCode RollingBack = ReplicationGroup.Add(
        "rolling-back",
        "The former leader was lost while it sent a large transaction, and this node undoes the part that it had applied. Only writes "
        + "to the rows of that transaction wait",
        "Wait. The message has the number of rows that are left");
    public static readonly ReasonCode RelayLogUnreadable = ReplicationGroup.Add(
        "relay-log-unreadable",
        "A power failure or the disk damaged the relay log. It is deleted, and its content is fetched again from the leader",
        "Wait. If there was no power failure, check that machine's disk");
    public static readonly ReasonCode Purged = ReplicationGroup.Add(
        "purged", "The leader no longer has the binary logs that this node needs",
        "It is cloned automatically. A larger `binlog_expire_logs_seconds` makes this rarer");
    public static readonly ReasonCode SemiSyncOff = ReplicationGroup.Add(
        "semi-sync-off", "Somebody switched semi-synchronous replication off by hand",
        "Find out who. If this leader crashes next, it has to be cloned");

    private static readonly ReasonGroup DifferencesGroup = new("Data that differs");

    public static readonly ReasonCode Differs = DifferencesGroup.Add(
        "differs",
        "Its data differs from the leader's, although the transactions are the same. With `differs` it is being cloned for that reason",
        "Wait for the repair; `mysqlha compare` names the rows", "operation/verification.md#repairs");
    public static readonly ReasonCode DiffersFromLeader = DifferencesGroup.AddLikeLast("differs-from-leader");
    public static readonly ReasonCode Damaged = DifferencesGroup.Add(
        "damaged", "A data file or a binary log is damaged or missing", "Wait for the repair, and check the disk",
        "operation/verification.md#repairs");
    public static readonly ReasonCode UnprovedIds = DifferencesGroup.Add(
        "unproved-ids", "An `ALTER TABLE` has numbered rows, and not every node is known to have given them the same ids",
        "Wait. If a node keeps its data for that reason, dump the table there", "operation/verification.md#numbered-rows");
    public static readonly ReasonCode Repair = DifferencesGroup.Add("repair", "Its data is being repaired or replaced", "Wait");
    public static readonly ReasonCode Discard = DifferencesGroup.AddLikeLast("discard");
    public static readonly ReasonCode RepairWaits = DifferencesGroup.Add(
        "repair-waits", "The repair cannot begin yet",
        "Remove that cause. `mysqlha reinit N` clones the node even if writes wait meanwhile");
    public static readonly ReasonCode ReceiverError = DifferencesGroup.Add(
        "receiver-error", "Its receiver fails at each start",
        "Wait: the leader is replaced, or the node is cloned. If it cannot log in, fix the cause in the message");
    public static readonly ReasonCode SlowDisk = DifferencesGroup.Add(
        "slow-disk", "Its disk is far slower than another member's", "Check the volume's limits, or replace the machine");
    public static readonly ReasonCode Surplus = DifferencesGroup.Add(
        "surplus", "It has transactions that the leader never had", "They are archived, and the node is cloned automatically");
    public static readonly ReasonCode SurplusSeen = DifferencesGroup.Add(
        "surplus-seen", "It has transactions that the leader has not reported yet",
        "Nothing. After a second it becomes `surplus` if it is true");
    public static readonly ReasonCode Errant = DifferencesGroup.Add(
        "errant", "Its `mysqld`, or the leader's, wrote a transaction of its own while it was read-only. The leader takes it in first",
        "Wait about a second", "protocol.md#errant-transactions");
    public static readonly ReasonCode XaEndedOtherwise = DifferencesGroup.Add(
        "xa-ended-otherwise",
        "An XA transaction was committed here and rolled back on the leader, or the other way round. The leader's result holds",
        "The node is cloned automatically. Make the transaction manager end its transactions only on the leader, through the proxy");
    public static readonly ReasonCode EndedOtherwise = DifferencesGroup.AddLikeLast("ended-otherwise");
    public static readonly ReasonCode Rewind = DifferencesGroup.Add(
        "rewind", "Unacknowledged transactions are being removed from its binary log; or that was not possible, so it is cloned", "Wait");
    public static readonly ReasonCode NotRewound = DifferencesGroup.AddLikeLast("not-rewound");
    public static readonly ReasonCode TooManyGaps = DifferencesGroup.Add(
        "too-many-gaps",
        "`gtid_executed` has so many gaps that its text exceeds what agents can always send (4 Mi characters). The cluster works as "
        + "long as its messages fit",
        "Load a dump into a new cluster, which begins without gaps");

    private static readonly ReasonGroup CloningGroup = new("Cloning");

    public static readonly ReasonCode New = CloningGroup.Add(
        "new", "It starts with a copy of the cluster's data, because it is new or has lost its data", "Wait");
    public static readonly ReasonCode Lost = CloningGroup.AddLikeLast("lost");
    public static readonly ReasonCode Reinit = CloningGroup.Add(
        "reinit", "An operator requested that its data is cloned again. The request lasts until a clone succeeds or the node has to lead",
        "Wait");
    public static readonly ReasonCode NoDonor = CloningGroup.Add(
        "no-donor", "It waits for a member to be cloned from", "Wait, or bring back a follower");
    public static readonly ReasonCode DonorCommits = CloningGroup.Add(
        "donor-commits",
        "Only the leader could be the donor, but commits wait there for an acknowledgement, and a clone would wait for them",
        "Wait: after a while the leader's `mysqld` is ended for this. Or bring back another follower");
    public static readonly ReasonCode ClonesFirst = CloningGroup.Add(
        "clones-first",
        "The leader's `mysqld` was ended because its commits waited for members that can be cloned only from it. Clients were told "
        + "nothing, and the commits are kept. Clients are let in when a follower acknowledges again",
        "Wait. Bringing back another follower is faster");
    public static readonly ReasonCode NotCloneable = CloningGroup.Add(
        "not-cloneable",
        "MySQL would refuse to clone the node, which keeps its data. The message names the settings and both values, or the missing "
        + "disk space",
        "Give both nodes the same settings, in `agent.yaml` or with `mysqlha config set`; or enlarge the disk");
    public static readonly ReasonCode CloneAbandoned = CloningGroup.Add(
        "clone-abandoned",
        "A clone from the leader waited for the leader's commits, and no follower acknowledged them. The node ends that clone and "
        + "takes its data from a follower",
        "Wait");
    public static readonly ReasonCode Refused = CloningGroup.Add(
        "refused", "A step on this node's mysqld was refused, or ended with an error of MySQL",
        "It is repeated. If it stays, read the text and mysqld.log");
    public static readonly ReasonCode MysqlError = CloningGroup.AddLikeLast("mysql-error");
    public static readonly ReasonCode CloneFailed = CloningGroup.Add(
        "clone-failed", "A clone was interrupted", "It is repeated. Check port 3306 to the donor, and free disk space");
    public static readonly ReasonCode ArchiveUnnamed = CloningGroup.Add(
        "archive-unnamed", "It is cloned as soon as the cluster's history names the archive of its transactions",
        "Wait. This needs a controller");

    private static readonly ReasonGroup BackupsGroup = new("Backups");

    public static readonly ReasonCode BackupGap = BackupsGroup.Add(
        "backup-gap", "The archived log of the backups lacks transactions, and no node has them in a binary log any more",
        "Nothing: a follower makes a base copy at once. Moments in between cannot be restored");
    public static readonly ReasonCode BackupBegun = BackupsGroup.Add(
        "backup-begun", "A base copy of the member's data is being made", "Nothing; `mysqlha backup list` shows it when it is complete");
    public static readonly ReasonCode BackupMade = BackupsGroup.Add("backup-made", "A base copy is complete", "Nothing");
    public static readonly ReasonCode BackupProved = BackupsGroup.Add(
        "backup-proved", "The newest backup was restored, and matches the tables of a follower", "Nothing");
    public static readonly ReasonCode KeyKept = BackupsGroup.Add(
        "key-kept", "Your copy of the backup key opens the backups", "Keep it where the loss of the cluster cannot reach it");
    public static readonly ReasonCode WrongKey = BackupsGroup.Add(
        "wrong-key", "The backup key that was checked is not the one that seals the backups", "Copy the file again from a node");
    public static readonly ReasonCode BackupRuns = BackupsGroup.Add(
        "backup-runs", "The member already makes a base copy or a restore test",
        "Wait for it with `--queue`, or name another member with `--node`");
    public static readonly ReasonCode ProofBegun = BackupsGroup.Add(
        "proof-begun", "The member restores the newest backup and compares it with its tables",
        "Nothing; `mysqlha backup list` shows the result");
    public static readonly ReasonCode NoFollower = BackupsGroup.Add(
        "no-follower", "The member does not follow a leader, so it cannot prove the backups", "Name a follower with `--node`");
    public static readonly ReasonCode NoBackups = BackupsGroup.Add(
        "no-backups", "The member that was asked has no backups in its configuration", "Add `backup` to `agent.yaml` on every node",
        "operation/backups.md");
    public static readonly ReasonCode Backups = BackupsGroup.Add(
        "backups",
        "Commits are not archived, a backup is damaged or has vanished, a base copy is overdue or failed, disk or memory run short for a "
        + "copy or a restore test, or the backups differ from the cluster or were not tested for two days. Clients do not notice it",
        "The message has the reason", "operation/backups.md");
}
