using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;
using static MySqlHa.Tests.Fixtures.Api.SampleCluster;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>Commands wait for work that outlasts their timeout, and end when it stands still.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class SlowWorkTests
{
    private const string Rejoin = "stack rejoin --release r --node db1";
    private const string Turn = "stack turn --round first --node db1";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly SkippingClock _clock = new();

    [Theory]
    [InlineData(Rejoin, "the first follower is cloned")]
    [InlineData(Turn, "a rolling restart waits for a recovery")]
    [InlineData("wait --self", "the lag falls")]
    public async Task Work_is_waited_for_as_long_as_it_advances(string command, string work)
    {
        var duration = Timeout * 2;
        await using var api = await StartAdvancingAsync(step => During(work, _clock.Elapsed < duration ? step : 0));

        var run = await RunAsync(api, command);

        run.Expect(1);
        Assert.True(_clock.Elapsed > duration, run.Error);
    }

    [Fact]
    public async Task The_clone_of_another_member_is_no_progress_of_a_node_whose_server_is_down()
    {
        static ClusterView Down(int step) => SeenByFollower
            .With(Id2, member => member with { Role = MemberRole.None, Mysqld = MysqldState.Stopped })
            .With(Id3, member => member with { Mysqld = MysqldState.Cloning, Job = new JobProgress("cloning", step) });
        await using var api = await StartAdvancingAsync(Down);

        (await RunAsync(api, "wait --self").WaitAsync(TimeSpan.FromMinutes(1))).Expect(1);
    }

    private Task<CommandLineRun> RunAsync(RunningApi api, string command) =>
        _clock.RunAgainstAsync(api, $"{command} --timeout {Timeout.TotalSeconds}".Split(' '));

    /// <summary>Each view shows more progress, however slowly the command asks.</summary>
    private static async Task<RunningApi> StartAdvancingAsync(Func<int, ClusterView> viewAt)
    {
        var step = 0;
        var api = await RunningApi.StartAsync(viewAt(step));
        api.Changing = () => viewAt(Interlocked.Increment(ref step));
        return api;
    }

    private static ClusterView During(string work, int step)
    {
        var unserved = SeenByLeader with { Established = false };
        var restart = new RollingView { UnderWay = true, Steps = [new RollingStepView(Id2, "db2", HandsOver: false, default, null, null)] };
        return work switch
        {
            "the first follower is cloned" =>
                unserved.With(Id2, member => member with { Mysqld = MysqldState.Cloning, Job = new JobProgress("cloning", step) }),
            "a rolling restart waits for a recovery" => (SeenByLeader with { Rolling = restart })
                .With(Id2, member => member with { Mysqld = MysqldState.Starting, Job = new JobProgress("starting mysqld", step) }),
            _ => SeenByFollower.With(Id2, member => member with { LagSeconds = 900, Job = new JobProgress("reducing", step) }),
        };
    }
}
