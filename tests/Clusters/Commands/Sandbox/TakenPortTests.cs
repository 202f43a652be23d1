using System.Net;
using System.Net.Sockets;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sandbox;

[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class TakenPortTests
{
    private const string BaseIp = "127.0.74.11";

    [Fact]
    public async Task A_sandbox_moves_to_another_port_and_never_connects_to_a_server_that_has_3306_on_all_addresses()
    {
        using var otherServer = new TcpListener(IPAddress.Any, 3306);
        otherServer.Start();
        try
        {
            var told = await RunAsync("up", "--nodes", "1", "--timing", "balanced");
            var port = await RunAsync("mysql", "leader", "--", "-N", "-e", "SELECT @@port");

            Assert.Contains("port 3306 is taken on all addresses", told, StringComparison.Ordinal);
            Assert.Equal("13306", port.Trim());
            Assert.False(otherServer.Pending(), "the sandbox has connected to the other server");
        }
        finally
        {
            _ = await SandboxProgram.TryAtAsync(BaseIp, ["down"], within: 120);
        }
    }

    private static async Task<string> RunAsync(params string[] words)
    {
        var (exit, output, errors) = await SandboxProgram.TryAtAsync(BaseIp, words, within: 900);
        Assert.True(exit == 0, output + errors);
        return output;
    }
}
