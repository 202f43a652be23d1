using MySqlHa.Administration;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>A named default time zone on a server whose zone tables are still empty.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class TimeZoneTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Theory(Skip = "needs tzdata", SkipUnless = nameof(Has.Tzdata), SkipType = typeof(Has))]
    [InlineData("time_zone", "Europe/Berlin", "2026-01-15 13:00:00 2026-07-15 14:00:00")]
    [InlineData("default-time-zone", "america/new_york", "2026-01-15 07:00:00 2026-07-15 08:00:00")]
    [InlineData("default_time_zone", "UTC", "2026-01-15 12:00:00 2026-07-15 12:00:00")]
    public async Task A_new_node_has_the_zone_and_its_other_settings_from_its_first_start(string name, string zone, string times)
    {
        await using var node = await TestNode.StartAsync(
            template, 1, options => options with { Settings = options.Settings.Add(name, zone).Add("max_connections", "77") });
        Assert.True((await node.StatusAsync()).Executed.IsEmpty);
        Assert.Equal($"{times} 77 0 0", await ReadAsync());

        await node.LeadAsync(0);
        var statements = NamedTimeZones.Read(node.Options.Command, zone);
        var load = await node.Server.LoadTimeZonesAsync(NamedTimeZones.Identify(), () => Task.FromResult(statements), TestNode.Within(60));
        Assert.Equal(1, load.OrThrow().Added);
        await node.KillAsync();
        await node.StartAgainAsync();
        Assert.Equal($"{times} 77 1 1", await ReadAsync());

        async Task<string> ReadAsync()
        {
            var agent = MysqldTemplate.Accounts.Agent;
            await using var connection = MysqlDriver.Local(node.Options.Socket, agent.User, agent.Password);
            await MysqlDriver.OpenAsync(connection);
            return (await connection.RowAsync(
                "SELECT CONCAT_WS(' ', FROM_UNIXTIME(1768478400), FROM_UNIXTIME(1784116800), @@max_connections,"
                + " (SELECT COUNT(*) FROM mysql.time_zone), (SELECT COUNT(*) FROM mysql.time_zone_name)) AS facts")).Text("facts");
        }
    }

    [Theory(Skip = "needs tzdata", SkipUnless = nameof(Has.Tzdata), SkipType = typeof(Has))]
    [InlineData("Europe/Berlin", true)]
    [InlineData("+02:00", true)]
    [InlineData("system", true)]
    [InlineData("Europe/Berlim", false)]
    [InlineData("Europe", false)]
    [InlineData("../zoneinfo/UTC", false)]
    public void The_check_of_a_new_node_refuses_a_zone_that_it_cannot_load(string zone, bool accepted)
    {
        var yaml = $$"""
            listen: 127.0.0.1
            peers: []
            data: {{template.Root}}/new
            ring-key: {{template.Root}}/key
            mysqld: {{MysqldOnThisMachine.Mysqld}}
            settings: {default_time_zone: "{{zone}}"}
            """;
        var problems = StartChecks.Problems(AgentOptionsFile.Read(yaml, "agent.yaml", new Dictionary<string, IReadOnlyList<string>>()));
        Assert.Equal(accepted, problems.All(p => p.Key != "settings.default_time_zone"));
    }
}
