using System.Collections.Immutable;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>Early purging of binary logs, and changing settings without a leader.</summary>
public sealed class DiskRoomTests
{
    [Fact]
    public void Low_space_purges_logs_that_all_members_have_and_scarce_space_those_that_reachable_members_have()
    {
        var s = Founded();
        Write(s);
        s.Until("all have it", () => s.World.Nodes.All(n => n.Mysqld.Executed.Equals(s[0].Mysqld.Executed)));
        s.For(1);
        var first = s[0].Mysqld.Executed;
        s.Step("n2's host is lost", () => s[2].LosePower());
        Write(s);
        ReportSpace(s, DiskRoom.Low);
        s.Until("n0 and n1 purged what all have", () => s[0].Mysqld.Purged.Contains(first) && s[1].Mysqld.Purged.Contains(first));
        s.For(30);
        Assert.True(first.Contains(s[0].Mysqld.Purged), "n0 purged what n2 lacks");

        ReportSpace(s, DiskRoom.Scarce);
        var second = s[0].Mysqld.Executed;
        s.Until("n0 purged what n1 has", () => s[0].Mysqld.Purged.Contains(second), seconds: 30);
        s.Step("n2 is back", s[2].StartAgent);
        s.Until("n2 is cloned and follows", () => s[2].Mysqld.Clones == 1 && Script.Follows(s[2], s[0]), seconds: 60);
        Settle(s);
    }

    [Fact]
    public void Nothing_is_purged_while_there_is_enough_space()
    {
        var s = Founded();
        Write(s);
        s.For(30);
        Assert.True(s[0].Mysqld.Purged.IsEmpty);
    }

    /// <summary>Two of three mysqlds fail to start, so no node may lead. A setting may be the cause or the fix.</summary>
    [Fact]
    public void Without_a_leader_a_setting_is_validated_and_applied_on_a_running_mysqld()
    {
        var s = Founded();
        s.MakeController(s[2]);
        Script.BreakMysqld(s[0]);
        Script.BreakMysqld(s[1]);
        s.Until("nobody leads", () => s.World.Nodes.All(n => !Script.Writable(n)) && Script.KnowsClosed(s[2], 1));
        s.For(1); // the first report that a mysqld is down may be lost
        var answers = s[2].Answers.Count;
        s.Ask(s[2], new ConfigRequest(0, ImmutableSortedDictionary<string, string>.Empty.Add("live", "1"), null, null, false));
        s.Until("it is answered", () => s[2].Answers.Count > answers, seconds: 30);
        Assert.Equal((OperatorOutcome.Done, "configuration"), (s[2].Answers[^1].Outcome, s[2].Answers[^1].Reason.Code));
        s.Until("n2 has it", () => s[2].Mysqld.Variables.GetValueOrDefault("live") == "1", seconds: 60);
        Settle(s);
    }

    private static Script Founded()
    {
        var script = new Script(3, seed: 11, mutation: null, verbose: false);
        script.Found();
        return script;
    }

    private static void Write(Script s)
    {
        for (var i = 0; i < 5; i++)
        {
            var commit = s.Write(s[0]);
            s.Until("it is acknowledged", () => commit.Ok == true);
        }
    }

    private static void ReportSpace(Script s, DiskRoom room)
    {
        foreach (var node in s.World.Nodes.Where(n => n.AgentUp))
        {
            node.WhenAwake(SimProcess.Agent, () => node.StepIf(node.AgentLife, new RoomNoted(room, "little room")));
        }
    }

    private static void Settle(Script script)
    {
        script.Settle();
        Assert.Null(script.World.Checkers.Violation);
    }
}
