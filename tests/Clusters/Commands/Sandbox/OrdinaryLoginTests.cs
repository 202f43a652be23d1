using System.Data.Common;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sandbox;

/// <summary>
/// The sandbox under a login with a soft limit of 1,024 open files (see <see cref="SandboxCluster"/>).
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class OrdinaryLoginTests(SandboxCluster cluster)
{
    [Fact]
    public async Task Agents_guards_proxies_and_mysqlds_may_open_files_up_to_the_hard_limit()
    {
        _ = await cluster.ReadyAsync();
        var home = SandboxCluster.Home;
        var processes = NodeProcesses.Of(SandboxPlace.At(SandboxCluster.BaseIp, home).Nodes);
        Assert.Equal(12, processes.Values.Sum(p => p.All.Count()));
        Assert.All(processes.Values.SelectMany(p => p.All), process =>
        {
            var words = File.ReadLines($"/proc/{process.Pid}/limits").Single(l => l.StartsWith("Max open files", StringComparison.Ordinal))
                .Split(' ', StringSplitOptions.RemoveEmptyEntries);
            Assert.True(words[3] == words[4] || words[3] == $"{1 << 20}", $"{process.Name}: {string.Join(' ', words)}");
        });
    }

    [Fact]
    public async Task Many_clients_are_served_at_once()
    {
        _ = await cluster.ReadyAsync();
        var clients = new List<DbConnection>();
        try
        {
            for (var i = 0; i < 60; i++)
            {
                clients.Add(await cluster.ConnectThroughAsync(1, 6446, within: 10));
            }

            Assert.Single(await Task.WhenAll(clients.Select(SandboxCluster.NodeOfAsync)).ContinueWith(t => t.Result.Distinct()));
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }
    }
}
