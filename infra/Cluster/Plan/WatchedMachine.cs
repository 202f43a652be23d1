using System.Text.Json.Nodes;

namespace MySqlHa.Infra.Plan;

/// <summary>The settings and the rights of <c>mysqlha aws-watch</c> on one machine.</summary>
/// <param name="Instance">The id in AWS, like the next two.</param>
/// <param name="Scratch">Id of the scratch volume; empty: the machine has none.</param>
internal sealed record WatchedMachine(PlannedNode Node, string Instance, string Volume, string Scratch)
{
    /// <summary>The policy of the machines' role. Machines can replace the login in Secrets Manager, but not read it.</summary>
    /// <param name="secret">The ARN of the login's secret; empty: none.</param>
    public static string Rights(Settings settings, IEnumerable<WatchedMachine> machines, string secret)
    {
        var statements = new List<JsonObject>();
        if (settings.Monitoring?.AlarmsTo is not null)
        {
            statements.Add(new JsonObject
            {
                ["Effect"] = "Allow",
                ["Action"] = "cloudwatch:PutMetricData",
                ["Resource"] = "*",
                ["Condition"] = new JsonObject { ["StringEquals"] = new JsonObject { ["cloudwatch:namespace"] = CloudAlarm.Namespace } },
            });
        }

        if (settings.Monitoring?.MaxGb is { } maxGb)
        {
            statements.AddRange(machines.Select(machine => machine.RightToGrow(settings, maxGb)));
        }

        if (secret.Length > 0)
        {
            statements.Add(new JsonObject
            {
                ["Effect"] = "Allow",
                ["Action"] = new JsonArray(
                    "secretsmanager:DescribeSecret", "secretsmanager:PutSecretValue", "secretsmanager:UpdateSecretVersionStage"),
                ["Resource"] = secret,
            });
        }

        return BackupRights.Policy([.. statements]);
    }

    /// <summary>The file for <c>mysqlha aws-watch</c>; empty: the machine has nothing to do.</summary>
    /// <param name="cluster">The cluster's name in CloudWatch.</param>
    /// <param name="host">The load balancer's name; empty: there is none.</param>
    public string File(Settings settings, string cluster, string secret, string host) => settings.Monitoring is not { } monitoring ? ""
        : new JsonObject
        {
            ["region"] = settings.Region,
            ["node"] = Node.Name,
            ["data"] = Paths.Data,
            ["state"] = "/run/mysqlha-watch",
            ["cluster"] = monitoring.AlarmsTo is null ? null : cluster,
            ["growth"] = monitoring.MaxGb is { } maxGb ? Growth(settings, maxGb) : null,
            ["login"] = monitoring.KeepsLogin
                ? new JsonObject { ["secret"] = secret, ["host"] = host is "" ? Node.PrivateIp : host }
                : null,
        }.ToJsonString();

    private JsonObject Growth(Settings settings, int maxGb) => new()
    {
        ["volume"] = Volume,
        ["dataGb"] = settings.DataGb,
        ["maxGb"] = maxGb,
        ["scratch"] = settings.Backup?.ScratchGb is { } gb
            ? new JsonObject { ["volume"] = Scratch, ["folder"] = Paths.Scratch, ["gb"] = gb }
            : null,
    };

    /// <summary>All machines share one role, so a condition limits each machine to its own volumes.</summary>
    private JsonObject RightToGrow(Settings settings, int maxGb)
    {
        var prefix = $"arn:*:ec2:{settings.Region}:*";
        string[] volumes = Scratch.Length == 0 ? [Volume] : [Volume, Scratch];
        var largest = Math.Max(maxGb, Monitoring.LargestScratchGb(settings));
        return new JsonObject
        {
            ["Effect"] = "Allow",
            ["Action"] = "ec2:ModifyVolume",
            ["Resource"] = new JsonArray([.. volumes.Select(id => JsonValue.Create($"{prefix}:volume/{id}"))]),
            ["Condition"] = new JsonObject
            {
                ["ArnLike"] = new JsonObject { ["ec2:SourceInstanceARN"] = $"{prefix}:instance/{Instance}" },
                ["NumericLessThanEqualsIfExists"] = new JsonObject { ["ec2:VolumeSize"] = $"{largest}" },
                ["StringEqualsIfExists"] = new JsonObject { ["ec2:VolumeType"] = "gp3" },
            },
        };
    }
}
