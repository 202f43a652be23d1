using MySqlHa.Infra;
using Pulumi;

namespace MySqlHa.Provisioning;

/// <summary>
/// The arguments of a <see cref="MySqlCluster"/>. Each has a default, and the meaning and limits of the configuration key of the same name.
/// </summary>
public sealed class MySqlClusterArgs : ResourceArgs
{
    // Null: not given, which is not the same as an empty list.
    private InputList<string>? _zones;
    private InputList<string>? _subnetIds;
    private InputList<string>? _sshFrom;
    private InputList<string>? _censusFrom;
    private InputList<string>? _ringFrom;
    private InputList<string>? _clientsFrom;
    private InputList<string>? _securityGroupIds;
    private InputMap<string>? _resourceTags;
    private InputMap<string>? _mysqlSettings;
    private InputMap<string>? _agent;
    private InputMap<string>? _backup;
    private InputMap<NodeTagsArgs>? _tags;

    /// <summary>Second half of the service group, <c>mysql.production</c>. By default the component's name.</summary>
    [Input("group")]
    public Input<string>? Group { get; set; }

    /// <summary>Machines: 3 to 9, or 1 for development. The number of voters is the largest of 3, 5 and 7 that fits.</summary>
    [Input("nodes")]
    public Input<int>? Nodes { get; set; }

    /// <summary>At least three availability zones. By default the region's first three that have the machines' type.</summary>
    [Input("zones")]
    public InputList<string> Zones
    {
        get => _zones ??= new();
        set => _zones = value;
    }

    /// <summary>Private IPv4 range of a new network, /16 to /22; with <see cref="VpcId"/> a part of that network.</summary>
    [Input("network")]
    public Input<string>? Network { get; set; }

    /// <summary>An existing VPC to use instead of a new one.</summary>
    [Input("vpcId")]
    public Input<string>? VpcId { get; set; }

    /// <summary>Existing subnets, one in each of at least three zones.</summary>
    [Input("subnetIds")]
    public InputList<string> SubnetIds
    {
        get => _subnetIds ??= new();
        set => _subnetIds = value;
    }

    /// <summary>Whether the machines have public addresses. By default only in a new network.</summary>
    [Input("publicAddresses")]
    public Input<bool>? PublicAddresses { get; set; }

    /// <summary>user@host or user@host:port: the ssh server through which the machines are reached.</summary>
    [Input("jumpHost")]
    public Input<string>? JumpHost { get; set; }

    /// <summary>Needed with a jump host: its public key, as in known_hosts after the name: <c>ssh-ed25519 AAAA…</c>.</summary>
    [Input("jumpHostKey")]
    public Input<string>? JumpHostKey { get; set; }

    /// <summary>Secret. Private key for the jump host. By default <see cref="SshPrivateKey"/>.</summary>
    [Input("jumpHostPrivateKey")]
    public Input<string>? JumpHostPrivateKey { get; set; }

    /// <summary>arm64 or x64.</summary>
    [Input("architecture")]
    public Input<string>? Architecture { get; set; }

    /// <summary>An EC2 instance type of that architecture.</summary>
    [Input("instanceType")]
    public Input<string>? InstanceType { get; set; }

    /// <summary>GiB of the system disk, 8 to 1024.</summary>
    [Input("rootGb")]
    public Input<int>? RootGb { get; set; }

    /// <summary>GiB of the data volume, 10 to 16384. It can only grow.</summary>
    [Input("dataGb")]
    public Input<int>? DataGb { get; set; }

    /// <summary>The data volumes grow by themselves up to this size in GiB. By default they do not.</summary>
    [Input("dataGbMax")]
    public Input<int>? DataGbMax { get; set; }

    /// <summary>An e-mail address, or the ARN of an SNS topic, that gets alarms. By default there are none.</summary>
    [Input("alarmsTo")]
    public Input<string>? AlarmsTo { get; set; }

    /// <summary>Keeps the application's login in Secrets Manager, also after a rotation. By default it is not kept there.</summary>
    [Input("loginSecret")]
    public Input<bool>? LoginSecret { get; set; }

    /// <summary>IOPS of the data volumes. By default 3000, which gp3 includes.</summary>
    [Input("iops")]
    public Input<int>? Iops { get; set; }

    /// <summary>MiB/s of the data volumes. By default 125, which gp3 includes.</summary>
    [Input("throughput")]
    public Input<int>? Throughput { get; set; }

    /// <summary>KMS key of the volumes: its id, alias or ARN. By default the account's key for EBS.</summary>
    [Input("kmsKeyId")]
    public Input<string>? KmsKeyId { get; set; }

    /// <summary>Sources with access to ssh: IPv4 ranges, security groups, and auto (the default), the computer that runs Pulumi.</summary>
    [Input("sshFrom")]
    public InputList<string> SshFrom
    {
        get => _sshFrom ??= new();
        set => _sshFrom = value;
    }

    /// <summary>Sources with access to the agents' API and page, beside clientsFrom. Entries and default are those of sshFrom.</summary>
    [Input("censusFrom")]
    public InputList<string> CensusFrom
    {
        get => _censusFrom ??= new();
        set => _censusFrom = value;
    }

    /// <summary>Sources with access to the port on which the agents talk to each other, besides the agents.</summary>
    [Input("ringFrom")]
    public InputList<string> RingFrom
    {
        get => _ringFrom ??= new();
        set => _ringFrom = value;
    }

    /// <summary>Sources with access to MySQL: IPv4 ranges and security groups.</summary>
    [Input("clientsFrom")]
    public InputList<string> ClientsFrom
    {
        get => _clientsFrom ??= new();
        set => _clientsFrom = value;
    }

    /// <summary>Security groups that the machines get besides the cluster's own.</summary>
    [Input("securityGroupIds")]
    public InputList<string> SecurityGroupIds
    {
        get => _securityGroupIds ??= new();
        set => _securityGroupIds = value;
    }

    /// <summary>IAM instance profile of the machines, by name.</summary>
    [Input("instanceProfile")]
    public Input<string>? InstanceProfile { get; set; }

    /// <summary>EC2 placement group for new machines, by name.</summary>
    [Input("placementGroup")]
    public Input<string>? PlacementGroup { get; set; }

    /// <summary>default or dedicated, for new machines.</summary>
    [Input("tenancy")]
    public Input<string>? Tenancy { get; set; }

    /// <summary>Tags of all resources in AWS.</summary>
    [Input("resourceTags")]
    public InputMap<string> ResourceTags
    {
        get => _resourceTags ??= new();
        set => _resourceTags = value;
    }

    /// <summary>Prefix of the tag <c>Name</c> of all resources in AWS.</summary>
    [Input("namePrefix")]
    public Input<string>? NamePrefix { get; set; }

    /// <summary>After a rename of the stack: its former full name, ORGANIZATION/PROJECT/STACK.</summary>
    [Input("owner")]
    public Input<string>? Owner { get; set; }

    /// <summary>none, internal or internet-facing.</summary>
    [Input("loadBalancer")]
    public Input<string>? LoadBalancer { get; set; }

    /// <summary>Whether the load balancer shows the client's address on port 6450.</summary>
    [Input("preserveClientIp")]
    public Input<bool>? PreserveClientIp { get; set; }

    /// <summary>An authorized_keys line, in place of a key pair that is created.</summary>
    [Input("sshPublicKey")]
    public Input<string>? SshPublicKey { get; set; }

    /// <summary>Secret. The private key that belongs to <see cref="SshPublicKey"/>.</summary>
    [Input("sshPrivateKey")]
    public Input<string>? SshPrivateKey { get; set; }

    /// <summary>How soon a silent leader is replaced: fast, lan, balanced or wan.</summary>
    [Input("timing")]
    public Input<string>? Timing { get; set; }

    /// <summary>When machines that need it are rebooted, weekly and in UTC: <c>sun:03:00-sun:04:00</c>. By default never.</summary>
    [Input("maintenanceWindow")]
    public Input<string>? MaintenanceWindow { get; set; }

    /// <summary>What the agents' API shows without a token: the census and the health checks (census, the default), or all.</summary>
    [Input("withoutToken")]
    public Input<string>? WithoutToken { get; set; }

    /// <summary>commit or power.</summary>
    [Input("durability")]
    public Input<string>? Durability { get; set; }

    /// <summary>Whether a commit waits for one disk flush instead of two. By default false.</summary>
    [Input("oneFlush")]
    public Input<bool>? OneFlush { get; set; }

    /// <summary>More settings of mysqld.</summary>
    [Input("mysqlSettings")]
    public InputMap<string> MysqlSettings
    {
        get => _mysqlSettings ??= new();
        set => _mysqlSettings = value;
    }

    /// <summary>More keys of agent.yaml. Nested values are JSON: <c>{"max-connections": 500}</c>.</summary>
    [Input("agent")]
    public InputMap<string> Agent
    {
        get => _agent ??= new();
        set => _agent = value;
    }

    /// <summary>Where backups go, how often and for how long: to (new, none or a bucket that exists), every, keep, scratchGb.</summary>
    [Input("backup")]
    public InputMap<string> Backup
    {
        get => _backup ??= new();
        set => _backup = value;
    }

    /// <summary>The region of the bucket and of the copy of its key. By default that of the machines.</summary>
    [Input("backupRegion")]
    public Input<string>? BackupRegion { get; set; }

    /// <summary>Another cluster's backupBucket. A new cluster becomes its standby. It stays set after a promotion.</summary>
    [Input("standbyOf")]
    public Input<string>? StandbyOf { get; set; }

    /// <summary>Secret. That cluster's backupKey.</summary>
    [Input("standbyKey")]
    public Input<string>? StandbyKey { get; set; }

    /// <summary>That cluster's id, if the bucket has the backups of several primaries.</summary>
    [Input("standbyCluster")]
    public Input<string>? StandbyCluster { get; set; }

    /// <summary>Bucket with backups of another cluster, which a new cluster begins with.</summary>
    [Input("restoreFrom")]
    public Input<string>? RestoreFrom { get; set; }

    /// <summary>The moment that is restored: latest, a time or a transaction. By default latest.</summary>
    [Input("restoreTo")]
    public Input<string>? RestoreTo { get; set; }

    /// <summary>Secret. The text of that cluster's backup key.</summary>
    [Input("restoreKey")]
    public Input<string>? RestoreKey { get; set; }

    /// <summary>How XA transactions end that are prepared at that moment: commit, rollback or a list. By default it stops.</summary>
    [Input("restorePreparedXa")]
    public Input<string>? RestorePreparedXa { get; set; }

    /// <summary>USER@HOST or USER@HOST:PORT of a running MySQL server, which an empty cluster copies and follows.</summary>
    [Input("linkFrom")]
    public Input<string>? LinkFrom { get; set; }

    /// <summary>Secret. The password of that user.</summary>
    [Input("linkPassword")]
    public Input<string>? LinkPassword { get; set; }

    /// <summary>The certificates that verify that server, as PEM, or the word unverified.</summary>
    [Input("linkCa")]
    public Input<string>? LinkCa { get; set; }

    /// <summary>Tags of individual nodes, by node name: node1, node2, …</summary>
    [Input("tags")]
    public InputMap<NodeTagsArgs> Tags
    {
        get => _tags ??= new();
        set => _tags = value;
    }

    /// <summary>MySQL account that is created for people and applications.</summary>
    [Input("clientUser")]
    public Input<string>? ClientUser { get; set; }

    /// <summary>A version of the 8.4 series. By default the newest one when the cluster is created.</summary>
    [Input("mysqlVersion")]
    public Input<string>? MysqlVersion { get; set; }

    /// <summary>Release of Ubuntu for new machines.</summary>
    [Input("ubuntu")]
    public Input<string>? Ubuntu { get; set; }

    /// <summary>Id of an image for new machines, in place of Ubuntu's newest.</summary>
    [Input("image")]
    public Input<string>? Image { get; set; }

    /// <summary>User of the image who logs in by ssh.</summary>
    [Input("loginUser")]
    public Input<string>? LoginUser { get; set; }

    /// <summary>Whether data volumes and keys are protected from deletion. By default in stacks for production.</summary>
    [Input("protectData")]
    public Input<bool>? ProtectData { get; set; }

    /// <summary>Path of a built agent.</summary>
    [Input("agentArchive")]
    public Input<string>? AgentArchive { get; set; }

    /// <summary>Allows an upgrade to stop all nodes, which agents of 0.5.0 and older need.</summary>
    [Input("acceptInterruption")]
    public Input<bool>? AcceptInterruption { get; set; }

    /// <summary>How long a node may take to be healthy without progress, 30 to 3600.</summary>
    [Input("waitSeconds")]
    public Input<int>? WaitSeconds { get; set; }
}
