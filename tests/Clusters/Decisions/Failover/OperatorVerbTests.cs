using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>Operator commands against a real cluster: a scheduled switchover, its cancellation, and a drill.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class OperatorVerbTests(SandboxCluster cluster)
{
    [Fact]
    public async Task A_switchover_begins_at_its_time_unless_it_was_cancelled()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var epoch = await cluster[leader].EpochAsync();
        var target = SandboxCluster.Numbers.First(n => n != leader);

        await cluster.AssertAsync((await MysqlhaAsync("switchover", "--cancel")).Exit == 4, "--cancel succeeded without a plan");
        var planned = await MysqlhaAsync("switchover", "--at", "+1h");
        await cluster.AssertAsync(
            planned.Exit == 0 && planned.Output.Contains("is planned", StringComparison.Ordinal), $"not planned: {planned}");
        var headline = (await MysqlhaAsync("status")).Output.Split('\n')[0];
        Assert.Contains("is planned", headline, StringComparison.Ordinal);
        var group = (await cluster[leader].CensusAsync()).GetProperty("census_groups").EnumerateObject().Single().Value;
        Assert.Equal(JsonValueKind.Null, group.GetProperty("planned_switchover").GetProperty("to").ValueKind);
        await cluster.AssertAsync((await MysqlhaAsync("switchover", "--at", "+1m")).Exit == 4, "two were planned");
        await cluster.AssertAsync((await MysqlhaAsync("switchover", "--cancel")).Exit == 0, "the plan was not cancelled");

        var asked = Stopwatch.GetTimestamp();
        var soon = await MysqlhaAsync("switchover", "--at", "+3s", "--to", SandboxCluster.AddressOf(target));
        await cluster.AssertAsync(soon.Exit == 0, $"not planned: {soon}");
        _ = await cluster.ExpectAsync("the target leads", 30, s => s.LeaderNumber == target);
        Assert.True(Stopwatch.GetElapsedTime(asked).TotalSeconds >= 3, "it began before its time");
        await cluster.HealthyAsync(within: 30);
        Assert.Equal(epoch + 1, await cluster[target].EpochAsync());
        var history = (await MysqlhaAsync("history")).Output;
        Assert.Contains("was cancelled", history, StringComparison.Ordinal);
        Assert.Contains("an operator planned a switchover for", history, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mysqld", "mysqldEnd")]
    [InlineData("switchover", "asked")]
    public async Task A_drill_reports_the_cost_of_losing_the_leader_and_cleans_up(string kind, string zero)
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        // Right after a failover, the drill would be refused because the followers have only just attached.
        await UntilSuccessorIsNamedAsync();
        var refused = await SandboxProgram.TryAsync("drill", "--kind", kind);
        await cluster.AssertAsync(
            refused.Exit == 4 && refused.Errors.Contains("pass --yes", StringComparison.Ordinal), $"began without --yes: {refused}");

        var (exit, output, errors) = await SandboxProgram.TryAsync("drill", "--yes", "--json", "--kind", kind);
        await cluster.AssertAsync(exit == 0, $"the drill ended with {exit}: {output}{errors}");
        var report = JsonElement.Parse(output);
        Assert.Equal(0, report.GetProperty("lost").GetInt32());
        Assert.Equal(0, report.GetProperty("twice").GetInt32());
        Assert.True(report.GetProperty("acknowledged").GetInt32() >= 100);
        Assert.Contains(SandboxCluster.AddressOf(leader), report.GetProperty("oldLeader").GetString(), StringComparison.Ordinal);
        Assert.True(report.GetProperty("outage").GetDouble() <= report.GetProperty("longestWait").GetDouble());
        Assert.True(report.GetProperty("oldLeaderBack").GetDouble() > 0);
        Assert.NotEqual(leader, (await cluster.HealthyAsync(within: 30)).LeaderNumber);
        var phases = report.GetProperty("phases");
        if (phases.ValueKind != JsonValueKind.Null)
        {
            Assert.Equal(zero, phases.GetProperty("zero").GetString());
        }

        if (kind == "mysqld")
        {
            Assert.Contains("a drill killed the leader's mysqld", (await MysqlhaAsync("history")).Output, StringComparison.Ordinal);
        }

        var now = (await cluster.StatusAsync()).LeaderNumber;
        Assert.Equal([0], await cluster.ReadAsync(
            now, "SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name = 'mysqlha_drill'"));
    }

    [Theory]
    [InlineData("mysqld")]
    [InlineData("switchover")]
    [Trait(Lane.Name, Lane.Alone)]
    public async Task A_repeated_drill_through_the_session_proxies_gets_only_true_answers(string kind)
    {
        var epoch = await cluster[(await cluster.ReadyAsync()).LeaderNumber].EpochAsync();
        await UntilSuccessorIsNamedAsync();

        var (exit, output, errors) = await SandboxProgram.TryAsync("drill", "--yes", "--json", "--kind", kind, "--sessions", "--repeat=2");

        await cluster.AssertAsync(exit == 0, $"the drill ended with {exit}: {output}{errors}");
        var report = JsonElement.Parse(output);
        Assert.Equal(64, report.GetProperty("clients").GetInt32());
        Assert.True(report.GetProperty("sessions").GetProperty("ok").GetInt32() >= 64);
        Assert.True(await cluster[(await cluster.HealthyAsync(within: 30)).LeaderNumber].EpochAsync() >= epoch + 2);
    }

    [Fact]
    public async Task A_drill_keeps_a_schema_of_its_name_that_has_other_tables()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await using var connection = await cluster.ConnectThroughAsync(leader, 6446, 10);
        _ = await SqlClient.DoAsync(connection, "CREATE DATABASE mysqlha_drill; CREATE TABLE mysqlha_drill.t (n INT PRIMARY KEY)", 10);

        await cluster.ExpectAsync(
            "the drill leaves the schema alone",
            within: 40,
            async () => (await SandboxProgram.TryAsync("drill", "--yes")).Errors.Contains("is left alone", StringComparison.Ordinal));

        Assert.Equal([0], await cluster.ReadAsync(leader, "SELECT COUNT(*) FROM mysqlha_drill.t"));
        _ = await SqlClient.DoAsync(connection, "DROP DATABASE mysqlha_drill", 10);
    }

    [Fact]
    public async Task A_drill_is_refused_with_all_reasons_if_the_cluster_would_not_survive_it()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await cluster.AssertAsync((await MysqlhaAsync("pause")).Exit == 0, "not paused");
        var follower = SandboxCluster.Numbers.First(n => n != leader);
        await SandboxProgram.RunAsync("kill-node", $"{follower}");
        try
        {
            var (_, _, reasons) = await cluster.ExpectAsync(
                "the drill is refused for the missing follower",
                within: 40,
                () => SandboxProgram.TryAsync("drill", "--yes"),
                drill => drill.Exit == 4 && drill.Errors.Contains("1 followers are attached and ready", StringComparison.Ordinal));
            Assert.Contains("automatic failover is paused", reasons, StringComparison.Ordinal);
            Assert.Equal(leader, (await cluster.StatusAsync()).LeaderNumber);
        }
        finally
        {
            _ = await MysqlhaAsync("resume");
            await SandboxProgram.RunAsync("start", $"{follower}", "--no-wait");
        }

        _ = await cluster.HealthyAsync(within: 40);
    }

    private Task UntilSuccessorIsNamedAsync() => cluster.ExpectAsync(
        "explain names the next leader",
        within: 40,
        async () => (await MysqlhaAsync("explain")).Output.Contains("would lead next", StringComparison.Ordinal));

    private static Task<(int Exit, string Output, string Errors)> MysqlhaAsync(params string[] words) => MysqlhaProgram.RunAsync(words);
}
