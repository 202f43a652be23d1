using System.Globalization;

namespace MySqlHa.Infra.Plan;

/// <summary>
/// Estimates a plan's cost for a full month, from the list prices of one region on one date. AWS's calculator has current prices. Update
/// all prices together with <see cref="Day"/>.
/// </summary>
internal static class MonthlyCost
{
    private const string Region = "us-east-1";
    private const string Day = "June 2026";
    private const double Hours = 730;

    /// <summary>USD per GiB-month of gp3 at baseline throughput.</summary>
    private const double Gigabyte = 0.08;

    /// <summary>USD an hour, like the following ones.</summary>
    private const double Address = 0.005;

    private const double Balancer = 0.0225;

    /// <summary>A metric and an alarm for a month, and one request to CloudWatch.</summary>
    private const double Metric = 0.3, Alarm = 0.1, Report = 0.00001;

    /// <summary>Each machine has one more.</summary>
    private const int MetricsOfCluster = 12;

    /// <summary>A secret for a month, with one request a minute.</summary>
    private const double Secret = 0.4 + (Hours * 60 * 0.000005);

    /// <summary>
    /// Writes every 0.7 s, the agents' checks with a read of the turn every 5 s, and 9 base copies with 14 old versions at 0.023 USD a GiB.
    /// </summary>
    private const string Bucket = "; backups in S3 add up to 25 USD for requests and, by default, 0.53 USD for each compressed GiB of data";

    /// <summary>At 0.02 USD a GiB, the daily base copy and the log cross twice: to the bucket, and back for the proof.</summary>
    private const string Transfer =
        "; the transfer between regions adds about 1.20 USD for each compressed GiB of data and 0.04 USD for each GiB of log";

    /// <summary>One request to S3. A list costs as much as a write.</summary>
    private const double Read = 0.0000004, Write = 0.000005;

    /// <summary>A 'large' of each family, with Linux, on demand. Other sizes cost in proportion.</summary>
    private static readonly Dictionary<string, double> Large = new()
    {
        ["t3"] = 0.0832, ["t4g"] = 0.0672,
        ["m6i"] = 0.096, ["m6g"] = 0.077, ["m7i"] = 0.1008, ["m7g"] = 0.0816,
        ["c6i"] = 0.085, ["c6g"] = 0.068, ["c7i"] = 0.08925, ["c7g"] = 0.0725,
        ["r6i"] = 0.126, ["r6g"] = 0.1008, ["r7i"] = 0.1323, ["r7g"] = 0.1071,
    };

    /// <summary>The estimate as one line of text.</summary>
    public static string Of(ClusterPlan plan)
    {
        var (settings, nodes) = (plan.Settings, plan.Nodes.Count);
        var parts = Parts(plan);
        var items = parts.Where(part => part.Price > 0).Select(part => $"{part.What} {Round(part.Price)}");
        var sum = $"about {Round(parts.Sum(part => part.Price))} USD ({string.Join(", ", items)})";
        if (settings.Monitoring?.MaxGb - settings.DataGb is > 0 and var more)
        {
            var moreScratch = Monitoring.LargestScratchGb(settings) - (settings.Backup?.ScratchGb ?? 0);
            sum += $", up to {Round(nodes * (more + moreScratch) * Gigabyte)} more at dataGbMax";
        }

        var unknown = Machine(settings) is null ? $" and {nodes} x {settings.InstanceType}, whose price is not known here" : "";
        var elsewhere = settings.Region == Region ? "" : $", which are not those of {settings.Region}";
        var crossesRegions = settings.OtherBackupRegion is not null && !settings.Backup!.Service.ContainsKey("endpoint");
        return $"{sum}{unknown}; at list prices of {Region} in {Day}{elsewhere}; "
            + $"without data transfer, also between zones, snapshots and taxes{(settings.Backup is null ? "" : Bucket)}"
            + (crossesRegions ? Transfer : "");
    }

    /// <summary>The sum with which <see cref="Of"/> begins.</summary>
    public static int Usd(ClusterPlan plan) => (int)Math.Round(Parts(plan).Sum(part => part.Price));

    private static List<(string What, double Price)> Parts(ClusterPlan plan)
    {
        var settings = plan.Settings;
        var nodes = plan.Nodes.Count;
        // A balancer that the internet reaches has an address in each zone.
        var addresses = (settings.PublicAddresses ? nodes : 0) + (settings.LoadBalancer == "internet-facing" ? settings.Zones.Count : 0);
        List<(string What, double Price)> parts =
        [
            ($"{nodes} x {settings.InstanceType}", nodes * (Machine(settings) ?? 0)),
            ("disks", nodes * (settings.RootGb + settings.DataGb) * Gigabyte),
            ("scratch disks for backups", nodes * (settings.Backup?.ScratchGb ?? 0) * Gigabyte),
            ("alarms", settings.Monitoring?.AlarmsTo is null ? 0 : Alarms(plan)),
            ("login secret", settings.Monitoring is { KeepsLogin: true } ? Secret : 0),
            ("public addresses", addresses * Address * Hours),
            ("requests to follow the primary", settings.Standby is null ? 0 : Following(nodes)),
        ];
        if (settings.HasLoadBalancer)
        {
            parts.Add(("load balancer", Balancer * Hours));
        }

        return parts;
    }

    /// <summary>Null: the price is not known.</summary>
    private static double? Machine(Settings settings) =>
        InstanceTypeName.SizeIn(settings.InstanceType, out var family) is { } size && Large.TryGetValue(family, out var large)
            ? size * large * Hours
            : null;

    /// <summary>The requests that a standby causes on both sides, with a busy primary of three nodes. The rates are per second.</summary>
    private static double Following(int nodes)
    {
        const double LogReads = (1 / 0.2) + (1 / 0.7);
        const double LogLists = 1 / 10.0;
        const double Notes = 1 / 5.0;
        static double TurnReads(int members) => 2 + ((members - 1) * 0.5);

        // Each exchange of notes takes three lists, a write and a read.
        var reads = LogReads + TurnReads(nodes) + TurnReads(3) + Notes;
        var writes = LogLists + (4 * Notes);
        return ((reads * Read) + (writes * Write)) * Hours * 3600;
    }

    private static double Alarms(ClusterPlan plan) =>
        (MetricsOfCluster * Metric) + (CloudAlarm.Of(plan).Count() * Alarm) + (plan.Nodes.Count * (Metric + (Hours * 60 * Report)));

    private static string Round(double price) => Math.Round(price).ToString(CultureInfo.InvariantCulture);
}
