using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Runtime;
using MySqlHa.Supervision;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>A leader crashes with an unacknowledged commit and rejoins, on real nodes under write load.</summary>
[Collection(ClusterCollection.Name)]
public sealed class RewindStoryTests(SandboxCluster cluster, ITestOutputHelper output)
{
    private readonly string _unacknowledged = $"never acknowledged {Guid.NewGuid():N}";

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task After_a_crash_of_mysqld_the_unacknowledged_commit_is_archived_and_cut_without_a_clone() => RewindsAsync("--mysqld");

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task After_a_crash_of_the_machine_the_unacknowledged_commit_is_archived_and_cut_without_a_clone() => RewindsAsync("--machine");

    private async Task RewindsAsync(string fault)
    {
        var before = await cluster.ReadyAsync();
        var leader = before.LeaderNumber;
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        _ = await cluster.DoAsync(leader, "CREATE TABLE IF NOT EXISTS t.tail (id INT AUTO_INCREMENT PRIMARY KEY, word TEXT)");
        var home = new DirectoryInfo($"/proc/{before.Nodes[leader - 1].MysqldPid}/cwd");
        var data = home.ResolveLinkTarget(returnFinalTarget: true)!.FullName;
        var own = FileNumber(data);

        await using var client = await cluster.ConnectAsync(leader, within: 5);
        Task commit;
        long killed;
        try
        {
            // From here on, commits reach only the leader, as in a network partition of any length.
            var (agent, accounts) = await ConnectAsAgentAsync(data);
            await using var connection = agent;
            await CutOffAsync(agent, [.. before.Nodes.Select(n => accounts.Replication(NodeId.Parse(n.Id!)).User)]);
            commit = SqlClient.DoAsync(client, $"INSERT INTO t.tail (word) VALUES ('{_unacknowledged}')", within: 60);
            await Eventually.HoldsAsync("the row is in the binary log", () => IsLogged(data) || commit.IsCompleted, seconds: 30);
            Assert.True(IsLogged(data), "the commit has ended, and the row is not in the binary log");
        }
        finally
        {
            // Kill the leader in any case: the next test cannot use one that locks out its followers.
            killed = Stopwatch.GetTimestamp();
            await SandboxProgram.RunAsync("kill-node", leader.ToString(CultureInfo.InvariantCulture), fault);
        }

        _ = await Assert.ThrowsAnyAsync<DbException>(() => commit);
        _ = await cluster.OtherLeaderAsync(leader, within: 40);
        var started = Stopwatch.GetTimestamp();
        if (fault == "--machine")
        {
            await SandboxProgram.RunAsync("start", leader.ToString(CultureInfo.InvariantCulture), "--no-wait");
        }

        var whole = await cluster.HealthyAsync(within: 60);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{fault}: whole {Stopwatch.GetElapsedTime(killed).TotalSeconds:0.0} s after the kill,"
            + $" {Stopwatch.GetElapsedTime(started).TotalSeconds:0.0} s after another led;"
            + $" the longest gap in acknowledged writes was {probe.LargestGap(killed).TotalSeconds:0.00} s"));
        await cluster.AssertAsync(whole.LeaderNumber != leader, $"node {leader} follows when it is back");
        await cluster.AssertAsync(own == FileNumber(data), $"node {leader} has its own data, and no clone");
        Assert.Equal([0], await cluster.ReadAsync(leader, "SELECT COUNT(*) FROM t.tail"));
        await AssertArchiveAsync(whole, before.Nodes[leader - 1].Id!);
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 30);
        await probe.EveryRowIsEverywhereAsync(cluster);
    }

    /// <summary>
    /// Returns when no dump thread of these accounts can send. Under writes a killed one may never end (<see cref="StuckAcksTests"/>), and
    /// the cluster would replace the leader before the test has crashed it.
    /// </summary>
    private static async Task CutOffAsync(DbConnection agent, IReadOnlyList<string> users)
    {
        const string Ending = "SELECT ID FROM performance_schema.processlist WHERE STATE = 'Waiting to finalize termination'";
        await agent.ExecuteAsync(AccountStatements.LockAccounts(users, locked: true));
        _ = await Kills.AllAsync(agent, $"{Statements.SessionsOf(users)} AND ID NOT IN ({Ending})");
    }

    /// <summary>The history and the census name the archive, and mysqlbinlog reads it.</summary>
    private async Task AssertArchiveAsync(SandboxStatus whole, string node)
    {
        var view = await cluster[whole.LeaderNumber].ViewAsync();
        var tail = view.GetProperty("history").EnumerateArray().SelectMany(e => e.GetProperty("archived").EnumerateArray())
            .Last(a => a.GetProperty("node").GetString() == node);
        var path = tail.GetProperty("path").GetString()!;
        Assert.Contains("epoch-", path, StringComparison.Ordinal);
        var census = (await cluster[whole.LeaderNumber].CensusAsync()).GetProperty("census_groups").EnumerateObject().Single().Value;
        Assert.Contains(path, census.GetProperty("archived").EnumerateArray().Select(a => a.GetProperty("path").GetString()));

        var log = Assert.Single(Directory.GetFiles(path, "binlog.*"));
        string[] arguments = ["--no-defaults", "--verify-binlog-checksum", "--verbose", log];
        var text = await new ProgramCall(MysqldOnThisMachine.Mysqlbinlog, arguments).RunAsync();
        Assert.Contains(_unacknowledged, text, StringComparison.Ordinal);
    }

    /// <summary>The inode of ibdata1. It changes with a clone, which replaces the files.</summary>
    internal static string FileNumber(string data)
    {
        var number = new ProgramCall("stat", "-c", "%i", Path.Combine(data, "ibdata1")).Run();
        Assert.NotEmpty(number);
        return number;
    }

    /// <summary>Whether our row is in the binary log, as text in a row's image. Other clients' commits wait there too.</summary>
    private bool IsLogged(string data) =>
        File.ReadAllBytes(BinlogRewind.LastLog(data, out _)!).AsSpan().IndexOf(Encoding.UTF8.GetBytes(_unacknowledged)) >= 0;

    internal static async Task<(DbConnection Connection, ClusterAccountNames Accounts)> ConnectAsAgentAsync(string data)
    {
        var home = Path.GetDirectoryName(data)!;
        var bytes = DurableFile.ReadChecked(Path.Combine(home, "state", "local.json"))!;
        var local = JsonSerializer.Deserialize(bytes, FailoverJson.Default.LocalRecord)!;
        var accounts = new ClusterAccountNames(Convert.FromBase64String(local.ClusterSecret), "");
        var connection = MysqlDriver.Local(
            SocketPath.ForUs(Path.Combine(home, "run"), "mysql.sock"), accounts.Agent.User, accounts.Agent.Password);
        await MysqlDriver.OpenAsync(connection);
        return (connection, accounts);
    }
}
