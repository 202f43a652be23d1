namespace MySqlHa.Infra.Plan;

/// <summary>
/// The whole deployment as values, before anything is created. A pure function of the settings and the existing resources. Every plan with
/// more than one node keeps its majority if one zone is lost.
/// </summary>
internal sealed record ClusterPlan
{
    public const int SubnetBits = 24;

    /// <summary>
    /// The first three nodes are the seeds. Every cluster has them, so adding a node changes no other node's configuration. A single node
    /// has no seeds.
    /// </summary>
    private const int Seeds = 3;

    private ClusterPlan(Settings settings, IReadOnlyList<PlannedSubnet> subnets, IReadOnlyList<PlannedNode> nodes)
    {
        Settings = settings;
        Subnets = subnets;
        Nodes = nodes;
    }

    public Settings Settings { get; }

    public IReadOnlyList<PlannedNode> Nodes { get; }

    /// <summary>A resource's Pulumi name: two clusters in one program must not share a name.</summary>
    public string Resource(string part) => Settings.ResourcePrefix + part;

    public string ServiceGroup => $"mysql.{Settings.Group}";

    /// <summary>A resource's <c>Name</c> tag in AWS.</summary>
    public string NameOf(string part) => $"{Settings.NamePrefix}{ServiceGroup}-{part}";

    /// <summary>The subnet of each zone, in the zones' order.</summary>
    public IReadOnlyList<PlannedSubnet> Subnets { get; }

    /// <summary>Ranges that all nodes are in.</summary>
    public IReadOnlyList<string> Networks =>
        Settings.Existing.SubnetIds.Count > 0 ? [.. Subnets.Select(subnet => subnet.Range)] : [Settings.Network.ToString()];

    /// <summary>One node, whose agent expects no other.</summary>
    public bool IsAlone => Nodes.Count == 1;

    /// <summary>A warning to show before anything is created, or null.</summary>
    public string? Warning => IsAlone
        ? "nodes is 1: no failover is possible, and a disk failure loses data"
            + (Settings.MaintenanceWindow is null ? "" : "; each reboot in maintenanceWindow interrupts the service")
            + "; except for development, run `pulumi config set nodes 3`"
        : null;

    public int Voters => Nodes.Count(node => node.Voter);

    /// <summary>Voters that must agree.</summary>
    public int Quorum => (Voters / 2) + 1;

    /// <summary>Followers that must hold a commit before it is confirmed to the client.</summary>
    public int AcksPerCommit => Voters / 2;

    /// <summary>Throws <see cref="PlanException"/> if no subnet or address is free.</summary>
    /// <param name="found">The stack's existing AWS resources, or null.</param>
    public static ClusterPlan Of(Settings settings, AwsState? found = null)
    {
        var voters = settings.Nodes switch { >= 7 => 7, >= 5 => 5, >= 3 => 3, _ => 1 };
        var subnets = Placement.Subnets(settings, found ?? AwsState.Nothing);
        return new ClusterPlan(settings, subnets, Placement.Nodes(settings, found ?? AwsState.Nothing, subnets, voters));
    }

    /// <summary>A copy of the plan in which the machines keep these instance types.</summary>
    /// <param name="types">By the machines' names in AWS.</param>
    public ClusterPlan WithTypes(IReadOnlyDictionary<string, string> types) =>
        new(Settings, Subnets, [.. Nodes.Select(node => node with { KeepsType = TypeOf(node, types) })]);

    internal ClusterPlan WithAutoRanges(IReadOnlyList<Cidr> ranges) => new(Settings with { AutoRanges = ranges }, Subnets, Nodes);

    /// <summary>Matches by suffix, because the name prefix may have changed.</summary>
    private static string? TypeOf(PlannedNode node, IReadOnlyDictionary<string, string> types) =>
        types.FirstOrDefault(type => type.Key.EndsWith($"-{node.Name}", StringComparison.Ordinal)).Value;

    /// <summary>The peers that a node contacts first. It discovers the rest by gossip.</summary>
    public IEnumerable<PlannedNode> SeedsOf(PlannedNode node) => Nodes.Take(Seeds).Where(other => other != node);
}
