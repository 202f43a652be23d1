using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Cloud;

/// <summary>The verdict as metrics of CloudWatch. Their names never change.</summary>
internal static class CloudMetrics
{
    /// <summary>The only metric with a series for each machine, so that no other can hide its silence.</summary>
    public const string Reporting = "Reporting";
    public const string DiskPercent = "DiskPercent";

    /// <summary>Each is 1 while one of its alarms holds.</summary>
    private static readonly (string Name, string[] Alarms)[] Problems =
    [
        ("FailoverProblem", [Alarm.NoFailover]),
        ("MemberProblem", [Alarm.MemberGone, Alarm.NotFollowing, Alarm.Lagging, Alarm.Unguarded, Alarm.DiskFull]),
        ("SessionProblem", [Alarm.Sessions]),
        ("MachineProblem", [Alarm.SlowDisk, Alarm.RootDisk, Alarm.Memory, Alarm.ChecksLate]),
        ("LinkProblem", [Alarm.Link]),
        ("StandbyProblem", [Alarm.Standby]),
        ("RebootStopped", [Alarm.RebootStopped]),
        ("Defect", [Alarm.Defect]),
        ("BackupProblem", [Alarm.Backups]),
    ];

    /// <param name="view">Null: the agent does not answer. The machine then vouches for nothing, and ends no alarm.</param>
    public static Dictionary<string, int> Of(ClusterView? view)
    {
        var verdict = view?.Verdict;
        var metrics = verdict is null ? [] : Problems.ToDictionary(p => p.Name, p => p.Alarms.Any(verdict.Has) ? 1 : 0);
        metrics["Leader"] = verdict?.Commits() == true ? 1 : 0;
        metrics["FailoverPossible"] = view?.Explanation?.FailoverPossible == true ? 1 : 0;
        return metrics;
    }

    public static Task SendAsync(AwsApi aws, string cluster, string node, Dictionary<string, int> metrics, CancellationToken cancellation)
    {
        var values = new Dictionary<string, string> { ["Namespace"] = "MySqlHa" };
        foreach (var (index, (name, value)) in metrics.Index())
        {
            var datum = $"MetricData.member.{index + 1}";
            values[$"{datum}.MetricName"] = name;
            values[$"{datum}.Value"] = value.ToString(CultureInfo.InvariantCulture);
            values[$"{datum}.Dimensions.member.1.Name"] = "Cluster";
            values[$"{datum}.Dimensions.member.1.Value"] = cluster;
            if (name == Reporting)
            {
                values[$"{datum}.Dimensions.member.2.Name"] = "Node";
                values[$"{datum}.Dimensions.member.2.Value"] = node;
            }
        }

        return aws.CloudWatchAsync("PutMetricData", values, cancellation);
    }
}
