namespace MySqlHa.Infra.Plan;

/// <summary>
/// The operator's settings, checked by <see cref="SettingsReader"/> for validity and consistency. <see cref="StackKeys"/> has their
/// meanings and defaults.
/// </summary>
internal sealed record Settings
{
    /// <summary>In a list of ranges: the computer that runs Pulumi.</summary>
    public const string Auto = "auto";

    /// <summary>The stack's name: production, dev, …</summary>
    public required string StackName { get; init; }

    /// <summary>Prefix of the Pulumi resource names; empty for this repository's stack.</summary>
    public string ResourcePrefix { get; init; } = "";

    public required string Region { get; init; }

    public required string Group { get; init; }

    public required int Nodes { get; init; }

    public required IReadOnlyList<string> Zones { get; init; }

    /// <summary>False: the zones are defaults, and the account's may differ (<see cref="ZoneChoice"/>).</summary>
    internal bool ZonesGiven { get; init; }

    public required Cidr Network { get; init; }

    public required Architecture Architecture { get; init; }

    public required string InstanceType { get; init; }

    public required int RootGb { get; init; }

    public required int DataGb { get; init; }

    /// <summary>Null: volumes do not grow by themselves, and there are no alarms.</summary>
    internal Monitoring? Monitoring { get; init; }

    /// <summary>IOPS of the data volumes; null: the gp3 baseline.</summary>
    public int? Iops { get; init; }

    /// <summary>MiB/s of the data volumes; null: the gp3 baseline.</summary>
    public int? Throughput { get; init; }

    public ScratchSpeed ScratchSpeed { get; init; }

    /// <summary>Existing resources to use instead of creating them.</summary>
    public Existing Existing { get; init; } = Existing.Nothing;

    /// <summary>Whether each machine has a public address. Otherwise its private address is used.</summary>
    public bool PublicAddresses { get; init; } = true;

    /// <summary>Null: the machines are reached directly.</summary>
    public JumpHost? JumpHost { get; init; }

    public string Tenancy { get; init; } = StackKeys.Tenancy.Default;

    public string NamePrefix { get; init; } = "";

    /// <summary>ORGANIZATION/PROJECT/STACK, which identifies the stack's AWS resources; null: its current name.</summary>
    public string? Owner { get; init; }

    public IReadOnlyDictionary<string, string> ResourceTags { get; init; } = new Dictionary<string, string>();

    /// <summary>Security groups with access, by the key that names them: sshFrom, censusFrom, ringFrom, clientsFrom.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> GroupsFrom { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    public IReadOnlyList<string> GroupsOf(string key) => GroupsFrom.GetValueOrDefault(key, []);

    /// <summary>Whether clients outside of the nodes are let in.</summary>
    public bool HasClients => ClientsFrom.Count > 0 || GroupsFrom.ContainsKey(StackKeys.ClientsFrom);

    /// <summary>The keys that have <see cref="Auto"/> beside their ranges: sshFrom, censusFrom.</summary>
    public IReadOnlyList<string> AutoKeys { get; init; } = [];

    /// <summary>What <see cref="Auto"/> stands for in this run; empty before the survey.</summary>
    internal IReadOnlyList<Cidr> AutoRanges { get; init; } = [];

    /// <summary>Ranges with ssh access, which the stack needs for installation.</summary>
    public required IReadOnlyList<Cidr> SshFrom { get; init; }

    /// <summary>Ranges with access to the census, which the stack needs to find the leader.</summary>
    public required IReadOnlyList<Cidr> CensusFrom { get; init; }

    /// <summary>Ranges with access to the ring besides the members.</summary>
    public required IReadOnlyList<Cidr> RingFrom { get; init; }

    /// <summary>Ranges with access to MySQL besides the members.</summary>
    public required IReadOnlyList<Cidr> ClientsFrom { get; init; }

    public required string LoadBalancer { get; init; }

    internal bool PreservesClientIp { get; init; } = StackKeys.PreserveClientIp.Default;

    public bool HasLoadBalancer => LoadBalancer != "none";

    /// <summary>An authorized_keys line; null: the stack makes a key pair.</summary>
    public string? SshPublicKey { get; init; }

    public required string Timing { get; init; }

    public required string Durability { get; init; }

    /// <summary>Whether a commit waits for one disk flush instead of two. Agents change this while mysqld runs.</summary>
    public bool OneFlush { get; init; }

    /// <summary>More settings of mysqld, by name with underscores.</summary>
    public required IReadOnlyDictionary<string, string> MysqlSettings { get; init; }

    /// <summary>Whether the machines are so small that the agent chooses the buffer pool (<see cref="MachineSize"/>).</summary>
    internal bool AgentSizesPool { get; init; }

    /// <summary>When the agents may reboot machines that need it; null: never.</summary>
    internal MaintenanceWindow? MaintenanceWindow { get; init; }

    /// <summary>Whether callers without a token can read more than the census and the health checks.</summary>
    internal bool ShowsAllWithoutToken { get; init; }

    /// <summary>More of the agents' configuration: a line of YAML by key.</summary>
    public required IReadOnlyDictionary<string, string> Agent { get; init; }

    /// <summary>Null: no backups.</summary>
    public Backup? Backup { get; init; }

    /// <summary>The default for a new stack; null if backups are configured explicitly.</summary>
    internal Backup? BackupByDefault { get; init; }

    /// <summary>The backups to restore into a new cluster; null: start empty.</summary>
    public Restore? Restore { get; init; }

    /// <summary>What the cluster was founded to follow, also after its promotion; null: it was founded as a primary.</summary>
    internal StandbySource? Standby { get; init; }

    /// <summary>The region of the backups; null: the backups are in the machines' region.</summary>
    internal string? OtherBackupRegion => Backup?.Service.GetValueOrDefault("region") is { } region && region != Region ? region : null;

    /// <summary>The server that an empty cluster copies and follows; null: none.</summary>
    internal Link? Link { get; init; }

    /// <summary>
    /// Whether each data volume leaves a snapshot when it is deleted. In a stack of the first release, some may not
    /// (<see cref="ExistingVolumes"/>).
    /// </summary>
    public bool HasNewDefaults { get; init; }

    /// <summary>Whether the stack was created with scratch volumes as a default.</summary>
    internal bool HasScratchByDefault { get; init; }

    /// <summary>A line for each of the operator's tokens for the agents' API.</summary>
    public string Tokens { get; init; } = "";

    /// <summary>
    /// Part of agent.yaml is secret. The file is then a secret in the stack's state, and only the agent can read it on machines.
    /// </summary>
    public bool AgentYamlIsSecret { get; init; }

    /// <summary>Node tags: one line of YAML per node name.</summary>
    public required IReadOnlyDictionary<string, string> Tags { get; init; }

    public required string ClientUser { get; init; }

    public required string Ubuntu { get; init; }

    /// <summary>A custom image; null: Ubuntu's newest.</summary>
    public string? Image { get; init; }

    /// <summary>MySQL's package or upstream version; null: keep the installed one, or use the newest for a new cluster.</summary>
    public string? MysqlVersion { get; init; }

    public required string LoginUser { get; init; }

    public required bool ProtectData { get; init; }

    /// <summary>
    /// A built agent: its package (.deb), or an archive of its files (.tar.gz). Null: the package beside this program, or one that is built
    /// from the sources.
    /// </summary>
    public string? AgentArchive { get; init; }

    public bool AcceptsInterruption { get; init; }

    public required int WaitSeconds { get; init; }
}
