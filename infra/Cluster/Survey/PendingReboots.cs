using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Survey;

/// <summary>Asks the running machines whether they need a reboot. A failure is only a warning: a preview may not reach them.</summary>
internal static class PendingReboots
{
    /// <summary>For AWS and the nodes together. The rest of the survey runs meanwhile.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>Null: no node that answered needs a reboot.</summary>
    public static async Task<string?> WarningAsync(Settings settings, AwsQueries queries, ICensus census)
    {
        try
        {
            return Describe(settings, await AskAsync(settings, queries, census).WaitAsync(Limit));
        }
        catch (Exception e)
        {
            return $"it is not known whether a node needs a reboot ({AwsQueries.Reason(e.Message)}): run `sudo mysqlha status` on a node";
        }
    }

    private static string? Describe(Settings settings, IReadOnlyList<PendingReboot> reboots)
    {
        if (reboots.Count == 0)
        {
            return null;
        }

        var nodes = reboots.OrderBy(reboot => reboot.Node, StringComparer.Ordinal)
            .Select(reboot => FormattableString.Invariant($"{reboot.Node} (since {reboot.Since.UtcDateTime:yyyy-MM-dd HH:mm} UTC)"));
        var otherwise = settings.MaintenanceWindow is { } window ? $"wait for the window {window}" : "set maintenanceWindow";
        return $"installed updates need a reboot of {string.Join(", ", nodes)}: run `sudo mysqlha reboot --rolling` on a node, or "
            + otherwise;
    }

    private static async Task<IReadOnlyList<PendingReboot>> AskAsync(Settings settings, AwsQueries queries, ICensus census)
    {
        var ids = await queries.MachinesAsync(settings, ["running"]);
        var nodes = await Task.WhenAll(ids.Select(async id =>
        {
            var machine = await Aws.Ec2.GetInstance.InvokeAsync(new Aws.Ec2.GetInstanceArgs { InstanceId = id }, queries.Options);
            var name = machine.Tags.TryGetValue("Name", out var tag) ? tag.Split('-')[^1] : id;
            return new CensusNode(name, settings.PublicAddresses ? machine.PublicIp : machine.PrivateIp, machine.PrivateIp);
        }));
        return nodes.Length == 0 ? [] : await census.PendingRebootsAsync(nodes);
    }
}
