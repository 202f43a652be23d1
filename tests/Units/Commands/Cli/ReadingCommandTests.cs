using System.Text.Json;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class ReadingCommandTests
{
    // Nobody listens on port 1.
    private const string ClosedPort = "127.0.61.30:1";

    [Theory]
    [InlineData("5", 0)]
    [InlineData("5s", 0)]
    [InlineData("0.5", 2)]
    [InlineData("61", 2)]
    public async Task A_bare_number_means_seconds(string every, int code)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);

        (await CommandLineRun.AgainstAsync(api, "top", "--once", "--every", every)).Expect(code);
    }

    [Theory]
    [InlineData("http://{0}/")]
    [InlineData("http://{0}/census?x=1#top")]
    [InlineData("{0}")]
    public async Task A_node_can_be_addressed_by_URL(string link)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);

        var run = await CommandLineRun.OfAsync("role", "-a", string.Format(null, link, api.Address.Authority));

        run.Expect(0);
        Assert.Equal("leader\n", run.Output);
    }

    [Theory]
    [InlineData("db3")]
    [InlineData("3")]
    public async Task A_member_can_be_addressed_by_name_or_number(string name)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        var before = Environment.GetEnvironmentVariable("MYSQLHA_ADDRESS");
        try
        {
            Environment.SetEnvironmentVariable("MYSQLHA_ADDRESS", api.Address.Authority);

            var run = await CommandLineRun.OfAsync("role", "-a", name);

            run.Expect(1); // nothing listens there; the test only checks which address was tried
            Assert.Contains("no node answers: 127.0.61.3:9631 ", run.Error, StringComparison.Ordinal);
        }
        finally
        {
            Environment.SetEnvironmentVariable("MYSQLHA_ADDRESS", before);
        }
    }

    [Fact]
    public async Task Status_prints_a_headline_and_an_aligned_table()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, "status");

        run.Expect(0);
        var lines = run.Output.TrimEnd('\n').Split('\n');
        Assert.Equal("mysql.production: db1 at 127.0.61.1 leads (epoch 7)", lines[0]);
        Assert.StartsWith("#   NAME  ADDRESS", lines[1], StringComparison.Ordinal);
        Assert.Equal(["verdict: ok: db1 leads and takes writes"], lines[8..]);
        Assert.StartsWith("verified: db1 ", lines[5], StringComparison.Ordinal);
        Assert.All(lines[2..5], line => Assert.Equal(lines[1].IndexOf("ROLE", StringComparison.Ordinal), IndexOfRole(line)));
        Assert.StartsWith("2*", lines[3], StringComparison.Ordinal);
        Assert.Contains("2.5 s", lines[4], StringComparison.Ordinal);
        Assert.Contains("  10  ", lines[4], StringComparison.Ordinal);
        Assert.Equal(
            "clients: 10.0.0.1 port 6446 to write (3 connected), port 6447 to read (2 connected); the same ports on every node", lines[7]);
        Assert.StartsWith("backups: base copy of 2026-03-08 02:00:00Z; proved", lines[6], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_without_a_leader_prints_the_reason_and_exits_with_3()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower.WithoutLeader());

        var run = await CommandLineRun.AgainstAsync(api, "status");

        run.Expect(3);
        Assert.Contains("finding a leader", run.Output, StringComparison.Ordinal);
        Assert.Contains("1 of 3: waiting for a quorum", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_says_that_there_are_no_backups_and_succeeds()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower with { Backups = null });

        var run = await CommandLineRun.AgainstAsync(api, "status");

        run.Expect(0);
        Assert.Contains(
            "\nbackups: none, so deleted data cannot be restored; set 'backup' in agent.yaml\n", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Control_characters_from_other_nodes_are_not_printed()
    {
        var view = SampleCluster.SeenByFollower.With(SampleCluster.Id3, m => m with { Name = "a\u001b[2Jb\nc" });
        await using var api = await RunningApi.StartAsync(view);

        var run = await CommandLineRun.AgainstAsync(api, "status");

        Assert.DoesNotContain('\u001b', run.Output);
        Assert.Equal(9, run.Output.TrimEnd('\n').Split('\n').Length);
    }

    [Theory]
    [InlineData("status", "members")]
    [InlineData("census", "census_groups")]
    [InlineData("history", null)]
    [InlineData("explain", "obstacles")]
    public async Task Json_is_one_document(string command, string? property)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, command, "--json");

        run.Expect(0);
        var root = JsonElement.Parse(run.Output);
        Assert.Equal(property is null ? JsonValueKind.Array : JsonValueKind.Object, root.ValueKind);
        Assert.True(property is null || root.TryGetProperty(property, out _));
    }

    [Fact]
    public async Task Census_prints_ids_states_and_the_leader_in_Habitats_words()
    {
        var view = SampleCluster.SeenByFollower.With(SampleCluster.Id3, m => m with { Liveness = MemberLiveness.Suspect });
        await using var api = await RunningApi.StartAsync(view);

        var run = await CommandLineRun.AgainstAsync(api, "census");

        run.Expect(0);
        Assert.Contains($"leader         {SampleCluster.Id1.Hex} (db1)", run.Output, StringComparison.Ordinal);
        Assert.Contains("suspect", run.Output, StringComparison.Ordinal);
        Assert.Contains("127.0.61.3:9638", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task History_shows_who_led_why_it_ended_and_what_was_archived()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, "history");

        run.Expect(0);
        Assert.Contains("founded; ended: mysqld exited", run.Output, StringComparison.Ordinal);
        Assert.Contains("archived: 2 transactions of db3 in /data/archive/6", run.Output, StringComparison.Ordinal);
        Assert.Contains("2026-03-01 13:00:01Z  open", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task History_shows_leader_change_phases_and_dropped_plans()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, "history");

        const string Phases = "phases: detect 0.004, close 0.012, open 0.046, writable 0.110, established 1.234 s after mysqld ended";
        Assert.Contains(Phases, run.Output, StringComparison.Ordinal);
        Assert.Contains("2026-03-01 14:01:00Z", run.Output, StringComparison.Ordinal);
        Assert.Contains("the switchover to db2 was dropped: db2 is not heard", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_shows_a_planned_switchover()
    {
        var at = new DateTimeOffset(2026, 3, 2, 14, 0, 0, TimeSpan.Zero);
        var plan = new PlanView(at, SampleCluster.Id2, at, "the switchover to db2 at 14:00");
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower with { Plan = plan });

        var run = await CommandLineRun.AgainstAsync(api, "status");

        const string Headline = "mysql.production: db1 at 127.0.61.1 leads (epoch 7); the switchover to db2 at 14:00 is planned";
        Assert.Equal(Headline, run.Output.Split('\n')[0]);
    }

    [Fact]
    public async Task Explain_says_who_would_be_next_and_why_the_others_would_not()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, "explain");

        run.Expect(0);
        Assert.Contains("if it were lost now, db2 (127.0.61.2) would lead next", run.Output, StringComparison.Ordinal);
        Assert.Contains("    - db3 is not heard", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_next_node_is_tried_if_one_does_not_answer()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.OfAsync("status", "--address", ClosedPort, "--address", api.Address.Authority);

        run.Expect(0);
    }

    [Fact]
    public async Task A_partitioned_nodes_view_is_used_only_if_no_other_node_answers()
    {
        var minority = SampleCluster.SeenByFollower.WithoutLeader() with { Election = ElectionStatus.NoQuorum };
        await using var cutOff = await RunningApi.StartAsync(minority);
        await using var good = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var both = await CommandLineRun.OfAsync("status", "-a", cutOff.Address.Authority, "-a", good.Address.Authority);
        var one = await CommandLineRun.OfAsync("status", "-a", cutOff.Address.Authority, "-a", ClosedPort);

        both.Expect(0);
        one.Expect(3);
        Assert.Contains("no quorum", one.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, 3, "mysql.production: no quorum; db1 led last (epoch 7)")]
    [InlineData(true, 0, "mysql.production: db1 at 127.0.61.1 leads (epoch 7)")]
    public async Task Without_a_majority_the_leader_is_shown_only_if_it_reports_being_writable(bool writable, int code, string headline)
    {
        await using var api = await RunningApi.StartAsync(
            SampleCluster.SeenByFollower with { Election = ElectionStatus.NoQuorum, LeaderWritable = writable });

        foreach (var command in (string[][])[["status"], ["top", "--once"]])
        {
            var run = await CommandLineRun.AgainstAsync(api, command);

            run.Expect(code);
            Assert.Equal(headline, run.Output.Split('\n')[0]);
        }
    }

    [Fact]
    public async Task If_no_node_answers_the_error_lists_all_of_them()
    {
        var run = await CommandLineRun.OfAsync("status", "-a", ClosedPort, "-a", "127.0.61.31:1");

        run.Expect(1);
        Assert.Contains(ClosedPort, run.Error, StringComparison.Ordinal);
        Assert.Contains("127.0.61.31:1", run.Error, StringComparison.Ordinal);
        Assert.Empty(run.Output);
    }

    private static int IndexOfRole(string line) =>
        new[] { "leader", "follower" }.Select(w => line.IndexOf(w, StringComparison.Ordinal)).Single(i => i >= 0);
}
