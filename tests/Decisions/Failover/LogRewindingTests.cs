using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>
/// Whether a crashed leader's mysqld starts at once, waits, or is rewound first. A led epoch 1; B and C were its ackers, and one
/// acknowledgement was required.
/// </summary>
public sealed class LogRewindingTests
{
    private static readonly NodeId A = NodeId.Parse(new string('a', 32));
    private static readonly NodeId B = NodeId.Parse(new string('b', 32));
    private static readonly NodeId C = NodeId.Parse(new string('c', 32));
    private static readonly GtidSet Began = GtidSet.Of("11111111-1111-1111-1111-111111111111", 1, 5);
    private static readonly GtidSet Kept = GtidSet.Of("11111111-1111-1111-1111-111111111111", 1, 8);

    [Fact]
    public void The_start_waits_while_the_others_can_open_the_next_epoch_alone()
    {
        Assert.Equal("waiting-for-successor", Decide(Crashed).Why.Code);
        Assert.Equal("waiting-for-successor", Decide(Crashed with { State = Closed }).Why.Code);
        Assert.Equal("waiting-for-successor", Decide(Crashed with { Reports = Reports(Running(B)), ReportsMayCome = true }).Why.Code);
    }

    [Fact]
    public void The_start_does_not_wait_if_no_successor_can_be_chosen()
    {
        _ = Assert.IsType<MysqldAction.Start>(Decide(Crashed with { SuccessorMayCome = false }));
        _ = Assert.IsType<MysqldAction.Start>(Decide(Crashed with { Reports = Reports(Running(B)) }));
        var (starting, doubtful) = (Running(C) with { Mysqld = MysqldState.Starting }, Running(C) with { AckHistoryInDoubt = true });
        _ = Assert.IsType<MysqldAction.Start>(Decide(Crashed with { Reports = Reports(Running(B), starting) }));
        _ = Assert.IsType<MysqldAction.Start>(Decide(Crashed with { Reports = Reports(Running(B), doubtful) }));
        _ = Assert.IsType<MysqldAction.Start>(Decide(Crashed with { State = Crashed.State with { Paused = true } }));
    }

    [Fact]
    public void Transactions_that_the_next_epoch_lacks_are_cut_regardless_of_the_current_leader()
    {
        var later = Closed with { Epochs = [Closed.Epochs[0], Epoch(2, B, Kept) with { Closed = true }, Epoch(3, C, GtidSet.Empty)] };
        var rewind = Assert.IsType<MysqldAction.Rewind>(Decide(Crashed with { State = later, SuccessorMayCome = false }));
        Assert.Equal((1, Began, Kept), (rewind.Epoch, rewind.Began, rewind.Keep));
    }

    [Fact]
    public void Without_the_rewindable_mark_or_the_epoch_records_mysqld_starts_without_a_rewind()
    {
        var next = Closed with { Epochs = [Closed.Epochs[0], Epoch(2, B, Kept)] };
        _ = Assert.IsType<MysqldAction.Rewind>(Decide(Crashed with { State = next }));
        _ = Assert.IsType<MysqldAction.Start>(Decide(Crashed with { State = next, Local = Crashed.Local with { Rewindable = 0 } }));
        _ = Assert.IsType<MysqldAction.Start>(Decide(Crashed with { State = next, Local = Crashed.Local with { Led = 3, Released = 3 } }));
        _ = Assert.IsType<MysqldAction.Start>(Decide(Crashed with { State = next with { Epochs = [Epoch(2, B, Kept)] } }));
        Assert.Equal("waiting-for-quorum", Decide(Crashed with { State = next, Fresh = false }).Why.Code);
    }

    private static MysqldAction Decide(MysqldInput input) => MysqldPolicy.Decide(input);

    private static MysqldInput Crashed => new()
    {
        Self = A,
        State = Closed with { Epochs = [Epoch(1, A, Began)] },
        Local = LocalRecord.Initial with { Led = 1, Released = 1, Rewindable = 1 },
        Mysqld = MysqldView.Unknown with { State = MysqldState.Stopped },
        BootId = "boot",
        LeaseHeld = false,
        Fresh = true,
        Reports = Reports(Running(B), Running(C)),
        SuccessorMayCome = true,
        AtRest = -1, // its binary log is inconclusive, so it cannot promise while mysqld is down
    };

    private static ClusterState Closed => ClusterState.Empty with
    {
        ClusterId = "cluster",
        Members = ImmutableSortedDictionary.CreateRange(
            new[] { A, B, C }.Select(n => KeyValuePair.Create(n, new MemberInfo(n, n.Hex[..1], new NodeAddress("10.0.0.1"))))),
        Epochs = [Epoch(1, A, Began) with { Closed = true }],
    };

    private static EpochRecord Epoch(long number, NodeId leader, GtidSet first) => new()
    {
        Number = number,
        Leader = leader,
        ServerUuid = "11111111-1111-1111-1111-111111111111",
        FirstSet = first,
        Ackers = [.. new[] { A, B, C }.Where(n => n != leader)],
        AcksNeeded = 1,
        Established = true,
        OpenReason = "",
        OpenedAt = 0,
    };

    private static MemberReport Running(NodeId node) => new()
    {
        Node = node,
        ClusterId = "cluster",
        Stamp = new ReportStamp(1, 1),
        BootId = "boot",
        Mysqld = MysqldState.Running,
    };

    private static ImmutableSortedDictionary<NodeId, MemberReport> Reports(params MemberReport[] reports) =>
        reports.ToImmutableSortedDictionary(r => r.Node, r => r);
}
