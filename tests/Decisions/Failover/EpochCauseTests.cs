using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>The reasons here are those that earlier agents have stored, so they never change.</summary>
public sealed class EpochCauseTests
{
    private static readonly EpochRecord Lossy = new()
    {
        Number = 3,
        Leader = default,
        ServerUuid = "a",
        FirstSet = GtidSet.Empty,
        Ackers = [],
        AcksNeeded = 0,
        OpenReason = "an operator accepted the loss of what n2 (10.0.0.2) does not hold",
        OpenedAt = 0,
    };

    [Fact]
    public void A_stored_loss_counts_only_for_earlier_epochs()
    {
        var ordinary = Lossy with { Number = 4, OpenReason = "the leader's mysqld died" };
        var state = ClusterState.Empty with { Epochs = [Lossy, ordinary] };

        Assert.True(EpochCause.AcceptedLoss.OpenedEpochAfter(state, 2));
        Assert.False(EpochCause.AcceptedLoss.OpenedEpochAfter(state, 3));
    }

    [Fact]
    public void Stored_reasons_for_closing_an_epoch_are_told_apart()
    {
        var slow = ClosedFor("n1 (10.0.0.1) should not lead"
            + " (its disk is far slower than the others: a sync takes 900 ms instead of 2 ms)");
        var unreadable = ClosedFor("too few followers can receive from the leader");

        Assert.True(EpochCause.SlowDisk.Closed(slow));
        Assert.False(EpochCause.SlowDisk.Closed(unreadable));
        Assert.True(EpochCause.UnreadableLeader.Closed(unreadable));
        Assert.False(EpochCause.UnreadableLeader.Closed(slow));
    }

    private static EpochRecord ClosedFor(string reason) =>
        Lossy with { Closed = true, CloseReason = reason };
}
