using MySqlHa.Model;
using MySqlHa.Tests.Simulation.Scenarios;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>R25 and R26: whatever fails, one cluster takes writes, and its standbys get its rows.</summary>
public sealed class StandbyTests(ITestOutputHelper output)
{
    [Fact]
    public void Seeds_1_and_2_keep_one_primary() => Play(1, 2, "planned promotions");

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Later_seeds_keep_one_primary() => Play(
        3, Scale.Of(nightly: 100, soak: 220),
        "planned promotions", "promotions with a loss", "lists of lost writes", "late writes to the bucket",
        "clusters from Closing to Primary", "clusters from Following to Copying", "clusters from Fenced to Copying");

    [Fact]
    public void A_promotion_survives_each_kill_while_the_turn_is_taken() => KillAt(["B Append: Open while Promoting"], nodes: 1);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait(Tier.Name, Tier.Nightly)]
    public void A_promotion_survives_each_kill_at_each_step(int nodes)
    {
        var points = new SortedSet<string>(StringComparer.Ordinal);
        Assert.Null(Move(nodes, bucket => bucket.AtPoint = (_, point) => points.Add(point)).Play(1).Checkers.Violation);
        Assert.All(Enum.GetValues<StandbyStep>(), step => Assert.Contains($"B {step}", points.Select(p => p.Split(':')[0])));

        // B goes through each step once: as the standby on the way there, and as the primary on the way back.
        KillAt(points.Where(point => point.StartsWith('B')), nodes);
    }

    /// <summary>Creates a standby, and moves the writes there and back.</summary>
    private static Scenario Move(int nodes, Action<SimBucket> prepare) => new("there and back", nodes, s =>
    {
        var first = s.World.Region!;
        prepare(first.Bucket);
        s.Promote(s.AddStandby(nodes));
        s.DemandFollowing();
        s.Promote(first);
        s.DemandFollowing();
        s.DemandCopies(first, 0);
    })
    { HasBucket = true };

    private static void Kill(SimRegion side, SimNode atPoint, Action<World, SimNode> kill) =>
        kill(side.World, side.World.Nodes.Contains(atPoint) ? atPoint : side.Leader!);

    private void KillAt(IEnumerable<string> points, int nodes) => output.Check(
        from point in points
        from side in Enumerable.Range(0, 2)
        from kill in StandbyRun.Kills
        let move = Move(nodes, bucket => bucket.Once(point, node => Kill(bucket.Regions[side], node, kill.Value)))
        select ($"{kill.Key} of cluster {side} at {point}", (Func<bool, World>)(verbose => move.Play(1, verbose: verbose))),
        "agents killed", "mysqlds killed", "hosts crashed");

    private void Play(int first, int last, params string[] reached) => output.Check(
        from seed in Enumerable.Range(first, last - first + 1)
        select ($"seed {seed}", (Func<bool, World>)(verbose => StandbyRun.Run(seed, verbose))),
        reached);
}
