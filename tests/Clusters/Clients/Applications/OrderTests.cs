using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>
/// Small applications in several languages follow docs/applications/clients.md: they reconnect and retry the transaction. They
/// write through a switchover and a kill of the leader, and every confirmed order must be on every node.
/// </summary>
[Collection(ClusterCollection.Name)]
public sealed class OrderTests(SandboxCluster cluster, ITestOutputHelper output)
{
    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task Python_and_PHP_lose_no_order_in_a_switchover_nor_when_the_leader_is_killed() => WriteThroughAsync("pymysql", "mysqli");

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task The_other_drivers_of_Python_and_PHP_and_that_of_Ruby_lose_no_order() =>
        WriteThroughAsync("MySQLdb", "mysql.connector", "pdo", "ruby");

    [Fact(Skip = "needs node and npm", SkipUnless = nameof(Has.NodeDriver), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task Node_loses_no_order() => WriteThroughAsync("node");

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.DotnetApplication), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task MySqlConnector_and_EF_Core_after_a_migration_lose_no_order() => WriteThroughAsync("dotnet", "efcore");

    private async Task WriteThroughAsync(params string[] shops)
    {
        var first = (await cluster.ReadyAsync()).LeaderNumber;
        using var terminal = await Shops.PrepareAsync(cluster);
        var programs = shops.Select(shop => Shops.Open(terminal, shop)).ToList();
        try
        {
            await WaitForOrdersAsync(programs);
            var second = SandboxCluster.Numbers.First(n => n != first);
            await SandboxProgram.RunAsync("switchover", second.ToString(CultureInfo.InvariantCulture));
            await WaitForOrdersAsync(programs);
            await SandboxProgram.RunAsync("kill-node", second.ToString(CultureInfo.InvariantCulture));
            await WaitForOrdersAsync(programs);
        }
        finally
        {
            foreach (var program in programs)
            {
                await program.DisposeAsync();
            }
        }

        LogResults(programs);
        _ = await cluster.ReadyAsync(within: 60);
        foreach (var program in programs)
        {
            // One more order may have been committed without a reply when the program was stopped.
            await terminal.ExpectAsync(
                "SELECT COUNT(*) FROM orders.orders JOIN orders.items USING (shop, number)"
                    + $" WHERE shop = '{program.Shop}' AND number <= {program.Last}",
                $"COUNT(*)\n{program.Last}\n");
        }

        await Shops.CloseAsync(terminal);
        var page = Repository.Lines("docs/applications/clients.md");
        var known = string.Join('\n', page.Where(line => line.StartsWith("| ", StringComparison.Ordinal)));
        Assert.All(
            programs.SelectMany(p => p.Errors.Select(e => (p.Shop, Error: e))).DistinctBy(e => (e.Shop, e.Error.Number)),
            e => Assert.True(
                Regex.IsMatch(known, $@"(?<!\w){Regex.Escape(e.Error.Number)}(?!\w)"),
                $"docs/applications/clients.md has no row for an error that {e.Shop} received: {e.Error.Number} {e.Error.Text}"));
    }

    private static Task WaitForOrdersAsync(IEnumerable<WritingProgram> programs) =>
        Task.WhenAll(programs.Select(p => p.WaitForMoreAsync(orders: 50, within: 60)));

    private void LogResults(IEnumerable<WritingProgram> programs)
    {
        foreach (var program in programs)
        {
            output.WriteLine($"{program.Shop}: {program.Last} orders");
            foreach (var error in program.Errors.GroupBy(e => e))
            {
                output.WriteLine($"  {error.Count()} times {error.Key.Number}: {error.Key.Text}");
            }
        }
    }
}
