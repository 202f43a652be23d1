using System.Collections.Immutable;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>A node counts each leader change once and by its kind, and does not count replayed entries.</summary>
public sealed class LeaderChangeCountersTests
{
    private static readonly EpochPhases Crash = new() { Zero = PhaseZero.MysqldEnd, Detect = 4, Close = 12, Writable = 130, Clients = 140 };

    [Fact]
    public void A_lost_leader_is_a_failover_and_its_phases_are_counted_by_their_cause()
    {
        var stats = new Log(First).Apply(new CloseEpoch(1, "died", 2), new OpenEpoch(Epoch(2, B)), new EstablishEpoch(2, null)).Stats;
        Assert.Equal([(ChangeKind.Failover, ChangeOutcome.Established)], stats.Counts.Outcomes.Keys);
        Assert.Empty(stats.Counts.Whole);

        var counts = new Log(First).Apply(
            new CloseEpoch(1, "died", 2), new OpenEpoch(Epoch(2, B)), new EstablishEpoch(2, null), new NotePhases(2, Crash)).Stats.Counts;
        var whole = Assert.Single(counts.Whole);
        Assert.Equal((ChangeCause.Crash, 140), (whole.Key, whole.Value.SumMilliseconds));
        Assert.Equal(130, counts.Phases[(ChangeCause.Crash, "writable")].SumMilliseconds);
        Assert.DoesNotContain((ChangeCause.Crash, "open"), counts.Phases.Keys);
    }

    [Theory]
    [InlineData(PhaseZero.Known, ChangeCause.Loss)]
    [InlineData(PhaseZero.Asked, ChangeCause.Forced)]
    [InlineData(PhaseZero.Close, null)]
    public void The_cause_of_a_failover_follows_from_what_the_controller_observed(PhaseZero zero, ChangeCause? cause)
    {
        var counts = new Log(First).Apply(
            new CloseEpoch(1, "lost", 2), new OpenEpoch(Epoch(2, B)), new EstablishEpoch(2, null),
            new NotePhases(2, Crash with { Zero = zero })).Stats.Counts;
        Assert.Equal(cause is { } one ? [one] : [], counts.Whole.Keys);
    }

    [Fact]
    public void A_switchover_counts_with_or_without_handover_and_an_acker_change_counts_separately()
    {
        var asked = Crash with { Zero = PhaseZero.Asked };
        var plain = new Log(First).Apply(
            new StartSwitchover(1, B, "asked for"), new CloseEpoch(1, "asked for", 2), new OpenEpoch(Epoch(2, B)),
            new EstablishEpoch(2, null), new NotePhases(2, asked)).Stats.Counts;
        Assert.Equal([(ChangeKind.Switchover, ChangeOutcome.Established)], plain.Outcomes.Keys);
        Assert.Equal([ChangeCause.Switchover], plain.Whole.Keys);

        var handed = new Log(First).Apply(
            new StartSwitchover(1, B, "asked for") { Behind = [C] },
            new HandOver(1, "asked for", 2, Epoch(2, B) with { HandedOver = true }),
            new EstablishEpoch(2, null)).Stats.Counts;
        Assert.Equal([(ChangeKind.Switchover, ChangeOutcome.Established)], handed.Outcomes.Keys);

        var members = new Log(First).Apply(
            new StartSwitchover(1, A, "other ackers"), new CloseEpoch(1, "other ackers", 2), new OpenEpoch(Epoch(2, A)),
            new EstablishEpoch(2, null), new NotePhases(2, asked)).Stats.Counts;
        Assert.Equal([(ChangeKind.Members, ChangeOutcome.Established)], members.Outcomes.Keys);
        Assert.Empty(members.Whole);
    }

    [Fact]
    public void Abandoned_dropped_and_cancelled_changes_are_counted_by_outcome()
    {
        var lost = new Log(First).Apply(
            new CloseEpoch(1, "died", 2), new OpenEpoch(Epoch(2, B)), new CloseEpoch(2, "died too", 3), new OpenEpoch(Epoch(3, C)),
            new EstablishEpoch(3, null)).Stats.Counts;
        Assert.Equal(1, lost.Outcomes[(ChangeKind.Failover, ChangeOutcome.Abandoned)]);
        Assert.Equal(1, lost.Outcomes[(ChangeKind.Failover, ChangeOutcome.Established)]);

        var dropped = new Log(First).Apply(new StartSwitchover(1, B, "x"), new DropSwitchover(1, "B is gone")).Stats.Counts;
        Assert.Equal([(ChangeKind.Switchover, ChangeOutcome.Dropped)], dropped.Outcomes.Keys);
        var cancelled = new Log(First).Apply(
            new StartSwitchover(1, B, "x"), new DropSwitchover(1, "no") { Cancelled = true }).Stats.Counts;
        Assert.Equal([(ChangeKind.Switchover, ChangeOutcome.Cancelled)], cancelled.Outcomes.Keys);
    }

    [Fact]
    public void Replayed_entries_are_not_counted_again_but_classify_later_ones()
    {
        var log = new Log(First) { IsNew = false };
        _ = log.Apply(new StartSwitchover(1, B, "x"), new CloseEpoch(1, "x", 2), new OpenEpoch(Epoch(2, B)));
        Assert.Empty(log.Stats.Counts.Outcomes);

        log.IsNew = true;
        Assert.Equal(
            [(ChangeKind.Switchover, ChangeOutcome.Established)], log.Apply(new EstablishEpoch(2, null)).Stats.Counts.Outcomes.Keys);
    }

    [Fact]
    public void Epochs_from_a_snapshot_are_counted_once_by_a_returning_node_and_not_by_a_new_one()
    {
        var before = First;
        var after = First.Apply(new CloseEpoch(1, "died", 2)).Apply(new OpenEpoch(Epoch(2, B))).Apply(new EstablishEpoch(2, null))
            .Apply(new NotePhases(2, Crash));
        var stats = new LeaderChangeCounters();
        stats.Restored(before, after);
        stats.Restored(after, after);
        Assert.Equal(1, stats.Counts.Outcomes[(ChangeKind.Failover, ChangeOutcome.Established)]);
        Assert.Equal(1, stats.Counts.Whole[ChangeCause.Crash].Count);

        var newcomer = new LeaderChangeCounters();
        newcomer.Restored(ClusterState.Empty, after);
        Assert.Empty(newcomer.Counts.Outcomes);
    }

    [Fact]
    public void A_time_is_in_the_lowest_bucket_that_holds_it_and_bounds_never_change()
    {
        Assert.Equal([5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000], TimeHistogram.Bounds.ToArray());
        var times = TimeHistogram.Empty.With(-3).With(5).With(6).With(60_000).With(60_001);
        Assert.Equal([2, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1], times.Counts.ToArray());
        Assert.Equal((5, 120_012), (times.Count, times.SumMilliseconds));
    }

    private static ClusterState First => Founded.Apply(new OpenEpoch(Epoch(1, A))).Apply(new EstablishEpoch(1, null));

    /// <summary>Passes applied commands to the counters, as a node does. Only commands that change the state are allowed.</summary>
    private sealed class Log(ClusterState state)
    {
        private ClusterState _state = state;

        public LeaderChangeCounters Stats { get; } = new();

        public bool IsNew { get; set; } = true;

        public Log Apply(params ClusterCommand[] commands)
        {
            foreach (var command in commands)
            {
                var before = _state;
                _state = before.Apply(command);
                Assert.NotSame(before, _state);
                Stats.Applied(before, command, IsNew);
            }

            return this;
        }
    }
}
