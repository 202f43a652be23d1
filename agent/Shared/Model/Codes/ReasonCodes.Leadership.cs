namespace MySqlHa.Model;

// The reason codes about who leads, and who cannot.
public static partial class ReasonCodes
{
    private static readonly ReasonGroup FailoverGroup = new("Leader and failover");

    public static readonly ReasonCode Leads = FailoverGroup.Add(
        "leads", "This node is the leader. If a reinit was requested: it is the leader's data", "Nothing. For a reinit, switch over first");
    public static readonly ReasonCode NoEpoch = FailoverGroup.Add(
        "no-epoch", "No leader has been chosen since the cluster was created", "Wait", "reference/codes.md#creating-and-joining-a-cluster");
    public static readonly ReasonCode NoLeader = FailoverGroup.Add(
        "no-leader", "There is no leader: the last epoch is closed", "Run `mysqlha explain`", "operation/runbook.md#mysqlhanoleader");
    public static readonly ReasonCode WaitingForQuorum = FailoverGroup.Add(
        "waiting-for-quorum", "Fewer than a majority of the voters are heard", "Start the missing voters, or repair their network",
        "operation/recovery.md#a-majority-is-lost");
    public static readonly ReasonCode NoQuorumLeft = FailoverGroup.Add(
        "no-quorum-left", "Without the current leader there would be no majority", "Bring back the members that are not heard");
    public static readonly ReasonCode NoAckersLeft = FailoverGroup.Add(
        "no-ackers-left", "A node could lead next, but too few others could acknowledge its commits",
        "The message names them, and the remedy");
    public static readonly ReasonCode OnlyDiffering = FailoverGroup.Add(
        "only-differing", "The only nodes with all commits have rows that differ from the last leader's",
        "Bring that leader back, or see `way-out`");
    public static readonly ReasonCode WayOut = FailoverGroup.Add(
        "way-out", "No node can lead without an operator. The message has the command, and says what it loses",
        "Run it, if the missing nodes are gone for good");
    public static readonly ReasonCode NoFailoverPossible = FailoverGroup.Add(
        "no-failover-possible", "Too few followers could take over. The message names them and what is wrong with each",
        "Repair those followers", "operation/runbook.md#mysqlhafailoverimpossible");
    public static readonly ReasonCode NobodyNext = FailoverGroup.Add(
        "nobody-next", "No member could become the next leader", "`mysqlha explain` shows a reason for each member");
    public static readonly ReasonCode NothingAcknowledged = FailoverGroup.Add(
        "nothing-acknowledged", "A failover would lose no commit that a client was told about", "Nothing");
    public static readonly ReasonCode LossUnknown = FailoverGroup.Add(
        "loss-unknown", "Waiting loses nothing. A member that is made leader by force now would lack commits",
        "Bring back the members that the other reasons name");
    public static readonly ReasonCode WaitingForPromises = FailoverGroup.Add(
        "waiting-for-promises", "No node can lead yet, because the last commits may be on nodes that are missing",
        "Start those nodes, unless they are gone for good", "operation/recovery.md#a-majority-is-lost");
    public static readonly ReasonCode WaitingForChosen = FailoverGroup.Add(
        "waiting-for-chosen", "The node that an operator chose as leader cannot lead yet", "Wait, or start its `mysqld`");
    public static readonly ReasonCode WaitingForWanted = FailoverGroup.Add(
        "waiting-for-wanted", "The requested leader is about to promise", "Wait: at most half a lease");
    public static readonly ReasonCode Applying = FailoverGroup.Add(
        "applying", "The next leader applies what it has received", "Wait; a large transaction takes time");
    public static readonly ReasonCode WaitingForAckers = FailoverGroup.Add(
        "waiting-for-ackers", "Writes wait because too few followers acknowledge them", "Bring a follower back",
        "operation/runbook.md#mysqlhawriteswait");
    public static readonly ReasonCode DataPlaneCut = FailoverGroup.Add(
        "data-plane-cut", "Other nodes cannot reach the leader's `mysqld`, although the agents hear each other",
        "Check port 3306 between the named nodes, in both directions");
    public static readonly ReasonCode Paused = FailoverGroup.Add(
        "paused", "Automatic failover is off", "Run `mysqlha resume` when the work is done", "operation/runbook.md#mysqlhapaused");
    public static readonly ReasonCode Resumed = FailoverGroup.Add("resumed", "Automatic failover is on again", "Nothing");
    public static readonly ReasonCode Switchover = FailoverGroup.Add("switchover", "A switchover is in progress", "Wait");
    public static readonly ReasonCode HandsOver = FailoverGroup.Add(
        "hands-over", "The leader should not lead (tag or maintenance) and hands over; or the message says why it cannot yet",
        "If it cannot, repair another follower");
    public static readonly ReasonCode Unguarded = FailoverGroup.Add(
        "unguarded", "The node has no guard, so it does not become leader", "Start the guard, and read its log",
        "operation/runbook.md#mysqlhaunguarded");

    private static readonly ReasonGroup CandidatesGroup = new("Why a member cannot lead");

    public static readonly ReasonCode NotHeard = CandidatesGroup.Add(
        "not-heard", "No message from the member arrives", "Start its machine or agent; check its network");
    public static readonly ReasonCode MysqldDown = CandidatesGroup.Add(
        "mysqld-down", "Its `mysqld` does not run", "Read `mysqld.log` below its `data`; `mysqlha status` says what it waits for");
    public static readonly ReasonCode NotAttached = CandidatesGroup.Add("not-attached", "It does not follow the current epoch yet", "Wait");
    public static readonly ReasonCode NotReceiving = CandidatesGroup.Add(
        "not-receiving", "It receives no changes from the leader", "Check port 3306 to the leader",
        "operation/runbook.md#mysqlhafollowernotreceiving");
    public static readonly ReasonCode NotApplying = CandidatesGroup.Add(
        "not-applying", "Its applier has stopped. The message has MySQL's error", "As for `applier-error`");
    public static readonly ReasonCode Lag = CandidatesGroup.Add(
        "lag", "It lags by more than 5 s", "Check its load and its disk", "operation/runbook.md#mysqlhafollowerlagging");
    public static readonly ReasonCode CatchingUp = CandidatesGroup.Add(
        "catching-up", "It does not have everything yet that the leader had when it began to follow", "Wait");
    public static readonly ReasonCode InDoubt = CandidatesGroup.Add(
        "in-doubt", "Its machine was rebooted, or its relay log was lost, after it had acknowledged commits. It may lack some of them",
        "Wait: the leader's next marker settles it");
    public static readonly ReasonCode NoPromise = CandidatesGroup.Add("no-promise", "It has not promised yet", "Wait");
    public static readonly ReasonCode NotFenced = CandidatesGroup.Add(
        "not-fenced", "It was the leader, and it is not certain that its `mysqld` has ended", "Start its agent, which ends it");
    public static readonly ReasonCode HoldsLess = CandidatesGroup.Add(
        "holds-less", "Another member has transactions that it lacks", "Nothing: the other member becomes leader");
    public static readonly ReasonCode NotAnAcker = CandidatesGroup.Add(
        "not-an-acker", "Its acknowledgements did not count in this epoch", "Nothing; a new member counts from the next epoch");
    public static readonly ReasonCode NotAVoter = CandidatesGroup.Add(
        "not-a-voter", "It does not vote", "`mysqlha voters`, if there are too few voters");
    public static readonly ReasonCode Nofailover = CandidatesGroup.Add(
        "nofailover", "It has the tag `nofailover`", "Remove the tag if it should lead", "operation/switchover.md#choose-who-may-lead");
    public static readonly ReasonCode Maintenance = CandidatesGroup.Add(
        "maintenance", "It is in maintenance", "`mysqlha maintenance N --end`");
    public static readonly ReasonCode Leaving = CandidatesGroup.Add("leaving", "It is leaving the cluster", "Wait");
    public static readonly ReasonCode DiskFull = CandidatesGroup.Add(
        "disk-full", "Its disk is full", "Enlarge the disk", "operation/recovery.md#a-disk-is-full");

    private static readonly ReasonGroup HandoverGroup = new("Leading and handing over");

    public static readonly ReasonCode WaitingForLeader = HandoverGroup.Add(
        "waiting-for-leader", "A step of a change of leader on this node", "Wait");
    public static readonly ReasonCode WaitingForLease = HandoverGroup.AddLikeLast("waiting-for-lease");
    public static readonly ReasonCode WaitingForFirstCommit = HandoverGroup.AddLikeLast("waiting-for-first-commit");
    public static readonly ReasonCode WaitingForLastWord = HandoverGroup.AddLikeLast("waiting-for-last-word");
    public static readonly ReasonCode SwitchoverCatchingUp = HandoverGroup.Add(
        "switchover-catching-up", "A step of a switchover", "Wait", "operation/runbook.md#mysqlhaswitchoverdropped");
    public static readonly ReasonCode SwitchoverDropped = HandoverGroup.AddLikeLast("switchover-dropped");
    public static readonly ReasonCode HandOver = HandoverGroup.AddLikeLast("hand-over");
    public static readonly ReasonCode Released = HandoverGroup.AddLikeLast("released");
    public static readonly ReasonCode Behind = HandoverGroup.AddLikeLast("behind");
    public static readonly ReasonCode EpochOver = HandoverGroup.Add(
        "epoch-over", "`mysqld` is killed because it may not be writable any more",
        "Nothing: this is normal fencing. If leases often expire, check network and load", "operation/runbook.md#mysqlhaleaseshort");
    public static readonly ReasonCode LeaseLapsed = HandoverGroup.AddLikeLast("lease-lapsed");
    public static readonly ReasonCode DemotionUnproven = HandoverGroup.AddLikeLast("demotion-unproven");
    public static readonly ReasonCode FirstSetLost = HandoverGroup.Add(
        "first-set-lost", "Its data was lost just before it was to lead. Another node becomes leader", "Check that machine's disks");
    public static readonly ReasonCode LogBehind = HandoverGroup.Add(
        "log-behind", "Its agent was restarted, and its log does not contain the epoch yet that it leads", "Wait");
    public static readonly ReasonCode OtherLease = HandoverGroup.Add(
        "other-lease", "Its `timing` differs from that of the current epoch", "Use the same `timing` on every node, then switch over",
        "operation/switchover.md#changing-the-lease");
    public static readonly ReasonCode ReadOnly = HandoverGroup.Add(
        "read-only",
        "Somebody made the leader read-only by hand (`super_read_only`). The agent makes it writable again at once, except during a pause",
        "Find out who. If it was intended, run `mysqlha pause` first");
    public static readonly ReasonCode LoginsWait = HandoverGroup.Add(
        "logins-wait",
        "`CREATE USER`, `GRANT` or a similar statement waits for an acknowledgement and blocks all logins, also those of followers. "
        + "`mysqld` is killed, another node leads, and the statement is undone",
        "Send the statement again");
    public static readonly ReasonCode AcknowledgementsLost = HandoverGroup.Add(
        "acknowledgements-lost",
        "Acknowledgements were lost while `mysqld` started a new binary log file, or it has stopped reading them, so commits would "
        + "wait for ever. `mysqld` is killed, and a follower that has the commits leads",
        "Nothing. If it happens again, check the network between the nodes");

    private static readonly ReasonGroup HealthGroup = new("Health checks");

    public static readonly ReasonCode NotTheLeader = HealthGroup.Add(
        "not-the-leader", "The node does not have the requested role", "Nothing: this is the answer");
    public static readonly ReasonCode NotAFollower = HealthGroup.AddLikeLast("not-a-follower");
    public static readonly ReasonCode NoRole = HealthGroup.AddLikeLast("no-role");
    public static readonly ReasonCode NoLease = HealthGroup.Add(
        "no-lease", "It is the leader, but its lease has expired", "Wait", "operation/runbook.md#mysqlhaleaseshort");
    public static readonly ReasonCode NotWritable = HealthGroup.Add(
        "not-writable", "It is the leader, but does not accept writes yet", "Wait");
    public static readonly ReasonCode Closed = HealthGroup.Add("closed", "Its `mysqld` does not accept clients yet", "Wait");
    public static readonly ReasonCode ApplierStopped = HealthGroup.Add(
        "applier-stopped", "It does not apply what it receives", "As for `applier-error`");
    public static readonly ReasonCode LagTooHigh = HealthGroup.Add(
        "lag-too-high", "Its lag is higher than `?lag=` allows, or unknown", "Check its load and its disk",
        "operation/runbook.md#mysqlhafollowerlagging");
    public static readonly ReasonCode LagUnknown = HealthGroup.AddLikeLast("lag-unknown");
    public static readonly ReasonCode HealthCritical = HealthGroup.Add(
        "health-critical", "The member has the problems that are listed with it", "See those codes");
    public static readonly ReasonCode HealthUnknown = HealthGroup.AddLikeLast("health-unknown");
    public static readonly ReasonCode LoopHeldUp = HealthGroup.Add(
        "loop-held-up", "The agent has stopped working: its process is frozen, or a disk stalls",
        "Check load and disk. The guard ends a writable `mysqld`");
    public static readonly ReasonCode Noload = HealthGroup.Add(
        "noload", "It has the tag `noload`", "Remove the tag if it should get readers", "operation/switchover.md#choose-who-may-lead");
}
