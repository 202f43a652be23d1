using MySqlHa.Infra.Build;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using MySqlHa.Infra.Survey;
using Pulumi;
using Pulumi.Utilities;

namespace MySqlHa.Infra.Components;

/// <summary>
/// All resources of one cluster: machines in different zones, an agent on each, and the current leader. Each stage takes the results of
/// the stages before it as arguments. <see cref="StackOutputs"/> reads the properties.
/// </summary>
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
        Plan = plan;

        Aws = new ClusterResources(plan, configuration, survey, MayHaveMissed(survey, parent), Below);
        List<Installation> installations =
        [
            .. Aws.Machines.Select(machine =>
                new Installation(machine, plan, Release.Of(plan, machine.Node, agent.Version), archive, Aws.Bucket, Below())),
        ];
        Secrets = ClusterSecrets.Of(plan, Aws, installations[0], Member(census, Aws.Machines), Below);
        ExplainBackupKey(Secrets, parent);

        // Only the first node restores backups. The other nodes clone it.
        List<PreparedNode> prepared =
        [
            .. installations.Select((node, index) => node.Prepare(Secrets, Aws.ClientNames, index == 0 ? plan.Settings.Restore : null)),
        ];
        var rollout = new Rollout("rollout", plan, prepared, image, Below());

        var losesScratch = survey.HasScratch && plan.Settings.Backup?.ScratchGb is null;
        Finish(plan, Aws.Machines, losesScratch ? installations : [], rollout);
        LoginSecretArn = Aws.Monitoring?.Install(Aws.Machines, Aws.Balancer?.Host, rollout.Members);
        Leader = FindLeader(census, plan, Aws.Machines, rollout);
        MysqlUpdate = rollout.NewerMysql.Apply(WarnIfAny);
        Password = rollout.Password;
    }

    /// <summary>Stands for the leader if none was found.</summary>
    public static CensusNode NoNode { get; } = new("", "", "");

    public ClusterPlan Plan { get; }

    public ClusterResources Aws { get; }

    public ClusterSecrets Secrets { get; }

    /// <summary>Null or empty: the login is not kept in Secrets Manager.</summary>
    public Output<string>? LoginSecretArn { get; }

    public Output<CensusNode> Leader { get; }

    /// <inheritdoc cref="Rollout.NewerMysql"/>
    public Output<string> MysqlUpdate { get; }

    /// <inheritdoc cref="Rollout.Password"/>
    public Output<string> Password { get; }

    /// <summary>The steps that wait for the rollout, but not for each other.</summary>
    /// <param name="losingScratch">The installations whose scratch volume this run removes.</param>
    private static void Finish(ClusterPlan plan, IReadOnlyList<NodeMachine> machines, List<Installation> losingScratch, Rollout rollout)
    {
        losingScratch.ForEach(installation => installation.UnmountScratch(rollout.Members));
        if (plan.Settings.Link is { } link)
        {
            _ = machines[0].Ssh.OncePerCluster("link", Output.CreateSecret(Steps.Link(plan, link)), rollout, [rollout.Members]);
        }
    }

    private static void ExplainBackupKey(ClusterSecrets secrets, Resource? parent)
    {
        if (secrets.BackupKey is not null)
        {
            Log.Info(
                secrets.StoredBackupKey is null
                    ? "a restore needs the backup key, and `pulumi destroy` deletes it: keep the secret output backupKey somewhere else"
                    : "the backup key is stored outside the cluster: in AWS Secrets Manager, as mysqlha/ followed by the bucket's name",
                parent);
        }
    }

    /// <summary>
    /// Makes each resource depend on the sources of the arguments. Steps inherit no protection, because changes replace steps.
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

    /// <summary>In another region the survey finds nothing, so only Pulumi's state can tell that the cluster is not new.</summary>
    private static void RequireSameRegion(ClusterPlan plan, Resource? parent)
    {
        var region = plan.Settings.Region;
        if (RecordedValue.First(plan.Resource("region"), region, parent) is var first && first != region)
        {
            throw new RunException($"aws:region '{region}': this cluster was created in {first}, and cannot move: use {first}, or create "
                + "another stack, or run `pulumi destroy` first if there is no data yet");
        }
    }

    /// <summary>A preview keeps the last update's auto ranges: it may run on another computer, such as that of a pull request.</summary>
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
    private static Output<CensusNode> FindLeader(ICensus census, ClusterPlan plan, IReadOnlyList<NodeMachine> machines, Rollout rollout)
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
