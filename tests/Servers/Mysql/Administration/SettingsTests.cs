using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>The cluster's settings on a real mysqld: validated, applied at run time, and applied at start.</summary>
public sealed class SettingsTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Theory]
    [InlineData("max_connections", "500", null)]
    [InlineData("max_connections", "5000000", "'5000000'; allowed: 1 to 100000")]
    [InlineData("max_connections", "many", "Incorrect argument type to variable 'max_connections'")]
    [InlineData("innodb_buffer_pool_size", "96M", null)]
    [InlineData("innodb_buffer_pool_size", "1K", "innodb_buffer_pool_size")]
    [InlineData("long_query_time", "0.5", null)]
    [InlineData("slow_query_log", "maybe", "'maybe'")]
    [InlineData("character_set_server", "utf9", "Unknown character set")]
    [InlineData("sql_mode", "ANSI", null)]
    [InlineData("sql_mode", "", null)]
    [InlineData("time_zone", "+02:00", null)]
    [InlineData("default_time_zone", "+02:00", null)]
    [InlineData("time_zone", "Nowhere", "'Nowhere'")]
    [InlineData("nonsense", "1", "knows no such variable")]
    [InlineData("max_conn", "1", "knows no such variable")] // a prefix of a name is not accepted
    [InlineData("timestamp", "1", "SESSION variable")]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_running_server_validates_a_value_without_applying_it(string name, string value, string? why)
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await using var agent = MysqlDriver.Local(
            node.Options.Socket, MysqldTemplate.Accounts.Agent.User, MysqldTemplate.Accounts.Agent.Password);
        await MysqlDriver.OpenAsync(agent);
        async Task<string> AllAsync() => string.Join('\n', (await agent.QueryAsync(
            "SELECT CONCAT(VARIABLE_NAME, '=', VARIABLE_VALUE) AS one FROM performance_schema.global_variables WHERE VARIABLE_NAME NOT IN"
            + " ('gtid_executed', 'innodb_thread_sleep_delay') ORDER BY 1")).Select(r => r.Text("one")));
        var before = await AllAsync();
        var check =
            (await node.Server.CheckSettingsAsync(new Dictionary<string, string> { [name] = value }, TestNode.Within(40))).OrThrow();
        Assert.Equal(why is not null, check.NotTaken.ContainsKey(name));
        Assert.Contains(why ?? "", check.NotTaken.GetValueOrDefault(name, ""), StringComparison.Ordinal);
        Assert.Empty(check.AtStartOnly);
        Assert.Equal(before, await AllAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Dynamic_settings_are_applied_and_the_rest_are_reported()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        var builtIn = (await ReadAsync(node)).Split(' ')[^1]; // depends on the build of mysqld
        var values = new Dictionary<string, string?>
        {
            ["max_connections"] = "444",
            ["innodb_buffer_pool_size"] = "128M", // a multiple of this server's chunk size, 128M
            ["innodb_read_io_threads"] = "8",
            ["mysql_native_password"] = "ON",
            ["slow_query_log"] = "ON",
            ["long_query_time"] = "0.25",
            ["character_set_server"] = "latin1",
            ["max_allowed_packet"] = "1000", // not a multiple of 1024, so the server refuses it
        };
        var done = (await node.Server.ApplySettingsAsync(values, TestNode.Within(40))).OrThrow();
        Assert.Equal(["innodb_read_io_threads", "mysql_native_password"], done.AtStartOnly.Order());
        Assert.Equal("max_allowed_packet", Assert.Single(done.NotTaken).Key);
        Assert.Equal("444 134217728 1 0.250000 latin1", await ReadAsync(node));

        // Reset to the value in this node's my.cnf, or to the server's default.
        var back = new Dictionary<string, string?>
        {
            ["max_connections"] = MysqldSettings.DefaultOf("max_connections"),
            ["slow_query_log"] = null,
            ["long_query_time"] = null,
            ["character_set_server"] = null,
        };
        Assert.Empty((await node.Server.ApplySettingsAsync(back, TestNode.Within(40))).OrThrow().NotTaken);
        Assert.Equal($"300 134217728 0 10.000000 {builtIn}", await ReadAsync(node));

        // The character set and collation get what a start would give them, whatever they are now.
        var unpinned = node.Options with { Defaults = node.Options.Defaults.Clear() };
        Assert.Equal("latin2_general_ci", await CollationAfterAsync(unpinned with { Settings = One("character-set-server", "latin2") }));
        Assert.Equal("ascii_bin", await CollationAfterAsync(unpinned with { Defaults = One("collation_server", "ascii_bin") }));
        Assert.StartsWith($"{builtIn}_", await CollationAfterAsync(unpinned), StringComparison.Ordinal);

        ImmutableSortedDictionary<string, string> One(string name, string value) => unpinned.Defaults.Add(name, value);

        async Task<string> CollationAfterAsync(MysqldOptions wanted)
        {
            var assignments = await ServerCharacters.AssignmentsAsync(wanted, TestNode.Within(40));
            var set = assignments.ToDictionary(one => one.Key, string? (one) => one.Value);
            Assert.Empty((await node.Server.ApplySettingsAsync(set, TestNode.Within(40))).OrThrow().NotTaken);
            await using var agent = await node.AgentAsync();
            return (await agent.RowAsync("SELECT @@global.collation_server")).First;
        }
    }

    [Theory]
    [InlineData("innodb_read_io_threads", "8", null)]
    [InlineData("mysql_native_password", "maybe", "native")]
    [InlineData("time_zone", "+02:00", null)]
    [InlineData("innodb_read_io_threads", "800", "unsigned value 800 adjusted to 64")]
    [InlineData("innodb_flush_method", "nonsense", "innodb_flush_method: Error while setting value 'nonsense'")]
    [InlineData("back_log", "abc", "back_log")]
    [InlineData("performance_schema", "maybe", "'maybe' was not recognized")]
    [InlineData("innodb_buffer_pool_size", "2X", "'2X'")]
    [InlineData("thread_handling", "foo", "'foo'")]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Start_only_settings_are_validated_by_the_mysqld_binary(string name, string value, string? why)
    {
        var options = template.NodeOptions(1);
        var check = await SettingsCheck.RunAsync(options, new Dictionary<string, string> { [name] = value }, TestNode.Within(40));
        Assert.Equal(why is null, check.IsEmpty);
        Assert.Contains(why ?? "", string.Join('\n', check), StringComparison.Ordinal);
        Assert.All(check, s => Assert.StartsWith(name + ": ", s, StringComparison.Ordinal));
        Assert.Empty(Directory.EnumerateFiles(options.RunDirectory, "check-*"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_start_that_fails_on_a_setting_reports_the_value()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.KillAsync();
        var options = node.Options with { Settings = node.Options.Settings.SetItem("innodb_flush_method", "nonsense") };
        var e = await Assert.ThrowsAsync<SupervisionException>(() => MysqldProcess.StartAsync(options, TestNode.Within(30)));
        Assert.Equal(SupervisionError.ExitedDuringStart, e.Error);
        Assert.Contains("nonsense", e.Message, StringComparison.Ordinal);
        await node.StartAgainAsync();
    }

    private static async Task<string> ReadAsync(TestNode node)
    {
        await using var connection = MysqlDriver.Local(
            node.Options.Socket, MysqldTemplate.Accounts.Agent.User, MysqldTemplate.Accounts.Agent.Password);
        await MysqlDriver.OpenAsync(connection);
        return (await connection.RowAsync(
            "SELECT CONCAT_WS(' ', @@global.max_connections, @@global.innodb_buffer_pool_size, @@global.slow_query_log,"
            + " @@global.long_query_time, @@global.character_set_server) AS value")).Text("value");
    }
}
