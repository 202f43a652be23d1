using System.Text.Json.Nodes;
using MySqlHa.Infra.Plan;
using Pulumi;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>A timer on each machine that grows its volumes and reports to CloudWatch, the rights for that, and the alarms.</summary>
internal sealed class ClusterWatch : ComponentResource
{
    private const string Name = "watch";
    private const string Namespace = "MySqlHa";

    private readonly ClusterPlan _plan;

    /// <param name="role">The role that the stack has created for backups; null: none.</param>
    public ClusterWatch(ClusterPlan plan, MachineRole? role, ComponentResourceOptions options)
        : base("mysqlha:infra:ClusterWatch", plan.Resource(Name), options)
    {
        _plan = plan;
        Role = plan.Settings is { Watch: not null, Existing.InstanceProfile: null }
            ? role ?? new MachineRole(plan, Name, "alarms and volumes", this) : null;
        RegisterOutputs();
    }

    /// <summary>Null: the machines need none, or have one of the user's.</summary>
    public MachineRole? Role { get; }

    /// <summary>Without <see cref="Settings.Watch"/> this removes the timers.</summary>
    public void Install(IReadOnlyList<NodeMachine> machines, Resource rolledOut)
    {
        var cluster = Tags.Owner(_plan.Settings);
        var volumes = machines.SelectMany(m => new[] { m.VolumeId, m.Scratch?.Id }).OfType<Output<string>>();
        Resource[] before = Role is null ? [rolledOut] : [rolledOut, Role.Allow(Name, Output.All(volumes).Apply(ids => Rights(ids)), this)];
        Resource[] timers =
        [
            .. machines.Select(m => m.Step(Name, Output.Tuple(m.VolumeId, m.Scratch?.Id ?? Output.Create("")).Apply(ids =>
                Steps.WatchTimer(_plan, m.Node, Steps.WatchScript(_plan, m.Node, cluster, ids.Item1, ids.Item2))), this, before)),
        ];
        if (_plan.Settings is { Watch: not null, Existing.InstanceProfile: { } profile })
        {
            Log.Info($"alarmsTo and dataGbMax: give the role of {profile} the rights in docs/aws.md, 'Alarms and growing volumes'", this);
        }

        if (_plan.Settings.Watch?.AlarmsTo is { } to)
        {
            Alarms(cluster, to.StartsWith("arn:", StringComparison.Ordinal) ? Output.Create(to) : TopicFor(cluster, to), timers);
        }
    }

    private string Rights(IEnumerable<string> volumes)
    {
        JsonObject[] metrics = _plan.Settings.Watch!.AlarmsTo is null ? [] :
        [
            new()
            {
                ["Effect"] = "Allow",
                ["Action"] = "cloudwatch:PutMetricData",
                ["Resource"] = "*",
                ["Condition"] = new JsonObject { ["StringEquals"] = new JsonObject { ["cloudwatch:namespace"] = Namespace } },
            },
        ];
        var growth = new JsonObject
        {
            ["Effect"] = "Allow",
            ["Action"] = "ec2:ModifyVolume",
            ["Resource"] = new JsonArray([.. volumes.Select(id => JsonValue.Create($"arn:*:ec2:{_plan.Settings.Region}:*:volume/{id}"))]),
        };
        return BackupRights.Policy(_plan.Settings.Watch.MaxGb is null ? metrics : [.. metrics, growth]);
    }

    private Output<string> TopicFor(string cluster, string address)
    {
        var topic = new Aws.Sns.Topic(
            _plan.Resource("alarms"),
            new Aws.Sns.TopicArgs
            {
                Name = $"mysql-{_plan.Settings.Group}-alarms-{Release.Hash(cluster)}",
                Tags = Tags.Of(_plan, "alarms"),
            },
            new CustomResourceOptions { Parent = this });
        _ = new Aws.Sns.TopicSubscription(
            _plan.Resource("alarms-mail"), new Aws.Sns.TopicSubscriptionArgs { Topic = topic.Arn, Protocol = "email", Endpoint = address },
            new CustomResourceOptions { Parent = this });
        Log.Info($"alarmsTo: {address} gets alarms only after its owner has confirmed the mail from AWS", this);
        return topic.Arn;
    }

    private void Alarms(string cluster, Output<string> topic, Resource[] timers)
    {
        const string Below = "LessThanThreshold", From = "GreaterThanOrEqualToThreshold";
        (bool Applies, string Name, string Metric, string Comparison, double Limit, int Minutes, string Text)[] alarms =
        [
            (true, "no-leader", "Leader", Below, 1, 2, "No node takes writes"),
            (!_plan.IsAlone, "no-failover", "FailoverPossible", Below, 1, 10, "The loss of the leader would stop all writes"),
            (true, "defect", "Defect", From, 1, 1, "A node's data differs from the leader's, or is damaged"),
            (_plan.Settings.Backup is not null, "backups", "BackupProblem", From, 1, 10, "The backups are behind, damaged or not proved"),
            (true, "disk", "DiskPercent", From, 80, 2, "A data volume is 80 % full: raise dataGb or dataGbMax"),
            (true, "silent", "Leader", Below, 0, 5, "No machine reports to CloudWatch: check the machines, their network and their role"),
        ];
        foreach (var alarm in alarms.Where(alarm => alarm.Applies))
        {
            _ = new Aws.CloudWatch.MetricAlarm(_plan.Resource($"alarm-{alarm.Name}"), new Aws.CloudWatch.MetricAlarmArgs
            {
                Name = $"{cluster} {alarm.Name}",
                AlarmDescription = $"{alarm.Text}. Run 'sudo mysqlha status' on a node of {_plan.ServiceGroup}.",
                Namespace = Namespace,
                MetricName = alarm.Metric,
                Dimensions = new Dictionary<string, string> { ["Cluster"] = cluster },
                Statistic = "Maximum",
                Period = 60,
                EvaluationPeriods = alarm.Minutes,
                ComparisonOperator = alarm.Comparison,
                Threshold = alarm.Limit,
                TreatMissingData = alarm.Name == "silent" ? "breaching" : "ignore",
                AlarmActions = new[] { topic },
                OkActions = new[] { topic },
                Tags = Tags.Of(_plan, "alarms"),
            }, new CustomResourceOptions { Parent = this, DependsOn = timers });
        }
    }
}
