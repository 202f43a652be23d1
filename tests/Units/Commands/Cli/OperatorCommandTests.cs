using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class OperatorCommandTests
{
    public static TheoryData<string, OperatorRequest> Commands => new()
    {
        { "switchover", new SwitchoverRequest(7, null) },
        { "switchover --to 2", new SwitchoverRequest(7, SampleCluster.Id2) },
        { "switchover --to db3", new SwitchoverRequest(7, SampleCluster.Id3) },
        { "switchover db3", new SwitchoverRequest(7, SampleCluster.Id3) },
        { "switchover 2 --to 2", new SwitchoverRequest(7, SampleCluster.Id2) },
        { "switchover http://127.0.61.2:9631/census", new SwitchoverRequest(7, SampleCluster.Id2) },
        { "switchover HTTPS://db2/", new SwitchoverRequest(7, SampleCluster.Id2) },
        { "switchover 127.0.61.2:9638", new SwitchoverRequest(7, SampleCluster.Id2) },
        { "switchover --to 127.0.61.2", new SwitchoverRequest(7, SampleCluster.Id2) },
        { "switchover --to 2b3", new SwitchoverRequest(7, SampleCluster.Id3) },
        { "switchover --to 2 --dry-run", new SwitchoverCheckRequest(7, SampleCluster.Id2) },
        { "switchover --at +15m", new PlanSwitchoverRequest(7, null, null, 900_000, false) },
        {
            "switchover --at 2099-03-01T14:00+01:00 --to 2",
            new PlanSwitchoverRequest(7, SampleCluster.Id2, At("2099-03-01T13:00Z"), null, false)
        },
        { "switchover --at +1s --dry-run", new PlanSwitchoverRequest(7, null, null, 1000, true) },
        { "switchover --cancel", new CancelSwitchoverRequest(7) },
        { "failover", new FailoverRequest(7, null, false) },
        { "failover --to 3 --accept-data-loss", new FailoverRequest(7, SampleCluster.Id3, true) },
        { "failover db3", new FailoverRequest(7, SampleCluster.Id3, false) },
        { "failover db3 --accept-data-loss --yes", new FailoverRequest(7, SampleCluster.Id3, true) },
        { "step-down", new StepDownRequest(7) },
        { "pause", new PauseRequest(0, true) },
        { "resume", new PauseRequest(0, false) },
        { "reinit DB2 --yes --no-wait", new ReinitRequest(7, SampleCluster.Id2) },
        { "reinit --grace 30s 2 --yes --no-wait", new ReinitRequest(7, SampleCluster.Id2, 30_000) },
        { "switchover --grace 30", new SwitchoverRequest(7, null, 30_000) },
        { "switchover --grace 30s --writers-only", new SwitchoverRequest(7, null, 30_000, WritersOnly: true) },
        { "step-down --grace 30s --writers-only", new StepDownRequest(7, 30_000, WritersOnly: true) },
        { "restart-mysqld 2", new RestartRequest(7, SampleCluster.Id2) },
        { "kill-session 12", new KillRequest(0, SampleCluster.Id1, 12) },
        { "voters 5 --no-wait", new VotersRequest(0, 5) },
        { "add 3 --voter --no-wait", new VotingRequest(0, SampleCluster.Id3, true) },
        { "add db2 --follower --no-wait", new VotingRequest(0, SampleCluster.Id2, false) },
        { "add 127.0.61.9 --no-wait", new AddRequest(0, "127.0.61.9", 9638, null) },
        { "add http://127.0.61.9:9631/ --no-wait", new AddRequest(0, "127.0.61.9", 9638, null) },
        { "add 127.0.61.9:9700 --follower --no-wait", new AddRequest(0, "127.0.61.9", 9700, false) },
        { "remove 3 --dry-run", new RemoveRequest(0, SampleCluster.Id3, DryRun: true) },
        { "user add mon --for exporter", new AddUserRequest(0, "mon", "exporter", null) },
        { "user add reader --for cdc --schema maxwell", new AddUserRequest(0, "reader", "cdc", "maxwell") },
        { "user remove mon --yes", new RemoveUserRequest(0, "mon") },
        { "kill-session 12/9f3a1c", new KillRequest(0, SampleCluster.Id1, 12) { Stamp = "9f3a1c" } },
        { "user add ann --for reader --max-connections 3", new AddUserRequest(0, "ann", "reader", null) { MaxConnections = 3 } },
        { "user list --all", new ListUsersRequest(0, All: true) },
        { "user repair --password", new RepairUserRequest(0, Password: true) },
        { "user repair", new RepairUserRequest(0) },
        { "user password mon", new UserPasswordRequest(0, "mon") },
        { "remove 3 --yes", new RemoveRequest(0, SampleCluster.Id3) },
    };

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task A_command_becomes_one_request_with_the_observed_epoch(string command, OperatorRequest expected)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, command.Split(' '));

        run.Expect(0);
        Assert.Equal([expected], api.Asked);
        Assert.Equal("127.0.61.2 leads\n", run.Output);
    }

    [Theory]
    [InlineData("4", "no member matches '4'; choose one of 1 (db1, 127.0.61.1, 1a000000)")]
    [InlineData("2b", "'2b' matches more than one member; choose one of 2 (db2")]
    [InlineData("", "no member matches ''")]
    [InlineData("db", "no member matches 'db'")]
    public async Task An_unknown_or_ambiguous_member_is_refused_without_a_request(string to, string says)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, "switchover", "--to", to);

        run.Expect(2);
        Assert.Contains(says, run.Error, StringComparison.Ordinal);
        Assert.Empty(api.Asked);
    }

    [Theory]
    [InlineData(OperatorOutcome.Done, 0)]
    [InlineData(OperatorOutcome.Refused, 4)]
    [InlineData(OperatorOutcome.Unknown, 5)]
    public async Task The_outcome_determines_the_exit_code(OperatorOutcome outcome, int code)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);
        api.Answer = new OperatorAnswer(outcome, new Reason("because", "of something"));

        var human = await CommandLineRun.AgainstAsync(api, "step-down");
        var json = await CommandLineRun.AgainstAsync(api, "step-down", "--json");

        human.Expect(code);
        json.Expect(code);
        Assert.Contains("of something", human.Output + human.Error, StringComparison.Ordinal);
        Assert.Equal(api.Answer, JsonSerializer.Deserialize(json.Output, ViewJson.Default.OperatorAnswer));
    }

    [Fact]
    public async Task A_request_whose_answer_is_lost_is_not_sent_to_another_node()
    {
        await using var other = await RunningApi.StartAsync(SampleCluster.SeenByFollower);
        using var dying = new TcpListener(IPAddress.Parse("127.0.61.32"), 0);
        dying.Start();
        var serving = ViewThenSilenceAsync(dying);

        var run = await CommandLineRun.OfAsync(
            "step-down", "--token-file", RunningApi.TokenFile, "-a", dying.LocalEndpoint.ToString()!, "-a", other.Address.Authority);

        run.Expect(5);
        Assert.Empty(other.Asked);
        await serving.WaitAsync(TimeSpan.FromSeconds(10));
    }

    [Fact]
    public async Task An_undelivered_request_is_sent_to_the_next_node()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.OfAsync(
            "step-down", "--token-file", RunningApi.TokenFile, "-a", "127.0.61.30:1", "-a", api.Address.Authority);

        run.Expect(0);
        Assert.Single(api.Asked);
    }

    [Theory]
    [InlineData("switchover --at soon", "--at: 'soon' is not a valid time; allowed: +15m")]
    [InlineData("switchover --at 2020-01-01T00:00Z", "--at: '2020-01-01T00:00Z' is in the past")]
    [InlineData("switchover --cancel --at +1m", "--cancel cannot be used with --at or --to")]
    [InlineData("switchover --cancel --to 2", "--cancel cannot be used with --at or --to")]
    [InlineData("switchover --cancel --dry-run", "--cancel has no --dry-run")]
    [InlineData("drill --user app", "--user and --password-file must be used together")]
    [InlineData("drill --repeat 0", "use a number from 1 to 100")]
    [InlineData("drill --repeat often", "'often'")]
    [InlineData("drill --kind fire", "'fire'")]
    [InlineData("drill --yes", "pass --user NAME and --password-file FILE")]
    [InlineData("add 127.0.61.9 --voter --follower", "--voter and --follower: pass only one of them")]
    [InlineData("add 127.0.61.9 --timeout soon", "--timeout: 'soon' is not a duration")]
    [InlineData("add 300.1.1.1", "'300.1.1.1' is neither an address nor a member")]
    [InlineData("promote --force --yes", "add --accept-data-loss")]
    [InlineData("failover --accept-data-loss", "--accept-data-loss needs --to N")]
    public async Task Invalid_or_conflicting_options_are_refused_without_a_request(string command, string says)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.AgainstAsync(api, command.Split(' '));

        run.Expect(2);
        Assert.Contains(says, run.Error, StringComparison.Ordinal);
        Assert.Empty(api.Asked);
    }

    [Fact]
    public async Task A_drill_that_the_cluster_refuses_does_not_start()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);
        api.Answer = new OperatorAnswer(OperatorOutcome.Refused, new Reason("paused", "automatic failover is paused"));

        var run = await CommandLineRun.AgainstAsync(api, "drill", "--yes", "--user", "a", "--password-file", "/dev/null");

        run.Expect(4);
        Assert.Contains("automatic failover is paused [paused]", run.Error, StringComparison.Ordinal);
        Assert.Equal([new DrillRequest(7, DryRun: true)], api.Asked);
    }

    private static DateTimeOffset At(string text) => DateTimeOffset.Parse(text, System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>A node that answers one GET with the view and dies while handling the POST.</summary>
    private static async Task ViewThenSilenceAsync(TcpListener listener)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(SampleCluster.SeenByFollower, ViewJson.Default.ClusterView);
        var head = $"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n";
        for (var isRequest = false; !isRequest;)
        {
            using var connection = await listener.AcceptTcpClientAsync();
            using var reader = new StreamReader(connection.GetStream());
            isRequest = (await reader.ReadLineAsync())!.StartsWith("POST", StringComparison.Ordinal);
            while (!string.IsNullOrEmpty(await reader.ReadLineAsync()))
            {
                // headers
            }

            if (!isRequest)
            {
                await connection.GetStream().WriteAsync((byte[])[.. Encoding.UTF8.GetBytes(head), .. body]);
            }
        }
    }
}
