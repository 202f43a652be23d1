namespace MySqlHa.Configuration;

/// <summary>The keys of agent.yaml. The reader accepts only these, and the reference lists them.</summary>
internal static class ConfigurationKeys
{
    public const string Required = "required";

    public static IReadOnlyList<ConfigurationKey> All { get; } =
    [
        new("group", "`default`",
            "Second half of the service group name, `mysql.production`. The same on every node"),
        new("topology", "`leader`", "A node in a cluster, or a single node without peers",
            "operation/members.md"),
        new("name", "the host name", "Name for people. A node is identified by its id"),
        new("listen", Required, "Address on which the node listens and at which the others reach it"),
        new("http-listen", "`listen`'s", "Address of the API"),
        new("api", "as below", "Access to the API and its certificate", "reference/api.md"),
        new("api.tokens", "none", "Tokens in addition to the ring's own"),
        new("api.read", "`open`", "`token`: even the census needs a token"),
        new("api.tls", "`offered`",
            "`required`: without TLS only load balancers' health checks are answered"),
        new("api.certificate", "the ring's", "With `api.key`: your own certificate"),
        new("api.key", "the ring's", "With `api.certificate`"),
        new("api.without-token", "`census`",
            "Callers without a token get only the census and the health checks, without details. "
            + "`all`: they may read everything",
            "operation/security.md#callers-without-a-token"),
        new("ports", "as below", "Three different ports"),
        new("ports.ring", "`9638`", "tcp and udp, between the nodes"),
        new("ports.http", "`9631`", "API, web page, metrics"),
        new("ports.mysql", "`3306`", "`mysqld`"),
        new("proxy", "`true`", "Ports for clients; `false`: no proxy"),
        new("proxy.listen", "`listen`'s", "Address on which clients connect"),
        new("proxy.read-write", "`6446`", "Forwards to the leader"),
        new("proxy.read-only", "`6447`", "Forwards to a follower"),
        new("proxy.binlog", "`6451`",
            "Forwards readers of the binary log to a follower, and never to the leader; `false`: none",
            "applications/binlog.md"),
        new("proxy.max-connections", "`10000`",
            "Largest number of clients on 6446, 6447 and 6451 together, and again on 6450"),
        new("proxy.threads", "as many as cores, at most 4", "Threads that forward clients' data"),
        new("proxy.max-lag", "`10s`", "A follower with a higher lag gets no new readers"),
        new("proxy.close-lag", "three times `proxy.max-lag`, at least `30s`",
            "Readers of a follower that is further behind are disconnected, after their statement or snapshot"),
        new("proxy.sessions", "`6450`",
            "The port for applications, served by the session proxy; `false`: none",
            "applications/proxy.md"),
        new("proxy.wait", "`30s`", "How long a command on that port waits for a leader"),
        new("proxy.lost-lock", "`job`",
            "What a lost `GET_LOCK` closes on that port. `session`: only its holder, so the job's other sessions go on without the lock",
            "applications/proxy.md#named-locks"),
        new("data", Required, "Everything that the node writes. The path has at most 200 bytes",
            "reference/files.md"),
        new("peers", "none: the node waits to be added",
            "Nodes to contact first; they report the others", "operation/members.md"),
        new("ring-key", Required, "The same key on every node, mode 0600, not below `data/mysql`"),
        new("voters", "`3`",
            "Number of nodes that create the cluster, the same on every node. "
            + "Later it is changed with `mysqlha voters`"),
        new("timing", "`lan`", "How soon a lost leader is replaced. The same on every node"),
        new("timing.lease", Required, "Instead of a preset; all other times are derived from it"),
        new("timing.clock-drift", "`0.01`", "Largest difference in speed between two clocks"),
        new("mysqld", "the one in `PATH`", "The server program"),
        new("memory", "`auto` for new nodes", "How much memory `mysqld` may use",
            "operation/mysqld-settings.md#defaults-by-memory"),
        new("adopt", "`false`", "Create a cluster with the data that is already there",
            "start/own-data.md"),
        new("durability", "`commit`", "`power`: a follower syncs its relay log before it acknowledges"),
        new("one-flush", "`false`",
            "A commit waits only for the binary log, whose end is replayed after a power loss",
            "operation/one-flush.md"),
        new("flow-control", "`5s`",
            "The leader slows its commits down while every follower "
            + "lags by more than this; `false`: never"),
        new("guard", "`agent`", "Who runs the guard: the agent itself, or a service"),
        new("settings", "none", "More settings for `mysqld`",
            "reference/configuration.md#settings-of-mysqld"),
        new("client-user", "`app`",
            "Account that is created for applications; its password is in `client.cnf`"),
        new("client-names", "none",
            "Additional names in the servers' certificates, such as a load balancer's",
            "applications/clients.md#verifying-the-servers"),
        new("reader-patience", "`30s`",
            "How long a client's session may block replication on this follower before it is "
            + "ended. If the node is to become leader, it is ended at once"),
        new("log-level", "`info`", "Lowest level that is logged"),
        new("check-percent", "1, and up to 50 for a pass that takes over 12 hours",
            "The share of the time for which the background checks of rows "
            + "and of pages may each work; 0: they are off",
            "operation/verification.md#what-runs-by-itself"),
        new("warm-percent", "`20`",
            "The share of the time for which a follower may read the leader's working set; 0: never",
            "operation/queries.md#the-cache-after-a-restart-or-a-new-leader"),
        new("maintenance-window", "none", "When the cluster reboots this machine if updates need that",
            "operation/reboots.md#the-maintenance-window"),
        new("tags", "none", "Preferences for this node", "operation/switchover.md#choose-who-may-lead"),
        new("tags.nofailover", "`false`", "Leads only if no other node can"),
        new("tags.priority", "`100`", "If several nodes can lead, the one with the highest value does"),
        new("tags.nosync", "`false`", "Its acknowledgements do not complete commits"),
        new("tags.clonefrom", "`false`", "Preferred source of clones"),
        new("tags.noload", "`false`", "Gets no readers"),
        new("hooks", "none", "Executables that run on events", "operation/hooks.md"),
        new("hooks.directory", Required, "Directory of the executables"),
        new("hooks.timeout", "`30s`", "A hook that runs longer is killed"),
        new("hooks.suitability-every", "`5s`", "Interval between runs of the hook `suitability`"),
        new("webhooks", "none", "Events over HTTP", "operation/monitoring.md#webhooks"),
        new("webhooks[].url", Required, "Address of the receiver"),
        new("webhooks[].events", Required, "Which events are sent; `'*'`: all", "reference/events.md"),
        new("webhooks[].secret-file", "none", "Messages are signed with its content"),
        new("telemetry", "the `OTEL_…` variables", "Traces", "operation/monitoring.md#traces"),
        new("telemetry.otlp", Required, "Address of the collector"),
        new("telemetry.protocol", "`http/protobuf`", "With `grpc` no path is added to the address"),
        new("telemetry.headers", "none", "Sent with each request; never shown"),
        new("backup", "none: no backups", "Backups of the cluster. The same on every node"),
        new("backup.to", Required,
            "Where they are kept. A folder must be the same one on every node, such as a network disk"),
        new("backup.key", Required, "Mode 0600. Keep a copy outside of the cluster",
            "reference/configuration.md#keys-of-backups"),
        new("backup.every", "`1d`", "Interval between base copies"),
        new("backup.keep", "`7d`", "Every moment of this time can be restored"),
        new("backup.endpoint", "AWS", "Another service with the protocol of S3"),
        new("backup.region", "the same as for the AWS tools; `us-east-1` with an endpoint",
            "Region of the bucket"),
        new("backup.credentials", "as AWS' tools find them; the instance's role last",
            "Credentials for the bucket. The file is read again when they are refused"),
        new("backup.rate", "none on request; else 20, or enough for a copy in a third of `backup.every`",
            "Limit for base copies, whose data is read twice at this rate, "
            + "and for a restore test"),
        new("backup.keep-weekly", "`0`", "The first base copy of so many past weeks stays too",
            "operation/backups.md#retention"),
        new("backup.keep-monthly", "`0`", "The first base copy of so many past months stays too"),
        new("backup.scratch", "the directory `data`",
            "Base copies and restore tests work there. It may differ between nodes",
            "operation/backups.md#disk-and-memory"),
        new("audit", "`false`",
            "Record logins and changes of definitions and accounts in the backups' place. The same on every node",
            "operation/audit.md"),
        new("audit.tables", "none", "Each statement that names one of these tables is recorded too"),
        new("audit.keep", "`400d`", "How long new records stay"),
        new("standby-of", "none",
            "Create the cluster as a standby of the one whose backups are in `backup.to`; `auto`: the only "
            + "primary there. The same on every node. It may stay after a promotion",
            "operation/standby.md"),
    ];

    /// <summary>The names of the keys in a mapping, such as <c>ports</c>; empty: the top level.</summary>
    public static string[] In(string parent) =>
        [.. All.Where(key => key.Parent == parent).Select(key => key.Name)];
}

/// <param name="Path">Like <c>group</c>, <c>ports.ring</c> or <c>webhooks[].url</c>.</param>
/// <param name="Default">Words, or a value in backticks, which a test compares with the reader's.</param>
/// <param name="Page">The page with the details, relative to docs/.</param>
internal sealed record ConfigurationKey(string Path, string Default, string Meaning, string? Page = null)
{
    public string Parent => Path[..Math.Max(Path.LastIndexOf('.'), 0)];

    public string Name => Path[(Path.LastIndexOf('.') + 1)..];
}
