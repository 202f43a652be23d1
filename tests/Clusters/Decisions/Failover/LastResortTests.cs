using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Machines.Hosts;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>The commands of the runbooks after which no other test could use the cluster.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class LastResortTests : OwnCluster
{
    private const string Password = "a new one";

    public override ValueTask InitializeAsync()
    {
        AddNodes([61, 62, 63]);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_password_is_changed_a_loss_is_accepted_and_allNodes_are_stopped()
    {
        var leader = await StartAllAsync();
        var (behind, other) = (Nodes.First(n => n != leader), Nodes.Last(n => n != leader));
        var user = leader.Account().User;
        await using (var client = await leader.ConnectAsync(ClusterNode.LeaderPort, within: 20))
        {
            await client.ExecuteAsync("CREATE DATABASE shop; CREATE TABLE shop.orders (id INT); INSERT INTO shop.orders VALUES (1)");
            await client.ExecuteAsync($"ALTER USER USER() IDENTIFIED BY '{Password}'");
        }

        foreach (var node in Nodes)
        {
            await UntilRowsAsync(node, "1");
            Assert.Equal(1045, MysqlDriver.ErrorNumber(await Assert.ThrowsAnyAsync<DbException>(() => node.ReadAsync("SELECT 1"))));
        }

        // The pause keeps the cluster from choosing the node that has the second row.
        await MysqlhaAsync(leader, "pause");
        await StopAsync(behind);
        _ = await leader.ReadAsync("INSERT INTO shop.orders VALUES (2)", user, Password);
        await UntilRowsAsync(other, "1", "2");
        await leader.KillAsync();
        behind.Start();
        await behind.UntilAsync(
            "its mysqld runs",
            async () => (await behind.ViewAsync()).GetProperty("members").EnumerateArray()
                .Any(m => m.GetProperty("name").GetString() == $"n{behind.Last}" && m.GetProperty("mysqld").GetString() == "running"),
            within: 90);

        await MysqlhaAsync(behind, "failover", "--to", behind.Host, "--accept-data-loss");

        await MysqlhaAsync(behind, "resume");
        await behind.UntilAsync("it leads", async () => await behind.LeaderAsync() == behind.Host, within: 120);
        await UntilRowsAsync(other, "1");
        await UntilRowsAsync(behind, "1");
        _ = await behind.ReadAsync("INSERT INTO shop.orders VALUES (3)", user, Password);
        await UntilRowsAsync(other, "1", "3");
        Assert.NotEmpty(Directory.GetFileSystemEntries(Path.Combine(other.Data, "archive")));

        await StopAsync(other);
        await StopAsync(behind);

        Task UntilRowsAsync(AgentNode node, params string[] rows) => node.UntilAsync(
            $"it has the rows {string.Join(", ", rows)}",
            async () => (await node.ReadAsync("SELECT id FROM shop.orders ORDER BY id", user, Password)).SequenceEqual(rows),
            within: 120);
    }

    private static async Task StopAsync(AgentNode node)
    {
        Assert.Contains(LiveProcess.All(), p => p.IsMysqldBelow(node.Data));
        await MysqlhaAsync(node, "stop", "--yes");
        _ = await node.WaitForExitAsync(within: 5);
        Assert.DoesNotContain(LiveProcess.All(), p => p.IsMysqldBelow(node.Data));
    }

    /// <summary>Runs mysqlha in the folder with the node's agent.yaml, as on its machine.</summary>
    private static async Task MysqlhaAsync(AgentNode node, params string[] words)
    {
        var run = await Shell.RunAsync(node.Program[0], [.. node.Program.Skip(1), .. words], folder: node.Directory);
        Assert.True(run.Good, $"{string.Join(' ', words)}: {run}\n{node.Printed}");
    }
}
