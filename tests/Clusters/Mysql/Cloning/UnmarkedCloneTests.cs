using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Cloning;

/// <summary>A complete clone cannot be marked as complete, for example because the disk is full at that moment.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class UnmarkedCloneTests : OwnCluster
{
    private static readonly int[] Lasts = [171, 172, 173];

    public override ValueTask InitializeAsync()
    {
        AddNodes(Lasts);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task The_clone_is_repeated_and_the_node_rejoins_by_itself()
    {
        var leader = await StartAllAsync();
        var node = Nodes.First(n => n != leader);
        await node.KillAsync();
        Directory.Delete(node.MysqlDirectory, recursive: true);
        node.Start();

        // The mark is written to a temporary path and then renamed. A directory at that path makes the write fail.
        var mark = Path.Combine(node.MysqlDirectory, "mysqlha.json");
        var inTheWay = Path.Combine(mark + ".new", "full");
        await node.UntilAsync("it is cloned", () => Task.FromResult(IsIncomplete(mark)), within: 120);
        _ = Directory.CreateDirectory(inTheWay);
        await node.UntilPrintedAsync("cloning this node failed: ", within: 60);
        await node.UntilAsync("there is room again", () => Task.FromResult(RemoveObstacle(mark + ".new")), within: 10);
        await leader.UntilAsync("it follows again", async () => await leader.FollowersAsync() == 2, within: 90);
    }

    private static bool IsIncomplete(string mark) =>
        File.Exists(mark) && File.ReadAllText(mark).Contains("\"Complete\": false", StringComparison.Ordinal);

    private static bool RemoveObstacle(string directory)
    {
        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }

        return true;
    }
}
