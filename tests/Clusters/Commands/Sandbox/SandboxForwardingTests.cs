using System.Text.Json.Nodes;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sandbox;

[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class SandboxForwardingTests(SandboxCluster cluster)
{
    [Fact]
    public async Task The_sandbox_passes_commands_on_while_its_first_node_is_down()
    {
        _ = await cluster.ReadyAsync();
        _ = await SandboxProgram.RunAsync("kill-node", "1");
        _ = await cluster.OtherLeaderAsync(than: 1, within: 40);

        Assert.True((bool)(await JsonAsync("wait", "--self"))["ready"]!);
        Assert.Equal(6450, (int)(await JsonAsync("dsn", "--sessions"))["port"]!);
        Assert.Equal("done", (string?)(await JsonAsync("queries"))["outcome"]);
        _ = await Eventually.ReadAsync(
            "the lost node is a warning", async () => (await SandboxProgram.TryAsync("status", "--check")).Exit, exit => exit == 6);

        var status = await JsonAsync("start", "1");
        Assert.Equal("follower", (string?)status["nodes"]![0]!["role"]);
    }

    [Fact]
    public async Task Reinit_returns_when_the_cloned_node_follows()
    {
        var follower = ((await cluster.ReadyAsync()).LeaderNumber % 3) + 1;
        var before = (await JsonAsync("status"))["nodes"]![follower - 1]!;

        _ = await SandboxProgram.RunAsync("reinit", $"{follower}", "--yes");

        Assert.Equal("follower", (string?)(await JsonAsync("role", "--address", $"{follower}"))["role"]);
        Assert.NotEqual((int)before["mysqldPid"]!, (int)(await JsonAsync("status"))["nodes"]![follower - 1]!["mysqldPid"]!);
    }

    private static async Task<JsonNode> JsonAsync(params string[] words) =>
        JsonNode.Parse(await SandboxProgram.RunAsync([.. words, "--json"]))!;
}
