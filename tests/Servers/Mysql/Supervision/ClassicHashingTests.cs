using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

[Trait(Tier.Name, Tier.Full)]
public sealed class ClassicHashingTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task MD5_and_SHA1_work_after_each_start_which_leaves_no_error_and_no_transaction()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await CheckAsync();
        await node.KillAsync();
        await node.StartAgainAsync();
        await CheckAsync();

        async Task CheckAsync()
        {
            await using var agent = await node.AgentAsync();
            var row = await agent.RowAsync("SELECT MD5('a') AS m, SHA1('a') AS s, @@gtid_executed AS gtids");
            Assert.Equal(
                ("0cc175b9c0f1b6a831c399e269772661", "86f7e437faa5a7fce15d1ddcb9eaeaea377667b8", ""),
                (row.Text("m"), row.Text("s"), row.Text("gtids")));
            Assert.Empty(await agent.QueryAsync("SHOW PROCEDURE STATUS WHERE Db = 'mysql'"));
            Assert.DoesNotContain("[ERROR]", await File.ReadAllTextAsync(node.Options.ErrorLog), StringComparison.Ordinal);
        }
    }
}
