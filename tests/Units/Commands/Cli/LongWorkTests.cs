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
    private const string LinkStart = "link start admin@127.0.61.9 --password-file /dev/null";
    private static readonly LinkView Copying = new(LinkPhase.Copying, "old", true, "old is being copied", []);

    [Theory]
    [InlineData("reinit 2", 0)]
    [InlineData("reinit 2 --no-wait", 0)]
    [InlineData("reinit 2 --wait 30s", 0)]
    [InlineData("reinit 2 --wait --timeout 0", 5)]
    [InlineData("voters 5", 0)]
    [InlineData("voters 5 --wait --timeout 0", 5)]
    [InlineData("add 127.0.61.9 --timeout 0", 5)]
    [InlineData("add --wait 127.0.61.9 --timeout 0", 5)]
    [InlineData(LinkStart, 0)]
    [InlineData(LinkStart + " --wait --timeout 0", 5)]
    [InlineData("restart-mysqld --rolling --no-wait", 0)]
    [InlineData("reboot --rolling --no-wait", 0)]
    [InlineData("upgrade --mysqld /opt/new/mysqld --no-wait", 0)]
    public async Task Only_a_waiting_command_notices_that_the_work_stalls(string command, int code)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, command.Split(' '));

        run.Expect(code);
        _ = Assert.Single(api.Asked);
    }

    [Theory]
    [InlineData("reinit 2", "db2 is ready")]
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

        var run = await clock.RunAgainstAsync(api, $"{command} --wait --json".Split(' '));

        Assert.True(clock.Elapsed >= duration, run.Error);
        run.Expect(0);
        Assert.EndsWith($"{end}\n", run.Error, StringComparison.Ordinal);
        Assert.Equal("done", (string?)JsonNode.Parse(run.Output)!["outcome"]);
    }

    [Theory]
    [InlineData("backup now --wait --no-wait", "--wait and --no-wait: pass only one")]
    [InlineData("reinit 2 --wait --no-wait", "--wait and --no-wait: pass only one")]
    [InlineData("reinit --wait 2", "name the member first: reinit 2 --wait")]
    [InlineData("reinit 2 --wait 1s --grace 2s", "the older name of --grace")]
    [InlineData("switchover --writers-only", "add --grace TIME")]
    [InlineData("restart-mysqld 2 --grace 1s --writers-only", "--writers-only requires --rolling")]
    [InlineData("switchover --grace 2h", "--grace: '2h' is not allowed")]
    [InlineData("switchover --wait 2h", "--wait: '2h' is not allowed")]
    public async Task Conflicting_options_send_no_request(string command, string error)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, command.Split(' '));

        run.Expect(2);
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
        Assert.Empty(api.Asked);
    }
}
