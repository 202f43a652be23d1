using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>
/// A follower that has just attached has received nothing, so it has nothing left to apply. That must not count as healthy.
/// </summary>
public sealed class CatchingUpTests
{
    [Fact]
    public void A_follower_is_healthy_when_it_has_what_the_leader_had_when_it_was_attached()
    {
        var script = new Script(3, seed: 1, mutation: null, verbose: false);
        script.Found();
        script.Until("n1 is healthy", () => ViewOfN1(script).Health == MemberHealth.Ok, seconds: 5);
        script.CutData(script[0], script[1]);
        for (var i = 0; i < 20; i++)
        {
            _ = script.Write(script[0]);
        }

        script.For(1);
        script[1].Mysqld.ApplierStalled = true;
        script.HealData(script[0], script[1]);
        script.Until("n1 follows again", () => Script.Follows(script[1], script[0]));
        script.For(1);
        var behind = ViewOfN1(script);
        Assert.Equal((MemberRole.Follower, MemberHealth.Warning), (behind.Role, behind.Health));
        Assert.Null(behind.LagSeconds);
        Assert.Contains(behind.Problems, p => p.Code == "catching-up");

        script[1].Mysqld.ApplierStalled = false;
        script[1].Mysqld.Apply();
        script.Until("n1 is healthy again", () => ViewOfN1(script) is { Health: MemberHealth.Ok, LagSeconds: 0 }, seconds: 5);
    }

    [Fact]
    public void A_follower_that_refuses_clients_is_not_healthy()
    {
        var script = new Script(3, seed: 1, mutation: null, verbose: false);
        script.Found();
        script.Until("n1 is healthy", () => ViewOfN1(script).Health == MemberHealth.Ok, seconds: 5);

        script[1].Mysqld.SetOffline(true);
        script.Until("n1 has reported that", () => !ViewOfN1(script).Readable, seconds: 5);

        Assert.Equal(MemberHealth.Warning, ViewOfN1(script).Health);
    }

    /// <summary>n1 as n0 sees it.</summary>
    private static MemberView ViewOfN1(Script script) => script[0].Core!.View(script[0].LocalNow).Member(script[1].Id)!;
}
