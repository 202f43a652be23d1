using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Sessions.RawClient;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>Statements are under way while a leader is killed, loses its disk's room, or runs out of memory.</summary>
[Collection(ClusterCollection.Name)]
public sealed class DeadlyStatementTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private const string NotSentAgain = "error 1815", RolledBack = "error 1213";

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_statement_that_may_have_killed_its_server_is_not_sent_again()
    {
        var (twice, repeated) = await LongStatementsEndInACrashAsync();
        await UntilSleepingAsync(sessions: 2, TimeSpan.Zero);
        var filler = await OpenAsync();
        var filling = ErrorOfAsync(filler, Query($"INSERT t (v) VALUES (CONCAT('secret', {SleepsHere}))"));
        await UntilSleepingAsync(sessions: 3, ResendRule.TimeToExhaust);
        using (new FullDisk(DataOf(Status.LeaderNumber)))
        {
            Assert.Matches("^1815 #HY000.* when the leader's disk was full;", await filling);
        }

        Assert.Matches("^1815 #HY000.* two leaders died while it ran;", await twice);
        Assert.Matches("^1815 #HY000.* two leaders died while it ran;", await repeated);
        Assert.Equal("short0 kept", await filler.AskAsync("SELECT v FROM t ORDER BY id"));
        var log = await File.ReadAllTextAsync(Path.Combine(DataOf(1), "proxy.log"), TestContext.Current.CancellationToken);
        Assert.Contains("‹INSERT t (v) VALUES (CONCAT(?, SLEEP(IF(@@bind_address = ?, ?, ?))))›", log, StringComparison.Ordinal);
        await UntilSuspectedAsync("when the leader's disk was full", "INSERT t (v) VALUES (CONCAT(?, SLEEP");
        await UntilSuspectedAsync("two leaders died while it ran", "DO SLEEP(?)");
        await UntilSuspectedAsync("when the leader died", "SELECT @closes, SLEEP");
        await Eventually.HoldsAsync("they are counted", async () =>
            $"{(await Cluster[1].ViewAsync()).GetProperty("proxy")}".Contains("not-sent-again", StringComparison.Ordinal));
        await HealthyAsync();
    }

    [Fact(Skip = "needs root and the memory controller of cgroup v1", SkipUnless = nameof(Has.MemoryLimits), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_statement_that_exhausts_the_memory_costs_one_leader()
    {
        const long Room = 256 << 20;
        const string Gigabyte = "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000)"
            + " SELECT JSON_LENGTH(JSON_ARRAYAGG(REPEAT('secret', 170000 + i + SLEEP(0.01)))) FROM n";
        var first = Status.LeaderNumber;
        var epoch = await Cluster[1].EpochAsync();
        var bystander = await OpenAsync(node: 2);
        var greedy = await OpenAsync();
        using var limit1 = new MemoryLimit(Status.Nodes[0].MysqldPid, Room);
        using var limit2 = new MemoryLimit(Status.Nodes[1].MysqldPid, Room);
        using var limit3 = new MemoryLimit(Status.Nodes[2].MysqldPid, Room);
        MemoryLimit[] limits = [limit1, limit2, limit3];

        Assert.Matches("^1815 #HY000.* when the leader ran out of memory;", await ErrorOfAsync(greedy, Query(Gigabyte)));

        await greedy.DoAsync("INSERT t (v) VALUES ('after')");
        Assert.Equal("after", await bystander.AskAsync("SELECT v FROM t"));
        await UntilSuspectedAsync("when the leader ran out of memory", "WITH RECURSIVE n (i) AS (SELECT ? UNION");
        await HealthyAsync();
        Assert.Equal([first], SandboxCluster.Numbers.Where(node => limits[node - 1].HasKilled));
        Assert.Equal(epoch + 1, await Cluster[1].EpochAsync());
    }

    /// <summary>Waits for an event, which is also in the agent's log.</summary>
    /// <param name="statement">Its beginning, without values.</param>
    private async Task UntilSuspectedAsync(string reason, string statement)
    {
        var named = new Regex($@"a statement of ‹app@%› from ‹127\.0\.0\.1› may have killed .*{reason}: ‹{Regex.Escape(statement)}");
        await Eventually.HoldsAsync($"an event names {statement}", async () =>
        {
            foreach (var node in SandboxCluster.Numbers)
            {
                var events = await Cluster[node].EventsAsync("statement-suspected");
                if (events.Any(named.IsMatch) && named.IsMatch(await File.ReadAllTextAsync(Cluster[node].LogFile)))
                {
                    return true;
                }
            }

            return false;
        });
    }

    /// <summary>The number, state and text of the error; empty: there was none.</summary>
    private static async Task<string> ErrorOfAsync(RawClient client, byte[] command)
    {
        var last = (await client.ExchangeAsync(command))[^1].Payload;
        return last[0] == Packet.Error ? $"{new SqlError(last).Number} {Encoding.UTF8.GetString(last.AsSpan(3))}" : "";
    }

    /// <summary>Returns two short statements that sleep on the second leader: a client's, and a read that the proxy repeats.</summary>
    private async Task<(Task<string> Twice, Task<string> Repeated)> LongStatementsEndInACrashAsync()
    {
        var sleepsHere = SleepsHere;
        var alone = await OpenAsync();
        var writer = await AfterAsync("BEGIN", "INSERT t (v) VALUES ('lost')");
        var beginner = await AfterAsync("SET autocommit = 0");
        var prepared = await OpenAsync(node: 2);
        var id = await prepared.PrepareAsync($"INSERT t (v) VALUES ({sleepsHere})");
        var execution = ErrorOfAsync(prepared, OnStatement(CommandCode.Execute, id, 0, 1, 0, 0, 0));
        RawClient[] clients = [alone, writer, beginner];
        var longOnes = Task.WhenAll(clients.Select(client => client.AskAsync($"INSERT t (v) VALUES ({sleepsHere})")));
        var reader = await AfterAsync("BEGIN", $"SELECT SLEEP(IF(@@bind_address = '{Leader}', 0, 100))");
        var immovable = (await AfterAsync("SET @closes = 1")).AskAsync($"SELECT @closes, {sleepsHere}");
        await UntilSleepingAsync(sessions: 5, ResendRule.LongRun);

        var shortOne = (await OpenAsync()).AskAsync($"INSERT t (v) VALUES (CONCAT('short', {sleepsHere}))");
        var twice = ErrorOfAsync(await OpenAsync(), Query("DO SLEEP(100)"));
        var repeated = ErrorOfAsync(reader, Query($"SELECT {sleepsHere}"));
        await UntilSleepingAsync(sessions: 8, TimeSpan.Zero);
        await CrashAsync();

        Assert.Equal(("", Closed), (await shortOne, await immovable));
        Assert.Equal([NotSentAgain, NotSentAgain, NotSentAgain], await longOnes);
        Assert.Matches(@"^1815 #HY000.* it had run for \d+ s when the leader died;", await execution);
        Assert.Equal("1", await alone.AskAsync("SELECT 1"));
        foreach (var client in new[] { writer, beginner })
        {
            Assert.Equal(RolledBack, await client.AskAsync("COMMIT"));
        }

        await beginner.DoAsync("INSERT t (v) VALUES ('kept')", "COMMIT");
        return (twice, repeated);
    }

    /// <summary>The server counts whole seconds of the clock, so it shows up to one too many.</summary>
    private Task UntilSleepingAsync(int sessions, TimeSpan least)
    {
        var shown = least == TimeSpan.Zero ? 0 : (int)least.TotalSeconds + 1;
        var sleeping = $"DB = '{Schema}' AND STATE = 'User sleep' AND TIME >= {shown}";
        return UntilAsync($"SELECT COUNT(*) FROM performance_schema.processlist WHERE {sleeping}", $"{sessions}");
    }
}
