using MySqlHa.Infra.Plan;
using MySqlHa.Infra.Survey;
using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>What a cluster has in AWS before anything is installed: bucket, network, machines and load balancer.</summary>
internal sealed class ClusterResources
{
    /// <param name="mayHaveMissed">Whether resources may exist that the survey has not found.</param>
    /// <param name="below">Makes the options of a component of the cluster.</param>
    public ClusterResources(
        ClusterPlan plan, ClusterConfiguration configuration, AwsSurvey survey, bool mayHaveMissed, Func<ComponentResourceOptions> below)
    {
        var settings = plan.Settings;

        // The bucket comes first, because its constructor refuses a change of the bucket's region.
        OwnBackups = settings.Backup is { IsOwn: true } ? new OwnBackups("backups", plan, below()) : null;
        Network = new ClusterNetwork("network", plan, survey.HasEarlierRoute ?? mayHaveMissed, below());
        Firewall = new ClusterFirewall("firewall", plan, Network, survey.LacksSecondGroup, below());
        Login = new Login("login", plan, configuration, below());

        var shared = settings.Standby is { } standby ? new SharedBackups(plan, standby.Place, below()) : null;
        var backupRole = OwnBackups?.Role ?? shared?.Role;
        Bucket = OwnBackups?.Address ?? shared?.Address;
        Monitoring = settings.Monitoring is not null || survey.WasMonitored ? new ClusterMonitoring(plan, backupRole, below()) : null;
        Role = backupRole ?? Monitoring?.Role;

        var profile = Role is null ? settings.Existing.InstanceProfile.OrNothing() : (Input<string>)Role.Profile.Name;
        var setup = new MachineSetup(Network, Firewall, Login, survey.Image, profile);
        Machines = MachinesOf(plan, setup, mayHaveMissed ? [] : survey.NewNodes, below);
        Balancer = Firewall.LoadBalancerGroupId is { } group
            ? new LoadBalancer("load-balancer", plan, Network, group, Machines, below())
            : null;
    }

    /// <summary>Null: the stack creates no bucket.</summary>
    public OwnBackups? OwnBackups { get; }

    /// <summary>The address of the stack's own bucket, or of the primary's on a standby; null: neither.</summary>
    public Output<string>? Bucket { get; }

    public ClusterNetwork Network { get; }

    public ClusterFirewall Firewall { get; }

    public Login Login { get; }

    /// <summary>Null: the machines have no timers of <c>mysqlha aws-watch</c>, and get none.</summary>
    public ClusterMonitoring? Monitoring { get; }

    /// <summary>The machines' role; null: the stack creates none.</summary>
    public MachineRole? Role { get; }

    public IReadOnlyList<NodeMachine> Machines { get; }

    public LoadBalancer? Balancer { get; }

    /// <summary>The machines' addresses, and the load balancer's name.</summary>
    public Output<IEnumerable<string>> ClientNames =>
        Output.All(Machines.Select(machine => machine.Address).Concat(Balancer is null ? [] : [Balancer.Host]))
            .Apply(names => names.AsEnumerable());

    private static List<NodeMachine> MachinesOf(
        ClusterPlan plan, MachineSetup setup, IReadOnlyList<PlannedNode> newNodes, Func<ComponentResourceOptions> below)
    {
        var machines = new List<NodeMachine>();
        foreach (var node in plan.Nodes)
        {
            // New machines are created together. The others are changed one at a time.
            var previous = newNodes.Contains(node) ? null : machines.FindLast(machine => !newNodes.Contains(machine.Node));
            machines.Add(new NodeMachine(node, plan, setup, previous, below()));
        }

        return machines;
    }
}
