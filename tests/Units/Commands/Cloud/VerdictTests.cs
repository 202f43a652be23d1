using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Prometheus;
using Xunit;
using static MySqlHa.Tests.Fixtures.Api.SampleCluster;

namespace MySqlHa.Tests.Units.Cloud;

/// <summary>Each state has one verdict, which reaches the status, the metrics and the alarms of CloudWatch.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class VerdictTests
{
    private const long GiB = 1L << 30;
    private static readonly DateTimeOffset Noon = new(2026, 3, 8, 12, 0, 0, TimeSpan.Zero);
    private static readonly ClusterView Well = SeenByLeader;
    private static readonly ClusterView Exposed = Well with { Explanation = Well.Explanation! with { Next = null } };
    private static readonly ClusterView Stopped = Exposed.With(Id3, Stop);
    private static readonly ClusterView Rebooting = Exposed.With(Id3, m => Lose(m) with { Rebooting = true });
    private static readonly RollingView Restart = new() { UnderWay = true, Steps = [new(Id3, "db3", false, Noon, null, null)] };
    private static readonly UpgradeView Upgrade = new(1, Noon, UpgradePhase.Rolling, "", "", "", null, "", null, [], []) { Changing = Id3 };
    private static readonly LinkView Link = new(LinkPhase.Following, "old", ReadOnly: true, "", []);

    private static readonly Dictionary<string, (ClusterView View, string Codes, string InCloudWatch)> States = new()
    {
        ["healthy"] = (Well, "", ""),
        ["no leader"] = (Well.WithoutLeader(), "no-leader", "no-leader"),
        ["no quorum"] = (Well with { Election = ElectionStatus.NoQuorum }, "no-leader", "no-leader"),
        ["commits wait"] = (Because("waiting-for-ackers"), "writes-wait", "no-leader"),
        ["servers cut off"] = (Because("data-plane-cut"), "writes-wait", "no-leader"),
        ["no receiver"] = (Stopped.With(Id2, Stop), "no-failover not-following writes-wait", "member no-failover no-leader"),
        ["one of many lost"] = (Well.With(Id3, Lose), "member-gone", "member"),
        ["a server stopped"] = (Stopped, "no-failover not-following", "member no-failover"),
        ["an applier stopped"] = (Well.With(Id3, m => m with { ApplierRunning = false }), "not-following", "member"),
        ["far behind"] = (Well.With(Id3, m => m with { LagSeconds = 31 }), "lagging", "member"),
        ["behind after a restart"] = (Well.With(Id3, m => m with { LagSeconds = 31 }) with { Rolling = Restart }, "", ""),
        ["no guard"] = (Reporting("unguarded"), "unguarded", "member"),
        ["slow disk"] = (Well.With(Id3, m => m with { SyncMilliseconds = 51 }), "slow-disk", "machine"),
        ["late checks"] = (Well.With(Id3, m => m with { Checks = new DataChecks { IsLate = true } }), "checks-late", "machine"),
        ["a stranger"] = (Well.With(Id3, m => Lose(m) with { Voter = false }), "", ""),
        ["dead port"] = (Reporting("session-proxy"), "sessions", "sessions"),
        ["backups"] = (Reporting("backups"), "backups", "backups"),
        ["a gap"] = (Reporting("backup-gap"), "backups", "backups"),
        ["full disk"] = (Reporting("disk-full"), "disk-full", "member"),
        ["defect"] = (Well.With(Id3, m => m with { Defect = new DataDefect("a page") }), "defect", "defect"),
        ["full root"] = (Using(new() { RootFree = GiB, RootSize = 16 * GiB }), "root-disk", "machine"),
        ["large root"] = (Using(new() { RootFree = 3 * GiB, RootSize = 500 * GiB }), "", ""),
        ["no memory"] = (Using(new() { MemoryAvailable = GiB / 8, MemorySize = 4 * GiB }), "memory", "machine"),
        ["large cache"] = (Using(new() { MemoryAvailable = GiB, MemorySize = 64 * GiB }), "", ""),
        ["linked"] = (Well with { LeaderWritable = false, LeaderServes = true, Link = Link }, "", ""),
        ["broken link"] = (Well with { Link = Link with { Problem = "no answer" } }, "link", "link"),
        ["standby"] = (Well.In(StandbyPhase.Following), "", ""),
        ["late standby"] = (Well.In(StandbyPhase.Following, "late"), "standby", "standby"),
        ["primary of a late standby"] = (Well.In(StandbyPhase.Primary, "late"), "standby", "standby"),
        ["standby without a leader"] = (Well.In(StandbyPhase.Following) with { LeaderServes = false }, "no-leader", "no-leader"),
        ["closing"] = (Well.In(StandbyPhase.Closing), "no-leader", "no-leader"),
        ["fenced"] = (Well.In(StandbyPhase.Fenced), "standby", "standby"),
        ["cloned copy"] = (Exposed.With(Id2, Refill).With(Id3, Refill).In(StandbyPhase.Replacing) with { LeaderServes = false }, "", ""),
        ["last clone of a copy"] = (Exposed.With(Id3, Refill).In(StandbyPhase.Following), "", ""),
        ["stuck copy"] = (Well.In(StandbyPhase.Replacing) with { LeaderServes = false }, "no-leader", "no-leader"),
        ["reboot"] = (Rebooting, "", ""),
        ["drain"] = (Reporting("session-proxy").With(Id3, m => m with { Rebooting = true }), "", ""),
        ["reboot and loss"] = (Rebooting.With(Id2, Lose), "member-gone no-failover", "member no-failover"),
        ["reboot and pause"] = (Rebooting with { Paused = true }, "no-failover", "no-failover"),
        ["reboot stopped"] = (Because("reboot-stopped"), "reboot-stopped", "reboot-stopped"),
        ["restart"] = (Stopped with { Rolling = Restart }, "", ""),
        ["lost in a restart"] = (Exposed.With(Id3, Lose) with { Rolling = Restart }, "member-gone no-failover", "member no-failover"),
        ["upgrade"] = (Stopped with { Upgrade = Upgrade }, "", ""),
        ["stuck upgrade"] = (Stopped with { Upgrade = Upgrade with { Problem = "x" } }, "no-failover not-following", "member no-failover"),
        ["maintenance"] = (Stopped.With(Id3, m => m with { Maintenance = new(Noon, Noon, "") }), "no-failover", "no-failover"),
        ["alone"] = (Exposed with { Standalone = true, VotersExpected = 1 }, "", ""),
    };

    public static TheoryData<string> Names => [.. States.Keys];

    [Theory]
    [InlineData(MemberLiveness.Dead, MysqldState.Unknown, true, "The leader db1 is down")]
    [InlineData(MemberLiveness.Suspect, MysqldState.Unknown, true, "The leader db1 is down")]
    [InlineData(MemberLiveness.Alive, MysqldState.Hung, true, "The leader db1 is down")]
    [InlineData(MemberLiveness.Alive, MysqldState.Unknown, false, "The leader db1 does not report")]
    [InlineData(MemberLiveness.Alive, MysqldState.Running, false, "db1 is elected, but not writable yet")]
    public void A_leader_is_called_down_only_if_that_is_known(MemberLiveness ring, MysqldState mysqld, bool isDown, string says)
    {
        var view = Well.With(Id1, m => m with { Liveness = ring, Mysqld = mysqld }) with { LeaderWritable = false, LeaderServes = false };

        Assert.Equal((isDown, says), (view.Verdict.LeaderIsDown, view.Verdict.Summary));
    }

    [Fact]
    public void Voters_that_hear_each_other_have_not_lost_their_quorum()
    {
        var electing = Well.With(Id3, Lose) with { Election = ElectionStatus.NoQuorum };

        Assert.StartsWith("No controller", electing.Verdict.Summary, StringComparison.Ordinal);
        Assert.StartsWith("No quorum", electing.With(Id2, Lose).Verdict.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_state_raises_the_same_alarms_everywhere(string name)
    {
        var (view, codes, inCloudWatch) = States[name];
        await using var api = await RunningApi.StartAsync(view);
        var status = (await CommandLineRun.AgainstAsync(api, "status")).Output.Split('\n');
        var metrics = Metrics.Of(view, TimeSpan.Zero, TimeSpan.Zero).Split('\n');
        var forPage = (await api.JsonAsync("/view")).GetProperty("verdict");

        Assert.Equal(codes, Sorted(forPage.GetProperty("alarms").EnumerateArray().Select(alarm => $"{alarm.GetProperty("code")}")));
        Assert.Equal(codes, Sorted(status.Select(line => line.Split(' ', ':')).Where(words => words[0] == "alarm").Select(w => w[1])));
        var raised = metrics.Where(line => line.Contains("_alarm{", StringComparison.Ordinal) && line.EndsWith('1'));
        Assert.Equal(codes, Sorted(raised.Select(line => line.Split('"')[^2])));
        Assert.Equal(inCloudWatch, Sorted(StackAlarms.Holding(view)));
        Assert.Equal(codes.Length == 0 && view.Verdict.Planned.IsEmpty, forPage.GetProperty("level").ValueEquals("ok"));
    }

    [Theory]
    [InlineData("no receiver", "commits wait: too few followers receive")]
    [InlineData("commits wait", "commits wait for acknowledgements")]
    public void The_alarm_for_waiting_writes_blames_the_followers_only_if_they_do_not_receive(string name, string text)
    {
        var alarm = Assert.Single(States[name].View.Verdict.Alarms, alarm => alarm.Code == Alarm.WritesWait);
        Assert.EndsWith(text, alarm.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_alarm_has_a_state_here_and_a_rule_for_Prometheus()
    {
        var all = Alarm.OfCluster.AddRange(Alarm.OfMembers);
        Assert.Empty(all.Except(States.Values.SelectMany(state => state.Codes.Split(' '))));
        Assert.All(all, code => Assert.Contains($"_alarm{{code=\"{code}\"}}", AlertRules.Text(), StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_that_is_cut_off_or_silent_neither_reports_an_outage_nor_hides_a_problem()
    {
        Assert.Equal(["sessions"], StackAlarms.Holding(Exposed with { Election = ElectionStatus.NoQuorum }, Reporting("session-proxy")));
        Assert.Equal(["no-failover"], StackAlarms.Holding(null, Exposed));
        Assert.Equal(["no-leader"], StackAlarms.Holding(null, null));
    }

    [Fact]
    public async Task The_last_view_of_an_agent_that_hangs_hides_no_outage()
    {
        await using var api = await RunningApi.StartAsync(Well);
        api.SinceStep = TimeSpan.FromMinutes(1);
        var last = ViewReader.View(await api.Client.GetByteArrayAsync(new Uri("/view", UriKind.Relative)));
        var metrics = await api.Client.GetStringAsync(new Uri("/metrics", UriKind.Relative));

        Assert.Contains("no-leader", StackAlarms.Holding(last, Well.WithoutLeader()));
        Assert.Contains("mysqlha_alarm{code=\"no-leader\"} 1", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_needed_reboot_is_shown_with_its_time_and_is_no_alarm()
    {
        var view = Well.With(Id3, m => m with { NeedsReboot = new RebootNeed(Noon, "updates of libc6") });
        await using var api = await RunningApi.StartAsync(view);
        var status = await CommandLineRun.AgainstAsync(api, "status");

        Assert.Contains("db3 has needed one since 2026-03-08 12:00:00Z (updates of libc6)", status.Output, StringComparison.Ordinal);
        Assert.Contains("verdict: ok: db1 leads and takes writes", status.Output, StringComparison.Ordinal);
        Assert.Matches($"needs_reboot_timestamp_seconds.member=\"db3.* {Noon.ToUnixTimeSeconds()}", Metrics.Of(view, default, default));
    }

    private static string Sorted(IEnumerable<string> words) => string.Join(' ', words.Distinct().Order(StringComparer.Ordinal));

    private static ClusterView Because(string code) => Well with { Reasons = [new Reason(code, "why")] };

    private static ClusterView Reporting(string code) => Well.With(Id3, m => m with { Problems = [new Reason(code, "why")] });

    private static ClusterView Using(NodeUsage usage) => Well.With(Id3, m => m with { Usage = usage });

    private static MemberView Lose(MemberView m) => Stop(m) with { Liveness = MemberLiveness.Dead, Mysqld = MysqldState.Unknown };

    private static MemberView Refill(MemberView m) => Stop(m) with { Mysqld = MysqldState.Cloning };

    private static MemberView Stop(MemberView m) => m with
    {
        Role = MemberRole.None,
        Health = MemberHealth.Critical,
        Mysqld = MysqldState.Stopped,
        ReceiverRunning = false,
    };
}
