using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ApplierPolicyTests(SandboxCluster cluster)
{
    [Fact]
    public async Task The_agent_of_each_follower_runs_its_applier_as_batch_work()
    {
        _ = await cluster.ReadyAsync();

        _ = await cluster.ExpectAsync(
            "both followers have batch threads",
            within: 20,
            status => status.Nodes.Count(n => n.Role == "follower" && ServerThreads.BatchThreads(n.MysqldPid).Any()) == 2);
    }
}
