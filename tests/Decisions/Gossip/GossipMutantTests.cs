using Xunit;

namespace MySqlHa.Tests.Decisions.Gossip;

/// <summary>Each injected bug must be detected by the check that is meant for it. This shows that the checks can fail.</summary>
public sealed class GossipMutantTests
{
    [Fact]
    public void Without_refutation_a_live_member_is_confirmed_dead() =>
        AssertDetected(SwimFault.NoRefutation, GossipRuns.OnlyLoss, "no false confirmation");

    [Fact]
    public void Without_indirect_probes_one_cut_path_causes_suspicions() =>
        AssertDetected(SwimFault.NoIndirectProbes, GossipRuns.OnePathCut, "indirect probes");

    [Fact]
    public void If_suspicion_never_expires_a_death_is_not_detected() =>
        AssertDetected(SwimFault.SuspicionNeverEnds, GossipRuns.CrashAndRestart, "completeness");

    [Fact]
    public void If_old_updates_overwrite_new_ones_incarnations_go_backwards() =>
        AssertDetected(SwimFault.OldOverwritesNew, GossipRuns.Chaos, "never backwards");

    [Fact]
    public void If_dead_members_are_never_probed_a_partition_never_heals() =>
        AssertDetected(SwimFault.NoRejoin, GossipRuns.TotalPartition, "accuracy");

    [Fact]
    public void Raising_another_members_incarnation_is_detected() =>
        AssertDetected(SwimFault.RaisesOthersIncarnation, GossipRuns.OnlyLoss, "incarnation owned");

    [Fact]
    public void Packing_updates_without_a_size_check_makes_a_datagram_too_long() =>
        AssertDetected(SwimFault.IgnoresSize, GossipRuns.CrashAndRestart, "datagram size");

    [Fact]
    public void If_sleep_counts_as_silence_a_slow_member_confirms_healthy_ones_dead() =>
        AssertDetected(SwimFault.CountsSleep, GossipRuns.SlowMember, "no false confirmation");

    [Fact]
    public void If_death_reports_are_trusted_at_once_a_healed_partition_confirms_healthy_members_dead() =>
        AssertDetected(SwimFault.BelievesHearsay, GossipRuns.TotalPartition, "no false confirmation");

    [Fact]
    public void When_old_facts_are_kept_tables_differ_from_what_members_say() =>
        AssertDetected(SwimFault.KeepsOldFacts, GossipRuns.Chaos, "facts");

    [Fact]
    public void A_restarted_member_stays_dead_unless_it_exceeds_its_previous_incarnation() =>
        AssertDetected(SwimFault.ForgetsFormerLife, GossipRuns.Chaos, "accuracy");

    private static void AssertDetected(SwimFault fault, Func<int, SwimFault, IReadOnlyList<string>> run, string checker) =>
        MutantSeeds.Approved.Catch($"Gossip: {fault}, {checker}", Enumerable.Range(1, 200), seed =>
            run(seed, fault).Take(20).Any(breach => breach.StartsWith(checker, StringComparison.Ordinal)));
}
