using System.Text.Json.Nodes;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary><c>--wait</c> and <c>--no-wait</c>. Those of backups are in <see cref="QueuedBackupTests"/>.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class LongWorkTests
{
    private const string LinkStart = "link start admin@127.0.61.9 --password-file /dev/null --source-unverified";
    private static readonly LinkView Copying = new(LinkPhase.Copying, "old", true, "old is being copied", []);

    [Theory]
    [InlineData("reinit 2 --yes --no-wait", 0)]
    [InlineData("reinit 2 --yes --timeout 0", 5)]
    [InlineData("reinit --wait 2 --yes --timeout 0", 5)]
    [InlineData("voters 5 --no-wait", 0)]
    [InlineData("voters 5 --timeout 0", 5)]
    [InlineData("add 127.0.61.9 --timeout 0", 5)]
    [InlineData(LinkStart + " --no-wait", 0)]
    [InlineData(LinkStart + " --timeout 0", 5)]
    [InlineData("restart-mysqld --rolling --no-wait", 0)]
    [InlineData("reboot --rolling --no-wait", 0)]
    [InlineData("upgrade --mysqld /opt/new/mysqld --no-wait", 0)]
    public async Task Only_a_waiting_command_notices_that_the_work_stalls(string command, int code)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, $"{command} --json".Split(' '));

        run.Expect(code);
        Assert.Equal(code == 0 ? "done" : "unknown", (string?)JsonNode.Parse(run.Output)!["outcome"]);
        _ = Assert.Single(api.Asked);
    }

    [Theory]
    [InlineData("reinit 2 --yes", "db2 is ready")]
    [InlineData("voters 5", "5 members vote")]
    [InlineData(LinkStart + " --timeout 0", "the cluster follows")]
    public async Task A_waiting_command_returns_when_the_work_is_done(string command, string end)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower with { Link = Copying });
        var before = api.View;
        var after = before.With(SampleCluster.Id2, member => member with { MysqldPid = 999 }) with
        {
            VotersExpected = 5,
            Link = Copying with { Phase = LinkPhase.Following, Summary = "the cluster follows" },
        };
        var clock = new SkippingClock();
        var duration = TimeSpan.FromMilliseconds(500);
        api.Changing = () => clock.Elapsed < duration ? before : after;

        var run = await clock.RunAgainstAsync(api, $"{command} --json".Split(' '));

        Assert.True(clock.Elapsed >= duration, run.Error);
        run.Expect(0);
        var result = JsonNode.Parse(run.Output)!;
        Assert.Equal(("done", end), ((string?)result["outcome"], (string?)result["reason"]!["text"]));
    }

    [Theory]
    [InlineData("restart-mysqld 2", "restarted")]
    [InlineData("remove 3 --yes", "removed")]
    public async Task Work_that_outlasts_the_controllers_answer_is_followed_to_its_end(string command, string code)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);
        api.Answer = new OperatorAnswer(OperatorOutcome.Unknown, new Reason("timed-out", "still in progress"));
        var before = api.View;
        var after = before.With(SampleCluster.Id2, member => member with { MysqldPid = 999 })
            .With(SampleCluster.Id3, member => member with { Standing = MemberStanding.Removed });
        var clock = new SkippingClock();
        var duration = TimeSpan.FromSeconds(1);
        api.Changing = () => clock.Elapsed < duration ? before : after;

        var run = await clock.RunAgainstAsync(api, $"{command} --json".Split(' '));

        run.Expect(0);
        Assert.True(clock.Elapsed >= duration, run.Error);
        Assert.Equal(code, (string?)JsonNode.Parse(run.Output)!["reason"]!["code"]);
        _ = Assert.Single(api.Asked);
    }

    [Theory]
    [InlineData("backup now --wait --no-wait", "--wait and --no-wait: pass only one")]
    [InlineData("reinit 2 --wait --no-wait", "--wait and --no-wait: pass only one")]
    [InlineData("switchover --writers-only", "add --grace TIME")]
    [InlineData("restart-mysqld 2 --grace 1s --writers-only", "--writers-only requires --rolling")]
    [InlineData("switchover --grace 2h", "--grace: '2h' is not allowed")]
    public async Task Conflicting_options_send_no_request(string command, string error)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, command.Split(' '));

        run.Expect(2);
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
        Assert.Empty(api.Asked);
    }
}
