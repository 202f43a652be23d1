namespace MySqlHa.Infra.Plan;

/// <summary>
/// Every key of the stack, with its type, default and meaning. <see cref="SettingsReader"/> reads the values. The component's arguments and
/// docs/reference/stack.md are generated from this table: after a change, run
/// <c>UPDATE_APPROVED=1 ./test GeneratedCodeTests GeneratedPageTests</c>.
/// </summary>
internal static class StackKeys
{
    /// <summary>The maximum size of a gp3 volume, in GiB.</summary>
    public const int LargestVolumeGb = 16384;

    private const string Later = SettingsReader.Placeholder;
    private const string UnknownGroups = """["sg-00000000"]""";
    private const string UnknownLogin = $"user@{Later}.invalid";
    private const string UnknownPublicKey = "ssh-ed25519 AAAA";
    private const string UnknownPrivateKey = "-----BEGIN PRIVATE KEY-----";

    private static readonly KeyGroup Cluster = new("The cluster");
    private static readonly KeyGroup Machines = new("Machines and volumes");
    private static readonly KeyGroup Networking = new("Network");
    private static readonly KeyGroup Access = new("Access");
    private static readonly KeyGroup Backups = new("Backups");
    private static readonly KeyGroup FirstData = new("The first data");
    private static readonly KeyGroup Operation = new("Operation");

    public static IReadOnlyList<KeyGroup> Groups { get; } = [Cluster, Machines, Networking, Access, Backups, FirstData, Operation];

    public static IEnumerable<StackKey> All => Groups.SelectMany(group => group.Keys);

    public static IReadOnlyList<string> Names => [.. All.Select(key => key.Name)];

    public static TextKey Group { get; } = Cluster.Add(new TextKey(
        "group", "production",
        "The second half of the service group `mysql.production`, as in Habitat. Lower-case letters, digits and `-`. It cannot change"
        + " later.")
    { DefaultRule = "`production`; for a component, its name if that is a valid group" });

    public static NumberKey Nodes { get; } = Cluster.Add(new NumberKey(
        "nodes", 1, 9, 3,
        "The number of machines. The number of voters is the largest of 3, 5 and 7 that fits. One node is for development, and has no"
        + " failover. The number can change at any time, but a cluster cannot shrink to 1.")
    { RangeRule = "1, or 3 to 9" });

    public static ListKey Zones { get; } = Cluster.Add(new ListKey(
        "zones", [],
        "At least three different availability zones, or one for a single node. A majority then survives the loss of any zone. A new"
        + " node goes to the zone with the fewest nodes; a node that has data never moves.")
    { DefaultRule = "the region's first three that offer the instance type" });

    public static WordKey Timing { get; } = Cluster.Add(new WordKey(
        "timing", ["fast", "lan", "balanced", "wan"], "lan",
        "How soon an unresponsive leader is replaced: fast (0.5 s), lan (1 s), balanced (3 s), wan (10 s)."));

    public static WordKey Durability { get; } = Cluster.Add(new WordKey(
        "durability", ["commit", "power"], "commit",
        "With `power`, a follower flushes each transaction to disk before acknowledging it."));

    public static SwitchKey OneFlush { get; } = Cluster.Add(new SwitchKey(
        "oneFlush", false, "Whether a commit waits for one disk flush instead of two. Read [One flush](../operation/one-flush.md) first."));

    public static TextKey ClientUser { get; } = Cluster.Add(new TextKey(
        "clientUser", "admin",
        "The MySQL account for people and applications. Its password is the output `adminPassword`. It cannot change later."));

    public static TextKey MysqlVersion { get; } = Cluster.Add(new TextKey(
        "mysqlVersion", null,
        "A [version of MySQL 8.4](../aws/change.md#mysqls-version), like 8.4.10, which is rolled out node by node. System updates do"
        + " not replace MySQL.")
    { DefaultRule = "the newest when the cluster is created" });

    public static MapKey MysqlSettings { get; } = Cluster.Add(new MapKey(
        "mysqlSettings",
        "More settings of `mysqld`, except those that the cluster's safety depends on. Changes are rolled out node by node. The"
        + " buffer pool defaults to three fifths of the machine's memory, and to less on machines with up to 4 GiB.")
    { Placeholder = """{"known_after_up": "1"}""" });

    public static MapKey Agent { get; } = Cluster.Add(new MapKey(
        "agent",
        "More keys of [`agent.yaml`](configuration.md); a component takes nested values as JSON. Allowed are `audit`, `hooks`,"
        + " `log-level`, `proxy` (`max-connections`, `threads`, `max-lag`, `close-lag`, `wait`, `lost-lock`), `telemetry`, `webhooks`"
        + " and `api` (`read`, `tls`, and `tokens`: a list of the lines that `mysqlha token new` prints). Copy files that they name to the"
        + " machines yourself."));

    public static NodeTagsKey Tags { get; } = Cluster.Add(new NodeTagsKey(
        "tags",
        "[Tags of nodes](../operation/switchover.md), like `{node3: {nofailover: true, priority: 50}}`. The switches are"
        + " `nofailover`, `nosync`, `clonefrom` and `noload`; `priority` is 0 to 1000."));

    public static WordKey Architecture { get; } = Machines.Add(new WordKey(
        "architecture", ["arm64", "x64"], "arm64", "The machines' architecture. It cannot change once they exist."));

    public static TextKey InstanceType { get; } = Machines.Add(new TextKey(
        "instanceType", null,
        "An [EC2 instance type](../start/production.md#sizing) of that architecture, with at least 2 GiB. The defaults have two cores"
        + " and 8 GiB. For trials, three `t4g.medium` with `dataGb: 20` cost about 100 USD a month, in place of 240.")
    { DefaultRule = $"`{Plan.Architecture.Arm64.DefaultInstanceType}`, or `{Plan.Architecture.X64.DefaultInstanceType}` for x64" });

    public static NumberKey RootGb { get; } = Machines.Add(new NumberKey(
        "rootGb", 8, 1024, 16, "GiB of the system disk, which is encrypted and can only grow."));

    public static NumberKey DataGb { get; } = Machines.Add(new NumberKey(
        "dataGb", 10, LargestVolumeGb, 100,
        "GiB of the data volume, which is encrypted, outlives its machine and can only grow. The volume and its file system grow"
        + " while `mysqld` runs."));

    public static NumberKey DataGbMax { get; } = Machines.Add(new NumberKey(
        "dataGbMax", 0, LargestVolumeGb, 0,
        "The data volumes [grow by themselves](../aws/alarms.md) up to this size in GiB; 0: they do not.")
    { RangeRule = $"0, or `dataGb` to {LargestVolumeGb}" });

    public static NumberKey Iops { get; } = Machines.Add(new NumberKey(
        "iops", VolumeSpeed.Base.Iops, 80000, VolumeSpeed.Base.Iops, "IOPS of the data volumes, changeable while `mysqld` runs.")
    { DefaultRule = $"{VolumeSpeed.Base.Iops}; an existing volume keeps its value" });

    public static NumberKey Throughput { get; } = Machines.Add(new NumberKey(
        "throughput", VolumeSpeed.Base.Throughput, 2000, VolumeSpeed.Base.Throughput,
        "MiB/s of the data volumes, changeable while `mysqld` runs.")
    { DefaultRule = $"{VolumeSpeed.Base.Throughput}; an existing volume keeps its value" });

    public static TextKey KmsKeyId { get; } = Machines.Add(new TextKey(
        "kmsKeyId", null, "The KMS key of all volumes: its id, alias or ARN.")
    { DefaultRule = "the account's key for EBS" });

    public static TextKey Ubuntu { get; } = Machines.Add(new TextKey(
        "ubuntu", "26.04",
        "The Ubuntu LTS release of new machines: 26.04 or later, because 24.04 has no MySQL 8.4. Existing machines keep their system."));

    public static TextKey Image { get; } = Machines.Add(new TextKey(
        "image", null, "The id of your own image for new machines, which must use Ubuntu's or Debian's packages.")
    { DefaultRule = "Ubuntu's newest", Placeholder = "ami-00000000" });

    public static TextKey LoginUser { get; } = Machines.Add(new TextKey(
        "loginUser", "ubuntu", "The image's user for ssh: root, or a user with sudo."));

    public static TextKey InstanceProfile { get; } = Machines.Add(new TextKey(
        "instanceProfile", null, "The name of an existing IAM instance profile for all machines.")
    { Placeholder = Later });

    public static TextKey PlacementGroup { get; } = Machines.Add(new TextKey(
        "placementGroup", null, "The name of an existing placement group for new machines.")
    { Placeholder = Later });

    public static WordKey Tenancy { get; } = Machines.Add(new WordKey(
        "tenancy", ["default", "dedicated"], "default", "The tenancy of new machines."));

    public static TextKey Network { get; } = Networking.Add(new TextKey(
        "network", "10.20.0.0/16",
        "A private IPv4 range, /16 to /22, of which each zone gets a /24. With `vpcId`, a free range of that VPC. It cannot change"
        + " later."));

    public static TextKey VpcId { get; } = Networking.Add(new TextKey(
        "vpcId", null, "An [existing VPC](../start/component.md#your-own-network). Also set `subnetIds`, or `network` for new subnets.")
    { DefaultRule = "a new VPC" });

    public static ListKey SubnetIds { get; } = Networking.Add(new ListKey(
        "subnetIds", [],
        "Existing subnets with a route to the internet, one in each of at least three zones. They replace `zones` and `network`.")
    { DefaultRule = "new subnets" });

    public static SwitchKey PublicAddresses { get; } = Networking.Add(new SwitchKey(
        "publicAddresses", true, "Whether the machines have public addresses. Without them, run Pulumi inside the VPC or set `jumpHost`.")
    { DefaultRule = "`true` only in a new VPC" });

    public static WordKey LoadBalancer { get; } = Networking.Add(new WordKey(
        "loadBalancer", ["none", "internal", "internet-facing"], "none",
        "A [network load balancer](../aws/connect.md#a-load-balancer) that is open to `clientsFrom`. An internal one has only private"
        + " addresses. The outputs `sessionEndpoint`, `writerEndpoint`, `readerEndpoint` and `binlogEndpoint` give its ports 6450, 6446,"
        + " 6447 and 6451."));

    public static SwitchKey PreserveClientIp { get; } = Networking.Add(new SwitchKey(
        "preserveClientIp", true,
        "Whether nodes see the client's address behind the load balancer, for accounts that are limited by host. `false` avoids [rare"
        + " connection errors](../aws/connect.md#a-load-balancer)."));

    public static ListKey SshFrom { get; } = Access.Add(new ListKey(
        "sshFrom", [Settings.Auto],
        "Who may reach ssh: IPv4 ranges, security groups, and [`auto`](../start/aws.md#who-gets-in) for the computer that runs"
        + " Pulumi. That computer must be included. Each `pulumi up` replaces the former address of `auto`, so list other computers"
        + " beside it. Without public addresses, `auto` is the VPC's range and the jump host.")
    { Placeholder = UnknownGroups });

    public static ListKey CensusFrom { get; } = Access.Add(new ListKey(
        "censusFrom", [Settings.Auto], "Who may reach the agents' API and page on port 9631, with the entries and rules of `sshFrom`.")
    { Placeholder = UnknownGroups });

    public static ListKey ClientsFrom { get; } = Access.Add(new ListKey(
        "clientsFrom", [],
        "The IPv4 ranges and security groups that may reach MySQL and port 9631. Applications have no access until they are listed.")
    { Placeholder = UnknownGroups });

    public static ListKey RingFrom { get; } = Access.Add(new ListKey(
        "ringFrom", [], "The IPv4 ranges and security groups that may reach port 9638. The nodes can always reach each other.")
    { Placeholder = UnknownGroups });

    public static ListKey SecurityGroupIds { get; } = Access.Add(new ListKey(
        "securityGroupIds", [], "Existing security groups that the machines get besides the cluster's own.")
    { Placeholder = UnknownGroups });

    public static WordKey WithoutToken { get; } = Access.Add(new WordKey(
        "withoutToken", ["all", "census"], "census",
        "What port 9631 shows to [callers without a token](../operation/security.md#callers-without-a-token). `census`: members,"
        + " roles and health checks; the page and Prometheus then need a token. `all`: also versions, metrics, names of accounts and"
        + " tables, and the audit."));

    public static TextKey SshPublicKey { get; } = Access.Add(new TextKey(
        "sshPublicKey", null, "A line of `authorized_keys`, of the type ssh-ed25519 or ssh-rsa. Also set `sshPrivateKey`.")
    { DefaultRule = "a generated key pair", Placeholder = UnknownPublicKey });

    public static TextKey SshPrivateKey { get; } = Access.Add(new TextKey(
        "sshPrivateKey", null, "The private key that belongs to `sshPublicKey`.")
    { IsSecret = true, Placeholder = UnknownPrivateKey });

    public static TextKey JumpHost { get; } = Access.Add(new TextKey(
        "jumpHost", null, "`USER@HOST[:PORT]` of the ssh server through which machines without public addresses are reached.")
    { Placeholder = UnknownLogin });

    public static TextKey JumpHostKey { get; } = Access.Add(new TextKey(
        "jumpHostKey", null, "Needed with `jumpHost`: its public key, from `/etc/ssh/ssh_host_ed25519_key.pub` there.")
    { Placeholder = UnknownPublicKey });

    public static TextKey JumpHostPrivateKey { get; } = Access.Add(new TextKey(
        "jumpHostPrivateKey", null, "The private key for the login to `jumpHost`.")
    { DefaultRule = "the value of `sshPrivateKey`", IsSecret = true, Placeholder = UnknownPrivateKey });

    public static SwitchKey LoginSecret { get; } = Access.Add(new SwitchKey(
        "loginSecret", false,
        "Whether the application's [login is kept in Secrets Manager](../aws/connect.md#the-login-in-secrets-manager), also after a"
        + " rotation. The output `loginSecretArn` names the secret."));

    public static MapKey Backup { get; } = Backups.Add(new MapKey(
        "backup",
        "Where [backups](../aws/backups.md) go, how often and for how long, like `{to: new, every: 1d, keep: 7d}`. `to` is `new` (the"
        + " stack creates a bucket), `none`, or an existing bucket like `s3://my-backups/mysql`, which needs an `instanceProfile` with"
        + " access. `scratchGb` gives each node a volume for base copies and restore tests, which otherwise need half of the data"
        + " volume; 0: none. `scratchSpeed: data` gives those volumes the `iops` and `throughput` of the data volumes, and `base` takes"
        + " them back. `lock: true` [locks](../aws/backups.md#lock-the-backups) the objects of the stack's bucket.")
    { DefaultRule = "`to: new`; a new stack gets a `scratchGb` of 90 % of `dataGb` plus 5" });

    public static TextKey BackupRegion { get; } = Backups.Add(new TextKey(
        "backupRegion", null,
        "The [region of the bucket](../aws/backups.md#backups-in-another-region) and of the copy of its key. An existing bucket"
        + " cannot move.")
    { DefaultRule = "the machines' region" });

    public static TextKey RestoreFrom { get; } = FirstData.Add(new TextKey(
        "restoreFrom", null,
        "A bucket with another cluster's backups, which a new cluster [restores](../aws/backups.md#begin-with-backups). A cluster"
        + " that has data is not changed."));

    public static TextKey RestoreTo { get; } = FirstData.Add(new TextKey(
        "restoreTo", "latest",
        "The moment that is restored: `latest`, a time like `2026-03-08T14:20:00Z`, a transaction or a base copy's id."));

    public static TextKey RestoreAsStoredAt { get; } = FirstData.Add(new TextKey(
        "restoreAsStoredAt", null,
        "A time like `2026-03-08T14:20:00Z`. The bucket is read [as it was then](../aws/backups.md#after-a-break-in), before objects"
        + " were deleted or overwritten.")
    { DefaultRule = "the bucket as it is" });

    public static TextKey RestoreKey { get; } = FirstData.Add(new TextKey(
        "restoreKey", null, "Needed with `restoreFrom`: the text of the other cluster's backup key.")
    { IsSecret = true });

    public static TextKey RestorePreparedXa { get; } = FirstData.Add(new TextKey(
        "restorePreparedXa", null,
        "How [XA transactions](../operation/backups.md#prepared-xa-transactions) end that are prepared at the restored moment:"
        + " `commit`, `rollback`, or a list.")
    { DefaultRule = "the restore stops and names them" });

    public static TextKey LinkFrom { get; } = FirstData.Add(new TextKey(
        "linkFrom", null,
        "`USER@HOST[:PORT]` of a running MySQL server, which a cluster without tables [copies and"
        + " follows](../start/aws.md#begin-with-a-running-server) once.")
    { Placeholder = UnknownLogin });

    public static TextKey LinkPassword { get; } = FirstData.Add(new TextKey(
        "linkPassword", null, "The password of the user in `linkFrom`.")
    { IsSecret = true, Placeholder = Later });

    public static TextKey LinkCa { get; } = FirstData.Add(new TextKey(
        "linkCa", null, "The certificates that verify the server in `linkFrom`, as PEM, or the word `unverified`.")
    { Placeholder = "-----BEGIN CERTIFICATE-----" });

    public static TextKey StandbyOf { get; } = FirstData.Add(new TextKey(
        "standbyOf", null,
        "Another cluster's `backupBucket`, which makes a new cluster its [standby](../aws/standby.md). The keys of a standby stay set"
        + " after a promotion.")
    { Placeholder = StandbySource.UnknownPlace });

    public static TextKey StandbyKey { get; } = FirstData.Add(new TextKey(
        "standbyKey", null, "Needed with `standbyOf`: the primary's `backupKey`.")
    { IsSecret = true, Placeholder = StandbySource.KeyStart + Later });

    public static TextKey StandbyCluster { get; } = FirstData.Add(new TextKey(
        "standbyCluster", "auto", "The primary's id, if `standbyOf` has the backups of several primaries."));

    public static TextKey AlarmsTo { get; } = Operation.Add(new TextKey(
        "alarmsTo", "none", "An e-mail address, or the ARN of an SNS topic, that gets [alarms](../aws/alarms.md).")
    { Placeholder = $"arn:aws:sns:{Later}:000000000000:{Later}" });

    public static TextKey MaintenanceWindow { get; } = Operation.Add(new TextKey(
        "maintenanceWindow", "none",
        "A weekly time in UTC, like `sun:03:00-sun:04:00`, in which machines are rebooted if their updates need it. Machines reboot"
        + " one by one; a single node interrupts the service."));

    public static SwitchKey ProtectData { get; } = Operation.Add(new SwitchKey(
        "protectData", false, "Whether data volumes and keys are [protected from deletion](../aws/delete.md).")
    { DefaultRule = "`true` if the stack's name has the word `prod` or `production`, or a component has `protect`" });

    public static MapKey ResourceTags { get; } = Operation.Add(new MapKey(
        "resourceTags", "Tags of all resources in AWS.")
    { Placeholder = $$"""{"{{Later}}": ""}""" });

    public static TextKey NamePrefix { get; } = Operation.Add(new TextKey(
        "namePrefix", null, "A prefix for the tag `Name` of all resources in AWS.")
    { Placeholder = Later });

    public static TextKey Owner { get; } = Operation.Add(new TextKey(
        "owner", null,
        "The stack's [former name](../aws/change.md#a-renamed-stack), as `ORGANIZATION/PROJECT/STACK`. Set it after `pulumi stack"
        + " rename`, or a move to another organization or backend: the stack finds its AWS resources by that name.")
    { DefaultRule = "the stack's present name" });

    public static TextKey AgentArchive { get; } = Operation.Add(new TextKey(
        "agentArchive", null, "The path of a built agent, like `mysqlha_VERSION_ARCHITECTURE.deb`.")
    { DefaultRule = "the component's package, or a build of the sources" });

    public static SwitchKey AcceptInterruption { get; } = Operation.Add(new SwitchKey(
        "acceptInterruption", false,
        "Allows an upgrade to stop all nodes for about a minute. Only [agents of 0.5.0 and"
        + " older](../operation/upgrade-agent.md#from-050-and-older) need that; newer ones are never stopped."));

    public static NumberKey WaitSeconds { get; } = Operation.Add(new NumberKey(
        "waitSeconds", 30, 3600, 300, "How long a node, or the cluster, may take to become healthy while it shows no progress."));
}
