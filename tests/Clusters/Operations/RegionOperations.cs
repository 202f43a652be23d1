using System.Text.Json.Nodes;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Operations between a primary and its standby.</summary>
internal static class RegionOperations
{
    /// <summary>For this time after a promotion, new connections still go to the old side.</summary>
    private static readonly TimeSpan NameIsCached = TimeSpan.FromSeconds(3);

    /// <summary>One of the two regions has three nodes.</summary>
    public static async Task CreateStandbyAsync(Year year, Random random)
    {
        var (standby, nodes) = (year.Other, year.Primary.Nodes.Count > 1 ? "1" : "3");

        // All nodes begin with the settings of the first one's machine, and get those of their own at their next start.
        await year.RunOnAsync(
            year.MachineOf(standby.Place.BaseIp), standby,
            "up", "--nodes", nodes, "--timing", Region.Timing, "--mysqld", Programs.Mysql840!, "--standby-of", year.ReachBackups(standby));
        await UntilFollowsAsync(year, copiedAfter: default);
    }

    public static async Task InterruptStandbyAsync(Year year, Random random)
    {
        _ = await year.RunAsync(year.Other, "stop");
        await year.SqlAsync("UPDATE app.prices SET price = price + 1");
        await year.Writers!.PauseAsync(attempts => new YearChecks(year).RecordMomentAsync(attempts, "the standby is down"));
        await year.StartAsync(year.Other);
        await year.Other.UntilWholeAsync();
    }

    public static async Task PromoteAsync(Year year, Random random)
    {
        _ = await year.RunAsync(year.Other, "promote");
        year.ExchangeRoles();
        await Task.Delay(NameIsCached);
        year.Named = year.Primary;
    }

    /// <summary>The operator has heeded the standby's warnings before. Only commits of the writers are lost.</summary>
    public static async Task LosePrimaryAsync(Year year, Random random)
    {
        await year.UntilStandbyHasAllAsync();
        _ = await year.RunAsync(year.Other, "promote", "--dry-run");
        var lost = year.Primary;
        if (random.Next(2) == 0)
        {
            year.Note($"{lost} cannot reach the backups");
            File.Delete(year.PathToBackups(lost));
            await Task.Delay(TimeSpan.FromSeconds(2));
        }

        year.Note($"all nodes of {lost} are killed");
        await lost.LoseAsync();
        var promotion = JsonNode.Parse(await year.RunAsync(year.Other, "promote", "--accept-data-loss", "--json"))!["promotion"]!;
        year.LostAfter = (DateTimeOffset)promotion["until"]!;
        year.ExchangeRoles();
        year.OtherRole = OtherRegion.Lost;
        year.Named = year.Primary;
    }

    public static async Task RejoinAsync(Year year, Random random)
    {
        var lost = year.Other;
        File.Delete(year.PathToBackups(lost));
        _ = year.ReachBackups(lost);
        year.Note($"{lost} reaches the backups");
        await year.StartAsync(lost);
        await lost.UntilViewAsync("it lists the lost transactions", view => view.Standby?.Lost is not null);
        var needsCopy = (await lost.ViewAsync()).Standby?.Lost?.Transactions.IsEmpty == false;
        var copiedAfter = needsCopy ? DateTimeOffset.UtcNow : default;
        _ = await year.RunAsync(lost, "standby", "rejoin", "--accept-data-loss");
        await UntilFollowsAsync(year, copiedAfter);
    }

    private static async Task UntilFollowsAsync(Year year, DateTimeOffset copiedAfter)
    {
        await year.Other.UntilViewAsync(
            "it follows", view => view.Standby is { Phase: StandbyPhase.Following, HasPassword: true }, seconds: 400);
        await year.Other.UntilWholeAsync();
        year.OtherRole = OtherRegion.Follows;
        await SettingOperations.SettleStandbyAsync(year);
        await year.Other.UntilViewAsync("it has backed itself up", view => view.Backups?.Copied > copiedAfter, seconds: 400);
    }
}
