using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R20: neither a switchover nor the clients of a proxy wait without a limit.</summary>
public sealed class SessionDrainTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(DrainStep.Prepare, true)]
    [InlineData(DrainStep.Prepare, false)]
    [InlineData(DrainStep.Hold, true)]
    [InlineData(DrainStep.Hold, false)]
    [Trait(Tier.Name, Tier.Nightly)]
    public void A_proxy_that_never_drains_delays_a_switchover_and_its_clients_for_a_limited_time(DrainStep step, bool handOver) => Play(s =>
    {
        var proxy = SessionScenarios.StartClients(s, handOver);
        proxy.NeverDone = step;
        Assert.InRange(SecondsOfSwitchover(s), 10, 15);
        Assert.InRange(proxy.LongestHold.TotalSeconds, 0.001, 2.5);
    });

    [Fact]
    public void A_long_transaction_holds_nobody_while_it_is_waited_for_and_is_then_rolled_back() => Play(s =>
    {
        var proxy = SimProxy.Start(s.World);
        var transaction = proxy.Sessions[0].Send(new(CommandKind.Commit) { Seconds = 3600 });
        s.For(0.1);
        Assert.InRange(SecondsOfSwitchover(s), 10, 11);
        Assert.InRange(proxy.LongestHold.TotalSeconds, 0.25, 0.5);
        SessionScenarios.DemandAnswer(s, transaction, SimAnswer.RolledBack);
    });

    [Fact]
    public void A_forced_switchover_still_lets_short_transactions_end() => Play(s =>
    {
        SessionScenarios.StartClients(s, handOver: true).NeverDone = DrainStep.Hold;
        Assert.InRange(SecondsOfSwitchover(s, force: true), 0.25, 1);
        SessionCheckers.NoSessionInterrupted(s);
    });

    [Theory]
    [InlineData(false, DrainWait.All)]
    [InlineData(true, DrainWait.Usual)]
    public void Proxies_wait_for_all_sessions_unless_the_time_is_for_writers_only(bool writersOnly, DrainWait expected) => Play(s =>
    {
        SimProxy.Start(s.World).NeverDone = DrainStep.Prepare;
        s.For(0.1);
        s.Ask(s[1], new SwitchoverRequest(0, s[1].Id, WaitMilliseconds: 60_000, WritersOnly: writersOnly));
        s.Until("the leader drains", () => s[0].Core!.SessionRoute.Step == DrainStep.Prepare);
        Assert.Equal(expected, s[0].Core!.SessionRoute.Wait);
    });

    /// <summary>Only the controller sees that the followers are in place.</summary>
    [Fact]
    public void A_leader_that_does_not_hear_a_follower_drains_all_the_same() => Play(s =>
    {
        s.MakeController(s[1]);
        _ = SessionScenarios.StartClients(s, handOver: true);
        s.World.Network.Cut(s[2], s[0], control: true, data: false);
        Assert.InRange(SecondsOfSwitchover(s), 0, 13);
        SessionCheckers.NoSessionInterrupted(s);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_cancelled_switchover_releases_the_hold(bool handOver) => Play(s =>
    {
        var proxy = SessionScenarios.StartClients(s, handOver);
        proxy.NeverDone = DrainStep.Hold;
        s.AskSwitchover(to: s[1]);
        s.Until("the proxy holds", () => proxy.Holds);
        s.Ask(s.Controller!, new CancelSwitchoverRequest(0));
        DemandReleased(s, seconds: 0.1);
    });

    [Fact]
    public void A_switchover_that_is_cancelled_while_the_leader_stops_holds_until_that_is_writable_again() => Play(s =>
    {
        var proxy = SessionScenarios.StartClients(s, handOver: false);
        s.AskSwitchover(to: s[1]);
        s.Until("the proxy holds", () => proxy.Holds);
        s[0].Mysqld.BeginStatement();
        s.Until("n0 begins to stop", () => s[0].Mysqld.ReadOnly);
        s.Ask(s.Controller!, new CancelSwitchoverRequest(0));
        DemandReleased(s, seconds: 1);
    });

    [Fact]
    public void A_switchover_that_no_follower_completes_releases_the_hold() => Play(s =>
    {
        var proxy = SessionScenarios.StartClients(s, handOver: false);
        s.AskSwitchover(to: s[1]);
        s.Until("the proxy holds", () => proxy.Holds);
        s[1].Mysqld.ApplierStalled = true;
        s.Write(s[0]);
        s.Until("n0 stops", () => s[0].Mysqld.ReadOnly);
        DemandReleased(s, seconds: 4);
    });

    private static void DemandReleased(Script s, double seconds)
    {
        s.Until("the hold is released", () => !s.World.Proxy!.Holds, seconds);
        s.For(1);
        Assert.True(s.Leads(s[0], 1));
        SessionCheckers.NoSessionInterrupted(s);
    }

    private static double SecondsOfSwitchover(Script s, bool force = false)
    {
        var (began, answers) = (s.World.Now, s[1].Answers.Count);
        s.Ask(s[1], new SwitchoverRequest(0, s[1].Id, Force: force));
        s.Until("the operator is answered", () => s[1].Answers.Count > answers, 40);
        Assert.Equal(OperatorOutcome.Done, s[1].Answers[^1].Outcome);
        Assert.True(s.Leads(s[1], 2));
        return (s.World.Now - began).TotalSeconds;
    }

    private void Play(Action<Script> steps)
    {
        var world = new Scenario("a drain", 3, steps).Play(1, verbose: true);
        output.WriteLine(world.Transcript);
        Assert.Null(world.Checkers.Violation);
    }
}
