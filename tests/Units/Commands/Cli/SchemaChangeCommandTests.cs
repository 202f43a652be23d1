using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>What <c>dsn</c> and <c>status</c> print for schema changes and for readers of the binary log.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class SchemaChangeCommandTests
{
    private static readonly ClusterView View = SampleCluster.WithSessions(SampleCluster.SeenByLeader with
    {
        Proxy = SampleCluster.SeenByLeader.Proxy! with { Binlog = new ProxyPortView(6451, 0, 0) },
    });

    [Theory]
    [InlineData("--driver go --binlog", "app:PASSWORD@tcp(127.0.61.1:6451)/")]
    [InlineData("--driver gh-ost", "--host=127.0.61.1 --port=6451 --assume-master-host=127.0.61.1:6450 --max-lag-millis=1500 ")]
    [InlineData("--driver gh-ost", "gh-ost --user=ACCOUNT ")]
    [InlineData("--driver gh-ost --json", "--database=SCHEMA ")]
    [InlineData("--driver pt-online-schema-change --user migrator", "\nuser=migrator\n")]
    [InlineData("--driver pt-online-schema-change", " --max-lag=1 --check-replica-lag=h=127.0.61.1,P=6451,s=1 ")]
    [InlineData("--driver pt-online-schema-change --database shop", " h=127.0.61.1,P=6450,s=1,D=shop,t=TABLE")]
    public async Task Tools_write_through_port_6450_and_read_the_log_and_the_lag_through_port_6451(string options, string expected)
    {
        var run = await RunAsync(View, $"dsn {options}");
        run.Expect(0);
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gh-ost", "--port=6450 --assume-master-host=127.0.61.1:6450 --allow-on-master ")]
    [InlineData("pt-online-schema-change", "--recursion-method=none \\")]
    public async Task A_single_node_has_no_follower_to_read_or_to_wait_for(string tool, string expected)
    {
        var run = await RunAsync(View with { VotersExpected = 1 }, $"dsn --driver {tool}");
        run.Expect(0);
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dsn --driver gh-ost")]
    [InlineData("dsn --binlog")]
    public async Task No_other_port_stands_in_for_a_missing_one(string command)
    {
        var run = await RunAsync(View with { Proxy = View.Proxy! with { Binlog = null } }, command);
        run.Expect(1);
        Assert.Contains("check 'proxy.binlog'", run.Error, StringComparison.Ordinal);
        Assert.Empty(run.Output);
    }

    [Fact]
    public async Task Status_names_readers_of_the_leader_and_a_blocked_table_without_changing_the_verdict()
    {
        var blocked = new BlockedTable("shop.orders", 12, 4711, "app@10.0.0.7", "idle");
        var view = View.With(View.Leader!.Value, m => m with { BinlogReaders = ["cdc@10.0.0.9"], BlockedTable = blocked });

        var text = (await RunAsync(view, "status")).Output;
        var json = (await RunAsync(view, "status --json")).Output;

        Assert.Contains(
            "refuses cdc@10.0.0.9, because a failover may undo its commits. Connect such readers to port 6451", text,
            StringComparison.Ordinal);
        Assert.Contains("12 sessions wait for the table shop.orders, which session 4711 of app@10.0.0.7", text, StringComparison.Ordinal);
        Assert.Contains("\"binlogReaders\"", json, StringComparison.Ordinal);
        Assert.Contains("\"blockedTable\"", json, StringComparison.Ordinal);
        Assert.Equal(ClusterVerdict.Of(View).Level, ClusterVerdict.Of(view).Level);
    }

    private static async Task<CommandLineRun> RunAsync(ClusterView view, string command)
    {
        await using var api = await RunningApi.StartAsync(view);
        return await CommandLineRun.AgainstAsync(api, command.Split(' '));
    }
}
