// Generated from StackKeys. Edit that table, and run: UPDATE_APPROVED=1 ./test GeneratedCodeTests GeneratedPageTests
using Pulumi;

namespace MySqlHa.Provisioning;

/// <summary>The arguments of a <see cref="MySqlCluster"/>. All are optional; docs/reference/stack.md describes them.</summary>
public sealed partial class MySqlClusterArgs : ResourceArgs
{
    /// <summary>
    /// The second half of the service group <c>mysql.production</c>, as in Habitat. Default: <c>production</c>; for a component, its name
    /// if that is a valid group.
    /// </summary>
    [Input("group")]
    public Input<string>? Group { get; set; }

    /// <summary>The number of machines. Allowed: 1, or 3 to 9. Default: 3.</summary>
    [Input("nodes")]
    public Input<int>? Nodes { get; set; }

    /// <summary>
    /// At least three different availability zones, or one for a single node. Default: the region's first three that offer the instance
    /// type.
    /// </summary>
    [Input("zones")]
    public InputList<string> Zones { get => _zones ??= new(); set => _zones = value; }

    /// <summary>
    /// How soon an unresponsive leader is replaced: fast (0.5 s), lan (1 s), balanced (3 s), wan (10 s). Allowed: <c>fast</c>, <c>lan</c>,
    /// <c>balanced</c>, <c>wan</c>. Default: <c>lan</c>.
    /// </summary>
    [Input("timing")]
    public Input<string>? Timing { get; set; }

    /// <summary>
    /// With <c>power</c>, a follower flushes each transaction to disk before acknowledging it. Allowed: <c>commit</c>, <c>power</c>.
    /// Default: <c>commit</c>.
    /// </summary>
    [Input("durability")]
    public Input<string>? Durability { get; set; }

    /// <summary>Whether a commit waits for one disk flush instead of two. Default: <c>false</c>.</summary>
    [Input("oneFlush")]
    public Input<bool>? OneFlush { get; set; }

    /// <summary>The MySQL account for people and applications. Default: <c>admin</c>.</summary>
    [Input("clientUser")]
    public Input<string>? ClientUser { get; set; }

    /// <summary>
    /// A version of MySQL 8.4, like 8.4.10, which is rolled out node by node. Default: the newest when the cluster is created.
    /// </summary>
    [Input("mysqlVersion")]
    public Input<string>? MysqlVersion { get; set; }

    /// <summary>More settings of <c>mysqld</c>, except those that the cluster's safety depends on.</summary>
    [Input("mysqlSettings")]
    public InputMap<string> MysqlSettings { get => _mysqlSettings ??= new(); set => _mysqlSettings = value; }

    /// <summary>More keys of <c>agent.yaml</c>; a component takes nested values as JSON.</summary>
    [Input("agent")]
    public InputMap<string> Agent { get => _agent ??= new(); set => _agent = value; }

    /// <summary>Tags of nodes, like <c>{node3: {nofailover: true, priority: 50}}</c>.</summary>
    [Input("tags")]
    public InputMap<NodeTagsArgs> Tags { get => _tags ??= new(); set => _tags = value; }

    /// <summary>The machines' architecture. Allowed: <c>arm64</c>, <c>x64</c>. Default: <c>arm64</c>.</summary>
    [Input("architecture")]
    public Input<string>? Architecture { get; set; }

    /// <summary>
    /// An EC2 instance type of that architecture, with at least 2 GiB. Default: <c>m7g.large</c>, or <c>m7i.large</c> for x64.
    /// </summary>
    [Input("instanceType")]
    public Input<string>? InstanceType { get; set; }

    /// <summary>GiB of the system disk, which is encrypted and can only grow. Allowed: 8 to 1024. Default: 16.</summary>
    [Input("rootGb")]
    public Input<int>? RootGb { get; set; }

    /// <summary>
    /// GiB of the data volume, which is encrypted, outlives its machine and can only grow. Allowed: 10 to 16384. Default: 100.
    /// </summary>
    [Input("dataGb")]
    public Input<int>? DataGb { get; set; }

    /// <summary>
    /// The data volumes grow by themselves up to this size in GiB; 0: they do not. Allowed: 0, or <c>dataGb</c> to 16384. Default: 0.
    /// </summary>
    [Input("dataGbMax")]
    public Input<int>? DataGbMax { get; set; }

    /// <summary>
    /// IOPS of the data volumes, changeable while <c>mysqld</c> runs. Allowed: 3000 to 80000. Default: 3000; an existing volume keeps its
    /// value.
    /// </summary>
    [Input("iops")]
    public Input<int>? Iops { get; set; }

    /// <summary>
    /// MiB/s of the data volumes, changeable while <c>mysqld</c> runs. Allowed: 125 to 2000. Default: 125; an existing volume keeps its
    /// value.
    /// </summary>
    [Input("throughput")]
    public Input<int>? Throughput { get; set; }

    /// <summary>The KMS key of all volumes: its id, alias or ARN. Default: the account's key for EBS.</summary>
    [Input("kmsKeyId")]
    public Input<string>? KmsKeyId { get; set; }

    /// <summary>The Ubuntu LTS release of new machines: 26.04 or later, because 24.04 has no MySQL 8.4. Default: <c>26.04</c>.</summary>
    [Input("ubuntu")]
    public Input<string>? Ubuntu { get; set; }

    /// <summary>
    /// The id of your own image for new machines, which must use Ubuntu's or Debian's packages. Default: Ubuntu's newest.
    /// </summary>
    [Input("image")]
    public Input<string>? Image { get; set; }

    /// <summary>The image's user for ssh: root, or a user with sudo. Default: <c>ubuntu</c>.</summary>
    [Input("loginUser")]
    public Input<string>? LoginUser { get; set; }

    /// <summary>The name of an existing IAM instance profile for all machines.</summary>
    [Input("instanceProfile")]
    public Input<string>? InstanceProfile { get; set; }

    /// <summary>The name of an existing placement group for new machines.</summary>
    [Input("placementGroup")]
    public Input<string>? PlacementGroup { get; set; }

    /// <summary>The tenancy of new machines. Allowed: <c>default</c>, <c>dedicated</c>. Default: <c>default</c>.</summary>
    [Input("tenancy")]
    public Input<string>? Tenancy { get; set; }

    /// <summary>A private IPv4 range, /16 to /22, of which each zone gets a /24. Default: <c>10.20.0.0/16</c>.</summary>
    [Input("network")]
    public Input<string>? Network { get; set; }

    /// <summary>An existing VPC. Default: a new VPC.</summary>
    [Input("vpcId")]
    public Input<string>? VpcId { get; set; }

    /// <summary>Existing subnets with a route to the internet, one in each of at least three zones. Default: new subnets.</summary>
    [Input("subnetIds")]
    public InputList<string> SubnetIds { get => _subnetIds ??= new(); set => _subnetIds = value; }

    /// <summary>Whether the machines have public addresses. Default: <c>true</c> only in a new VPC.</summary>
    [Input("publicAddresses")]
    public Input<bool>? PublicAddresses { get; set; }

    /// <summary>
    /// A network load balancer that is open to <c>clientsFrom</c>. Allowed: <c>none</c>, <c>internal</c>, <c>internet-facing</c>. Default:
    /// <c>none</c>.
    /// </summary>
    [Input("loadBalancer")]
    public Input<string>? LoadBalancer { get; set; }

    /// <summary>
    /// Whether nodes see the client's address behind the load balancer, for accounts that are limited by host. Default: <c>true</c>.
    /// </summary>
    [Input("preserveClientIp")]
    public Input<bool>? PreserveClientIp { get; set; }

    /// <summary>
    /// Who may reach ssh: IPv4 ranges, security groups, and <c>auto</c> for the computer that runs Pulumi. Default: <c>[auto]</c>.
    /// </summary>
    [Input("sshFrom")]
    public InputList<string> SshFrom { get => _sshFrom ??= new(); set => _sshFrom = value; }

    /// <summary>
    /// Who may reach the agents' API and page on port 9631, with the entries and rules of <c>sshFrom</c>. Default: <c>[auto]</c>.
    /// </summary>
    [Input("censusFrom")]
    public InputList<string> CensusFrom { get => _censusFrom ??= new(); set => _censusFrom = value; }

    /// <summary>The IPv4 ranges and security groups that may reach MySQL and port 9631.</summary>
    [Input("clientsFrom")]
    public InputList<string> ClientsFrom { get => _clientsFrom ??= new(); set => _clientsFrom = value; }

    /// <summary>The IPv4 ranges and security groups that may reach port 9638.</summary>
    [Input("ringFrom")]
    public InputList<string> RingFrom { get => _ringFrom ??= new(); set => _ringFrom = value; }

    /// <summary>Existing security groups that the machines get besides the cluster's own.</summary>
    [Input("securityGroupIds")]
    public InputList<string> SecurityGroupIds { get => _securityGroupIds ??= new(); set => _securityGroupIds = value; }

    /// <summary>What port 9631 shows to callers without a token. Allowed: <c>all</c>, <c>census</c>. Default: <c>census</c>.</summary>
    [Input("withoutToken")]
    public Input<string>? WithoutToken { get; set; }

    /// <summary>A line of <c>authorized_keys</c>, of the type ssh-ed25519 or ssh-rsa. Default: a generated key pair.</summary>
    [Input("sshPublicKey")]
    public Input<string>? SshPublicKey { get; set; }

    /// <summary>Secret. The private key that belongs to <c>sshPublicKey</c>.</summary>
    [Input("sshPrivateKey")]
    public Input<string>? SshPrivateKey { get; set; }

    /// <summary><c>USER@HOST[:PORT]</c> of the ssh server through which machines without public addresses are reached.</summary>
    [Input("jumpHost")]
    public Input<string>? JumpHost { get; set; }

    /// <summary>Needed with <c>jumpHost</c>: its public key, from <c>/etc/ssh/ssh_host_ed25519_key.pub</c> there.</summary>
    [Input("jumpHostKey")]
    public Input<string>? JumpHostKey { get; set; }

    /// <summary>Secret. The private key for the login to <c>jumpHost</c>. Default: the value of <c>sshPrivateKey</c>.</summary>
    [Input("jumpHostPrivateKey")]
    public Input<string>? JumpHostPrivateKey { get; set; }

    /// <summary>Whether the application's login is kept in Secrets Manager, also after a rotation. Default: <c>false</c>.</summary>
    [Input("loginSecret")]
    public Input<bool>? LoginSecret { get; set; }

    /// <summary>
    /// Where backups go, how often and for how long, like <c>{to: new, every: 1d, keep: 7d}</c>. Default: <c>to: new</c>; a new stack gets
    /// a <c>scratchGb</c> of 90 % of <c>dataGb</c> plus 5.
    /// </summary>
    [Input("backup")]
    public InputMap<string> Backup { get => _backup ??= new(); set => _backup = value; }

    /// <summary>The region of the bucket and of the copy of its key. Default: the machines' region.</summary>
    [Input("backupRegion")]
    public Input<string>? BackupRegion { get; set; }

    /// <summary>A bucket with another cluster's backups, which a new cluster restores.</summary>
    [Input("restoreFrom")]
    public Input<string>? RestoreFrom { get; set; }

    /// <summary>
    /// The moment that is restored: <c>latest</c>, a time like <c>2026-03-08T14:20:00Z</c>, a transaction or a base copy's id. Default:
    /// <c>latest</c>.
    /// </summary>
    [Input("restoreTo")]
    public Input<string>? RestoreTo { get; set; }

    /// <summary>A time like <c>2026-03-08T14:20:00Z</c>. Default: the bucket as it is.</summary>
    [Input("restoreAsStoredAt")]
    public Input<string>? RestoreAsStoredAt { get; set; }

    /// <summary>Secret. Needed with <c>restoreFrom</c>: the text of the other cluster's backup key.</summary>
    [Input("restoreKey")]
    public Input<string>? RestoreKey { get; set; }

    /// <summary>
    /// How XA transactions end that are prepared at the restored moment: <c>commit</c>, <c>rollback</c>, or a list. Default: the restore
    /// stops and names them.
    /// </summary>
    [Input("restorePreparedXa")]
    public Input<string>? RestorePreparedXa { get; set; }

    /// <summary><c>USER@HOST[:PORT]</c> of a running MySQL server, which a cluster without tables copies and follows once.</summary>
    [Input("linkFrom")]
    public Input<string>? LinkFrom { get; set; }

    /// <summary>Secret. The password of the user in <c>linkFrom</c>.</summary>
    [Input("linkPassword")]
    public Input<string>? LinkPassword { get; set; }

    /// <summary>The certificates that verify the server in <c>linkFrom</c>, as PEM, or the word <c>unverified</c>.</summary>
    [Input("linkCa")]
    public Input<string>? LinkCa { get; set; }

    /// <summary>Another cluster's <c>backupBucket</c>, which makes a new cluster its standby.</summary>
    [Input("standbyOf")]
    public Input<string>? StandbyOf { get; set; }

    /// <summary>Secret. Needed with <c>standbyOf</c>: the primary's <c>backupKey</c>.</summary>
    [Input("standbyKey")]
    public Input<string>? StandbyKey { get; set; }

    /// <summary>The primary's id, if <c>standbyOf</c> has the backups of several primaries. Default: <c>auto</c>.</summary>
    [Input("standbyCluster")]
    public Input<string>? StandbyCluster { get; set; }

    /// <summary>An e-mail address, or the ARN of an SNS topic, that gets alarms. Default: <c>none</c>.</summary>
    [Input("alarmsTo")]
    public Input<string>? AlarmsTo { get; set; }

    /// <summary>
    /// A weekly time in UTC, like <c>sun:03:00-sun:04:00</c>, in which machines are rebooted if their updates need it. Default:
    /// <c>none</c>.
    /// </summary>
    [Input("maintenanceWindow")]
    public Input<string>? MaintenanceWindow { get; set; }

    /// <summary>
    /// Whether data volumes and keys are protected from deletion. Default: <c>true</c> if the stack's name has the word <c>prod</c> or
    /// <c>production</c>, or a component has <c>protect</c>.
    /// </summary>
    [Input("protectData")]
    public Input<bool>? ProtectData { get; set; }

    /// <summary>Tags of all resources in AWS.</summary>
    [Input("resourceTags")]
    public InputMap<string> ResourceTags { get => _resourceTags ??= new(); set => _resourceTags = value; }

    /// <summary>A prefix for the tag <c>Name</c> of all resources in AWS.</summary>
    [Input("namePrefix")]
    public Input<string>? NamePrefix { get; set; }

    /// <summary>The stack's former name, as <c>ORGANIZATION/PROJECT/STACK</c>. Default: the stack's present name.</summary>
    [Input("owner")]
    public Input<string>? Owner { get; set; }

    /// <summary>
    /// The path of a built agent, like <c>mysqlha_VERSION_ARCHITECTURE.deb</c>. Default: the component's package, or a build of the
    /// sources.
    /// </summary>
    [Input("agentArchive")]
    public Input<string>? AgentArchive { get; set; }

    /// <summary>Allows an upgrade to stop all nodes for about a minute. Default: <c>false</c>.</summary>
    [Input("acceptInterruption")]
    public Input<bool>? AcceptInterruption { get; set; }

    /// <summary>
    /// How long a node, or the cluster, may take to become healthy while it shows no progress. Allowed: 30 to 3600. Default: 300.
    /// </summary>
    [Input("waitSeconds")]
    public Input<int>? WaitSeconds { get; set; }
}
