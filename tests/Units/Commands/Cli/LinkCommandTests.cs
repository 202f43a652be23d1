using Microsoft.Extensions.Time.Testing;
using MySqlHa.Cli;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class LinkCommandTests
{
    [Theory]
    [InlineData(false, true, "copied about 40 % of the rows", true)]
    [InlineData(true, false, "s.t is locked", true)]
    [InlineData(true, true, "s.t is locked", false)]
    public void Only_a_given_timeout_ends_the_wait_for_a_blocked_copy(bool isBlocked, bool hasTimeout, string shown, bool waits)
    {
        var link = new LinkView(LinkPhase.Copying, "old:3306", true, "", ["s.t is locked"]) { Copied = 0.4, IsBlocked = isBlocked };

        var state = LinkCommand.CopyState(SampleCluster.SeenByLeader with { Link = link }, hasTimeout);

        Assert.Equal(new WorkState(shown, IsAdvancing: waits), state);
    }

    [Fact]
    public async Task A_switch_asks_again_until_the_leaders_work_is_done()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        var asked = 0;
        api.OnAsked = _ => api.Answer = ++asked < 3
            ? new OperatorAnswer(OperatorOutcome.Refused, new Reason("link", "repeat")) { Job = new JobProgress("reading", asked) }
            : new OperatorAnswer(OperatorOutcome.Done, new Reason("link", "switched"));

        var run = await CommandLineRun.AgainstAsync(api, "link", "switch");

        Assert.Equal((0, 3), (run.Code, asked));
    }

    [Theory]
    [InlineData(1, OperatorOutcome.Done, "done")]
    [InlineData(0, OperatorOutcome.Refused, "no progress for 10 minutes in reading; look for locks there, and try again")]
    public async Task A_request_is_repeated_for_hours_if_its_work_advances(int step, OperatorOutcome outcome, string text)
    {
        var clock = new FakeTimeProvider();
        await using var messages = new StringWriter();
        var asked = 0;

        var answer = await LinkCommand.RepeatAsync(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(10));
            var job = new JobProgress("reading", ++asked * step);
            return Task.FromResult(asked < 1000
                ? new OperatorAnswer(OperatorOutcome.Refused, new Reason("link", "repeat")) { Job = job }
                : new OperatorAnswer(OperatorOutcome.Done, new Reason("link", "done")));
        }, messages, clock);

        Assert.Equal(new OperatorAnswer(outcome, new Reason("link", text)), answer);
        Assert.Equal("  reading\n", messages.ToString());
    }
}
