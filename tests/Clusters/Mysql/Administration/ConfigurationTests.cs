using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Administration;

/// <summary>
/// A configuration change reaches every node of a real cluster, with a rolling restart if it needs one.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ConfigurationTests(SandboxCluster cluster)
{
    [Fact]
    public async Task A_setting_reaches_every_node_live_or_by_a_rolling_restart_that_loses_no_acknowledged_write()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        try
        {
            await AssertRefusalsAsync();

            // Dynamic settings apply at once.
            var set = await MysqlhaProgram.RunAsync("config", "set", "max_connections=333", "innodb-read-io-threads=7");
            await cluster.AssertAsync(
                set.Exit == 0 && set.Output.Contains("innodb_read_io_threads: mysqld applies that", StringComparison.Ordinal), $"{set}");
            var version = (await ConfigurationAsync()).GetProperty("version").GetInt64();
            await UntilAsync("all follow", c => Members(c).All(m => m.GetProperty("version").GetInt64() == version
                && m.GetProperty("pendingRestart").EnumerateArray().Select(k => k.GetString()).SequenceEqual(["innodb_read_io_threads"])));
            foreach (var node in SandboxCluster.Numbers)
            {
                Assert.Equal([333], await cluster.ReadAsync(node, "SELECT @@global.max_connections"));
                Assert.NotEqual([7], await cluster.ReadAsync(node, "SELECT @@global.innodb_read_io_threads"));
            }

            // The others apply with a rolling restart, under write load.
            await using var probe = await WritersProbe.StartAsync(cluster, leader);
            var began = Stopwatch.GetTimestamp();
            var rolling = await StackAlarms.OfSandbox.QuietDuringAsync(
                MysqlhaProgram.RunAsync("restart-mysqld", "--rolling"), "is restarting");
            await cluster.AssertAsync(rolling.Exit == 0, $"{rolling}");
            Assert.Contains("3 restarted in", rolling.Output, StringComparison.Ordinal);
            await probe.ProgressAsync(after: Stopwatch.GetTimestamp(), within: 20);
            await UntilAsync("nothing waits", c => Members(c).All(m => m.GetProperty("pendingRestart").GetArrayLength() == 0));
            Assert.NotEqual(leader, (await cluster.HealthyAsync(within: 30)).LeaderNumber);
            foreach (var node in SandboxCluster.Numbers)
            {
                Assert.Equal([7], await cluster.ReadAsync(node, "SELECT @@global.innodb_read_io_threads"));
                Assert.Equal([333], await cluster.ReadAsync(node, "SELECT @@global.max_connections"));
            }

            Assert.True(probe.LargestGap(began) < TimeSpan.FromSeconds(20), $"no write for {probe.LargestGap(began)}");
            await probe.EveryRowIsEverywhereAsync(cluster);
            Assert.Contains(
                "nothing waits", (await MysqlhaProgram.RunAsync("restart-mysqld", "--rolling")).Output, StringComparison.Ordinal);
        }
        finally
        {
            _ = await MysqlhaProgram.RunAsync("config", "unset", "max_connections", "innodb_read_io_threads");
        }

        await UntilAsync("a restart is pending again", c => Members(c).All(m => m.GetProperty("pendingRestart").GetArrayLength() == 1));
        foreach (var node in SandboxCluster.Numbers)
        {
            Assert.Equal([300], await cluster.ReadAsync(node, "SELECT @@global.max_connections"));
        }

        var again = await MysqlhaProgram.RunAsync("restart-mysqld", "--rolling");
        await cluster.AssertAsync(again.Exit == 0, $"{again}");
        foreach (var node in SandboxCluster.Numbers)
        {
            Assert.NotEqual([7], await cluster.ReadAsync(node, "SELECT @@global.innodb_read_io_threads"));
        }

        _ = await cluster.HealthyAsync(within: 30);
    }

    private async Task AssertRefusalsAsync()
    {
        foreach (var (setting, says) in new[]
        {
            ("max_connections=5000000", "allowed: 32 to 100000"),
            ("max_prepared_stmt_count=5000000",
                "Variable 'max_prepared_stmt_count' can't be set to the value of '5000000'; allowed: 0 to 4194304"),
            ("innodb_read_io_threads=800", "adjusted to 64"),
            ("innodb_buffer_pool_size=900T", "bytes of memory of this machine"),
            ("gtid_mode=OFF", "gtid_mode: only the agents set this"),
            ("nonsense=1", "nonsense: mysqld knows no such variable"),
        })
        {
            var refused = await MysqlhaProgram.RunAsync("config", "set", setting);
            await cluster.AssertAsync(
                refused.Exit == 4 && refused.Errors.Contains(says, StringComparison.Ordinal), $"{setting}: {refused}");
        }

        // All errors in a file are reported together, and none of its settings is applied.
        var before = (await ConfigurationAsync()).GetProperty("version").GetInt64();
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(
            file, "set: {max_prepared_stmt_count: 5000000, nonsense: 1, gtid_mode: OFF, long_query_time: soon, back_log: 99}\n");
        var all = await MysqlhaProgram.RunAsync("config", "apply", file);
        File.Delete(file);
        await cluster.AssertAsync(all.Exit == 4 && (await ConfigurationAsync()).GetProperty("version").GetInt64() == before, $"{all}");
        foreach (var says in (string[])
            ["value of '5000000'; allowed: 0 to 4194304", "knows no such variable", "gtid_mode: only the agents set this",
                "long_query_time: ", "'soon'"])
        {
            Assert.Contains(says, all.Errors, StringComparison.Ordinal);
        }

        var stale = await MysqlhaProgram.RunAsync("config", "set", "max_connections=333", "--if-version", "99");
        await cluster.AssertAsync(stale.Exit == 4 && stale.Errors.Contains("other-version", StringComparison.Ordinal), $"{stale}");
    }

    private static async Task<JsonElement> ConfigurationAsync() =>
        JsonElement.Parse((await MysqlhaProgram.RunAsync("config", "--json")).Output);

    private static List<JsonElement> Members(JsonElement configuration) => [.. configuration.GetProperty("members").EnumerateArray()];

    private async Task UntilAsync(string what, Func<JsonElement, bool> condition) =>
        _ = await cluster.ExpectAsync(what, within: 40, () => ConfigurationAsync(), condition);
}
