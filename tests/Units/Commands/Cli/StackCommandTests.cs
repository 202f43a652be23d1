using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;
using static MySqlHa.Tests.Fixtures.Api.SampleCluster;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>The decisions of the cloud stack's steps. Every API here refuses readers without a token.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class StackCommandTests : IDisposable
{
    private const string Nobody = "127.0.61.10:1";
    private const string OfStack = "/opt/mysqlha/mysql/8.4.11/usr/sbin/mysqld";

    private static readonly OperatorAnswer Busy = new(OperatorOutcome.Refused, new Reason("busy", "another change is under way"));

    private static readonly ClusterView Three = SeenByLeader with
    {
        VotersTarget = 3,
        Members = [.. SeenByLeader.Members.Select(member => member with { Standing = MemberStanding.Voter })],
    };

    private static readonly ClusterView Following =
        Three.With(Id1, member => member with { Role = MemberRole.Follower }) with { Leader = Id3 };

    private static readonly ClusterView Five = Three with
    {
        VotersTarget = 5,
        VotersExpected = 5,
        Members = [.. Three.Members, Extra(4, MemberStanding.Leaving), Extra(5, MemberStanding.Learner), Extra(6, MemberStanding.Stranger)],
    };

    private static readonly RollingView Rolling = new()
    {
        UnderWay = true,
        Steps = [new RollingStepView(Id2, "db2", HandsOver: false, default, null, null)],
    };

    private readonly TemporaryDirectory _programs = new();

    /// <summary>This process stands for a mysqld that runs the wanted program.</summary>
    public StackCommandTests() => File.Copy(Environment.ProcessPath!, OwnProgram);

    private string OwnProgram => _programs.File("mysqld");

    private string UpgradeToOwn => $"upgrade --mysqld {OwnProgram} --timeout 0";

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData("upgrade --mysqld /bin/sh", "--mysqld '/bin/sh'")]
    [InlineData("turn --round second", "'second' is not allowed")]
    [InlineData("members --keep db1 --voters 2", "'2' is not allowed")]
    [InlineData("founded --peer a:b", "--peer: 'a:b' is not an address")]
    public async Task A_wrong_option_is_a_usage_error(string words, string error)
    {
        var run = await WithoutAgentAsync($"{words} --node db1 --timeout 0", peer: null);
        run.Expect(2);
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("follows", "first", 0)]
    [InlineData("follows", "last", 0)]
    [InlineData("leads", "first", 4)]
    [InlineData("leads", "first --installed=true", 0)]
    [InlineData("leads", "last --installed=true", 0)]
    [InlineData("alone", "first --installed=false", 0)]
    [InlineData("alone", "last", 0)]
    [InlineData("leaderless", "first", 3)]
    public async Task Only_a_leader_with_followers_waits_for_the_last_round(string state, string round, int exit)
    {
        await using var api = await StartAsync(Seen(state));
        (await RunAsync(api, $"turn --round {round}")).Expect(exit);
        Assert.Empty(api.Asked);
    }

    [Theory]
    [InlineData("db1", true, 4)]
    [InlineData("db1", false, 0)]
    [InlineData("db3", true, 0)]
    public async Task Peers_tell_whether_a_silent_node_serves_as_leader(string node, bool serves, int exit)
    {
        await using var peer = await StartAsync(SeenByFollower with { LeaderWritable = serves });
        (await WithoutAgentAsync($"turn --round first --node {node} --token-file {RunningApi.TokenFile}", peer)).Expect(exit);
    }

    [Theory]
    [InlineData("founded")]
    [InlineData("turn --round first")]
    public async Task A_cluster_that_refuses_the_credentials_is_not_taken_for_none(string command)
    {
        using var folder = new TemporaryDirectory();
        foreach (var name in new[] { "right", "wrong" })
        {
            (await CommandLineRun.OfAsync("ring", "new", "--name", name, "--out", folder.File(name))).Expect(0);
        }

        var key = RingKeys.Load(folder.File("right")).First;
        await using var peer = await RunningApi.StartAsync(Three, new AccessOptions
        {
            RingTokens = [key.ApiToken],
            ReadNeedsToken = true,
            RingCertificate = ApiCertificate.Mint(key, ["127.0.61.10"]),
            RingServerName = ApiCertificate.ServerName,
        });
        (await WithoutAgentAsync($"{command} --node db4 --ring-key {folder.File("right")}", peer)).Expect(0);
        Fails(await WithoutAgentAsync($"{command} --node db4 --ring-key {folder.File("wrong")}", peer), "ring key is refused");
        Fails(await WithoutAgentAsync($"{command} --node db4", peer), "ring key is refused");
        (await WithoutAgentAsync($"{command} --node db4", peer: null)).Expect(3);
    }

    [Theory]
    [InlineData(7, 0)]
    [InlineData(0, 3)]
    public async Task A_cluster_that_has_lost_its_leader_is_still_founded(long epoch, int exit)
    {
        await using var api = await StartAsync(Three.WithoutLeader() with { Epoch = epoch });
        (await RunAsync(api, "founded")).Expect(exit);
    }

    [Theory]
    [InlineData("turn --round first")]
    [InlineData("turn --round last --peer 127.0.61.2:1")]
    [InlineData("members --keep db1 db2 db3 --voters 3")]
    [InlineData("upgrade")]
    public async Task Nothing_is_changed_during_a_rolling_restart(string command)
    {
        await using var api = await StartAsync(Five with { Rolling = Rolling });
        var words = command == "upgrade" ? UpgradeToOwn : $"{command} --timeout 0";
        Fails(await RunAsync(api, words), "a rolling restart or reboot is still at db2");
        Assert.Empty(api.Asked);
    }

    [Fact]
    public async Task A_turn_is_decided_by_the_roles_after_a_rolling_restart()
    {
        await using var api = await StartAsync(Following with { Rolling = Rolling });
        using var output = new OnLine(() => api.View = Three);
        var words = $"stack turn --round first --node db1 -a {api.Address.Authority} --token-file {RunningApi.TokenFile}";
        Assert.Equal(4, await MySqlHa.Cli.MysqlhaCommand.RunAsync(CommandLineRun.Root, words.Split(' '), output, output));
    }

    [Fact]
    public async Task The_leader_hands_over_to_the_first_peer_that_can_lead_and_to_no_other_member()
    {
        const string Turn = "turn --round last --peer 127.0.61.2:1 --peer 127.0.61.3:1 --timeout 0";
        await using var api = await StartAsync(Five);
        api.Answer = Busy;
        Fails(await RunAsync(api, Turn), "not started on the leader: another change is under way; fix");
        Assert.Equal([new SwitchoverRequest(7, Id2), new SwitchoverRequest(7, Id3)], api.Asked.Distinct());

        api.Answer = Busy with { Outcome = OperatorOutcome.Done };
        Fails(await RunAsync(api, Turn), "this node does not follow db2");

        api.Asked.Clear();
        api.OnAsked = request => api.View = request == new SwitchoverRequest(7, Id3) ? Following : Five;
        (await RunAsync(api, Turn)).Expect(0);
        Assert.Equal(2, api.Asked.Count);
    }

    [Theory]
    [InlineData("leads", false, " as leader")]
    [InlineData("follows", true, " as follower")]
    [InlineData("leaderless", true, "; the cluster has no leader yet")]
    public async Task A_node_that_is_back_reports_its_real_agent_and_role(string state, bool leaderless, string end)
    {
        await using var api = await StartAsync(Seen(state));
        var run = await RunAsync(api, $"rejoin --release r1 --leaderless={leaderless}");
        Assert.Equal((0, $"db1: running release r1 (agent 0.1.0){end}\n"), (run.Code, run.Output));
    }

    [Fact]
    public async Task A_loading_cache_delays_the_switchover_until_the_timeout()
    {
        await using var api = await StartAsync(Three.With(Id2, member => member with { LoadsCache = true }));
        var clock = System.Diagnostics.Stopwatch.StartNew();
        api.OnAsked = _ =>
        {
            clock.Stop();
            api.View = Following;
        };
        (await RunAsync(api, "turn --round last --peer 127.0.61.3:1 --timeout 1")).Expect(0);
        Assert.True(clock.Elapsed >= TimeSpan.FromSeconds(1), $"asked after {clock.Elapsed}");
    }

    [Fact]
    public async Task A_node_that_is_not_back_stops_the_rollout()
    {
        await using var api = await StartAsync(Following.With(Id1, member => member with { Mysqld = MysqldState.Stopped }));
        Fails(await RunAsync(api, "rejoin --release r1 --timeout 0"), "mysqld is stopped");
        Fails(await WithoutAgentAsync("rejoin --release r1 --leaderless --node db1 --timeout 0", api), "the agent did not respond");
    }

    [Theory]
    [InlineData(OperatorOutcome.Done)]
    [InlineData(OperatorOutcome.Unknown)]
    public async Task Surplus_members_are_removed_before_the_number_of_voters_changes(OperatorOutcome outcome)
    {
        await using var api = await StartAsync(Five);
        api.Answer = Busy with { Outcome = outcome };
        api.OnAsked = request => api.View = request is RemoveRequest remove
            ? api.View.With(remove.Node, member => member with { Standing = MemberStanding.Removed })
            : Three;
        var run = await RunAsync(api, "members --keep db1 db2 db3 db9 --voters 3");
        run.Expect(0);
        OperatorRequest[] removals = [.. Five.Members[3..5].Select(member => new RemoveRequest(0, member.Id))];
        Assert.Equal([.. removals, new VotersRequest(0, 3)], api.Asked);
        Assert.EndsWith("db1: the members are: db1 db2 db3; 3 vote\n", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_machine_is_given_up_while_it_may_be_a_member()
    {
        const string Members = "members --keep db1 db2 db3 --voters 3 --timeout 0";
        await using var api = await StartAsync(Five with { VotersExpected = 3 });
        Fails(await RunAsync(api, "members --keep node1 --voters 3"), "--keep node1 lacks this node, db1");
        Assert.Empty(api.Asked);
        Fails(await RunAsync(api, Members), "the members are: db1 db2 db3 db4 db5");
        api.Answer = Busy;
        Fails(await RunAsync(api, Members), "removing db4 from the cluster failed for 0 s, so no machine is deleted: another change");
        api.View = Three with { Election = ElectionStatus.NoQuorum };
        Fails(await RunAsync(api, Members), "reaches no majority");
    }

    [Theory]
    [InlineData(UpgradePhase.Rolling, OfStack, "", true)]
    [InlineData(UpgradePhase.Checking, OfStack, "--mysqld /opt/mysqlha/mysql/8.4.10/usr/sbin/mysqld", true)]
    [InlineData(UpgradePhase.Returning, OfStack, $"--mysqld {OfStack}", true)]
    [InlineData(UpgradePhase.Rolling, OfStack, $"--mysqld {OfStack}", false)]
    [InlineData(UpgradePhase.Finished, OfStack, "", false)]
    [InlineData(UpgradePhase.Rolling, "/opt/own/mysqld", "", false)]
    public async Task Only_an_unfinished_upgrade_that_the_stack_gave_up_is_undone(UpgradePhase phase, string to, string wanted, bool undone)
    {
        await using var api = await StartAsync(Following with { Upgrade = Upgrade(phase) with { Mysqld = to } });
        api.OnAsked = _ => api.View = Following with { Upgrade = Upgrade(UpgradePhase.Returned) };
        (await RunAsync(api, $"turn --round first --installed {wanted}")).Expect(0);
        Assert.Equal(undone ? [new UpgradeRequest(0, UpgradeAction.Back)] : [], api.Asked);
    }

    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData("leads")]
    [InlineData("alone")]
    public async Task An_upgrade_is_requested_once_and_the_real_version_is_reported(string state)
    {
        await using var api = await StartAsync(Seen(state));
        var upgraded = api.View.With(Id1, member => member with { MysqldPid = Environment.ProcessId });
        api.OnAsked = _ => api.View = upgraded with { Upgrade = Upgrade(UpgradePhase.Finished) };
        (await RunAsync(api, UpgradeToOwn)).Expect(0);
        Assert.Equal("db1: running MySQL 8.4.6\n", (await RunAsync(api, UpgradeToOwn)).Output);
        Assert.Equal([new UpgradeRequest(0, UpgradeAction.Start, OwnProgram, InterruptWrites: state == "alone")], api.Asked);
    }

    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData(UpgradePhase.Finished, "has ended, but this node runs another program, MySQL 8.4.6")]
    [InlineData(UpgradePhase.Refused, "stopped: db2: no room")]
    [InlineData(UpgradePhase.Returned, "stopped: the last step")]
    public async Task An_upgrade_after_which_another_program_runs_fails(UpgradePhase end, string error)
    {
        await using var api = await StartAsync(Three);
        var upgrade = Upgrade(end) with { Obstacles = end == UpgradePhase.Refused ? ["db2: no room"] : [] };
        api.OnAsked = _ => api.View = api.View with { Upgrade = upgrade };
        Fails(await RunAsync(api, UpgradeToOwn), error);
        _ = Assert.Single(api.Asked);
    }

    [Theory]
    [InlineData("8.4.11 8.4.11 8.4.11", "--wanted 8.4.11-1", @"\A\z")]
    [InlineData("8.4.9 8.4.9 8.4.9", "", @"\AMySQL 8.4.11 is available \(installed: 8.4.9\): run `pulumi config set mysqlVersion 8.4.11`")]
    [InlineData("8.4.11 8.4.10 8.4.10", "", @"different versions.*\nMySQL 8.4.11 is available \(installed: 8.4.11 on db1, 8.4.10 on db2")]
    [InlineData("8.4.10 8.4.11 ", "--wanted 8.4.10", "is 8.4.10, but the nodes run 8.4.10 on db1, 8.4.11 on db2, an unknown version on")]
    [InlineData("8.4.11 8.4.11 8.4.11", "--wanted 8.4.10", @"\AmysqlVersion is 8.4.10, but the nodes run 8.4.11 on db1.*\n\z")]
    [InlineData("8.4.11-0ubuntu1.10 8.4.11-0ubuntu1.10 8.4.11-0ubuntu1.9", "", "mysqlVersion 8.4.11-0ubuntu1.10`")]
    [InlineData("8.4.11 8.4.11 8.4.11", "--package 8.4.11-0ubuntu1", @"\AMySQL 8.4.11-0ubuntu1.10 is")]
    [InlineData("8.4.10 8.4.10 8.4.10", "--package 8.4.11-0ubuntu1.10", @"\AMySQL 8.4.11 is available \(installed: 8.4.10\)")]
    [InlineData("  ", "", "no node reported its version")]
    public async Task The_notice_rests_on_the_servers_of_all_nodes(string versions, string options, string notice)
    {
        var members = Three.Members.Zip(versions.Split(' '), (member, version) => member with { MysqlVersion = version });
        await using var api = await StartAsync(Three with { Members = [.. members, Extra(4, MemberStanding.Removed)] });
        var run = await RunAsync(api, $"versions --offered 8.4.8-0ubuntu1 --offered 8.4.11-0ubuntu1.10 --offered 9.7.4-1 {options}");
        run.Expect(0);
        Assert.Matches(notice, run.Output);
    }

    [Fact]
    public void Versions_are_ordered_by_their_numbers()
    {
        var random = new Random(1);
        Version Next() => new(random.Next(9, 11), random.Next(2), random.Next(8, 12), random.Next(200));
        static string Text(Version version) => $"{version.ToString(3)}-0ubuntu{version.Revision}";
        var versions = Enumerable.Range(0, 500).Select(_ => Next()).ToList();
        Assert.Equal(versions.Order().Select(Text), versions.Select(Text).Order(MySqlHa.Cli.VersionNotice.Order));
    }

    [Theory]
    [InlineData("leads", true)]
    [InlineData("follows", false)]
    [InlineData("alone", false)]
    public async Task Only_a_leader_with_followers_hands_over_at_shutdown(string state, bool handsOver)
    {
        await using var api = await StartAsync(Seen(state));
        (await CommandLineRun.AgainstAsync(api, "stack", "hand-over")).Expect(0);
        Assert.Equal(handsOver ? [new StepDownRequest(7)] : [], api.Asked);
    }

    private static ClusterView Seen(string state) => state switch
    {
        "leads" => Three,
        "follows" => Following,
        "alone" => Three with { Standalone = true },
        _ => Three.WithoutLeader(),
    };

    private static MemberView Extra(int number, MemberStanding standing) => Three.Members[1] with
    {
        Id = NodeId.Parse($"{number}".PadRight(32, '0')),
        Name = $"db{number}",
        Address = new NodeAddress($"127.0.61.{number}"),
        Standing = standing,
    };

    private static UpgradeView Upgrade(UpgradePhase phase) =>
        new(1, default, phase, OfStack, "8.4.6", "8.4.11", null, "the last step", null, [], []);

    private static Task<RunningApi> StartAsync(ClusterView view) => RunningApi.StartAsync(
        view.With(Id1, member => member with { MysqldPid = int.MaxValue }),
        new AccessOptions { RingTokens = [RunningApi.Token], ReadNeedsToken = true });

    private static Task<CommandLineRun> RunAsync(RunningApi api, string words) =>
        CommandLineRun.AgainstAsync(api, $"stack {words} --node db1".Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static Task<CommandLineRun> WithoutAgentAsync(string words, RunningApi? peer) =>
        CommandLineRun.OfAsync($"stack {words} --address {Nobody} --peer {peer?.Address.Authority ?? Nobody}".Split(' '));

    private static void Fails(CommandLineRun run, string error)
    {
        run.Expect(1);
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
        Assert.Matches(@"\Adb\d \(127.0.61.10\): .*, then run pulumi up again\n\z", run.Error);
    }

    private sealed class OnLine(Action written) : StringWriter
    {
        public override void WriteLine(string? value) => written();
    }
}
