using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Administration;

/// <summary>Data that predates the cluster is either left untouched or adopted completely.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class AdoptTests : OwnCluster
{
    private const string Ann = "ann's";

    public override ValueTask InitializeAsync()
    {
        AddNodes([61, 62, 63]);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_cluster_begins_with_the_data_of_one_node_and_allNodes_get_it()
    {
        var (adopter, second, third) = (Nodes[2], Nodes[0], Nodes[1]);
        await CreateShopAsync(adopter);
        var before = PlainServer.Fingerprint(adopter.MysqlDirectory);

        // Without --adopt, the data is left untouched.
        var (code, printed) = await adopter.RefusedAsync();
        Assert.Equal(1, code);
        Assert.Contains(
            $"data: '{adopter.MysqlDirectory}' holds data that no agent made; it is left alone", printed, StringComparison.Ordinal);
        Assert.Equal(before, PlainServer.Fingerprint(adopter.MysqlDirectory));

        // If a second node has data too, neither node's data is touched, and both nodes are reported.
        await CreateShopAsync(second);
        var beforeOfSecond = PlainServer.Fingerprint(second.MysqlDirectory);
        adopter.Start("--adopt");
        second.Start("--adopt");
        third.Start();
        await third.UntilAsync(
            "both that bring data are named",
            async () => await third.ReasonsAsync() is var r
                && r.Contains($"n61 ({second.Host}) and n63 ({adopter.Host}) each bring data", StringComparison.Ordinal),
            within: 90);
        Assert.Equal(before, PlainServer.Fingerprint(adopter.MysqlDirectory));
        Assert.Equal(beforeOfSecond, PlainServer.Fingerprint(second.MysqlDirectory));

        // The second node discards its data, so the cluster starts with the other node's.
        await second.StopAsync();
        Directory.Delete(second.MysqlDirectory, recursive: true);
        second.Start();
        await third.UntilAsync("the node that brought the data leads", async () => await third.LeaderAsync() == adopter.Host, within: 90);
        foreach (var node in Nodes)
        {
            await node.UntilAsync(
                "its rows are there, and its account",
                async () => (await node.ReadAsync("SELECT item FROM shop.orders ORDER BY id", "ann", Ann)).SequenceEqual(["tea", "milk"]),
                within: 90);
            Assert.Equal(["0cc175b9c0f1b6a831c399e269772661"], await node.ReadAsync("SELECT MD5('a')", "ann", Ann));
        }

        _ = await adopter.ReadAsync("INSERT INTO shop.orders VALUES (3, 'bread')", "ann", Ann);
        await second.UntilAsync(
            "a new row is replicated",
            async () => (await second.ReadAsync("SELECT item FROM shop.orders WHERE id = 3")).SequenceEqual(["bread"]),
            within: 10);
        Assert.Contains("belongs to the cluster now", adopter.Printed, StringComparison.Ordinal);
        Assert.DoesNotContain("have to be cloned from this node", adopter.Printed, StringComparison.Ordinal);

        // The data now belongs to the cluster: a restart needs no --adopt and does not log old events again.
        Assert.Contains("epoch 1 is established", adopter.Printed, StringComparison.Ordinal);
        await adopter.StopAsync();
        adopter.Start();
        await adopter.UntilAsync("it still leads", async () => await adopter.LeaderAsync() == adopter.Host, within: 90);
        Assert.DoesNotContain("epoch 1 is established", adopter.Printed, StringComparison.Ordinal);
        Assert.DoesNotContain("leads (the new cluster begins", adopter.Printed, StringComparison.Ordinal);
    }

    private Task CreateShopAsync(AgentNode node) => PlainServer.MakeAsync(
        node.MysqlDirectory, Home, ["--gtid-mode=OFF", "--enforce-gtid-consistency=OFF"], kill: false,
        "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY, item TEXT)",
        "INSERT INTO shop.orders VALUES (1, 'tea'), (2, 'milk')", $"CREATE USER ann IDENTIFIED BY {Sql.Quoted(Ann)}",
        "GRANT ALL ON shop.* TO ann");
}
