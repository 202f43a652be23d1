using MySqlHa.Gossip;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Decisions.Gossip;

/// <summary>
/// Seeded runs in virtual time. To repeat a seed: <c>GOSSIP_SEED=17 dotnet test tests/Decisions --filter NAME_OF_THE_TEST</c>.
/// </summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class GossipSimulationTests(ITestOutputHelper log)
{
    private static readonly SwimOptions Lan = GossipRuns.Lan;

    [Fact]
    public void Packet_loss_alone_confirms_no_member_dead() =>
        GossipRuns.Seeds(nameof(Packet_loss_alone_confirms_no_member_dead), 100, seed => GossipRuns.OnlyLoss(seed));

    [Fact]
    public void A_crashed_member_is_confirmed_dead_by_all_and_can_rejoin() =>
        GossipRuns.Seeds(nameof(A_crashed_member_is_confirmed_dead_by_all_and_can_rejoin), 150, seed =>
            GossipRuns.CrashAndRestart(seed));

    [Fact]
    public void After_chaos_the_ring_converges_for_good() =>
        GossipRuns.Seeds(nameof(After_chaos_the_ring_converges_for_good), 200, seed => GossipRuns.Chaos(seed));

    [Fact]
    public void The_halves_of_a_total_partition_join_again_by_themselves() =>
        GossipRuns.Seeds(nameof(The_halves_of_a_total_partition_join_again_by_themselves), 50, seed =>
            GossipRuns.TotalPartition(seed));

    [Fact]
    public void A_pausing_member_confirms_no_other_member_dead() =>
        GossipRuns.Seeds(nameof(A_pausing_member_confirms_no_other_member_dead), 100, seed => GossipRuns.SlowMember(seed));

    [Fact]
    public void Only_the_deaf_member_is_confirmed_dead() =>
        GossipRuns.Seeds(nameof(Only_the_deaf_member_is_confirmed_dead), 50, seed => GossipRuns.DeafMember(seed));

    [Fact]
    public void Indirect_probes_bypass_a_cut_path() =>
        GossipRuns.Seeds(nameof(Indirect_probes_bypass_a_cut_path), 50, seed => GossipRuns.OnePathCut(seed));

    [Fact]
    public void A_death_in_a_ring_of_three_is_confirmed_after_three_leases_on_average_and_four_at_most()
    {
        var times = new List<double>();
        GossipRuns.Seeds(nameof(A_death_in_a_ring_of_three_is_confirmed_after_three_leases_on_average_and_four_at_most), 200, seed =>
        {
            var world = new GossipWorld(seed, 3, Lan, Weather.Fair);
            world.StartAll();
            world.Run(TimeSpan.FromSeconds(5 + world.Random.NextDouble()));
            world.Crash(world.Nodes[seed % 3]);
            var died = world.Now;
            var known = world.RunUntil(() => world.Checks.ConfirmedByAll(world.Nodes[seed % 3]) is null, TimeSpan.FromSeconds(4.2));
            times.Add((world.Now - died).TotalSeconds);
            return known ? world.Checks.Breaches : ["completeness: not confirmed after 4.2 s"];
        });
        log.WriteLine($"confirmed by both survivors after {times.Min():0.00} to {times.Max():0.00} s, {times.Average():0.00} on average");
        Assert.InRange(times.Average(), 2.5, 3.3);
    }

    [Theory]
    [InlineData(50)]
    [InlineData(300)]
    public void A_large_ring_forms_and_detects_a_dead_member(int nodes)
    {
        var world = new GossipWorld(nodes, nodes, Lan, Weather.Fair with { Loss = 0.02 });
        world.StartAll();
        Assert.True(world.RunUntil(() => world.Checks.AllSeeAll() is null, TimeSpan.FromSeconds(30)), world.Checks.AllSeeAll());
        log.WriteLine($"joined after {world.Now.Micros / 1e6:0.0} s");
        var before = world.Datagrams;
        world.Run(TimeSpan.FromSeconds(2));
        log.WriteLine($"{(world.Datagrams - before) / 2.0 / nodes:0.0} datagrams per second and member");
        var dead = world.Nodes[nodes / 2];
        var died = world.Now;
        world.Crash(dead);
        Assert.True(
            world.RunUntil(() => world.Checks.ConfirmedByAll(dead) is null, TimeSpan.FromSeconds(30)), world.Checks.ConfirmedByAll(dead));
        log.WriteLine($"death known by all after {(world.Now - died).TotalSeconds:0.0} s");
        Assert.Empty(world.Checks.Breaches);
    }
}
