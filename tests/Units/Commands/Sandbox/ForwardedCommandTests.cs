using MySqlHa.Api;
using MySqlHa.Machines.Hosts;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Sandbox;

/// <summary>Commands of mysqlha after <c>./sandbox</c>. Node 1 is down, and the shell is set up for another cluster.</summary>
public sealed class ForwardedCommandTests : IDisposable
{
    private readonly TemporarySandbox _sandbox = new("127.0.62.171");

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public async Task A_change_reaches_the_majority_with_the_sandboxs_token()
    {
        await using var cutOff = await StartAsync("2", SampleCluster.SeenByFollower with { Election = ElectionStatus.NoQuorum });
        await using var healthy = await StartAsync("3", SampleCluster.SeenByLeader);

        _ = await RunAsync("config set max_connections=500", 0);

        Assert.Empty(cutOff.Asked);
        _ = Assert.IsType<ConfigRequest>(Assert.Single(healthy.Asked));
        Assert.Equal("follower", await RunAsync("role --address 2", 0));
    }

    [Fact]
    public async Task The_sandboxs_key_is_the_default() =>
        Assert.Equal(RingKeys.Load(_sandbox.Place.RingKeyFile).AuthorityPem.Trim(), await RunAsync("ring ca", 0));

    [Fact]
    public async Task A_switchover_has_the_exit_codes_of_mysqlha()
    {
        _ = await RunAsync("switchover", 1);

        await using var api = await StartAsync("2", SampleCluster.SeenByFollower);
        api.Answer = new OperatorAnswer(OperatorOutcome.Unknown, new Reason("timed-out", "it takes long"));
        _ = await RunAsync("switchover", 5);
        _ = Assert.Single(api.Asked);
    }

    [Fact]
    public async Task A_wrong_node_number_is_not_taken_for_the_beginning_of_an_id()
    {
        var view = SampleCluster.SeenByLeader;
        var renamed = view.Members[^1] with { Id = NodeId.Parse(new string('4', 32)), Name = "other" };
        await using var api = await StartAsync("2", view with { Members = [.. view.Members.SkipLast(1), renamed] });
        _ = await RunAsync("switchover --to 4", 2);
        Assert.Empty(api.Asked);
    }

    private Task<RunningApi> StartAsync(string number, ClusterView view)
    {
        var node = _sandbox.Place.Node(number);
        var key = RingKey.Load(_sandbox.Place.RingKeyFile);
        var access = new AccessOptions { RingTokens = [key.ApiToken], RingCertificate = ApiCertificate.Mint(key, [node.Ip]) };
        return RunningApi.StartAsync(view, access, host: node.Ip, port: node.Address.HttpPort);
    }

    private async Task<string> RunAsync(string words, int exit)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(120));
        var run = await Shell.RunAsync(
            "dotnet",
            [Path.Combine(AppContext.BaseDirectory, "mysqlha.dll"), "sandbox", .. words.Split(' '), "--base-ip", _sandbox.Place.BaseIp],
            environment:
            [
                new("MYSQLHA_SANDBOX_HOME", _sandbox.Home), new("MYSQLHA_TOKEN", "of-another-cluster"),
                new("MYSQLHA_ADDRESS", _sandbox.Place.BaseIp),
            ],
            cancellation: deadline.Token);
        Assert.True(run.ExitCode == exit, run.ToString());
        return run.Out.Trim();
    }
}
