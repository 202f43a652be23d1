using MySqlHa.Model;
using MySqlHa.Tests.Simulation.Scenarios;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>R21: whatever fails, one side of a link takes writes, and no acknowledged one is lost.</summary>
public sealed class LinkTests(ITestOutputHelper output)
{
    [Fact]
    public void Seeds_1_to_3_keep_one_side_writable() => Play(1, 3, "links from Switching to Leading");

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Later_seeds_keep_one_side_writable() => Play(
        4, Scale.Of(nightly: 100, soak: 300),
        "links from Starting to Ended", "links from Switching to Following", "links from Returning to Leading",
        "links from Returning to Following", "links from Following to Copying", "links from Leading to Ended", "rewinds");

    [Fact]
    public void A_switch_survives_each_kill_while_the_source_is_locked() => KillAt(["DrainSource: kill sessions"], nodes: 3);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait(Tier.Name, Tier.Nightly)]
    public void A_move_survives_each_kill_at_each_statement(int nodes)
    {
        var points = new SortedSet<string>(StringComparer.Ordinal);
        Assert.Null(Move(nodes, (_, link) => link.AtPoint = (_, point) => points.Add(point)).Play(1).Checkers.Violation);
        Assert.All(Enum.GetValues<LinkStep>().Except([LinkStep.Skip]),
            step => Assert.Contains($"{step}", points.Select(p => p.Split(':')[0])));
        output.WriteLine($"{points.Count} points");
        KillAt(points, nodes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Transactions_of_the_source_come_again_after_a_rewind(bool hasGtids) =>
        output.Check([("a rewind", verbose => Rewind(hasGtids).Play(1, verbose: verbose))]);

    private static Scenario Rewind(bool hasGtids) => new("a rewind", 3, s =>
    {
        s.World.Archive.Start();
        _ = s.FollowSource(hasGtids);
        s.AllBut(0).ToList().ForEach(n => s.CutData(s[0], n));
        s.For(0.3);
        s[0].KillMysqld("killed");
        s.World.Network.Heal();
        s.For(5);
        s.Demand("Rewound", s.World.Tally["rewinds"] == 1 && s[0].Core!.Local.Unchecked.Length == 0, "n0 is not rewound and checked");
        s.DemandNoClone();
    });

    /// <summary>Moves in, goes back, moves in again and ends the link, with writers on both sides.</summary>
    private static Scenario Move(int nodes, Action<World, SimLink> prepare) => new("a move", nodes, s =>
    {
        prepare(s.World, SimLink.Start(s.World, hasGtids: false));
        var writer = new SimWriter(s.World, 0);
        writer.Start();
        s.Reach(LinkAction.Start, LinkPhase.Following);
        s.Reach(LinkAction.Switch, LinkPhase.Leading);
        s.Reach(LinkAction.Back, LinkPhase.Following);
        s.Reach(LinkAction.Switch, LinkPhase.Leading);
        s.Reach(LinkAction.End, LinkPhase.Ended);
        writer.Stopped = true;
    });

    private void KillAt(IEnumerable<string> points, int nodes) => output.Check(
        from point in points
        from victim in Enum.GetValues<LinkVictim>()
        let move = Move(nodes, (world, link) => link.Once(point, leader => LinkRun.Kill(world, leader, victim)))
        select ($"{victim} at {point}", (Func<bool, World>)(verbose => move.Play(1, verbose: verbose))),
        "agents killed", "mysqlds killed", "sources killed");

    private void Play(int first, int last, params string[] reached) => output.Check(
        from seed in Enumerable.Range(first, last - first + 1)
        select ($"seed {seed}", (Func<bool, World>)(verbose => LinkRun.Run(seed, verbose))),
        reached);
}
