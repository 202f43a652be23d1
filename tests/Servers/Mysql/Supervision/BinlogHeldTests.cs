using System.Data.Common;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

/// <summary>The transactions of a stopped server are read from its binary log, without starting it.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class BinlogHeldTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task The_binary_log_of_a_killed_leader_shows_what_its_next_start_commits()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var node = nodes[0];
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        await node.AgentDoesAsync("FLUSH BINARY LOGS");
        await node.LeadAsync(acknowledgements: 1);
        var waits = node.ClientDoesAsync("INSERT INTO shop.orders VALUES (1)");
        var before = (await node.UntilAsync("a commit waits", s => s.SemiSync.WaitSessions == 1, seconds: 30)).Executed;
        await node.KillAsync();
        _ = await Assert.ThrowsAnyAsync<DbException>(() => waits);

        var held = BinlogHeld.Read(node.Options.DataDirectory);
        Assert.Null(held.Refusal);
        Assert.Equal(1, held.Transactions.Minus(before).Count);
        await node.StartAgainAsync();
        var after = await node.StatusAsync();
        Assert.Equal((after.Executed, after.ServerUuid), (held.Transactions, held.ServerUuid));
        Assert.Equal(GtidSet.Empty, before.Minus(held.Transactions));
    }

    /// <summary>A log truncated anywhere in its last transaction yields the set that the server would hold after a start.</summary>
    [Theory]
    [InlineData("INSERT INTO shop.orders VALUES (2)")]
    [InlineData("CREATE TABLE shop.copy SELECT * FROM shop.orders")]
    [InlineData("ALTER TABLE shop.orders ADD n INT")]
    public async Task Half_a_transaction_at_the_end_does_not_count(string statement)
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var node = nodes[0];
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync(
            "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)", "INSERT INTO shop.orders VALUES (1)");
        var before = (await node.StatusAsync()).Executed;
        await node.ClientDoesAsync(statement);
        var after = (await node.StatusAsync()).Executed;
        await node.KillAsync();

        var path = Directory.EnumerateFiles(node.Options.DataDirectory, "binlog.0*").Max()!;
        var whole = await File.ReadAllBytesAsync(path);
        Assert.Equal(after, BinlogHeld.Read(node.Options.DataDirectory).Transactions);
        for (var missing = 1; missing < 40; missing += 6)
        {
            await File.WriteAllBytesAsync(path, whole[..^missing]);
            Assert.Equal(before, BinlogHeld.Read(node.Options.DataDirectory).Transactions);
        }
    }
}
