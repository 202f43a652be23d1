using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Membership;

/// <summary>Adds, replaces and removes real nodes under continuous writes.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(ClusterCollection.Name)]
public sealed class ChangingClusterTests(SandboxCluster cluster, ITestOutputHelper output)
{
    [Fact]
    public async Task Three_nodes_become_five_a_machine_is_replaced_and_three_remain_while_clients_write()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        var began = Stopwatch.GetTimestamp();
        try
        {
            await SandboxProgram.RunAsync("up", "--nodes", "5");
            await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 5);
            Log("3 to 5 nodes", began, probe);
            await ExpectVotersAsync(5);

            var five = await cluster.ExpectAsync("five whole nodes", 20, s => s.Whole && s.Nodes.Count == 5);
            var replaced = five.LeaderNumber == 2 ? 3 : 2;
            var old = five.Nodes[replaced - 1].Id;
            var replace = Stopwatch.GetTimestamp();
            await SandboxProgram.RunAsync("replace", replaced.ToString(CultureInfo.InvariantCulture), "--no-wait");
            _ = await cluster.ExpectAsync("a new node in the old one's place", 90, s => s.Whole && s.Nodes[replaced - 1].Id != old);
            await ExpectVotersAsync(5);
            await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 5);
            Log($"node {replaced} replaced", replace, probe);
            Assert.Equal(await RowsAsync(five.LeaderNumber), await RowsAsync(replaced));

            var shrink = Stopwatch.GetTimestamp();
            await SandboxProgram.RunAsync("up", "--nodes", "3");
            await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 5);
            Log("5 to 3 nodes", shrink, probe);
            await ExpectVotersAsync(3);
        }
        finally
        {
            await SandboxProgram.RunAsync("up", "--nodes", "3");
        }

        _ = await cluster.ExpectAsync("three whole nodes", 20, s => s.Whole && s.Nodes.Count == 3);
        await probe.EveryRowIsEverywhereAsync(cluster);
    }

    /// <summary>Waits for this many voters. All but the leader must acknowledge, and a commit must need a majority of voters.</summary>
    private async Task ExpectVotersAsync(int voters)
    {
        _ = await cluster.ExpectAsync(
            $"{voters} voters acknowledge", within: 60, LeadersViewAsync, HasVoters, every: TimeSpan.FromMilliseconds(100));

        async Task<JsonElement> LeadersViewAsync() =>
            (await cluster.StatusAsync()).LeaderNumber is > 0 and var leader ? await cluster[leader].ViewAsync() : default;

        bool HasVoters(JsonElement view) => view.ValueKind == JsonValueKind.Object
            && view.GetProperty("ackers").GetArrayLength() == voters - 1 && view.GetProperty("acksNeeded").GetInt32() == voters / 2
            && view.GetProperty("members").EnumerateArray().Count(m => m.GetProperty("standing").GetString() == "voter") == voters;
    }

    private async Task<long> RowsAsync(int node) => (await cluster.ReadAsync(node, "SELECT COUNT(*) FROM t.probe WHERE id <= 100"))[0];

    private void Log(string what, long since, WritersProbe probe) => output.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"{what}: {Stopwatch.GetElapsedTime(since).TotalSeconds:0.0} s, "
            + $"longest gap in acknowledged writes {probe.LargestGap(since).TotalSeconds:0.00} s"));
}
