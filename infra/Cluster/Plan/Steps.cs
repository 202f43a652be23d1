using System.Globalization;

namespace MySqlHa.Infra.Plan;

/// <summary>
/// The scripts that run on the machines, as input for <see cref="Shell.Runner"/> unless noted. Each can be rerun at any time.
/// </summary>
internal static class Steps
{
    /// <summary>The first step on a machine. It makes an ssh host key that never leaves the machine, and prints the public key.</summary>
    public static string NewHostKey(ClusterPlan plan, PlannedNode node) => Shell.Step("host-key", [.. Common(plan, node)]);

    /// <summary>
    /// Checks that the machine is reachable and suitable. If it belongs to a running cluster, waits until it has rejoined. Only then is the
    /// next machine modified.
    /// </summary>
    public static string Reach(ClusterPlan plan, PlannedNode node) => Shell.Step(
        "reach",
        [
            .. Common(plan, node),
            ("KERNEL", plan.Settings.Architecture.Kernel),
            ("ARCHITECTURE", plan.Settings.Architecture.Name),
            ("ROOT_GB", Number(plan.Settings.RootGb)),
            ("DATA", Paths.Data),
        ]);

    /// <summary>Creates the user and folders, mounts and grows the data volume's file system, and installs MySQL.</summary>
    /// <param name="volume">Id of the data volume.</param>
    public static string Prepare(ClusterPlan plan, PlannedNode node, string volume) =>
        Shell.Step(
            ["mysql", "programs", "prepare"],
            [.. Common(plan, node), .. Mysql(plan), ("VOLUME", volume), ("GB", Number(plan.Settings.DataGb))]);

    /// <summary>Mounts the scratch volume and grows its file system to fill it.</summary>
    /// <param name="volume">The volume's id; empty to unmount.</param>
    public static string Scratch(ClusterPlan plan, PlannedNode node, string volume) => Shell.Step(
        "scratch",
        [.. Common(plan, node), ("SCRATCH", Paths.Scratch), ("VOLUME", volume), ("GB", Number(plan.Settings.Backup?.ScratchGb ?? 0))]);

    /// <summary>Installs or removes the timer of <see cref="Settings.Monitoring"/>.</summary>
    /// <param name="file">The result of <see cref="WatchedMachine.File"/>.</param>
    internal static string WatchTimer(ClusterPlan plan, PlannedNode node, string file) => Shell.Step(
        "watch-timer",
        [
            .. Common(plan, node), ("WATCH", file), ("ALARMS", plan.Settings.Monitoring?.AlarmsTo is null ? "" : "yes"),
            ("TOOL", Paths.Tool),
        ]);

    /// <summary>A hash of all scripts that run on a node for a release, excluding the volume id.</summary>
    public static string Fingerprint(ClusterPlan plan, PlannedNode node, Release release) => Release.Hash(
        Prepare(plan, node, ""),
        Stage(plan, node, release),
        ActivateOnFollower(plan, node, release),
        ActivateOnLeader(plan, node, release));

    /// <summary>Unpacks the agent and writes a release next to the running one, without affecting it.</summary>
    public static string Stage(ClusterPlan plan, PlannedNode node, Release release) => Shell.Step(
        "stage",
        [
            .. Common(plan, node),
            ("RELEASE", release.Id),
            ("MYSQLD", release.MysqldId),
            ("VERSION", release.Version),
            ("ARCHIVE", Paths.Upload(release.Version)),
            ("RESOURCE", plan.Resource($"{node.Name}-agent")),
            ("INTERRUPTS", plan.Settings.AcceptsInterruption ? "yes" : ""),
            ("AGENT_YAML", release.AgentYaml),
            ("SECRET", plan.Settings.AgentYamlIsSecret ? "yes" : ""),
            ("AGENT_UNIT", release.AgentUnit),
            ("GUARD_UNIT", release.GuardUnit),
            ("FENCE_UNIT", release.FenceUnit),
            ("FENCE", Units.FenceScript),
            ("HAND_OVER", Units.HandOverScript),
        ]);

    /// <summary>A command. Prints a new ring key.</summary>
    public static string NewRingKey(ClusterPlan plan, string version) =>
        $"{Paths.Version(version)}/mysqlha ring new --name {plan.Settings.Group}";

    /// <summary>
    /// A command. Prints a member's current ring key, which may have been rotated. A machine that is not yet a node prints the key from
    /// standard input.
    /// </summary>
    public static string CurrentRingKey() => Shell.Command("current-ring-key");

    /// <summary>A command. Takes the ring's key from standard input, for a machine that has none yet.</summary>
    public static string PutRingKey(PlannedNode node) => Shell.Command("ring-key", ("NODE", node.Name), ("ADDRESS", node.PrivateIp));

    /// <summary>A command. Prints a new backup key.</summary>
    public static string NewBackupKey(string version) => $"{Paths.Version(version)}/mysqlha backup key new";

    /// <summary>A command. Prints a node's current backup keys or, if it has none, those from standard input.</summary>
    public static string CurrentBackupKey() => Shell.Command("current-backup-key");

    /// <summary>A command. Takes the backup keys from standard input, for a machine that has none yet.</summary>
    public static string PutBackupKey(PlannedNode node) => Shell.Command("backup-key", ("NODE", node.Name), ("ADDRESS", node.PrivateIp));

    /// <summary>A command. Takes the stack's copy of the backup keys from standard input, and lists their ids for the agent.</summary>
    public static string ListSavedBackupKeys(PlannedNode node) =>
        Shell.Command("saved-backup-keys", ("NODE", node.Name), ("ADDRESS", node.PrivateIp));

    /// <summary>Restores backups into a cluster that has no data yet. The script is secret.</summary>
    public static string Restore(ClusterPlan plan, PlannedNode node, string version, Restore restore)
    {
        // Restore from the same storage service that the cluster's own backups use.
        var service = plan.Settings.Backup?.Service ?? new Dictionary<string, string>();
        return Shell.Step(
            "restore",
            [
                .. Common(plan, node),
                ("DATA", Paths.Data),
                ("VERSION", version),
                ("REGION", service.GetValueOrDefault("region", plan.Settings.Region)),
                ("ENDPOINT", service.GetValueOrDefault("endpoint", "")),
                ("CREDENTIALS", service.GetValueOrDefault("credentials", "")),
                ("FROM", restore.From),
                ("TO", restore.To),
                ("ZONE", plan.Settings.MysqlSettings.GetValueOrDefault("system_time_zone", "")),
                ("XA", restore.PreparedXa ?? ""),
                ("STORED_AT", restore.AsStoredAt ?? ""),
                ("KEY", restore.Key),
            ]);
    }

    /// <summary>Runs on the first node. Starts the link, unless the cluster has one or has tables. The script is secret.</summary>
    internal static string Link(ClusterPlan plan, Link link) => Shell.Step(
        "link",
        [
            .. Common(plan, plan.Nodes[0]), ("AGENT", $"{Paths.Current}/mysqlha"), ("FROM", link.From), ("PASSWORD", link.Password),
            ("CA", link.Ca),
        ]);

    /// <summary>Which names a server's certificate is valid for, besides those that the agents know of each other.</summary>
    /// <param name="names">Public addresses, and the load balancer's name.</param>
    public static string ClientNames(ClusterPlan plan, PlannedNode node, IEnumerable<string> names) =>
        Shell.Step("client-names", [.. Common(plan, node), ("NAMES", string.Join('\n', names))]);

    /// <summary>Writes the tokens of the API. A running agent accepts new tokens at once.</summary>
    public static string Tokens(ClusterPlan plan, PlannedNode node, string pageToken) =>
        Shell.Step("tokens", [.. Common(plan, node), ("TOKENS", plan.Settings.Tokens + PageToken.Line(pageToken))]);

    /// <summary>Stops the node if its agent is older than <see cref="Release.OldestAgent"/>.</summary>
    public static string StopOlder(ClusterPlan plan, PlannedNode node) => Shell.Step("stop-older", [.. Common(plan, node)]);

    /// <summary>First round: the release is activated here unless this node leads.</summary>
    public static string ActivateOnFollower(ClusterPlan plan, PlannedNode node, Release release) => Rollout(plan, node, release, "first");

    /// <summary>Second round: activates the release if necessary, with a switchover, and waits for the node.</summary>
    public static string ActivateOnLeader(ClusterPlan plan, PlannedNode node, Release release) => Rollout(plan, node, release, "last");

    /// <summary>
    /// Runs on the first node. Removes unplanned members before their machines are deleted, and sets the number of voters.
    /// </summary>
    public static string Members(ClusterPlan plan, string version) => Shell.Step(
        "members",
        [
            .. Common(plan, plan.Nodes[0]),
            ("VERSION", version),
            ("VOTERS", Number(plan.Voters)),
            ("NAMES", string.Join(' ', plan.Nodes.Select(n => n.Name))),
        ]);

    /// <summary>Runs <c>mysqlha upgrade</c> unless the node runs the wanted MySQL, and then installs that version's package.</summary>
    internal static string Upgrade(ClusterPlan plan, PlannedNode node) =>
        Shell.Step(["mysql", "programs", "upgrade"], [.. Common(plan, node), .. Mysql(plan)]);

    /// <summary>Prints a warning if a node runs another MySQL than planned, or if a newer one is available.</summary>
    /// <param name="image">
    /// The image for new machines. Ubuntu publishes one every few weeks and for urgent fixes; each new image reruns the check.
    /// </param>
    public static string Newer(ClusterPlan plan, string image) =>
        Shell.Step(["mysql", "newer"], [.. Common(plan, plan.Nodes[0]), .. Mysql(plan), ("IMAGE", image)]);

    /// <summary>Prints the password of the account for people and applications.</summary>
    public static string ReadPassword(ClusterPlan plan)
    {
        (string Name, string Value)[] standby = plan.Settings.Standby is null ? [] : [("STANDBY", "yes")];
        return Shell.Step("password", [.. Common(plan, plan.Nodes[0]), ("DATA", Paths.Data), .. standby]);
    }

    private static string Rollout(ClusterPlan plan, PlannedNode node, Release release, string round) => Shell.Step(
        ["mysql", "programs", "rollout"],
        [
            .. Common(plan, node),
            .. Mysql(plan),
            ("RELEASE", release.Id),
            ("MYSQLD", release.MysqldId),
            ("VERSION", release.Version),
            ("ROUND", round),
        ]);

    private static IEnumerable<(string Name, string Value)> Common(ClusterPlan plan, PlannedNode node) =>
    [
        ("NODE", node.Name),
        ("ADDRESS", node.PrivateIp),
        ("SEEDS", string.Join(' ', plan.SeedsOf(node).Select(s => s.PrivateIp))),
        ("WAIT", Number(plan.Settings.WaitSeconds)),
        ("OLDEST", Release.OldestAgent.ToString()),
    ];

    private static IEnumerable<(string Name, string Value)> Mysql(ClusterPlan plan) =>
        [("DATA", Paths.Data), ("MYSQL", plan.Settings.MysqlVersion ?? "")];

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
