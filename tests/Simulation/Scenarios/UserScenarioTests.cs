using System.Text.Json;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The leader's agent manages tool accounts, whichever node receives the request.</summary>
public sealed class UserScenarioTests
{
    private static readonly AddUserRequest Backup = new(0, "dumps", UserRules.Backup, null);

    [Fact]
    public void The_leader_creates_the_account_and_only_the_caller_gets_the_password()
    {
        var s = Founded();
        foreach (var node in s.World.Nodes)
        {
            var answer = Ask(s, node, Backup);
            Assert.Equal((OperatorOutcome.Done, "node 0", SimEffects.Secret), (answer.Outcome, answer.Reason.Text, answer.Password));
        }

        Assert.Equal(OperatorOutcome.Done, Ask(s, s[1], new ListUsersRequest(0)).Outcome);
        s.Until("all know who asked", () => s.World.Nodes.All(n => n.Core!.State.Audit.Length == 3));
        Assert.All(s[2].Core!.State.Audit,
            e => Assert.Equal(("user add dumps --for backup", OperatorOutcome.Done), (e.Request, e.Answer!.Outcome)));
        Assert.DoesNotContain(SimEffects.Secret, JsonSerializer.Serialize(s[2].Core!.State, FailoverJson.Default.ClusterState),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_is_refused_without_a_leader_or_for_another_epoch()
    {
        var s = Founded();
        Assert.Equal("other-epoch", Ask(s, s[1], Backup with { SeenEpoch = 7 }).Reason.Code);
        s[0].LosePower();
        s[1].LosePower();
        s.Until("the epoch is over, or nobody hears", () => Ask(s, s[2], Backup).Outcome != OperatorOutcome.Done);
    }

    /// <summary>Its server may store its replication password, which a backup account could read.</summary>
    [Fact]
    public void An_account_for_backups_waits_for_members_that_are_not_heard()
    {
        var s = Founded();
        s.World.Wire = frame => frame is ReportFrame { Report: var report } && report.Node == s[2].Id
            ? new ReportFrame(report with { Understands = MemberReport.Oldest - 1 })
            : frame;
        s.For(5);
        var refused = Ask(s, s[1], Backup);
        Assert.Equal((OperatorOutcome.Refused, "not-heard"), (refused.Outcome, refused.Reason.Code));
        Assert.Equal(OperatorOutcome.Done, Ask(s, s[1], Backup with { For = UserRules.Exporter }).Outcome);
    }

    private static Script Founded()
    {
        var script = new Script(3, seed: 7, mutation: null, verbose: false);
        script.Found();
        script.Until("it is established", () => script.World.Nodes.All(n => n.Core!.State.Current is { Established: true }));
        return script;
    }

    private static OperatorAnswer Ask(Script script, SimNode at, OperatorRequest request)
    {
        var before = at.Answers.Count;
        script.Ask(at, request);
        script.Until("it is answered", () => at.Answers.Count > before, seconds: 40);
        return at.Answers[^1];
    }
}
