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

    [Fact]
    public void Readers_leave_a_follower_that_is_far_behind_only_if_their_proxy_is_configured_so()
    {
        var script = new Script(3, seed: 1, mutation: null, verbose: false);
        script[2].CloseLag = TimeSpan.FromSeconds(15);
        script.Found();
        bool KeepsReaders(int proxy) => script[proxy].Core!.Routes.Serving.Contains(script[1].Id);
        void Lags(double seconds)
        {
            script[1].Mysqld.ApplierStalled = true;
            script[1].Mysqld.ShownLag = seconds;
            _ = script.Write(script[0]);
            script.For(1);
        }

        Lags(12);
        Assert.True(KeepsReaders(proxy: 2));
        Lags(16);
        Assert.Equal((true, false), (KeepsReaders(proxy: 0), KeepsReaders(proxy: 2)));

        script[1].Mysqld.ApplierStalled = false;
        script[1].Mysqld.Apply();
        script.Until("n1 serves readers again", () => KeepsReaders(proxy: 2));
    }

    /// <summary>n1 as n0 sees it.</summary>
    private static MemberView ViewOfN1(Script script) => script[0].Core!.View(script[0].LocalNow).Member(script[1].Id)!;
}
