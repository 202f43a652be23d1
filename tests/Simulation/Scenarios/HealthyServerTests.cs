using MySqlHa.Core;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>A server that works, or is about to, is not killed.</summary>
public sealed class HealthyServerTests
{
    [Fact]
    public void A_leader_whose_disk_was_full_is_not_restarted_when_it_follows_later()
    {
        var s = Founded();
        s.MakeController(s[2]);
        // A leader hands over only to a follower with free disk space.
        s.Step("the followers' disks are full", () => ReportDisk("the disk is full", s[1], s[2]));
        s.For(1);
        s.Step("the leader's too, for a while", () => ReportDisk("the disk is full", s[0]));
        s.For(1);
        s.Step("there is room again", () => ReportDisk("", s[0]));
        s.For(1);
        s.Step("everywhere", () => ReportDisk("", s[1], s[2]));
        s.For(1);
        s.Until("the followers were restarted, and follow", () => s.AllBut(0).All(n => Script.Follows(n, s[0])), seconds: 30);
        s.For(5);
        var life = s[0].Mysqld.Life;
        s.AskSwitchover(to: s[1]);
        s.Until("n0 follows n1", () => s.Leads(s[1], 2) && Script.Follows(s[0], s[1]), seconds: 30);
        s.For(5);
        Assert.Equal(life, s[0].Mysqld.Life);
        Settle(s);
    }

    /// <summary>After a failover, a thousand clients log in: status queries take long, and followers connect late.</summary>
    [Fact]
    public void A_leader_that_is_busy_while_its_followers_connect_is_not_killed()
    {
        var s = Founded();
        s[0].Mysqld.SlowStatements = TimeSpan.FromSeconds(4);
        s.For(1.5);
        s.AllBut(0).ToList().ForEach(n => s.CutData(s[0], n));
        s.For(1.8); // if it was longer, another node would lead, because followers reach that one
        s.AllBut(0).ToList().ForEach(n => s.HealData(s[0], n));
        s.For(5);
        s[0].Mysqld.SlowStatements = TimeSpan.Zero;
        s.For(5);
        Assert.True(s.Leads(s[0], 1));
        Settle(s);
    }

    [Fact]
    public void A_leader_that_crashes_in_a_pause_passes_its_tail_on_and_is_not_cloned()
    {
        var s = Founded();
        s.Pause(true);
        s.AllBut(0).ToList().ForEach(n => s.CutData(s[0], n));
        var tail = s.Write(s[0]);
        s[0].KillMysqld("killed");
        s.For(0.1);
        s.World.Network.Heal();
        s.Until("the followers have the tail", () => s.AllBut(0).All(tail.IsOn));
        s.Pause(false);
        Settle(s);
        Assert.Equal(0, s[0].Mysqld.Clones);
    }

    private static void ReportDisk(string problem, params SimNode[] nodes)
    {
        foreach (var node in nodes)
        {
            node.WhenAwake(SimProcess.Agent, () => node.StepIf(node.AgentLife, new DiskNoted(problem, RanOut: true)));
        }
    }

    private static Script Founded()
    {
        var script = new Script(3, seed: 5, mutation: null, verbose: false);
        script.Found();
        return script;
    }

    private static void Settle(Script script)
    {
        script.Settle();
        Assert.Null(script.World.Checkers.Violation);
    }
}
