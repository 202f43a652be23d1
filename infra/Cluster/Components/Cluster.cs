using System.Collections.Immutable;
using MySqlHa.Infra.Build;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using MySqlHa.Infra.Survey;
using Pulumi;
using Pulumi.Utilities;

namespace MySqlHa.Infra.Components;

/// <summary>All resources of one cluster: machines in different zones, an agent on each, and the current leader.</summary>
internal sealed class Cluster
{
    /// <param name="survey">The results of the AWS queries that ran before any resource was registered.</param>
    /// <param name="census">Finds the leader.</param>
    /// <param name="parent">The resources' parent; null: the stack.</param>
    public Cluster(ClusterConfiguration configuration, AwsSurvey survey, ICensus census, ComponentResource? parent)
    {
        var (plan, image, warnings) = survey;
        foreach (var warning in warnings.Concat(Advice.For(plan)))
        {
            Log.Warn(warning, parent);
        }

        if (survey.Note is { } note)
        {
            Log.Info(note, parent);
        }

        ComponentResourceOptions Below() => new() { Parent = parent, ResourceTransformations = { made => Adjust(made, survey.Sources) } };
        RequireSameRegion(plan, parent);
        var agent = AgentBuild.Of(plan.Settings);
        AssetOrArchive archive = new FileAsset(Blocking.Await(agent.ArchiveAsync));
        plan = WithRecordedAutoRanges(plan, parent);

        var mayHaveMissed = MayHaveMissed(survey, parent);

        // The bucket comes first, because it refuses another region.
        var backups = plan.Settings.Backup is { IsOwn: true } ? new OwnBackups("backups", plan, Below()) : null;
        var network = new ClusterNetwork("network", plan, survey.HasEarlierRoute ?? mayHaveMissed, Below());
        var firewall = new ClusterFirewall("firewall", plan, network, survey.LacksSecondGroup, Below());
        var login = new Login("login", plan, configuration, Below());

        var shared = plan.Settings.Standby is { } standby ? new SharedBackups(plan, standby.Place, Below()) : null;
        var backupRole = backups?.Role ?? shared?.Role;
        var bucket = backups?.Address ?? shared?.Address;
        var watch = plan.Settings.Monitoring is not null || survey.WasMonitored ? new ClusterMonitoring(plan, backupRole, Below()) : null;
        var profile = (backupRole ?? watch?.Role) is { } role ? (Input<string>)role.Profile.Name
            : plan.Settings.Existing.InstanceProfile.OrNothing();

        var newNodes = mayHaveMissed ? [] : survey.NewNodes;
        var machines = new List<NodeMachine>();
        foreach (var node in plan.Nodes)
        {
            // New machines are created together. The others are changed one at a time.
            var previous = newNodes.Contains(node) ? null : machines.FindLast(machine => !newNodes.Contains(machine.Node));
            machines.Add(new NodeMachine(node, plan, network, firewall, login, image, profile, previous, Below()));
        }

        var balancer = firewall.LoadBalancerGroupId is { } group
            ? new LoadBalancer("load-balancer", plan, network, group, machines, Below())
            : null;

        List<Installation> installations =
        [
            .. machines.Select(machine =>
                new Installation(machine, plan, Release.Of(plan, machine.Node, agent.Version), archive, bucket, Below())),
        ];
        var member = Member(census, machines);
        var ringKey = new RingKey("ring-key", plan, installations[0].NewRingKey(), login, machines, member, Below());
        installations.ForEach(installation => installation.PutRingKey(ringKey.Now));
        var backupKey = plan.Settings.Backup is null
            ? null
            : new BackupKey("backup-key", plan, installations[0].FirstBackupKey(), login, machines, member, Below());
        if (backupKey is not null)
        {
            var stored = backups?.StoreKey(backupKey.Now);
            installations.ForEach(installation => installation.PutBackupKey(backupKey.Now, stored));
            Log.Info(
                backups is null
                    ? "a restore needs the backup key, and `pulumi destroy` deletes it: keep the secret output backupKey somewhere else"
                    : "the backup key is stored outside the cluster: in AWS Secrets Manager, as mysqlha/ followed by the bucket's name",
                parent);
        }

        if (plan.Settings.Restore is { } restore)
        {
            installations[0].Restore(restore);
        }

        var pageToken = installations[0].NewPageToken();
        installations.ForEach(installation => installation.PutTokens(pageToken));
        var names = Output.All(machines.Select(machine => machine.Address).Concat(balancer is null ? [] : [balancer.Host]));
        installations.ForEach(installation => installation.PutClientNames(names.Apply(all => all.AsEnumerable())));
        var rollout = new Rollout("rollout", plan, installations, image, Below());
        if (survey.HasScratch && plan.Settings.Backup?.ScratchGb is null)
        {
            installations.ForEach(installation => installation.UnmountScratch(rollout.Members));
        }

        if (plan.Settings.Link is { } link)
        {
            _ = machines[0].OncePerCluster("link", Output.CreateSecret(Steps.Link(plan, link)), rollout, [rollout.Members]);
        }

        machines.ForEach(machine => machine.RetireFirstHostKey(rollout.Members));
        watch?.Install(machines, balancer?.Host, rollout.Members);
        LoginSecretArn = watch?.LoginSecretArn ?? Output.Create("");
        var leader = Leader(census, plan, machines, rollout);
        LeaderIp = leader.Apply(node => node.Address);
        LeaderPrivateIp = leader.Apply(node => node.PrivateIp);
        CensusUrl = leader.Apply(node => node == NoNode ? "" : $"{Commands.Scheme(plan.Settings)}://{node.Address}:{Ports.Http}/census");
        PageUrl = Output.Tuple(leader, pageToken).Apply(both => both.Item1 == NoNode ? "" : PageToken.Url(both.Item1.Address, both.Item2));
        NodeIps = Output.All(machines.Select(machine => machine.Address));
        VpcId = network.VpcId;
        SubnetIds = Output.All(plan.Subnets.Select(subnet => network.SubnetIn(subnet.Zone)));
        RouteTableId = network.RouteTableId ?? Output.Create("");
        SecurityGroupId = firewall.CustomGroupId;
        RoleName = (backupRole ?? watch?.Role)?.RoleName ?? Output.Create("");
        SshCommands = NodeIps.Apply(ips => ips.Select(ip => Commands.Ssh(plan.Settings, ip)).ToImmutableArray());
        KnownHosts = Output.All(machines.Select(machine => Output.Format($"{machine.Address} {machine.HostKey}")))
            .Apply(lines => string.Join('\n', lines));
        WriterEndpoint = balancer?.WriterEndpoint ?? Output.Create("");
        ReaderEndpoint = balancer?.ReaderEndpoint ?? Output.Create("");
        SessionEndpoint = balancer?.SessionEndpoint ?? Output.Create("");
        BinlogEndpoint = balancer?.BinlogEndpoint ?? Output.Create("");
        MysqlCommand = leader.Apply(node => node == NoNode ? "" : Commands.Mysql(plan.Settings, node));
        MysqlUpdate = rollout.NewerMysql.Apply(WarnIfAny);
        ClientUser = Output.Create(plan.Settings.ClientUser);
        AdminPassword = rollout.Password;
        CaCertificate = Output.Unsecret(ringKey.Now.Apply(RingAuthority.Of));
        BackupKey = backupKey?.Now ?? Output.Create("");
        BackupBucket = backups?.Address ?? Output.Create(plan.Settings.Backup?.To ?? "");
        SshPrivateKey = login.PrivateKey;
        MonthlyCost = Output.Create(Plan.MonthlyCost.Of(plan));
        MonthlyUsd = Output.Create(Plan.MonthlyCost.Usd(plan));
    }

    public Output<string> LeaderIp { get; }

    public Output<string> LeaderPrivateIp { get; }

    public Output<string> CensusUrl { get; }

    public Output<string> PageUrl { get; }

    public Output<ImmutableArray<string>> NodeIps { get; }

    public Output<string> VpcId { get; }

    public Output<ImmutableArray<string>> SubnetIds { get; }

    public Output<string> RouteTableId { get; }

    public Output<string> SecurityGroupId { get; }

    public Output<string> RoleName { get; }

    public Output<ImmutableArray<string>> SshCommands { get; }

    public Output<string> KnownHosts { get; }

    public Output<string> WriterEndpoint { get; }

    public Output<string> ReaderEndpoint { get; }

    public Output<string> SessionEndpoint { get; }

    public Output<string> BinlogEndpoint { get; }

    public Output<string> MysqlCommand { get; }

    public Output<string> MysqlUpdate { get; }

    public Output<string> ClientUser { get; }

    public Output<string> AdminPassword { get; }

    public Output<string> LoginSecretArn { get; }

    public Output<string> CaCertificate { get; }

    public Output<string> BackupKey { get; }

    public Output<string> BackupBucket { get; }

    public Output<string> SshPrivateKey { get; }

    public Output<string> MonthlyCost { get; }

    public Output<int> MonthlyUsd { get; }

    private static CensusNode NoNode { get; } = new("", "", "");

    /// <summary>
    /// Makes each resource depend on the sources of the arguments. Steps inherit no protection, because changes replace them.
    /// </summary>
    private static ResourceTransformationResult? Adjust(ResourceTransformationArgs made, IReadOnlyList<Resource> sources)
    {
        if (made.Options is not CustomResourceOptions options)
        {
            return null;
        }

        var isStep = made.Resource.GetResourceType().StartsWith("command:", StringComparison.Ordinal);
        var defaults = new CustomResourceOptions { DependsOn = sources.ToArray(), Protect = isStep ? false : null };
        return new ResourceTransformationResult(made.Args, CustomResourceOptions.Merge(defaults, options));
    }

    /// <summary>In another region the survey finds nothing, so only the state can tell that the cluster is not new.</summary>
    private static void RequireSameRegion(ClusterPlan plan, Resource? parent)
    {
        var region = plan.Settings.Region;
        if (RecordedValue.First(plan.Resource("region"), region, parent) is var first && first != region)
        {
            throw new RunException($"aws:region '{region}': this cluster was created in {first}, and cannot move: use {first}, or create "
                + "another stack, or run `pulumi destroy` first if there is no data yet");
        }
    }

    /// <summary>A preview may run on another computer, such as that of a pull request, whose address is no change of the stack.</summary>
    private static ClusterPlan WithRecordedAutoRanges(ClusterPlan plan, Resource? parent)
    {
        if (plan.Settings.AutoKeys.Count == 0)
        {
            return plan;
        }

        var recorded = RecordedValue.OfLastUpdate(plan.Resource("auto-ranges"), string.Join(' ', plan.Settings.AutoRanges), parent);
        return plan.WithAutoRanges([.. recorded.Split(' ').Select(Cidr.Parse).OfType<Cidr>()]);
    }

    /// <summary>
    /// Whether the survey may have missed existing resources, because their tags have a former name of the stack. Then no machine and no
    /// route counts as new.
    /// </summary>
    private static bool MayHaveMissed(AwsSurvey survey, Resource? parent)
    {
        var owner = Tags.Owner(survey.Plan.Settings);
        var isRenamed = RecordedValue.First(survey.Plan.Resource("owner"), owner, parent) != owner;
        return isRenamed && survey.NewNodes.Count > 0;
    }

    /// <summary>Logs the text as a warning, because a preview does not show outputs.</summary>
    private static string WarnIfAny(string text)
    {
        if (text.Length > 0)
        {
            Log.Warn(text);
        }

        return text;
    }

    /// <summary>Queries the leader on every up, but not in a preview. No resource depends on the result.</summary>
    private static Output<CensusNode> Leader(ICensus census, ClusterPlan plan, IReadOnlyList<NodeMachine> machines, Rollout rollout)
    {
        if (Deployment.Instance.IsDryRun)
        {
            return OutputUtilities.CreateUnknown(NoNode);
        }

        var timeout = TimeSpan.FromSeconds(plan.Settings.WaitSeconds);
        var asked = Output.Tuple(Nodes(machines), rollout.Members.Stdout).Apply(async known =>
        {
            try
            {
                return (Node: await census.LeaderAsync(known.Item1, timeout), Why: null);
            }
            catch (NoLeaderException e)
            {
                return (Node: NoNode, Why: (NoLeaderException?)e);
            }
        });
        // Throw in a separate output: every output derived from a failed one would report the error again.
        _ = asked.Apply(answer => answer.Why is null ? 0 : throw answer.Why);
        return asked.Apply(answer => answer.Node);
    }

    /// <summary>Index of a machine in the ring, or 0 if none answers. Queried on every up, but not in a preview.</summary>
    private static Output<int> Member(ICensus census, IReadOnlyList<NodeMachine> machines) => Deployment.Instance.IsDryRun
        ? OutputUtilities.CreateUnknown(0)
        : Nodes(machines).Apply(async nodes => await census.MemberAsync(nodes) is { } member ? nodes.IndexOf(member) : 0);

    private static Output<List<CensusNode>> Nodes(IReadOnlyList<NodeMachine> machines) =>
        Output.All(machines.Select(machine => machine.Address)).Apply(ips =>
            machines.Select((machine, index) => new CensusNode(machine.Node.Name, ips[index], machine.Node.PrivateIp)).ToList());
}
