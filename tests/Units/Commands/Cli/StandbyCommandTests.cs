using System.Text;
using System.Text.Json.Nodes;
using MySqlHa.Cli;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary><c>promote</c> and <c>standby</c>, their HTTP operation, and what other commands do on a standby.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class StandbyCommandTests : IDisposable
{
    private const string Server = "3f0c9a52-7b1e-11f0-9d44-0242ac110002";
    private const string MomentText = "2026-03-01 14:00:00.000 UTC";
    private static readonly DateTimeOffset Moment = new(2026, 3, 1, 14, 0, 0, TimeSpan.Zero);
    private static readonly string Self = SampleCluster.SeenByLeader.ClusterId;

    private static readonly StandbyView Following = new(StandbyPhase.Following, new string('a', 32), true, "this cluster is a standby")
    {
        HasData = true,
        HasPassword = true,
        Standbys = [new StandbyStatus(Self) { Until = Moment, Idle = true, EqualAt = Moment }],
    };

    private static readonly StandbyView Fenced = Following with
    {
        Phase = StandbyPhase.Fenced,
        Lost = new LostWrites(GtidSet.Of(Server, 5, 7), Moment, Moment.AddSeconds(1.5)),
        Problem = "another cluster was promoted",
    };

    private static readonly OperatorAnswer Promoted = new(OperatorOutcome.Done, new Reason("standby", "promoted"))
    {
        Promotion = new PromotionView(true, Moment, GtidSet.Of(Server, 1, 4)),
    };

    private static readonly OperatorAnswer Unknown = new(OperatorOutcome.Unknown, new Reason("standby", "the leader is changing"));

    private readonly Func<TextReader?> _before;

    public StandbyCommandTests()
    {
        _ = CommandLineRun.Root; // its initialiser also sets Confirmation.TerminalInput
        _before = Confirmation.TerminalInput;
    }

    public void Dispose() => Confirmation.TerminalInput = _before;

    [Theory]
    [InlineData("standby-behind")]
    [InlineData("no-leader")]
    public async Task Promote_repeats_the_request_and_says_why_once(string code)
    {
        await using var api = await StartAsync(Following);
        api.OnAsked = _ => api.Answer = api.Asked.Count < 3 ? Refusal(code) : Promoted;

        var run = await RunAsync(api, "promote --json");

        run.Expect(0);
        Assert.Equal(3, api.Asked.Count);
        Assert.StartsWith("  waiting: not now\nPoint the applications at this cluster", run.Error, StringComparison.Ordinal);
        Assert.True((bool)JsonNode.Parse(run.Output)!["promotion"]!["planned"]!);
    }

    [Theory]
    [InlineData(null, null, 0, "would close cluster aaaaaaaa for writes. Rows, settings and the way back are in order")]
    [InlineData("it lacks a setting", null, 4, "would close cluster aaaaaaaa for writes, but it lacks a setting")]
    [InlineData(null, "there is no way back", 4, "but there is no way back")]
    public async Task A_dry_run_of_promote_names_what_would_close_and_asks_nothing(string? risk, string? caveat, int exit, string said)
    {
        await using var api = await StartAsync(Following with { Standbys = [Following.Standbys[0] with { Risk = risk, Caveat = caveat }] });

        var run = await RunAsync(api, "promote --dry-run");

        run.Expect(exit);
        Assert.Empty(api.Asked);
        Assert.Contains(said, run.Output + run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("standby-behind", "promote --timeout 0 --json")]
    [InlineData("standby-incomplete", "promote --accept-data-loss --json")]
    [InlineData("primary-silent", "promote --json")]
    public async Task A_refused_promotion_has_the_moment_in_its_json(string code, string command)
    {
        await using var api = await StartAsync(Following);
        api.Answer = Refusal(code);

        var run = await RunAsync(api, command);

        run.Expect(4);
        _ = Assert.Single(api.Asked);
        Assert.Equal(Moment, (DateTimeOffset)JsonNode.Parse(run.Output)!["promotion"]!["until"]!);
    }

    [Theory]
    [InlineData("promote", "promote", 4, 1)]
    [InlineData("promote --yes", null, 4, 1)]
    [InlineData("promote --accept-data-loss", null, 0, 1)]
    [InlineData("promote --accept-data-loss", "promote", 0, 1)]
    [InlineData("promote --accept-data-loss", "no", 4, 0)]
    [InlineData("promote --force", "promote", 2, 0)]
    [InlineData("promote --force --accept-data-loss", "no", 4, 0)]
    [InlineData("promote --force --accept-data-loss", null, 0, 1)]
    public async Task A_promotion_that_may_lose_commits_needs_the_option_that_says_so(string command, string? typed, int code, int requests)
    {
        await using var api = await StartAsync(Following);
        api.OnAsked = request =>
            api.Answer = request is StandbyRequest { AcceptDataLoss: false, Force: false } ? Refusal("primary-silent") : Promoted;

        var run = await RunAsync(api, command, typed);

        run.Expect(code);
        Assert.Equal(requests, api.Asked.Count);
        var isAsked = typed is not null && command.EndsWith("--accept-data-loss", StringComparison.Ordinal);
        Assert.Equal(isAsked, run.Error.Contains(MomentText, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(StandbyPhase.Primary, 0)]
    [InlineData(StandbyPhase.Promoting, 5)]
    [InlineData(StandbyPhase.Following, 4)]
    public async Task After_an_unknown_outcome_a_changed_role_prevents_a_second_request(StandbyPhase phase, int code)
    {
        await using var api = await StartAsync(Following);
        var primary = phase == StandbyPhase.Following ? new string('b', 32) : Self;
        api.Answer = Unknown;
        api.OnAsked = _ => api.View = ViewOf(Following with { Phase = phase, Primary = primary, ReadOnly = phase != StandbyPhase.Primary });

        (await RunAsync(api, "promote --timeout 4")).Expect(code);

        _ = Assert.Single(api.Asked);
    }

    [Fact]
    public async Task After_an_unknown_outcome_a_cluster_that_still_follows_is_asked_again()
    {
        await using var api = await StartAsync(Following);
        api.OnAsked = _ => api.Answer = api.Asked.Count == 1 ? Unknown : Promoted;

        (await RunAsync(api, "promote")).Expect(0);

        Assert.Equal(2, api.Asked.Count);
    }

    [Theory]
    [InlineData("standby rejoin", "rejoin", 4)]
    [InlineData("standby rejoin --yes", null, 4)]
    [InlineData("standby rejoin --accept-data-loss", "no", 4)]
    [InlineData("standby rejoin --accept-data-loss", "rejoin", 0)]
    [InlineData("standby rejoin --accept-data-loss", null, 0)]
    public async Task Rejoin_shows_the_lost_transactions_and_needs_their_loss_accepted(string command, string? typed, int code)
    {
        await using var api = await StartAsync(Fenced);
        api.OnAsked = _ => api.View = ViewOf(Following);

        var run = await RunAsync(api, command, typed);

        run.Expect(code);
        Assert.Equal(code == 0 ? 1 : 0, api.Asked.Count);
        Assert.Contains($"{Server}:5-7", run.Output, StringComparison.Ordinal);
        Assert.Contains("'mysqlha history'", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("standby rejoin --timeout 0", 4, 0)]
    [InlineData("standby rejoin --yes --timeout 0", 4, 0)]
    [InlineData("standby rejoin --accept-data-loss --timeout 0", 5, 1)]
    [InlineData("standby recopy --no-wait", 0, 1)]
    [InlineData("standby forget aaaaaaaa", 0, 1)]
    [InlineData("standby forget west", 2, 0)]
    public async Task Exit_codes_tell_refused_stalled_and_begun_work_apart(string command, int code, int requests)
    {
        await using var api = await StartAsync(Fenced with { Lost = null });

        (await RunAsync(api, command)).Expect(code);

        Assert.Equal(requests, api.Asked.Count);
    }

    [Theory]
    [InlineData("status")]
    [InlineData("standby status")]
    public async Task The_status_has_the_moment_and_the_proof(string command)
    {
        await using var api = await StartAsync(Following);

        var run = await RunAsync(api, command);

        run.Expect(0);
        Assert.Contains($"up to {MomentText} (the primary is idle); its rows were proved equal at", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fenced_cluster_names_the_command_that_lists_its_lost_transactions()
    {
        await using var api = await StartAsync(Fenced);
        var find = $"backup find --cluster {Self} --since 2026-03-01T14:00:00Z --until 2026-03-01T14:00:01.5Z";

        var run = await RunAsync(api, "standby status");

        run.Expect(1);
        Assert.Contains("lost transactions: 3,", run.Output, StringComparison.Ordinal);
        Assert.Contains($"mysqlha {find}\n", run.Output, StringComparison.Ordinal);
        Assert.Empty(CommandLineRun.Root.Parse(find.Split(' ')).Errors);
    }

    [Theory]
    [InlineData("import -")]
    [InlineData("undo " + Server + ":5 --apply")]
    [InlineData("restore-schema shop --temp /nowhere/restore --mysqld /dev/null")]
    [InlineData("staging-copy shop --temp /nowhere/restore --mysqld /dev/null")]
    [InlineData("drill --yes")]
    [InlineData("election install")]
    [InlineData("election reelect billing")]
    public async Task A_command_that_writes_is_refused_on_a_standby(string command)
    {
        await using var api = await StartAsync(Following);

        var run = await RunAsync(api, command);

        run.Expect(4);
        Assert.Contains("but this cluster is a standby; run it on the primary", run.Error, StringComparison.Ordinal);
        Assert.Empty(api.Asked);
    }

    [Fact]
    public void Wait_needs_data_and_password_but_no_time_zones()
    {
        var withoutZones = ViewOf(Following).With(SampleCluster.Id1, member => member with { TimeZones = ServerNotes.Pending });
        Assert.False(ServerNotes.AwaitsTimeZones(withoutZones, withoutZones.Member(SampleCluster.Id1)!));
        Assert.Empty(WaitCommand.WaitReasons(withoutZones));
        Assert.Empty(WaitCommand.WaitReasons(ViewOf(Fenced), selfOnly: true));

        StandbyView[] unready =
            [Fenced, Following with { HasPassword = false }, Following with { Phase = StandbyPhase.Copying, HasData = false }];
        Assert.All(unready, standby => Assert.Equal("standby", Assert.Single(WaitCommand.WaitReasons(ViewOf(standby))).Code));
    }

    [Theory]
    [InlineData(true, "the standby's copy: fetching")]
    [InlineData(false, "it has old data")]
    public void A_new_copy_is_waited_for_as_long_as_it_runs(bool runs, string shown)
    {
        var status = new StandbyStatus(Self) { Copying = "fetching", CopyRuns = runs, Problem = "it has old data" };
        var copying = Following with { Phase = StandbyPhase.Copying, Standbys = [status], Problem = status.Problem };

        Assert.Equal(new WorkState(shown, IsAdvancing: runs), StandbyCommand.StateOf(ViewOf(copying)));
    }

    [Theory]
    [InlineData("/v1/standby", """{"action":"promote","acceptDataLoss":true,"force":true}""", "standby promote, accepting a loss, forced")]
    [InlineData("/v1/standby", """{"action":"forget","cluster":"c0ffee00"}""", "standby forget c0ffee00")]
    [InlineData("/v1/standby", """{"action":"forget","cluster":""}""", null)]
    [InlineData("/v1/standby", """{"action":"promote","cluster":"c0ffee00"}""", null)]
    [InlineData("/v1/standby", """{"action":"recopy","force":true}""", null)]
    [InlineData("/v1/standby", "{}", null)]
    [InlineData("/operator", """{"verb":"standby","seenEpoch":0,"action":"forget"}""", null)]
    public async Task Only_a_valid_body_reaches_the_cluster(string path, string body, string? request)
    {
        await using var api = await StartAsync(Following);
        using var content = new StringContent(body, Encoding.UTF8, "application/json");

        using var response = await api.Client.PostAsync(new Uri(path, UriKind.Relative), content);

        Assert.Equal(request is null ? 400 : 200, (int)response.StatusCode);
        Assert.Equal(request, api.Asked.SingleOrDefault()?.ToString());
    }

    private static OperatorAnswer Refusal(string code) =>
        new(OperatorOutcome.Refused, new Reason(code, "not now; try again")) { Promotion = new PromotionView(false, Moment) };

    private static ClusterView ViewOf(StandbyView standby) =>
        SampleCluster.SeenByLeader with { Standby = standby, LeaderServes = true, LeaderWritable = !standby.ReadOnly };

    private static Task<RunningApi> StartAsync(StandbyView standby) => RunningApi.StartAsync(ViewOf(standby));

    /// <param name="typed">Null: there is no terminal.</param>
    private static Task<CommandLineRun> RunAsync(RunningApi api, string command, string? typed = null)
    {
        Confirmation.TerminalInput = () => typed is null ? null : new StringReader(typed + "\n");
        return new SkippingClock().RunAgainstAsync(api, command.Split(' '));
    }
}
