using MySqlHa.Connections;
using MySqlHa.Failover;
using MySqlHa.Linking;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Linking;

public sealed class LinkPhaseGuardTests
{
    private static readonly LinkRecord Link = new(new LinkSource("127.0.0.1", 3306, "127.0.0.1", "", null));

    [Theory]
    [InlineData(LinkStep.Copy, LinkPhase.Leading, false)]
    [InlineData(LinkStep.Copy, LinkPhase.Returning, false)]
    [InlineData(LinkStep.Copy, LinkPhase.Ended, false)]
    [InlineData(LinkStep.PrepareSwitch, LinkPhase.Leading, true)]
    [InlineData(LinkStep.UnlockSource, LinkPhase.Switching, false)]
    [InlineData(LinkStep.UnlockSource, LinkPhase.Leading, false)]
    [InlineData(LinkStep.UnlockSource, LinkPhase.Returning, false)]
    [InlineData(LinkStep.End, LinkPhase.Copying, false)]
    [InlineData(LinkStep.End, LinkPhase.Following, false)]
    [InlineData(LinkStep.End, LinkPhase.Switching, true)]
    public async Task A_step_in_the_wrong_phase_is_refused_before_it_uses_a_server(LinkStep step, LinkPhase phase, bool force)
    {
        var never = CancellationToken.None;
        var steps = new LinkSteps(node: null!, server: null!, TimeSpan.Zero, never, never);
        var request = new LinkRequest(0, LinkAction.End, Force: force);

        var refused = await Assert.ThrowsAsync<RefusedException>(() => steps.RunAsync(step, Link with { Phase = phase }, request, never));

        Assert.Contains($"{step} is refused in the phase {phase}", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void No_step_that_the_core_orders_is_refused()
    {
        var links = Enum.GetValues<LinkPhase>()
            .Select(phase => Link with { Phase = phase })
            .SelectMany(link => new[] { link, link with { Locks = new SourceLocks([], []) } });
        var requests = Enum.GetValues<LinkAction>()
            .SelectMany(action => new[] { new LinkRequest(0, action), new LinkRequest(0, action, Force: true) })
            .ToList();
        foreach (var link in links)
        {
            if (LinkPolicy.Next(link) is { } regular)
            {
                LinkPhaseGuard.Require(regular, link, request: null);
            }

            foreach (var request in requests.Where(request => LinkPolicy.Refusal(link, request) is null))
            {
                if (LinkPolicy.FirstStep(request.Action) is { } requested)
                {
                    LinkPhaseGuard.Require(requested, link, request);
                }
            }
        }
    }
}
