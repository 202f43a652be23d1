using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Core;
using MySqlHa.Failover;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>Early purging of binary logs, and changing settings without a leader.</summary>
public sealed class DiskRoomTests
{
    [Fact]
    public void A_node_short_of_room_purges_what_every_member_has_and_when_it_gets_scarce_what_those_have_that_are_heard()
    {
        var s = Founded();
        Write(s);
        s.Until("all have it", () => s.World.Nodes.All(n => n.Mysqld.Executed.Equals(s[0].Mysqld.Executed)));
        s.For(1);
        var first = s[0].Mysqld.Executed;
        s.Step("n2's host is lost", () => s[2].LosePower());
        Write(s);
        Note(s, DiskRoom.Low);
        s.Until("n0 and n1 purged what all have", () => s[0].Mysqld.Purged.Contains(first) && s[1].Mysqld.Purged.Contains(first));
        s.For(30);
        Assert.True(first.Contains(s[0].Mysqld.Purged), "n0 purged what n2 lacks");

        Note(s, DiskRoom.Scarce);
        var second = s[0].Mysqld.Executed;
        s.Until("n0 purged what n1 has", () => s[0].Mysqld.Purged.Contains(second), seconds: 30);
        s.Step("n2 is back", s[2].StartAgent);
        s.Until("n2 is cloned and follows", () => s[2].Mysqld.Clones == 1 && Script.Follows(s[2], s[0]), seconds: 60);
        Settle(s);
    }

    [Fact]
    public void Nothing_goes_while_there_is_room()
    {
        var s = Founded();
        Write(s);
        s.For(30);
        Assert.True(s[0].Mysqld.Purged.IsEmpty);
    }

    /// <summary>Two of three mysqlds fail to start, so no node may lead. A setting may be the cause or the fix.</summary>
    [Fact]
    public void A_setting_is_tried_and_set_where_a_mysqld_runs_though_nobody_leads()
    {
        var s = Founded();
        s.LetControl(s[2]);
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
            s.Until("it is acknowledged", () => commit.Told == true);
        }
    }

    private static void Note(Script s, DiskRoom room)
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
