using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Administration;

/// <summary>What the commands about accounts and sessions do to sessions that are open.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ToolAccountStoryTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private static readonly int[] Ports = [3306, 6446, 6447, RawClient.Port, 6451];
    private readonly List<RawClient> _open = [];

    public override ValueTask DisposeAsync()
    {
        _open.ForEach(client => client.Dispose());
        return base.DisposeAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_new_password_and_a_removal_end_the_sessions_on_every_node_and_port()
    {
        var reader = await AccountAsync("add", "reports", "--for", "reader", "--schema", Schema);
        var others = await EverywhereAsync(App);
        var first = await EverywhereAsync(reader);

        reader = await AccountAsync("password", "reports");
        await AssertAnswersAsync(RawClient.Closed, first);

        var second = await EverywhereAsync(reader);
        await AssertAnswersAsync("1", second);
        Assert.Contains("ended on every node", await MysqlhaAsync("user", "remove", "reports", "--yes"), StringComparison.Ordinal);
        await AssertAnswersAsync(RawClient.Closed, second);
        await AssertAnswersAsync("1", others);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_node_without_its_agent_is_named_and_ends_the_sessions_when_the_agent_is_back()
    {
        var follower = 1 + (Status.LeaderNumber % 3);
        var reader = await AccountAsync("add", "late", "--for", "reader");
        await AppliedAsync();
        var session = await OpenAsync(follower, 3306, reader);
        await Task.Delay(2000); // the follower's agent sees the account

        _ = Signal.Send(LiveProcess.Read(Status.Nodes[follower - 1].AgentPid)!, Signal.Kill);
        Assert.Contains($"except on node{follower},", await MysqlhaAsync("user", "password", "late"), StringComparison.Ordinal);
        Assert.Equal("1", await session.AskAsync("SELECT 1"));
        _ = await SandboxProgram.RunAsync("start", $"{follower}");
        var mysqld = Status.Nodes[follower - 1].MysqldPid;
        await HealthyAsync();

        Assert.Equal((RawClient.Closed, mysqld), (await session.AskAsync("SELECT 1"), Status.Nodes[follower - 1].MysqldPid));
        _ = await MysqlhaAsync("user", "remove", "late", "--yes");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_reader_has_one_schema_and_a_limit_on_each_node_and_is_listed_with_the_accounts_made_by_SQL()
    {
        await Admin.DoAsync("INSERT t (v) VALUES ('seen')", "CREATE ROLE IF NOT EXISTS auditors@'10.%'");
        var reader = await AccountAsync("add", "ann", "--for", "reader", "--schema", Schema, "--max-connections", "1");
        await AppliedAsync();
        foreach (var node in SandboxCluster.Numbers)
        {
            var session = await OpenAsync(node, 3306, reader);
            Assert.Equal("seen", await session.AskAsync($"SELECT v FROM {Schema}.t"));
            Assert.Equal(node == Status.LeaderNumber ? "error 1142" : "error 1290", await session.AskAsync($"DELETE FROM {Schema}.t"));
            var refused = await Assert.ThrowsAnyAsync<Exception>(() => OpenAsync(node, 3306, reader));
            Assert.Contains("error 1226", refused.Message, StringComparison.Ordinal);
        }

        var listed = Regex.Replace(await MysqlhaAsync("user", "list", "--all"), " +", " ");
        string[] lines = [$"ann reader {Schema} % 1", $"{App.User} application - % -", "auditors sql - 10.% locked"];
        Assert.All(lines, line => Assert.Contains(line, listed, StringComparison.Ordinal));
        Assert.DoesNotContain("mysql", listed, StringComparison.Ordinal);
        Assert.DoesNotContain("auditors", await MysqlhaAsync("user", "list"), StringComparison.Ordinal);
        await Admin.DoAsync("DROP ROLE auditors@'10.%'");
        _ = await MysqlhaAsync("user", "remove", "ann", "--yes");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_listed_session_is_ended_only_while_it_is_the_one_that_was_listed()
    {
        var session = await OpenAsync(Status.LeaderNumber, 3306, App);
        var id = await session.AskAsync("SELECT CONNECTION_ID()");
        var earlier = await ListedAsync();
        await session.LoginAsync(await AccountAsync("add", "next", "--for", "reader"));

        Assert.Contains("no-session", (await MysqlhaProgram.RunAsync("kill-session", earlier)).Errors, StringComparison.Ordinal);
        _ = await MysqlhaAsync("kill-session", await ListedAsync());
        Assert.Equal(RawClient.Closed, await session.AskAsync("SELECT 1"));
        _ = await MysqlhaAsync("user", "remove", "next", "--yes");

        async Task<string> ListedAsync()
        {
            await session.DoAsync("START TRANSACTION WITH CONSISTENT SNAPSHOT");
            var name = "";
            await Eventually.HoldsAsync("it is listed", async () =>
                (name = Regex.Match(await MysqlhaAsync("queries"), $@"\b{id}/\w+").Value).Length > 0);
            return name;
        }
    }

    private static async Task AssertAnswersAsync(string expected, List<(string Place, RawClient Session)> sessions)
    {
        foreach (var (place, session) in sessions)
        {
            Assert.Equal((place, expected), (place, await session.AskAsync("SELECT 1")));
        }
    }

    private async Task<SandboxStatus.Account> AccountAsync(params string[] words)
    {
        using var answer = JsonDocument.Parse(await MysqlhaAsync(["user", .. words, "--json"]));
        return App with { User = words[1], Password = answer.RootElement.GetProperty("password").GetString()! };
    }

    private async Task<RawClient> OpenAsync(int node, int port, SandboxStatus.Account account)
    {
        _open.Add(await RawClient.OpenAsync(SandboxCluster.AddressOf(node), account, port: port));
        return _open[^1];
    }

    private async Task AppliedAsync()
    {
        var executed = await Admin.AskAsync("SELECT @@global.gtid_executed");
        foreach (var node in SandboxCluster.Numbers)
        {
            Assert.Equal("0", await (await OpenAsync(node, 3306, App)).AskAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET('{executed}', 30)"));
        }
    }

    private async Task<List<(string Place, RawClient Session)>> EverywhereAsync(SandboxStatus.Account account)
    {
        await AppliedAsync();
        var sessions = new List<(string, RawClient)>();
        foreach (var (node, port) in SandboxCluster.Numbers.SelectMany(node => Ports.Select(port => (node, port))))
        {
            sessions.Add(($"node{node}:{port}", await OpenAsync(node, port, account)));
        }

        return sessions;
    }
}
