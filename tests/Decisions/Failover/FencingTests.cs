using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>Nodes that must not keep serving: those without a guard, or whose mysqld waits for disk space.</summary>
public sealed class FencingTests
{
    private static readonly NodeId A = NodeId.Parse(new string('a', 32));
    private static readonly NodeId B = NodeId.Parse(new string('b', 32));
    private static readonly GtidSet All = GtidSet.Of("11111111-1111-1111-1111-111111111111", 7);

    [Theory]
    [InlineData(false, "promote")]
    [InlineData(true, "unguarded")]
    public void An_unguarded_node_is_not_promoted(bool unguarded, string code)
    {
        var input = Input(MysqldRole.Promised) with { Unguarded = unguarded };
        Assert.Equal(code, MysqldPolicy.Decide(input).Why.Code);
    }

    [Fact]
    public void An_unguarded_leader_yields_to_a_follower_with_a_guard()
    {
        var input = Input(MysqldRole.Leading) with { Unguarded = true, Reports = Reports(Follower) };
        Assert.Equal("unguarded", Assert.IsType<MysqldAction.Kill>(MysqldPolicy.Decide(input)).Why.Code);
    }

    [Fact]
    public void An_unguarded_leader_continues_if_no_other_node_can_lead()
    {
        foreach (var reports in new[]
        {
            Reports(), Reports(Follower with { Unguarded = true }), Reports(Follower with { DiskFull = true }),
            Reports(Follower with { RoleEpoch = 1 }),
        })
        {
            Assert.IsNotType<MysqldAction.Kill>(
                MysqldPolicy.Decide(Input(MysqldRole.Leading) with { Unguarded = true, Reports = reports }));
        }
    }

    [Theory]
    [InlineData(MysqldRole.Following, true)]
    [InlineData(MysqldRole.Promised, true)]
    [InlineData(MysqldRole.Leading, false)]
    [InlineData(MysqldRole.Demoted, false)]
    public void A_mysqld_still_waiting_after_disk_space_is_freed_is_restarted_unless_it_has_writers(MysqldRole role, bool killed)
    {
        var input = Input(role) with { WaitsForDiskSpace = true };
        var act = MysqldPolicy.Decide(input);
        Assert.Equal(killed, act is MysqldAction.Kill { Why.Code: "waits-for-room" });
        Assert.NotEqual("waits-for-room", MysqldPolicy.Decide(input with { WaitsForDiskSpace = false }).Why.Code);
    }

    [Fact]
    public void A_leader_made_read_only_externally_is_made_writable_again_unless_paused()
    {
        var input = Input(MysqldRole.Leading) with { MarkerAcknowledged = true };
        Assert.IsNotType<MysqldAction.Promote>(MysqldPolicy.Decide(input));
        input = input with { Mysqld = input.Mysqld with { Status = input.Mysqld.Status! with { Writable = false } } };
        Assert.Equal("read-only", Assert.IsType<MysqldAction.Promote>(MysqldPolicy.Decide(input)).Why.Code);
        Assert.IsNotType<MysqldAction.Promote>(MysqldPolicy.Decide(input with { State = input.State with { Paused = true } }));
        Assert.Equal("lease-lapsed", Assert.IsType<MysqldAction.Kill>(MysqldPolicy.Decide(input with { LeaseHeld = false })).Why.Code);
        var switching = input.State with { Switchover = new Switchover(2, B, "asked") };
        Assert.IsType<MysqldAction.Demote>(MysqldPolicy.Decide(input with { State = switching }));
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

    private static MysqldInput Input(MysqldRole role) => new()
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
        Local = new LocalRecord { Led = role == MysqldRole.Leading ? 2 : 0 },
        Mysqld = new MysqldView
        {
            State = MysqldState.Running,
            Role = role,
            RoleEpoch = role == MysqldRole.Leading ? 2 : 1,
            Status = new MysqldStatus { ServerUuid = "uuid-a", Writable = role == MysqldRole.Leading, Executed = All, AttachedAckers = 1 },
        },
        BootId = "boot",
        LeaseHeld = true,
        Fresh = true,
        Reports = Reports(Follower),
    };
}
