namespace MySqlHa.Model;

// The reason codes about a node's processes and its membership.
public static partial class ReasonCodes
{
    private static readonly ReasonGroup MysqldGroup = new("Starting and stopping mysqld");

    public static readonly ReasonCode Starting = MysqldGroup.Add("starting", "The agent is starting", "Wait");
    public static readonly ReasonCode Initialise = MysqldGroup.Add("initialise", "The data directory is being created", "Wait");
    public static readonly ReasonCode MysqldNotRunning = MysqldGroup.Add(
        "mysqld-not-running", "`mysqld` is in the state that the message names", "Read `mysqld.log` below its `data`");
    public static readonly ReasonCode HeldDown = MysqldGroup.Add(
        "held-down", "`mysqld` died soon after its start. The next start is delayed by up to 30 s", "Read `mysqld.log` below its `data`");
    public static readonly ReasonCode MysqldHangs = MysqldGroup.Add(
        "mysqld-hangs", "`mysqld` answers nothing and accepts no connection, so it is killed; or it did not answer a statement",
        "Check disk and load of that machine");
    public static readonly ReasonCode Hangs = MysqldGroup.AddLikeLast("hangs");
    public static readonly ReasonCode WaitingForSuccessor = MysqldGroup.Add(
        "waiting-for-successor", "Its `mysqld` starts when the successor of the epoch that it led is known", "Wait: at most two leases");
    public static readonly ReasonCode LogUnread = MysqldGroup.Add(
        "log-unread", "The binary log of a crashed leader cannot be read. Its `mysqld` is started to find out what it has", "Wait");
    public static readonly ReasonCode WaitsForDiskSpace = MysqldGroup.Add(
        "waits-for-room", "The disk has room again, and `mysqld` is restarted", "Wait");
    public static readonly ReasonCode DiskLow = MysqldGroup.Add(
        "disk-low", "Less than a twentieth of the disk is free (at most 8 GiB)", "Enlarge the disk now",
        "operation/recovery.md#a-disk-is-full");
    public static readonly ReasonCode TurnedAway = MysqldGroup.Add(
        "turned-away", "The agent could not log in to its own `mysqld`",
        "The message has MySQL's error. Somebody may have changed the account `mysqlha_agent`");
    public static readonly ReasonCode NoAccess = MysqldGroup.AddLikeLast("no-access");
    public static readonly ReasonCode Unreachable = MysqldGroup.AddLikeLast("unreachable");
    public static readonly ReasonCode Unknown = MysqldGroup.AddLikeLast("unknown");
    public static readonly ReasonCode EffectFailed = MysqldGroup.Add(
        "effect-failed", "A step on `mysqld` failed and is repeated", "Nothing, unless it persists");
    public static readonly ReasonCode EffectBroke = MysqldGroup.AddLikeLast("effect-broke");
    public static readonly ReasonCode Killed = MysqldGroup.AddLikeLast("killed");
    public static readonly ReasonCode EngineReplaced = MysqldGroup.Add(
        "engine-replaced", "A statement asked for a table of another engine, and the table was created with InnoDB",
        "Nothing. If the application needs the other engine, it cannot use this cluster");
    public static readonly ReasonCode EngineRefused = MysqldGroup.Add(
        "engine-refused",
        "A statement created a table of an engine such as MERGE, BLACKHOLE or FEDERATED, and the leader removed or renamed it",
        "Use InnoDB, or a view with `UNION ALL` in place of MERGE. Drop a renamed table");
    public static readonly ReasonCode EventOff = MysqldGroup.Add(
        "event-off", "A scheduled event stays disabled, because it was defined with `DISABLE ON REPLICA`, or its schedule is over",
        "Run `ALTER EVENT … ENABLE` for each one that you need");

    private static readonly ReasonGroup IdentityGroup = new("Identity, files and hooks");

    public static readonly ReasonCode NoMemory = IdentityGroup.Add(
        "no-memory", "The agent cannot write its state to disk, so it ends `mysqld` and itself",
        "Read its log, and check the disk below `data/state`");
    public static readonly ReasonCode Unsuitable = IdentityGroup.Add(
        "unsuitable", "The hook `suitability` says no, or failed", "Its last line is in the message and in the agent's log");
    public static readonly ReasonCode SessionProxy = IdentityGroup.Add(
        "session-proxy", "The session proxy has failed, usually because its port is taken; or it does not greet clients",
        "Read `proxy.log`. Free the port, or set `proxy.sessions`. Kill a proxy that hangs");
    public static readonly ReasonCode JobFails = IdentityGroup.Add(
        "job-fails", "A background job of the agent has failed three times in a row, and for 30 s. The text names its work and the cause",
        "Remove the cause that the text names. The job goes on trying, and the problem ends with its next success");
    public static readonly ReasonCode StatementSuspected = IdentityGroup.Add(
        "statement-suspected", "A statement on port 6450 had run for long when its leader died, or has met two deaths. It may be the cause",
        "Read the end of that node's `mysqld.log`. Try the statement on a copy before it runs again");
    public static readonly ReasonCode ApiAccess = IdentityGroup.Add(
        "api-access", "The API's tokens or certificate cannot be used. The previous ones stay in force",
        "Correct the file that the message names");
    public static readonly ReasonCode Unverifiable = IdentityGroup.Add(
        "unverifiable", "The server's own certificate has expired or lacks its root, so replication and clones from it do not verify it",
        "Renew it, or add its root to the file `ssl_ca`", "applications/clients.md");
    public static readonly ReasonCode RingKey = IdentityGroup.Add(
        "ring-key", "The key file is damaged, missing or readable by others. The previous keys stay in force",
        "Correct it before the agent is restarted", "operation/ring-key.md");
    public static readonly ReasonCode Removed = IdentityGroup.Add(
        "removed", "It was removed from the cluster. Its `mysqld` stays down, and its data is kept",
        "Stop the agent. With an empty `data` it can join again");
    public static readonly ReasonCode DiskWentBack = IdentityGroup.Add(
        "disk-went-back",
        "Its disk was set back to an older copy, such as a snapshot. It has forgotten votes, promises and acknowledged commits, so "
        + "none of them counts, and its `mysqld` stays down",
        "Stop its agent, empty `data` completely, including `state/node-id`, and start it: it joins as a new node");
    public static readonly ReasonCode OlderAgent = IdentityGroup.Add(
        "older-agent", "Its agent is older than 0.6.0. It may not join, and as a member neither its votes nor its promises count",
        "Stop all agents, install the new version on every node, and start them all", "operation/upgrade-agent.md#from-050-and-older");
    public static readonly ReasonCode Twins = IdentityGroup.Add(
        "twins",
        "Two agents have used the same id for at least five seconds: a node's disk was copied to another machine. Neither votes nor "
        + "promises count meanwhile",
        "Stop the copy and empty its `data` completely. If both nodes report it, do so with both, one after the other");
    public static readonly ReasonCode Stranger = IdentityGroup.Add(
        "stranger", "It is in the ring, but not a member", "It joins by itself, unless another reason says why not");

    private static readonly ReasonGroup JoiningGroup = new("Creating and joining a cluster");

    public static readonly ReasonCode Founding = JoiningGroup.Add(
        "founding", "Nodes are agreeing to create a cluster. The message names the node that they wait for",
        "Start that node; check port 9638");
    public static readonly ReasonCode WaitingForFounder = JoiningGroup.AddLikeLast("waiting-for-founder");
    public static readonly ReasonCode WaitingForMysqld = JoiningGroup.Add(
        "waiting-for-mysqld", "Not all servers of the first members run yet", "Wait, or read `mysqld.log` of the missing ones");
    public static readonly ReasonCode WaitingForAdoption = JoiningGroup.Add(
        "waiting-for-adoption", "The data of one node is to be taken over, and that node is not ready", "The message has the reason");
    public static readonly ReasonCode LogReplayed = JoiningGroup.Add(
        "log-replayed", "The node ran with one flush, and restored its last commits from the binary log",
        "Nothing, if the machine lost its power or the agent was killed");
    public static readonly ReasonCode AdoptNote = JoiningGroup.Add(
        "adopt-note", "Something in the data that is taken over will not work as before", "The message names it, and the remedy");
    public static readonly ReasonCode AdoptRefused = JoiningGroup.Add(
        "adopt-refused", "The data cannot be taken over. Nothing of it is lost", "The message has every reason");
    public static readonly ReasonCode DataDiffers = JoiningGroup.Add(
        "data-differs", "More than one of the first nodes has data", "Empty `data/mysql` of all but one");
    public static readonly ReasonCode ForeignData = JoiningGroup.Add(
        "foreign-data", "A node has data that no agent of this cluster created",
        "A node can join with an empty `data`. To use your own data, create a *new* cluster with `--adopt`");
    public static readonly ReasonCode Joining = JoiningGroup.Add("joining", "A node joins", "Wait");
    public static readonly ReasonCode TwoClusters = JoiningGroup.Add(
        "two-clusters", "Its ring contains two clusters of this group, so a new node joins neither",
        "Correct `peers` or `group` of one of them, or give it its own ring key");
    public static readonly ReasonCode OtherCluster = JoiningGroup.Add(
        "other-cluster", "A node of another cluster is in this ring", "Correct its `peers`, `group` or ring key");
    public static readonly ReasonCode VoteWithoutRecord = JoiningGroup.Add(
        "vote-without-record", "A member votes, but has lost its record of the cluster, and with it its votes and promises",
        "Remove it, empty its `data`, and let it join again");
    public static readonly ReasonCode DataWithoutRecord = JoiningGroup.Add(
        "data-without-record", "A member has data, but has lost its record of the cluster",
        "Remove it, empty its `data`, and let it join again");

    private static readonly ReasonGroup VotesGroup = new("Adding members and votes");

    public static readonly ReasonCode WaitsToBeAdded = VotesGroup.Add(
        "waits-to-be-added", "The agent has no peers and does not create a cluster alone",
        "Run `mysqlha add` with its address on a node of the cluster");
    public static readonly ReasonCode Added = VotesGroup.Add(
        "added", "The node is a member and is getting its data", "Wait; `mysqlha add` waits by itself");
    public static readonly ReasonCode AlreadyMember = VotesGroup.Add(
        "already-member", "The address belongs to a member", "`mysqlha add N --voter` or `--follower` changes whether it votes");
    public static readonly ReasonCode VoteWished = VotesGroup.Add(
        "vote-wished", "The request is stored", "Wait: it is carried out as soon as that is safe");
    public static readonly ReasonCode NoRoom = VotesGroup.Add(
        "no-room", "All votes except the leader's are reserved for other requested voters",
        "Make one of these a follower, or run `mysqlha voters 5`");
    public static readonly ReasonCode NoSubstitute = VotesGroup.Add(
        "no-substitute", "No other member is ready to vote in its place", "Add a node first, or reduce the number of voters");
    public static readonly ReasonCode NoMajority = VotesGroup.Add(
        "no-majority", "Without this member too few voters would be up", "Bring the others back first");
    public static readonly ReasonCode CanRemove = VotesGroup.Add(
        "can-remove", "Dry run: the member can be removed", "Repeat without `--dry-run`");
    public static readonly ReasonCode OtherGroup = VotesGroup.Add(
        "other-group", "The node belongs to another service group", "Ask a node of that group; the answer names one");
    public static readonly ReasonCode Standalone = VotesGroup.Add(
        "standalone", "This is a single node: there is no other node to switch or fail over to", "Set `topology: leader` and add two nodes",
        "operation/members.md");
    public static readonly ReasonCode LossOfAll = VotesGroup.Add(
        "loss-of-all", "What the loss of a single node would cost", "Take backups, or add nodes");
}
