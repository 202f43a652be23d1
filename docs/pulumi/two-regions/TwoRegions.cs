using MySqlHa.Provisioning;
using Pulumi;

namespace Orders;

/// <summary>A cluster and its standby. Each region has its own stack, so the standby can be changed while the first one is down.</summary>
internal static class TwoRegions
{
    private const string StandbyRegion = "eu-west-1";

    public static Dictionary<string, object?> Create()
    {
        var config = new Config();
        var args = new MySqlClusterArgs
        {
            BackupRegion = StandbyRegion, // the bucket and its key survive the first region
            Nodes = config.GetInt32("nodes") ?? 3,
            AlarmsTo = "oncall@example.com",
            DataGbMax = 500,
            MaintenanceWindow = "sun:03:00-sun:04:00",
            ProtectData = config.GetBoolean("protectData") ?? true,
        };

        var primary = config.Get("primary") is { } stack ? new StackReference(stack) : null;
        if (primary is not null)
        {
            args.StandbyOf = primary.RequireOutput("backupBucket").Apply(bucket => (string)bucket);
            args.StandbyKey = primary.RequireOutput("backupKey").Apply(key => (string)key);
            args.Network = "10.21.0.0/16"; // an application's VPC can peer with both networks
            args.MaintenanceWindow = "sat:03:00-sat:04:00";
        }

        var orders = new MySqlCluster("orders", args);
        return new Dictionary<string, object?>
        {
            ["leaderIp"] = orders.LeaderIp,
            ["sshPrivateKey"] = orders.SshPrivateKey,
            ["adminPassword"] = orders.AdminPassword,
            ["backupBucket"] = orders.BackupBucket,
            ["backupKey"] = orders.BackupKey,
            ["monthlyUsd"] = orders.MonthlyUsd,
            ["monthlyCost"] = primary is null ? orders.MonthlyCost : CostOfBoth(primary, orders),
        };
    }

    private static Output<string> CostOfBoth(StackReference primary, MySqlCluster standby)
    {
        var primaryUsd = primary.RequireOutput("monthlyUsd").Apply(usd => (double)usd);
        var primaryCost = primary.RequireOutput("monthlyCost");
        var total = Output.Tuple(primaryUsd, standby.MonthlyUsd).Apply(usd => usd.Item1 + usd.Item2);
        return Output.Format($"about {total} USD for both regions. Primary: {primaryCost}. Standby: {standby.MonthlyCost}");
    }
}
