using System.Collections.Immutable;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>Scripted tests of the cluster's configuration and of requested restarts.</summary>
public sealed class SettingsScenarioTests
{
    private const string AtStart = SimMysqld.AtStart + "x";

    [Fact]
    public void Dynamic_settings_are_applied_at_once_and_the_rest_wait_for_a_requested_restart()
    {
        var s = Founded();
        var answer = Ask(s, Set(("live", "1"), (AtStart, "2")));
        Assert.Equal((OperatorOutcome.Done, "configuration"), (answer.Outcome, answer.Reason.Code));
        Assert.Contains(AtStart, answer.Reason.Text, StringComparison.Ordinal);
        s.Until("all have what can be set live", () => s.World.Nodes.All(n => n.Mysqld.Variables.GetValueOrDefault("live") == "1"));
        s.Until("all report the pending setting", () => s.World.Nodes.All(n => ViewOf(s, n).PendingRestart.SequenceEqual([AtStart])));
        Assert.All(s.World.Nodes, n => Assert.DoesNotContain(AtStart, n.Mysqld.Variables.Keys));
        var pid = s[1].Mysqld.Life;
        var done = Ask(s, new RestartRequest(0, s[1].Id), seconds: 20);
        Assert.Equal((OperatorOutcome.Done, "restarted"), (done.Outcome, done.Reason.Code));
        Assert.NotEqual(pid, s[1].Mysqld.Life);
        Assert.Equal("2", s[1].Mysqld.Variables[AtStart]);
        Assert.Equal("1", s[1].Mysqld.Variables["live"]);
        s.Until("nothing waits there", () => ViewOf(s, s[1]).PendingRestart.IsEmpty);
        Assert.True(s.Leads(s[0], 1));

        // After unsetting, the other nodes match their start values again. Only n1, which has the setting, needs a restart.
        _ = Ask(s, new ConfigRequest(0, null, [AtStart, "live"], null, false));
        s.Until("it is unset live", () => s.World.Nodes.All(n => !n.Mysqld.Variables.ContainsKey("live")));
        s.Until("only n1 waits", () => s.World.Nodes.All(n => ViewOf(s, n).PendingRestart.IsEmpty == (n != s[1])));
        Settle(s);
    }

    [Fact]
    public void A_value_that_the_leader_rejects_is_refused_and_nothing_is_changed()
    {
        var s = Founded();
        Assert.Equal("bad-value", Ask(s, Set(("live", "bad"), ("other", "1"))).Reason.Code);
        Assert.Equal("can-be-set", Ask(s, Set(("live", "1")) with { DryRun = true }).Reason.Code);
        Assert.Equal("not-set", Ask(s, new ConfigRequest(0, null, ["live"], null, false)).Reason.Code);
        Assert.Equal("other-version", Ask(s, Set(("live", "1")) with { IfVersion = 3 }).Reason.Code);
        Assert.Equal("nothing-changes", Ask(s, new ConfigRequest(0, null, null, null, false)).Reason.Code);
        Assert.Equal("bad-name", Ask(s, Set(("Live-x", "1"))).Reason.Code);
        Assert.Equal("bad-value", Ask(s, Set(("live", new string('x', 501)))).Reason.Code);
        var all = Ask(
            s, new ConfigRequest(0, Set(("live", "bad"), ("Odd-x", "1"), ("b", new string('x', 501))).Set, ["nothing"], null, false));
        Assert.All((string[])["'Odd-x'", "b: invalid value; use one line", "nothing is not set", "live"],
            w => Assert.Contains(w, all.Reason.Text, StringComparison.Ordinal));
        Assert.Equal("too-many", Ask(s, Set([.. Enumerable.Range(0, 101).Select(n => ($"v{n}", "1"))])).Reason.Code);
        Assert.Equal(0, s[0].Core!.State.Settings.Version);
        Assert.Equal("configuration", Ask(s, Set(("live", "1")) with { IfVersion = 0 }).Reason.Code);
        Assert.Equal("nothing-changes", Ask(s, Set(("live", "1"))).Reason.Code);
        Settle(s);
    }

    [Fact]
    public void A_dry_run_without_a_token_is_validated_without_querying_a_server()
    {
        var s = Founded();
        var nobody = new Caller("", "", "10.9.9.9");
        var wrong = Set(("live", "bad")) with { DryRun = true };
        Assert.Equal("bad-value", Ask(s, wrong).Reason.Code);
        Assert.Equal("can-be-set", Ask(s, wrong, by: nobody).Reason.Code);
        Assert.Equal("bad-name", Ask(s, Set(("Live-x", "1")) with { DryRun = true }, by: nobody).Reason.Code);
        Assert.Equal("nothing-changes", Ask(s, new ConfigRequest(0, null, null, null, true), by: nobody).Reason.Code);
        Assert.Equal(0, s[0].Core!.State.Settings.Version);
        Settle(s);
    }

    [Fact]
    public void A_mysqld_that_fails_to_start_with_new_settings_falls_back_to_the_previous_ones()
    {
        var s = Founded();
        _ = Ask(s, Set((AtStart, "good")));
        Assert.Equal("restarted", Ask(s, new RestartRequest(0, s[1].Id), seconds: 20).Reason.Code);
        _ = Ask(s, Set((AtStart, SimMysqld.Deadly), ("live", "2")));
        s.Until("all have what can be set live", () => s.World.Nodes.All(n => n.Mysqld.Variables.GetValueOrDefault("live") == "2"));
        s.Ask(s.Controller!, new RestartRequest(0, s[1].Id));
        s.Until("n1 reports the failed start", () => ViewOf(s, s[1]).Problems.Any(p => p.Code == "configuration-refused"), seconds: 30);
        s.Until("it follows", () => Script.Follows(s[1], s[0]), seconds: 20);
        Assert.Equal("good", s[1].Mysqld.Variables[AtStart]);
        s.Until("n1 reports the pending setting", () => ViewOf(s, s[1]).PendingRestart.Contains(AtStart));

        // The fallback survives an agent restart, and the next version of the configuration is tried.
        s.RestartAgent(s[1]);
        s[1].KillMysqld("killed");
        s.Until("it follows again", () => s[1].Mysqld.Running && Script.Follows(s[1], s[0]), seconds: 20);
        Assert.Equal("good", s[1].Mysqld.Variables[AtStart]);
        _ = Ask(s, Set((AtStart, "better")));
        Assert.Equal("restarted", Ask(s, new RestartRequest(0, s[1].Id), seconds: 20).Reason.Code);
        Assert.Equal("better", s[1].Mysqld.Variables[AtStart]);
        s.Until("nothing is wrong", () => ViewOf(s, s[1]) is { Problems.IsEmpty: true, PendingRestart.IsEmpty: true });
        Settle(s);
    }

    [Fact]
    public void Without_the_fallback_mysqld_stays_down()
    {
        var s = Founded(new Mutation { Core = new NodeRules { FallBackToGoodSettings = false } });
        _ = Ask(s, Set((AtStart, SimMysqld.Deadly)));
        s.Ask(s.Controller!, new RestartRequest(0, s[1].Id));
        s.Until("n1 is down", () => !s[1].Mysqld.Running);
        Assert.False(s.Within("n1 follows", () => Script.Follows(s[1], s[0]), seconds: 60));
    }

    [Fact]
    public void A_nodes_own_settings_override_the_clusters()
    {
        var s = Founded();
        s[2].OwnSettings = ["live"];
        s.RestartAgent(s[2]);
        s.For(1);
        _ = Ask(s, Set(("live", "1"), ("else", "2")));
        s.Until("all have the other", () => s.World.Nodes.All(n => n.Mysqld.Variables.GetValueOrDefault("else") == "2"));
        Assert.False(s[2].Mysqld.Variables.ContainsKey("live"));
        s.Until("it says so", () => ViewOf(s, s[2]).Own.SequenceEqual(["live"]));
        Settle(s);
    }

    [Fact]
    public void A_value_that_a_server_rejects_is_reported_and_tried_again()
    {
        var s = Founded();
        _ = Ask(s, Set(("live", SimMysqld.NotHere)));
        s.Until("all say so", () => s.World.Nodes.All(n => ViewOf(s, n).Problems.Any(p => p.Code == "bad-value")));
        _ = Ask(s, Set(("live", "1")));
        s.Until("all have it", () => s.World.Nodes.All(n => n.Mysqld.Variables.GetValueOrDefault("live") == "1"));
        Settle(s);
    }

    [Fact]
    public void An_unsafe_restart_is_refused()
    {
        var s = Founded();
        Assert.Equal("leads", Ask(s, new RestartRequest(0, s[0].Id)).Reason.Code);
        Assert.Equal("leads", Ask(s, new RestartRequest(0, s[0].Id, InterruptWrites: true)).Reason.Code);
        Assert.Equal("follows", Ask(s, new RestartRequest(0, s[1].Id, InterruptWrites: true)).Reason.Code);
        _ = Ask(s, new PauseRequest(0, true));
        Assert.Equal("paused", Ask(s, new RestartRequest(0, s[1].Id)).Reason.Code);
        _ = Ask(s, new PauseRequest(0, false));
        Script.BreakMysqld(s[2]);
        s.Until("that is known", () => s.Controller!.Core!.View(s.Controller.LocalNow).Member(s[2].Id)!.Mysqld == MysqldState.Stopped);
        Assert.Equal("too-few-followers", Ask(s, new RestartRequest(0, s[1].Id)).Reason.Code);
        Assert.Equal("mysqld-down", Ask(s, new RestartRequest(0, s[2].Id)).Reason.Code);
        Settle(s);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Two_simultaneous_restarts_do_not_leave_the_leader_without_a_follower(bool together)
    {
        var s = Founded(new Mutation { Controller = new ControllerRules { RestartOneAtATime = !together } });
        // A controller knows of its own restart at once.
        var (one, other) = (s.AllBut(0, s.Controller!.Number).Single(), s.Controller);
        s.Ask(other, new RestartRequest(0, one.Id));
        Assert.Equal(together ? "restarted" : "too-few-followers", Ask(s, new RestartRequest(0, other.Id), seconds: 20).Reason.Code);
        if (!together)
        {
            s.Until("the first is back", () => one.Mysqld.Running && Script.Follows(one, s[0]), seconds: 20);
            s.For(1);
            Assert.Equal("restarted", Ask(s, new RestartRequest(0, other.Id), seconds: 20).Reason.Code);
        }

        Settle(s);
    }

    [Fact]
    public void A_single_node_restarts_only_on_explicit_request_and_keeps_its_commits()
    {
        var s = Founded(nodes: 1);
        var commit = s.Write(s[0]);
        s.Until("it is acknowledged", () => commit.Ok == true);
        _ = Ask(s, Set((AtStart, "2")));
        s.Until("it waits", () => ViewOf(s, s[0]).PendingRestart.SequenceEqual([AtStart]));
        Assert.Equal("leads-alone", Ask(s, new RestartRequest(0, s[0].Id)).Reason.Code);
        Assert.Equal("leads-alone", Ask(s, new RollingRequest(0, false, false)).Reason.Code);
        _ = Ask(s, new PauseRequest(0, true));
        Assert.Equal("paused", Ask(s, new RestartRequest(0, s[0].Id, InterruptWrites: true)).Reason.Code);
        _ = Ask(s, new PauseRequest(0, false));

        var life = s[0].Mysqld.Life;
        var done = Ask(s, new RestartRequest(0, s[0].Id, InterruptWrites: true), seconds: 30);
        Assert.Equal((OperatorOutcome.Done, "restarted"), (done.Outcome, done.Reason.Code));
        Assert.Contains("leads again", done.Reason.Text, StringComparison.Ordinal);
        Assert.NotEqual(life, s[0].Mysqld.Life);
        Assert.True(Script.Writable(s[0]));
        Assert.Equal("2", s[0].Mysqld.Variables[AtStart]);
        Assert.Contains(commit.Content, s[0].Mysqld.Rows);
        Assert.Equal("an operator restarted the leader's mysqld", s[0].Core!.State.Epochs[0].CloseReason);
        Assert.Equal("nothing-waits", Ask(s, new RollingRequest(0, false, false)).Reason.Code);
        Settle(s);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_without_the_clusters_settings_is_last_in_line_only_with_the_rule(bool rule)
    {
        var s = WithRefusedSettings(new Mutation { Controller = new ControllerRules { RequireClusterSettings = rule } });
        var dryRun = Ask(s, new SwitchoverCheckRequest(s[0].Core!.State.Current!.Number, s[1].Id));
        Assert.Equal(rule, dryRun.Reason.Code == "configuration-refused");
        Assert.Equal(rule, dryRun.Outcome == OperatorOutcome.Refused);
        if (rule)
        {
            s[0].KillMysqld("killed");
            s.Until("a follower leads", () => Script.Writable(s[1]) || Script.Writable(s[2]), seconds: 30);
            Assert.True(Script.Writable(s[2]));
        }
    }

    [Fact]
    public void A_node_without_the_clusters_settings_gets_no_readers_and_tries_them_again_after_a_clone()
    {
        var s = WithRefusedSettings();
        Assert.Equal([s[2].Id], s[0].Core!.Routes.Readers.Select(r => r.Node));
        Assert.Equal(MemberHealth.Warning, s[0].Core!.View(s[0].LocalNow).Member(s[1].Id)!.Health);
        Assert.False(s[1].Mysqld.Variables.ContainsKey("live"));
        _ = Ask(s, new ReinitRequest(0, s[1].Id));
        s.Until("n1 has the live setting", () => s[1].Mysqld.Variables.GetValueOrDefault("live") == "2", seconds: 60);
    }

    /// <summary>Returns a cluster whose node n1 follows with the settings of version 0.</summary>
    private static Script WithRefusedSettings(Mutation? mutation = null)
    {
        var s = Founded(mutation);
        _ = Ask(s, Set((AtStart, SimMysqld.Deadly), ("live", "2")));
        s.Until("n1 has the live setting", () => s[1].Mysqld.Variables.ContainsKey("live"));
        s[1].KillMysqld("killed");
        s.Until("n1 refuses the settings", () => s[1].Core!.Local.Settings.Refused > 0 && Script.Follows(s[1], s[0]), seconds: 60);
        _ = s.Within("the reports have spread", () => false, seconds: 5);
        return s;
    }

    private static Script Founded(Mutation? mutation = null, int nodes = 3)
    {
        var script = new Script(nodes, seed: 7, mutation, verbose: false);
        script.Found();
        return script;
    }

    private static ConfigRequest Set(params (string Key, string Value)[] settings) =>
        new(0, settings.ToImmutableSortedDictionary(s => s.Key, s => s.Value, StringComparer.Ordinal), null, null, false);

    private static OperatorAnswer Ask(Script script, OperatorRequest request, double seconds = 10, Caller? by = null)
    {
        script.Until("there is a controller", () => script.Controller is not null);
        var at = script.Controller!;
        var before = at.Answers.Count;
        script.Ask(at, request, by);
        script.Until("it is answered", () => at.Answers.Count > before, seconds);
        return at.Answers[^1];
    }

    /// <summary>The controller's view of the node's configuration.</summary>
    private static MemberConfigurationView ViewOf(Script script, SimNode node) =>
        script.Controller is { Core: { } core } at
            ? core.View(at.LocalNow).Configuration!.Member(node.Id)!
            : new() { Number = 0, Id = node.Id, Name = "" };

    private static void Settle(Script script)
    {
        script.Settle();
        Assert.Null(script.World.Checkers.Violation);
    }
}
