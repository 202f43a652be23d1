using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;
using Xunit;

namespace MySqlHa.Tests.Unit.Failover;

/// <summary>Nodes that must not keep serving: those without a guard, or whose mysqld waits for disk space.</summary>
public sealed class FencingTests
{
    private static readonly NodeId A = NodeId.Parse(new string('a', 32));
    private static readonly NodeId B = NodeId.Parse(new string('b', 32));
    private static readonly GtidSet All = GtidSet.Of("11111111-1111-1111-1111-111111111111", 7);

    [Theory]
    [InlineData(false, "promote")]
    [InlineData(true, "unguarded")]
    public void It_does_not_begin_to_lead(bool unguarded, string code)
    {
        var seen = Seen(MysqldRole.Promised) with { Unguarded = unguarded };
        Assert.Equal(code, MysqldPolicy.Decide(seen).Why.Code);
    }

    [Fact]
    public void A_leader_gives_way_to_a_follower_that_has_a_guard()
    {
        var seen = Seen(MysqldRole.Leading) with { Unguarded = true, Reports = Reports(Follower) };
        Assert.Equal("unguarded", Assert.IsType<MysqldAction.Kill>(MysqldPolicy.Decide(seen)).Why.Code);
    }

    [Fact]
    public void A_leader_leads_on_where_nobody_else_could()
    {
        foreach (var reports in new[]
        {
            Reports(), Reports(Follower with { Unguarded = true }), Reports(Follower with { DiskFull = true }),
            Reports(Follower with { RoleEpoch = 1 }),
        })
        {
            Assert.IsNotType<MysqldAction.Kill>(
                MysqldPolicy.Decide(Seen(MysqldRole.Leading) with { Unguarded = true, Reports = reports }));
        }
    }

    [Theory]
    [InlineData(MysqldRole.Following, true)]
    [InlineData(MysqldRole.Promised, true)]
    [InlineData(MysqldRole.Leading, false)]
    [InlineData(MysqldRole.Demoted, false)]
    public void A_mysqld_that_waits_for_room_which_is_there_is_started_anew_unless_clients_write_to_it(MysqldRole duty, bool killed)
    {
        var seen = Seen(duty) with { WaitsForRoom = true };
        var act = MysqldPolicy.Decide(seen);
        Assert.Equal(killed, act is MysqldAction.Kill { Why.Code: "waits-for-room" });
        Assert.NotEqual("waits-for-room", MysqldPolicy.Decide(seen with { WaitsForRoom = false }).Why.Code);
    }

    [Fact]
    public void A_leader_that_somebody_made_read_only_is_opened_again_but_in_a_pause()
    {
        var seen = Seen(MysqldRole.Leading) with { MarkerAcknowledged = true };
        Assert.IsNotType<MysqldAction.Promote>(MysqldPolicy.Decide(seen));
        seen = seen with { Mysqld = seen.Mysqld with { Status = seen.Mysqld.Status! with { Writable = false } } };
        Assert.Equal("read-only", Assert.IsType<MysqldAction.Promote>(MysqldPolicy.Decide(seen)).Why.Code);
        Assert.IsNotType<MysqldAction.Promote>(MysqldPolicy.Decide(seen with { State = seen.State with { Paused = true } }));
        Assert.Equal("lease-lapsed", Assert.IsType<MysqldAction.Kill>(MysqldPolicy.Decide(seen with { LeaseHeld = false })).Why.Code);
        var switching = seen.State with { Switchover = new Switchover(2, B, "asked") };
        Assert.IsType<MysqldAction.Demote>(MysqldPolicy.Decide(seen with { State = switching }));
    }

    private static MemberReport Follower => new()
    {
        Node = B,
        ClusterId = "c",
        Stamp = new ReportStamp(1, 1),
        BootId = "boot",
        Mysqld = MysqldState.Running,
        Status = new MysqldStatus { ServerUuid = "uuid-b", Executed = All, ReceiverRunning = true, ApplierRunning = true },
        RoleEpoch = 2,
    };

    private static ImmutableSortedDictionary<NodeId, MemberReport> Reports(params MemberReport[] reports) =>
        reports.ToImmutableSortedDictionary(r => r.Node, r => r);

    private static MysqldInput Seen(MysqldRole duty) => new()
    {
        Self = A,
        State = new ClusterState
        {
            ClusterId = "c",
            Members = ImmutableSortedDictionary.CreateRange(new[] { A, B }.Select(
                n => KeyValuePair.Create(n, new MemberInfo(n, $"n{n.Hex[0]}", new NodeAddress("10.0.0.1"))))),
            Epochs =
            [
                new EpochRecord
                {
                    Number = 2, Leader = A, ServerUuid = "uuid-a", FirstSet = All, Ackers = [B], AcksNeeded = 1,
                    OpenReason = "", OpenedAt = 0,
                },
            ],
        },
        Local = new LocalRecord { Led = duty == MysqldRole.Leading ? 2 : 0 },
        Mysqld = new MysqldView
        {
            State = MysqldState.Running,
            Role = duty,
            RoleEpoch = duty == MysqldRole.Leading ? 2 : 1,
            Status = new MysqldStatus { ServerUuid = "uuid-a", Writable = duty == MysqldRole.Leading, Executed = All, AttachedAckers = 1 },
        },
        BootId = "boot",
        LeaseHeld = true,
        Fresh = true,
        Reports = Reports(Follower),
    };
}
