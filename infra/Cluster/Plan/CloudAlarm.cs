namespace MySqlHa.Infra.Plan;

/// <summary>An alarm of CloudWatch on a metric of <c>mysqlha aws-watch</c>. By default one machine's report of 1 is enough.</summary>
/// <param name="Minutes">How long the condition has to hold.</param>
internal sealed record CloudAlarm(string Name, string Metric, int Minutes, string Text)
{
    public const string Namespace = "MySqlHa";

    /// <summary>Longer than a rolling reboot may keep a machine down.</summary>
    private const int SilentMinutes = 20;

    public string Statistic { get; init; } = "Maximum";

    public double Limit { get; init; } = 1;

    /// <summary>It holds below the limit, and not from it on.</summary>
    public bool Below { get; init; }

    /// <summary>It also holds if nothing is reported.</summary>
    public bool OnSilence { get; init; }

    /// <summary>The machine whose reports count; null: all.</summary>
    public string? Node { get; init; }

    public static IEnumerable<CloudAlarm> Of(ClusterPlan plan) =>
        OfCluster(plan.IsAlone, plan.Settings.Backup is not null).Concat(plan.Nodes.Select(node => OfMachine(node.Name)));

    public static IEnumerable<CloudAlarm> OfCluster(bool isAlone, bool hasBackups)
    {
        // A node that is cut off knows of no leader and no failover, so the best report counts for these two.
        yield return new("no-leader", "Leader", 2, "No node takes writes") { Below = true };
        if (!isAlone)
        {
            yield return new("no-failover", "FailoverProblem", 10, "The loss of the leader would stop all writes")
            {
                Statistic = "Minimum",
            };
            yield return new("member", "MemberProblem", 10, "A node is lost, has no guard, or does not keep up with the leader");
        }

        if (hasBackups)
        {
            yield return new("backups", "BackupProblem", 10, "The backups are behind, damaged or not proved");

            // A primary's stack does not know whether it has a standby.
            yield return new("standby", "StandbyProblem", 5, "A standby is behind or silent, or has replaced this cluster as the primary");
        }

        yield return new("sessions", "SessionProblem", 3, $"Port {Ports.Sessions} of a node does not answer");
        yield return new("link", "LinkProblem", 5, "The link to the old server has a problem");
        yield return new("reboot-stopped", "RebootStopped", 1, "A node has not returned from a rolling reboot");
        yield return new("machine", "MachineProblem", 5, "A machine has a slow data disk, or is short of memory or of root disk space");
        yield return new("defect", "Defect", 1, "A node's data differs from the leader's, or is damaged");
        yield return new("disk", "DiskPercent", 2, "A data volume is 80 % full: raise dataGb or dataGbMax") { Limit = 80 };
        yield return new("silent", "Leader", 5, "No machine reports to CloudWatch: check the machines, their network and their role")
        {
            Below = true,
            Limit = 0,
            OnSilence = true,
        };
    }

    public Dictionary<string, string> Dimensions(string cluster) =>
        Node is null ? new() { ["Cluster"] = cluster } : new() { ["Cluster"] = cluster, ["Node"] = Node };

    private static CloudAlarm OfMachine(string node)
    {
        var text = $"{node} does not report, or cannot grow a volume or store the login: read 'journalctl -u mysqlha-watch' there";
        return new($"silent-{node}", "Reporting", SilentMinutes, text)
        {
            Below = true,
            OnSilence = true,
            Node = node,
        };
    }
}
