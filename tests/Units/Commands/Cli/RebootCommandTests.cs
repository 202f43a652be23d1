using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class RebootCommandTests
{
    [Theory]
    [InlineData("reboot", "pass --rolling")]
    [InlineData("reboot --rolling --timeout 5s", "--timeout: '5s' is not allowed; allowed: 1m to 1h")]
    [InlineData("reboot --rolling --cancel --all", "--cancel cannot be used with --all")]
    public async Task Refuses_wrong_options(string words, string error)
    {
        var run = await CommandLineRun.OfAsync(words.Split(' '));
        run.Expect(2);
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sends_all_options_to_the_cluster()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        api.Answer = new OperatorAnswer(OperatorOutcome.Done, new Reason("can-roll", "would be rebooted"));
        var words = "reboot --rolling --all --dry-run --interrupt-writes --timeout 20m --grace 1m --force".Split(' ');
        var run = await CommandLineRun.AgainstAsync(api, words);
        run.Expect(0);
        Assert.Equal("would be rebooted\n", run.Output);
        Assert.Equal(new RebootRequest(api.View.Epoch, true, true, true, 1_200_000, 60_000, true), Assert.Single(api.Asked));
    }
}
