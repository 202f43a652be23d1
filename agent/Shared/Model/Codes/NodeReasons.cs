namespace MySqlHa.Model;

/// <summary>The reason codes about a node's processes and its membership.</summary>
internal static class NodeReasons
{
    public static ReasonGroup Mysqld { get; } = new("Starting and stopping mysqld",
    [
        new(["starting"], "The agent is starting", "Wait"),
        new(["initialise"], "The data directory is being created", "Wait"),
        new(["mysqld-not-running"], "`mysqld` is in the state that the message names",
            "Read `mysqld.log` below its `data`"),
        new(["held-down"],
            "`mysqld` died soon after its start. The next start is delayed by up to 30 s",
            "Read `mysqld.log` below its `data`"),
        new(["mysqld-hangs", "hangs"],
            "`mysqld` answers nothing and accepts no connection, so it is "
            + "killed; or it did not answer a statement",
            "Check disk and load of that machine"),
        new(["waiting-for-successor"],
            "Its `mysqld` starts when the successor of the epoch that it led is known",
            "Wait: at most two leases"),
        new(["log-unread"],
            "The binary log of a crashed leader cannot be read. Its "
            + "`mysqld` is started to find out what it has",
            "Wait"),
        new(["waits-for-room"], "The disk has room again, and `mysqld` is restarted", "Wait"),
        new(["disk-low"], "Less than a twentieth of the disk is free (at most 8 GiB)",
            "Enlarge the disk now", "operation/recovery.md#a-disk-is-full"),
        new(["turned-away", "no-access", "unreachable", "unknown"],
            "The agent could not log in to its own `mysqld`",
            "The message has MySQL's error. Somebody may have changed the account `mysqlha_agent`"),
        new(["effect-failed", "effect-broke", "killed"], "A step on `mysqld` failed and is repeated",
            "Nothing, unless it persists"),
        new(["engine-replaced"],
            "A statement asked for a table of another engine, and the table was created with InnoDB",
            "Nothing. If the application needs the other engine, it cannot use this cluster"),
    ]);

    public static ReasonGroup Identity { get; } = new("Identity, files and hooks",
    [
        new(["no-memory"], "The agent cannot write its state to disk, so it ends `mysqld` and itself",
            "Read its log, and check the disk below `data/state`"),
        new(["unsuitable"], "The hook `suitability` says no, or failed",
            "Its last line is in the message and in the agent's log"),
        new(["session-proxy"],
            "The session proxy has failed, usually because its port is "
            + "taken; or it does not greet clients",
            "Read `proxy.log`. Free the port, or set `proxy.sessions`. Kill a proxy that hangs"),
        new(["statement-suspected"],
            "A statement on port 6450 had run for long when its leader died, or has met two deaths. It may be the cause",
            "Read the end of that node's `mysqld.log`. Try the statement on a copy before it runs again"),
        new(["api-access"],
            "The API's tokens or certificate cannot be used. The previous ones stay in force",
            "Correct the file that the message names"),
        new(["ring-key"],
            "The key file is damaged, missing or readable by others. The previous keys stay in force",
            "Correct it before the agent is restarted", "operation/ring-key.md"),
        new(["removed"],
            "It was removed from the cluster. Its `mysqld` stays down, and its data is kept",
            "Stop the agent. With an empty `data` it can join again"),
        new(["disk-went-back"],
            "Its disk was set back to an older copy, such as a snapshot. It has "
            + "forgotten votes, promises and acknowledged commits, so none of them "
            + "counts, and its `mysqld` stays down",
            "Stop its agent, empty `data` completely, including "
            + "`state/node-id`, and start it: it joins as a new node"),
        new(["twins"],
            "Two agents have used the same id for at least five seconds: a node's disk was copied "
            + "to another machine. Neither votes nor promises count meanwhile",
            "Stop the copy and empty its `data` completely. If both nodes "
            + "report it, do so with both, one after the other"),
        new(["stranger"], "It is in the ring, but not a member",
            "It joins by itself, unless another reason says why not"),
    ]);

    public static ReasonGroup Joining { get; } = new("Creating and joining a cluster",
    [
        new(["founding", "waiting-for-founder"],
            "Nodes are agreeing to create a cluster. The message names the node that they wait for",
            "Start that node; check port 9638"),
        new(["waiting-for-mysqld"], "Not all servers of the first members run yet",
            "Wait, or read `mysqld.log` of the missing ones"),
        new(["waiting-for-adoption"],
            "The data of one node is to be taken over, and that node is not ready",
            "The message has the reason"),
        new(["log-replayed"], "The node ran with one flush, and restored its last commits from the binary log",
            "Nothing, if the machine lost its power or the agent was killed"),
        new(["adopt-note"], "Something in the data that is taken over will not work as before",
            "The message names it, and the remedy"),
        new(["adopt-refused"], "The data cannot be taken over. Nothing of it is lost",
            "The message has every reason"),
        new(["data-differs"], "More than one of the first nodes has data",
            "Empty `data/mysql` of all but one"),
        new(["foreign-data"], "A node has data that no agent of this cluster created",
            "A node can join with an empty `data`. To use your own data, "
            + "create a *new* cluster with `--adopt`"),
        new(["joining"], "A node joins", "Wait"),
        new(["two-clusters"],
            "Its ring contains two clusters of this group, so a new node joins neither",
            "Correct `peers` or `group` of one of them, or give it its own ring key"),
        new(["other-cluster"], "A node of another cluster is in this ring",
            "Correct its `peers`, `group` or ring key"),
        new(["vote-without-record"],
            "A member votes, but has lost its record of the cluster, and with it its votes and promises",
            "Remove it, empty its `data`, and let it join again"),
        new(["data-without-record"], "A member has data, but has lost its record of the cluster",
            "Remove it, empty its `data`, and let it join again"),
    ]);

    public static ReasonGroup Votes { get; } = new("Adding members and votes",
    [
        new(["waits-to-be-added"], "The agent has no peers and does not create a cluster alone",
            "Run `mysqlha add` with its address on a node of the cluster"),
        new(["added"], "The node is a member and is getting its data",
            "Wait; `mysqlha add` waits by itself"),
        new(["already-member"], "The address belongs to a member",
            "`mysqlha add N --voter` or `--follower` changes whether it votes"),
        new(["vote-wished"], "The request is stored", "Wait: it is carried out as soon as that is safe"),
        new(["no-room"], "All votes except the leader's are reserved for other requested voters",
            "Make one of these a follower, or run `mysqlha voters 5`"),
        new(["no-substitute"], "No other member is ready to vote in its place",
            "Add a node first, or reduce the number of voters"),
        new(["no-majority"], "Without this member too few voters would be up",
            "Bring the others back first"),
        new(["can-remove"], "Dry run: the member can be removed", "Repeat without `--dry-run`"),
        new(["other-group"], "The node belongs to another service group",
            "Ask a node of that group; the answer names one"),
        new(["standalone"], "This is a single node: there is no other node to switch or fail over to",
            "Set `topology: leader` and add two nodes", "operation/members.md"),
        new(["loss-of-all"], "What the loss of a single node would cost", "Take backups, or add nodes"),
    ]);
}
