using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R28: the cluster's time zone, and the settings that it is founded with.</summary>
public sealed class ZoneScenarioTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_cluster_is_founded_with_the_zone_and_the_settings_of_its_adopted_data(int adopter)
    {
        var s = WithZones();
        s[adopter].Mysqld.RowToAdopt = 77;
        s[adopter].AdoptedSettings = SettingValues.Empty.Add(SimMysqld.AtStart + "x", "3");
        s.World.Nodes.ToList().ForEach(node => node.StartAgent());
        s.Until("all follow the adopter", () => s.AllBut(adopter).All(node => Script.Follows(node, s[adopter])), seconds: 60);
        var added = s.AddFollower(s[adopter]);

        Assert.All(s.World.Nodes, node => Assert.Equal(new ClusterZone(0, ZoneScenarios.Machines[adopter]), node.Disk.Local.Zone));
        Assert.All(s.World.Nodes, node => Assert.Equal("3", node.Mysqld.Variables[SimMysqld.AtStart + "x"]));
        Assert.Equal(SettingsRecord.UsualCollation, added.Disk.Local.Collation);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void No_cluster_is_founded_with_an_agent_that_would_drop_the_adopted_settings(int older)
    {
        var s = WithZones();
        s[older].Zone = null;
        s[2].Mysqld.RowToAdopt = 77;
        s[2].AdoptedSettings = SettingValues.Empty.Add("live", "3");
        s.World.Nodes.ToList().ForEach(node => node.StartAgent());

        Assert.False(s.Within("one is founded", () => s.World.Nodes.Any(node => node.Disk.Local.ClusterId != ""), seconds: 20));
    }

    [Fact]
    public void A_server_whose_machine_lacks_the_zone_keeps_running_without_readers()
    {
        var s = new Script(3, seed: 7, null, verbose: false);
        s.Found();
        var life = s[1].Mysqld.Life;
        ZoneScenarios.Measure(s, isInstalled: false);
        s.For(20);

        Assert.Equal(life, s[1].Mysqld.Life);
        Assert.DoesNotContain(s[1].Id, s[0].Core!.Routes.Readers.Select(reader => reader.Node));
        var problems = s[0].Core!.View(s[0].LocalNow).Member(s[1].Id)!.Problems;
        Assert.Contains(problems, problem => problem.Text.EndsWith("install the package tzdata", StringComparison.Ordinal));
    }

    [Fact]
    public void A_single_standby_that_keeps_its_zone_is_not_restarted_again_at_once() => WithLoneStandby((s, standby) =>
    {
        var node = standby.Leader!;
        ZoneScenarios.GiveOtherZone(node);
        s.Until("it is restarted", () => node.Core!.State.Rolling is { EndedAt: > 0 }, seconds: 30);
        var life = node.Mysqld.Life;
        ZoneScenarios.GiveOtherZone(node);
        s.For(20);

        Assert.Equal(life, node.Mysqld.Life);
    });

    [Fact]
    public void A_single_standby_is_not_restarted_for_its_zone_once_its_promotion_is_asked_for() => WithLoneStandby((s, standby) =>
    {
        var node = standby.Leader!;
        var life = node.Mysqld.Life;
        var call = standby.Ask(StandbyAction.Promote);
        s.For(0.05);
        Assert.Equal(StandbyPhase.Following, standby.Record!.Phase);
        ZoneScenarios.GiveOtherZone(node);

        Assert.Equal(OperatorOutcome.Done, s.AnswerTo(standby, call)?.Outcome);
        s.For(10);
        Assert.Equal(life, node.Mysqld.Life);
    });

    private static void WithLoneStandby(Action<Script, SimRegion> steps)
    {
        var s = new Script(1, seed: 7, null, verbose: false);
        _ = SimBucket.Start(s.World);
        s.Found();
        steps(s, s.AddStandby(1));
    }

    private static Script WithZones()
    {
        var s = new Script(3, seed: 7, null, verbose: false);
        s.World.Nodes.ToList().ForEach(node => node.Zone = ZoneScenarios.Machines[node.Number]);
        return s;
    }
}
