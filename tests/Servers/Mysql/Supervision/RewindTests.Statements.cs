using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

/// <summary>Schemas, accounts and XA transactions around a cut.</summary>
public sealed partial class RewindTests
{
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task An_undone_schema_leaves_a_folder_on_MySQL_8_and_an_undone_account_leaves_nothing()
    {
        await using var leader = await LeadAsync();
        var before = await leader.StatusAsync();
        var keep = await WaitingAsync(leader, ["CREATE DATABASE late"], ["CREATE USER late"]);
        await leader.KillAsync();
        _ = Assert.IsType<RewindOutcome.Cut>(await RewindAsync(leader, before.ServerUuid, keep));
        await leader.StartAgainAsync();
        await leader.LeadAsync(acknowledgements: 0);
        var folder = Path.Combine(leader.Options.DataDirectory, "late");
        Assert.Equal(before.Version.StartsWith("8.", StringComparison.Ordinal), Directory.Exists(folder));

        _ = Directory.CreateDirectory(folder); // later versions refuse the same statements if the folder exists
        var create = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync("CREATE DATABASE IF NOT EXISTS late"));
        var drop = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync("DROP DATABASE IF EXISTS late"));
        Assert.Equal((3678, 3681), (MysqlDriver.ErrorNumber(create), MysqlDriver.ErrorNumber(drop)));
        await RemoveFoldersAsync(leader);
        await leader.ClientDoesAsync("CREATE DATABASE late", "CREATE USER late");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task XA_transactions_before_the_tail_stay_committed_or_prepared()
    {
        static string[] Prepare(int n) => [$"XA START '{n}'", $"INSERT INTO t.a VALUES ({n})", $"XA END '{n}'", $"XA PREPARE '{n}'"];
        await using var leader = await LeadAsync(["CREATE TABLE t.a (id INT PRIMARY KEY)", .. Prepare(1), "XA COMMIT '1'", .. Prepare(2)]);
        var uuid = (await leader.StatusAsync()).ServerUuid;
        var keep = await WaitingAsync(leader, Prepare(3), ["INSERT INTO t.a VALUES (4)"]);
        await leader.KillAsync();
        _ = Assert.IsType<RewindOutcome.Cut>(await RewindAsync(leader, uuid, keep.Union(GtidSet.Of(uuid, keep.Count + 1))));
        await leader.StartAgainAsync();
        await leader.LeadAsync(acknowledgements: 0);
        Assert.Equal("1", await leader.ClientReadsAsync("GROUP_CONCAT(id ORDER BY id) FROM t.a"));
        await leader.ClientDoesAsync("XA COMMIT '2'", "XA COMMIT '3'");
        Assert.Equal("1,2,3", await leader.ClientReadsAsync("GROUP_CONCAT(id ORDER BY id) FROM t.a"));
    }

    private static async Task RemoveFoldersAsync(TestNode node) =>
        _ = SchemaFolders.RemoveUnowned(node.Options.DataDirectory, (await node.Server.SchemasAsync(TestNode.Within(40))).OrThrow(), []);
}
