using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>Restarts and clones of a follower whose clients are busy.</summary>
public sealed partial class RollingScenarioTests
{
    private static readonly ClientSession Dump = new(42, "backup@10.9.9.9", "SELECT * FROM `orders`", 90_000);

    [Theory]
    [InlineData("restart", null, false)]
    [InlineData("restart", 40, false)]
    [InlineData("restart", 40, true)]
    [InlineData("reinit", null, false)]
    [InlineData("reinit", 40, false)]
    [InlineData("reinit", 40, true)]
    [InlineData("rolling", null, false)]
    [InlineData("rolling", 40, false)]
    [InlineData("rolling", 620, true)]
    public void A_busy_client_is_reported_and_is_killed_only_as_the_operator_chose(string verb, int? seconds, bool force)
    {
        var s = Dumping();
        var (life, answers) = (s[1].Mysqld.Life, s[2].Answers.Count);
        s.Ask(s[2], Interrupting(s, verb, seconds, force));
        if (seconds is { } wait)
        {
            s.For(wait * 0.95);
            Assert.Equal(life, s[1].Mysqld.Life);
            Assert.Null(End());
        }

        s.Until("it is over", () => End() is not null, seconds: 120);
        s.For(10);
        var ends = seconds is null || force;
        Assert.Equal(ends ? OperatorOutcome.Done : OperatorOutcome.Refused, End()!.Outcome);
        Assert.Equal(ends, s[1].Mysqld.Life != life);
        Assert.Contains($"{Dump}", verb == "rolling" && ends ? Known(s)!.Steps[0].Clients : End()!.Reason.Text, StringComparison.Ordinal);
        Settle(s);

        OperatorAnswer? End() => verb == "rolling" ? Known(s)?.End : s[2].Answers.Skip(answers).FirstOrDefault();
    }

    [Theory]
    [InlineData("restart")]
    [InlineData("reinit")]
    [InlineData("rolling")]
    public void A_waiting_request_continues_as_soon_as_the_client_is_done(string verb)
    {
        var s = Dumping();
        var life = s[1].Mysqld.Life;
        s.Ask(s[2], Interrupting(s, verb, 600, force: false));
        s.For(5);
        Assert.Equal(life, s[1].Mysqld.Life);
        NoteClients(s);
        s.Until("its mysqld has ended", () => s[1].Mysqld.Life != life, seconds: 20);
    }

    [Fact]
    public void A_rolling_restart_that_waits_can_be_cancelled_and_gives_its_options_to_the_switchover()
    {
        var s = Dumping();
        _ = Ask(s, Interrupting(s, "rolling", 600, force: false));
        s.For(2);
        _ = Ask(s, new StopRollingRequest(0));
        s.Until("it is cancelled", () => Known(s)?.End?.Reason.Code == "cancelled");

        _ = Ask(s, Interrupting(s, "rolling", 1, force: true));
        s.Until("the leader hands over", () => s[0].Core!.State.Switchover?.Clients == new ClientGrace(1000, true), seconds: 60);
    }

    private static OperatorRequest Interrupting(Script s, string verb, int? seconds, bool force) => verb switch
    {
        "restart" => new RestartRequest(0, s[1].Id, false, seconds * 1000, force),
        "reinit" => new ReinitRequest(0, s[1].Id, seconds * 1000, force),
        _ => new RollingRequest(0, false, false, seconds * 1000, force),
    };

    private static Script Dumping()
    {
        var s = Waiting(3);
        NoteClients(s, Dump);
        s.For(2);
        return s;
    }

    private static void NoteClients(Script s, params ClientSession[] sessions) =>
        s[1].WhenAwake(SimProcess.Agent, () => s[1].StepIf(s[1].AgentLife, new ClientsNoted([.. sessions])));
}
