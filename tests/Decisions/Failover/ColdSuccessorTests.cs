using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>A leads. Both followers were restarted, and may still be loading their caches.</summary>
public sealed class ColdSuccessorTests
{
    private static readonly ProgramOrder Newer = new(2, "/opt/newer/mysqld", "8.4.2");

    [Theory]
    [InlineData(true, true, 1, false)]
    [InlineData(true, true, 600, true)]
    [InlineData(true, false, 1, true)]
    [InlineData(false, false, 1, true)]
    public void A_rolling_restart_hands_over_when_a_follower_has_loaded_its_cache(bool bLoads, bool cLoads, int seconds, bool handsOver)
    {
        var rolling = new RollingRestart
        {
            Revision = 1,
            At = 1,
            Driver = C,
            All = true,
            Steps = [.. new[] { B, C }.Select(node => new RollingStep(node, HandsOver: false, BeganAt: 1) { EndedAt = 2 })],
        };
        var sight = new RollingInput(TimeSpan.FromSeconds(seconds), DriverHeard: true, DriverTimedOut: true, Token: 9);
        var act = RollingPolicy.Decide(Input(bLoads, cLoads), rolling, sight);
        Assert.Equal(handsOver, act.Propose is SetRolling { Next.UnderWay.HandsOver: true });
    }

    [Theory]
    [InlineData(true, true, null)]
    [InlineData(true, false, "nc")]
    [InlineData(false, true, "nb")]
    public void An_upgrade_hands_over_to_a_follower_that_has_loaded_its_cache(bool bLoads, bool cLoads, string? successor)
    {
        var upgrade = new UpgradeRecord
        {
            Revision = 3,
            At = 1,
            Asked = 1,
            Phase = UpgradePhase.Rolling,
            From = new ProgramOrder(0, null, "8.4.0"),
            To = Newer,
            Orders = new[] { B, C }.ToImmutableSortedDictionary(node => node, _ => Newer),
        };
        var input = Input(bLoads, cLoads);
        var step = UpgradePolicy.Decide(input, upgrade);
        Assert.Equal(successor is null ? "na has to hand over, but nb is still loading its cache" : "na hands over", step.Doing);
        Assert.Equal(successor, step.Propose is StartSwitchover { Target: { } next } ? input.State.Members[next].Name : null);
    }

    private static ControllerInput Input(bool bLoads, bool cLoads) => new()
    {
        State = Founded.Apply(new OpenEpoch(Epoch(1, A))).Apply(new EstablishEpoch(1)),
        Voters = [A, B, C],
        Reports = new[] { Of(A, false), Of(B, bLoads), Of(C, cLoads) }.ToImmutableSortedDictionary(report => report.Node, report => report),
        LeaseLapsed = false,
        Self = C,
    };

    private static MemberReport Of(NodeId node, bool loads) => Report(node, GtidSet.Empty) with
    {
        RoleEpoch = 1,
        Leading = node == A,
        Program = node == A ? null : Newer,
        Status = Report(node, GtidSet.Empty).Status! with
        {
            Version = node == A ? "8.4.0" : Newer.Version,
            ReceiverRunning = true,
            ApplierRunning = true,
            LagSeconds = 0,
            LoadsCache = loads,
        },
    };
}
