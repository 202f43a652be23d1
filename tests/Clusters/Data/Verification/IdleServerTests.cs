using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>InnoDB writes its last changed pages only when it is idle, so the agent's regular queries must leave it alone.</summary>
[Collection(RepairCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class IdleServerTests(RepairCluster cluster)
{
    [Fact]
    public async Task Without_clients_all_rows_reach_the_files_of_every_node()
    {
        var (leader, _, _) = await cluster.RolesAsync();

        Assert.NotEmpty(await cluster.FillAsync(leader, "idle"));
    }
}
