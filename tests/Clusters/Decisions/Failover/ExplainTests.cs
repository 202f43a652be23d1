using System.Globalization;
using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>The predictions of <c>/explain</c> match what a real cluster then does.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ExplainTests(SandboxCluster cluster)
{
    [Fact]
    public async Task Every_node_names_the_next_leader_and_failover_is_reported_impossible_after_a_node_is_lost()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        foreach (var node in SandboxCluster.Numbers)
        {
            var calm = await UntilAsync(node, e => e.GetProperty("failoverPossible").GetBoolean());
            Assert.Equal("leads", calm.GetProperty("why").GetProperty("code").GetString());
            Assert.Equal("nothing-acknowledged", calm.GetProperty("loss").GetProperty("code").GetString());
            Assert.NotEqual(calm.GetProperty("leader").GetString(), calm.GetProperty("next").GetString());
        }

        var follower = SandboxCluster.Numbers.First(n => n != leader);
        await SandboxProgram.RunAsync("kill-node", Text(follower));
        var alone = await UntilAsync(leader, e => !e.GetProperty("failoverPossible").GetBoolean()
            && Codes(e.GetProperty("obstacles")).Contains("no-quorum-left"));
        Assert.Contains("waiting-for-promises", Codes(alone.GetProperty("obstacles")));
        var lost = alone.GetProperty("members").EnumerateArray()
            .Single(m => m.GetProperty("address").GetString() == SandboxCluster.AddressOf(follower));
        Assert.Equal(["not-heard"], Codes(lost.GetProperty("reasons")));
        await SandboxProgram.RunAsync("start", Text(follower), "--no-wait");
        _ = await cluster.HealthyAsync(within: 40);

        var before = await UntilAsync(leader, e => e.GetProperty("failoverPossible").GetBoolean());
        Assert.True(before.GetProperty("promisesPossible").GetInt32() >= before.GetProperty("promisesNeeded").GetInt32());
    }

    private Task<JsonElement> UntilAsync(int node, Func<JsonElement, bool> condition) => cluster.ExpectAsync(
        $"node {node} gives the expected explanation",
        within: 20,
        async () => (await cluster[node].ViewAsync()).GetProperty("explanation"),
        condition,
        every: TimeSpan.FromMilliseconds(50));

    private static List<string?> Codes(JsonElement reasons) =>
        [.. reasons.EnumerateArray().Select(r => r.GetProperty("code").GetString())];

    private static string Text(int node) => node.ToString(CultureInfo.InvariantCulture);
}
