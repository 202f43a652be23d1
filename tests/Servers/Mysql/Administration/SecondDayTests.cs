using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>Passwords, statistics, the slow log and rights, as a database's owner uses them.</summary>
public sealed class SecondDayTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private static readonly MysqlAccount App = MysqldTemplate.Accounts.Application!;

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task An_old_password_works_until_the_rotation_is_finished_and_never_again()
    {
        await using var node = await LeaderAsync();
        Assert.Equal("no-rotation", (await AskAsync(node, new FinishRotationRequest(0))).Reason.Code);
        var second = (await AskAsync(node, new RotatePasswordRequest(0))).Password!;
        Assert.Equal(second, (await AskAsync(node, new RotatePasswordRequest(0))).Password);
        _ = await AskAsync(node, new RepairUserRequest(0, Password: true));
        Assert.Equal([App.Password, second], await ValidAsync(node, App.Password, second));

        await node.ClientDoesAsync($$"""ALTER USER app IDENTIFIED BY {{Sql.Quoted(App.Password)}} ATTRIBUTE '{"rotation": null}'""");
        foreach (var request in (UserRequest[])[new FinishRotationRequest(0), new RepairUserRequest(0, Password: true)])
        {
            _ = await AskAsync(node, request);
            Assert.Equal([second], await ValidAsync(node, App.Password, second));
        }

        // A new cluster takes the data over in the middle of a rotation.
        var third = (await AskAsync(node, new RotatePasswordRequest(0))).Password!;
        var next = MysqldTemplate.Accounts with { Application = App with { Password = "restored" } };
        await node.AgentDoesAsync(string.Join(';', BootstrapSql.Statements(next).Where(s => s.Contains("'app'@'%'"))));
        Assert.Equal(["restored"], await ValidAsync(node, App.Password, second, third, "restored"));
        Assert.Equal("no-rotation", (await AskAsync(node, new FinishRotationRequest(0))).Reason.Code);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Queries_account_for_all_time_after_the_table_of_digests_was_full_and_forget_old_statements()
    {
        await using var node = await LeaderAsync();
        await using var agent = await node.AgentAsync();
        Task<OperatorAnswer> QueriesAsync() => AskAsync(node, new QueriesRequest(0, default, "total", 3));
        await node.ClientDoesAsync(
            ["CREATE DATABASE shop", "USE shop", .. Enumerable.Range(0, 300).Select(n => $"SELECT 1 AS c{n}"), "DO SLEEP(2)"]);
        var full = (await QueriesAsync()).Load!;
        Assert.True(full is { UnlistedShare: > 0.2, OtherShare: > 0 }, full.ToString());
        Assert.Equal(1, full.Statements.Sum(s => s.Share) + full.OtherShare + full.UnlistedShare, 1e-6);

        await agent.ExecuteAsync("SET GLOBAL super_read_only = ON");
        var executed = await ServerFacts.ExecutedAsync(agent);
        await node.Server.Activity.KeepRecentAsync(agent, turns: true);
        Assert.Equal(executed, await ServerFacts.ExecutedAsync(agent));
        await using var client = await node.ClientAsync();
        await client.ExecuteAsync("USE shop; DO SLEEP(1)");
        await node.Server.Activity.KeepRecentAsync(agent, turns: true);
        await using (var prepared = client.CreateCommand())
        {
            prepared.CommandText = "DO SLEEP(1)";
            await prepared.PrepareAsync();
            _ = await prepared.ExecuteNonQueryAsync();
            await client.ExecuteAsync("DO SLEEP(0)");
        }

        // In MySQL 8.4 the prepared one has no digest, so it is a kind of its own.
        var sleeps = (await QueriesAsync()).Load!.Statements.Where(s => s.Text.StartsWith("DO ")).ToList();
        Assert.Equal(3, sleeps.Sum(s => s.Count));
        Assert.All(sleeps, s => Assert.True(s.TotalMilliseconds >= 1000 && s.TotalMilliseconds / s.Share >= 2000, s.ToString()));
        await node.Server.Activity.KeepRecentAsync(agent, turns: true);
        await node.Server.Activity.KeepRecentAsync(agent, turns: true);
        Assert.Empty((await QueriesAsync()).Load!.Statements);

        var sleeping = client.ExecuteAsync("SELECT SLEEP(600)");
        await Eventually.HoldsAsync("it runs", async () => (await QueriesAsync()).Load!.Running is [{ Doing: "SELECT `SLEEP` (?)" }]);
        var listed = (await QueriesAsync()).Load!.Running![0];
        var kill = new KillRequest(0, default, listed.Id) { Stamp = listed.Stamp };
        _ = await AskAsync(node, kill);
        _ = await Assert.ThrowsAnyAsync<DbException>(() => sleeping);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_sessions_stamp_is_stable_and_differs_after_a_restart()
    {
        await using var node = await LeaderAsync();
        var before = await StampAsync();
        await Task.Delay(1500);
        Assert.Equal(before, await StampAsync());

        await node.KillAsync();
        await node.StartAgainAsync();
        Assert.NotEqual(before, await StampAsync());

        async Task<string> StampAsync()
        {
            await using var agent = await node.AgentAsync();
            return (await SessionStamps.ReadAsync(agent)).Of(12, "app");
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_first_check_ends_the_sessions_of_accounts_that_changed_while_no_agent_saw_it()
    {
        await using var node = await LeaderAsync();
        var added = await AskAsync(node, new AddUserRequest(0, "gone", UserRules.Reader, null));
        await using var gone = MysqlDriver.Remote(node.Options.Host, node.Options.Port, "gone", added.Password!);
        await MysqlDriver.OpenAsync(gone);
        await using var client = await node.ClientAsync();
        await using var agent = await node.AgentAsync();
        await agent.ExecuteAsync("DROP USER gone");

        _ = await new ToolSessions(known: null).EndRevokedAsync(agent);

        _ = await Assert.ThrowsAnyAsync<DbException>(() => gone.ExecuteAsync("DO 1"));
        await client.ExecuteAsync("DO 1");

        // An agent that was down has seen neither these accounts nor their first passwords.
        var known = await ToolSessions.ReadLoginsAsync(agent);
        foreach (var (name, change) in new[] { ("renewed", "ALTER USER renewed IDENTIFIED BY 'Other-1'"), ("brief", "DROP USER brief") })
        {
            var password = (await AskAsync(node, new AddUserRequest(0, name, UserRules.Reader, null))).Password!;
            await using var missed = MysqlDriver.Remote(node.Options.Host, node.Options.Port, name, password);
            await MysqlDriver.OpenAsync(missed);
            await agent.ExecuteAsync(change);

            _ = await new ToolSessions(known).EndRevokedAsync(agent);

            _ = await Assert.ThrowsAnyAsync<DbException>(() => missed.ExecuteAsync("DO 1"));
            await client.ExecuteAsync("DO 1");
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_slow_log_is_read_across_a_rotation_and_only_one_earlier_file_is_kept()
    {
        await using var node = await LeaderAsync();
        await using var agent = await node.AgentAsync();
        await using var client = await node.ClientAsync();
        Assert.False((await AskAsync(node, new SlowLogRequest(0, default, 5))).SlowLog!.Enabled);
        await client.ExecuteAsync("CREATE DATABASE shop; USE shop; SET long_query_time = 0");
        await agent.ExecuteAsync("SET GLOBAL slow_query_log = ON, GLOBAL log_slow_extra = ON, GLOBAL super_read_only = ON");
        var executed = await ServerFacts.ExecutedAsync(agent);
        foreach (var text in (string[])["SELECT 1", "SELECT 'two\nlines'", "SELECT 3"])
        {
            await ServerActivity.RotateSlowLogAsync(agent, longest: 1);
            await client.ExecuteAsync(text);
            await Eventually.HoldsAsync("it is logged", async () =>
                (await AskAsync(node, new SlowLogRequest(0, default, 1))).SlowLog!.Entries.Any(e => e.Text == $"{text};"));
        }

        var log = (await AskAsync(node, new SlowLogRequest(0, default, 5))).SlowLog!;
        Assert.Equal(["shop SELECT 3;", "shop SELECT 'two\nlines';"], log.Entries.Select(e => $"{e.Schema} {e.Text}"));
        var earlier = new SlowLogRequest(0, default, 5) { Until = log.Entries[1].At };
        Assert.Equal([log.Entries[1]], (await AskAsync(node, earlier)).SlowLog!.Entries);
        Assert.Equal([log.Entries[0]], (await AskAsync(node, earlier with { Since = log.Entries[0].At, Until = null })).SlowLog!.Entries);
        Assert.Equal((false, true), (log.More, (await AskAsync(node, new SlowLogRequest(0, default, 1))).SlowLog!.More));
        Assert.Equal(executed, await ServerFacts.ExecutedAsync(agent));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_application_of_an_older_cluster_gets_the_usual_rights_and_fixed_settings_have_their_listed_values()
    {
        await using var node = await LeaderAsync();
        await node.AgentDoesAsync("REVOKE SHOW DATABASES ON *.* FROM app; REVOKE SELECT ON mysql.db FROM app");
        _ = (await node.Server.FixAccountsAsync(TestNode.Order(""), TestNode.Within(40))).OrThrow();
        await node.ClientDoesAsync(
            "CREATE USER shop", "GRANT SHOW DATABASES ON *.* TO shop", "SELECT * FROM mysql.db", "SELECT * FROM mysql.time_zone_name",
            "SELECT * FROM mysql.innodb_table_stats", "SELECT * FROM mysql.slow_log");

        _ = (await node.Server.EnableEventsAsync(TestNode.Within(40))).OrThrow();
        await using var client = await node.ClientAsync();
        Repository.None(from row in await client.QueryAsync("SHOW GLOBAL VARIABLES")
                        let name = row.Text("Variable_name")
                        where SettingNames.FixedValue(name) is not null
                        where !SettingNames.Holds(name, row.Text("Value")) || ClusterWideSettings.IsForAll(name)
                        select $"{name} is {row.Text("Value")}");

        await using var plain = new MySqlConnector.MySqlConnection(new MySqlConnector.MySqlConnectionStringBuilder
        {
            Server = node.Options.Host, Port = (uint)node.Options.Port, UserID = "shop", SslMode = MySqlConnector.MySqlSslMode.None,
        }.ConnectionString);
        _ = await Assert.ThrowsAnyAsync<DbException>(() => plain.OpenAsync());
        await Eventually.HoldsAsync("a login without TLS is counted", async () =>
            (await node.Server.InspectAsync(ServerFacts.ReadAsync, TestNode.Within(40))).OrThrow().TlsRefusals?.Count == 1);
    }

    private static async Task<OperatorAnswer> AskAsync(TestNode node, ServerRequest request) =>
        (await node.Server.HandleAsync(request, TestNode.Order(""), TestNode.Within(60))).OrThrow();

    private static async Task<List<string>> ValidAsync(TestNode node, params string[] passwords)
    {
        var valid = new List<string>();
        foreach (var password in passwords)
        {
            await using var connection = MysqlDriver.Remote(node.Options.Host, node.Options.Port, App.User, password);
            if (await Record.ExceptionAsync(() => MysqlDriver.OpenAsync(connection)) is null)
            {
                valid.Add(password);
            }
        }

        return valid;
    }

    private async Task<TestNode> LeaderAsync()
    {
        var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        return node;
    }
}
