using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Clusters.Failover;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Runtime;

/// <summary>A restarted agent adopts its mysqld at a bad moment.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class NextAgentStoryTests : OwnCluster
{
    private const double Timeout = 120; // on a busy machine
    private static readonly int[] Lasts = [181, 182, 183];
    private AgentNode _leader = null!;

    public override async ValueTask InitializeAsync()
    {
        AddNodes(Lasts);
        _leader = await StartAllAsync();
    }

    [Fact]
    public async Task The_folder_of_an_undone_schema_is_removed_by_an_agent_that_adopts_a_starting_mysqld()
    {
        var node = Nodes.First(n => n != _leader);
        await node.KillAsync();
        var log = Path.Combine(node.Data, "mysqld.log");
        var logged = new FileInfo(log).Length;
        node.Start();
        await node.UntilAsync("mysqld starts", () => Task.FromResult(new FileInfo(log).Length > logged), Timeout);
        using (var agent = Process.GetProcessById(node.Pid))
        {
            agent.Kill();
        }

        _ = await node.WaitForExitAsync(Timeout);
        var folder = Directory.CreateDirectory(Path.Combine(node.MysqlDirectory, "late")).FullName;
        var mysqld = await MysqldOfAsync();
        node.Start();
        await node.UntilAsync("the folder is gone", () => Task.FromResult(!Directory.Exists(folder)), Timeout);
        Assert.Equal(mysqld, await MysqldOfAsync());

        async Task<string?> MysqldOfAsync()
        {
            await node.UntilAsync("mysqld uses its data", () => Task.FromResult(DataInUse.By(node.MysqlDirectory) is not null), Timeout);
            return DataInUse.By(node.MysqlDirectory);
        }
    }

    /// <summary>The controller notices it first (R18). In a paused cluster the leader's own agent has to.</summary>
    [Theory]
    [InlineData(false, "too few followers can receive from the leader")]
    [InlineData(true, "a statement like CREATE USER waits")]
    public async Task A_leader_is_replaced_if_an_account_statement_keeps_followers_and_the_next_agent_out(bool isPaused, string reason)
    {
        if (isPaused)
        {
            await _leader.RunCliAsync("pause");
        }

        var followers = await FollowersAsync();
        var (agent, accounts) = await RewindStoryTests.ConnectAsAgentAsync(_leader.MysqlDirectory);
        await using var connection = agent;
        await _leader.StopAsync();
        _ = await Leading.LockOutAsync(agent, [.. followers.Select(f => accounts.Replication(f).User)]);
        var statement = agent.ExecuteAsync("SET SESSION sql_log_bin = 1; CREATE USER late");
        _leader.Start();

        await _leader.UntilPrintedAsync(reason, Timeout);
        Assert.DoesNotContain("this agent takes it over", _leader.Printed, StringComparison.Ordinal);
        _ = await Assert.ThrowsAnyAsync<DbException>(() => statement);
        if (isPaused)
        {
            await _leader.RunCliAsync("resume");
        }

        await _leader.UntilAsync("all follow again", async () => (await FollowersAsync()).Count == 2, Timeout);
    }

    private async Task<List<NodeId>> FollowersAsync() =>
    [
        .. (await _leader.ViewAsync()).GetProperty("members").EnumerateArray().Where(m => m.GetProperty("receiverRunning").GetBoolean())
            .Select(m => NodeId.Parse(m.GetProperty("id").GetString()!)),
    ];
}
