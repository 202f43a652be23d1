using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>The timer of <c>mysqlha aws-watch</c> on each machine, its rights, the alarms, and the login's secret.</summary>
internal sealed class ClusterMonitoring : ComponentResource
{
    private const string Name = "watch";

    private readonly ClusterPlan _plan;

    /// <param name="role">The role that the stack has created for backups; null: none.</param>
    public ClusterMonitoring(ClusterPlan plan, MachineRole? role, ComponentResourceOptions options)
        : base("mysqlha:infra:ClusterWatch", plan.Resource(Name), options)
    {
        _plan = plan;
        Role = plan.Settings is { Monitoring: not null, Existing.InstanceProfile: null }
            ? role ?? new MachineRole(plan, Name, "alarms and volumes", this) : null;
        RegisterOutputs();
    }

    /// <summary>Null: the machines need no role, or have that of the user's instanceProfile.</summary>
    public MachineRole? Role { get; }

    /// <summary>Installs the timers and alarms. Without <see cref="Settings.Monitoring"/> it removes the timers.</summary>
    /// <param name="host">The load balancer's name; null: there is none.</param>
    /// <returns>The ARN of the login's secret, once each machine has run its timer; empty: the login is not kept.</returns>
    public Output<string> Install(IReadOnlyList<NodeMachine> machines, Output<string>? host, Resource rolledOut)
    {
        var settings = _plan.Settings;
        var cluster = Tags.Owner(settings);
        var keepsLogin = settings.Monitoring is { KeepsLogin: true };
        var secret = keepsLogin ? LoginSecret() : Output.Create("");
        var hostInSecret = keepsLogin && host is not null ? host : Output.Create("");
        List<Resource> before = [rolledOut];
        if (Role is not null)
        {
            var known = Output.Tuple(Output.All(machines.Select(Watched)), secret);
            before.Add(Role.Allow(Name, known.Apply(ids => WatchedMachine.Rights(settings, ids.Item1, ids.Item2)), this));
        }
        else if (settings is { Monitoring: not null, Existing.InstanceProfile: { } profile })
        {
            Log.Info($"give the role of {profile} the rights in docs/aws/alarms.md, 'Rights of the machines'", this);
        }

        Output<string> Step(NodeMachine machine) => Output.Tuple(Watched(machine), Output.All(secret, hostInSecret))
            .Apply(known => known.Item1.File(settings, cluster, known.Item2[0], known.Item2[1]))
            .Apply(file => Steps.WatchTimer(_plan, machine.Node, file));
        var timers = machines.Select(machine => machine.Ssh.PerChange(Name, Step(machine), this, before)).ToList();
        if (settings.Monitoring?.AlarmsTo is { } to)
        {
            Alarms(cluster, to, [.. timers]);
        }

        return keepsLogin ? Output.All(timers.Select(timer => timer.Id).Append(secret)).Apply(ids => ids[^1]) : secret;
    }

    private static Output<WatchedMachine> Watched(NodeMachine machine) =>
        Output.All(machine.InstanceId, machine.VolumeId, machine.Scratch?.Id ?? Output.Create(""))
            .Apply(ids => new WatchedMachine(machine.Node, ids[0], ids[1], ids[2]));

    /// <summary>Returns the secret's id, which is its ARN. The stack never sets a value, so no update restores an old login.</summary>
    private Output<string> LoginSecret()
    {
        // A deleted secret keeps its name for 30 days. The name is outside of mysqlha/, which the role for previews may read.
        var unique = Change.Of(_plan.Resource("login-secret"), this).Id;
        return new Aws.SecretsManager.Secret(_plan.Resource("login-secret"), new Aws.SecretsManager.SecretArgs
        {
            Name = unique.Apply(text => $"mysqlha-login/{_plan.Settings.Group}-{Release.Hash(text)}"),
            Description = "The application's login to a MySQL cluster. Change it with 'mysqlha user rotate'.",
            Tags = Tags.Of(_plan, "login-secret"),
        }, new CustomResourceOptions { Parent = this, IgnoreChanges = ["name"] }).Id;
    }

    private void Alarms(string cluster, string to, Resource[] timers)
    {
        var isTopic = to.StartsWith("arn:", StringComparison.Ordinal);
        var topic = isTopic ? Output.Create(to) : OwnTopic(cluster);
        Resource[] alarms = [.. CloudAlarm.Of(_plan).Select(alarm => Create(alarm, cluster, topic, timers))];
        if (isTopic)
        {
            Log.Info(
                "alarmsTo: CloudWatch cannot publish to a topic with the key alias/aws/sns, and a key of yours has to allow it:"
                    + " send a test alarm as in docs/aws/alarms.md",
                this);
            return;
        }

        // Each new alarm announces its first OK, so the address subscribes last.
        _ = new Aws.Sns.TopicSubscription(
            _plan.Resource("alarms-mail"), new Aws.Sns.TopicSubscriptionArgs { Topic = topic, Protocol = "email", Endpoint = to },
            new CustomResourceOptions { Parent = this, DependsOn = alarms });
        Log.Info($"alarmsTo: {to} gets alarms only after its owner has confirmed the mail from AWS", this);
    }

    private Output<string> OwnTopic(string cluster) => new Aws.Sns.Topic(
        _plan.Resource("alarms"),
        new Aws.Sns.TopicArgs
        {
            Name = $"mysql-{_plan.Settings.Group}-alarms-{Release.Hash(cluster)}",
            Tags = Tags.Of(_plan, "alarms"),
        },
        new CustomResourceOptions { Parent = this }).Arn;

    private Aws.CloudWatch.MetricAlarm Create(CloudAlarm alarm, string cluster, Output<string> topic, Resource[] timers) =>
        new(_plan.Resource($"alarm-{alarm.Name}"), new Aws.CloudWatch.MetricAlarmArgs
        {
            Name = $"{cluster} {alarm.Name}",
            AlarmDescription = $"{alarm.Text}. Run 'sudo mysqlha status' on a node of {_plan.ServiceGroup}.",
            Namespace = CloudAlarm.Namespace,
            MetricName = alarm.Metric,
            Dimensions = alarm.Dimensions(cluster),
            Statistic = alarm.Statistic,
            Period = 60,
            EvaluationPeriods = alarm.Minutes,
            ComparisonOperator = alarm.Below ? "LessThanThreshold" : "GreaterThanOrEqualToThreshold",
            Threshold = alarm.Limit,
            TreatMissingData = alarm.OnSilence ? "breaching" : "ignore",
            AlarmActions = new[] { topic },
            OkActions = new[] { topic },
            Tags = Tags.Of(_plan, "alarms"),
        }, new CustomResourceOptions { Parent = this, DependsOn = timers });
}
