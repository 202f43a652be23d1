using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>R24 on one engine without a cluster: a few group commits and rotations, a power loss, and replays that are cut too.</summary>
public sealed class OneFlushEngineTests(ITestOutputHelper output)
{
    private const int Seeds = 1500;
    private const string Source = "00000000-0000-0000-0000-000000000001";

    private static readonly Dictionary<string, Mutation> Mutants = new()
    {
        ["only the last binary log is replayed"] = new() { Effects = new EffectFaults { ReplaysOnlyLastFile = true } },
        ["a lost XA PREPARE is not repeated"] = new() { Effects = new EffectFaults { SkipsLostXaPrepares = true } },
        ["earlier logs are not searched for XA statements"] = new() { Effects = new EffectFaults { IgnoresEarlierXa = true } },
        ["an XA transaction is ended again without its GTID"] = new() { Effects = new EffectFaults { EndsXaWithoutGtid = true } },
        ["an overtaken XA end hides its lost XA PREPARE"] = new() { Effects = new EffectFaults { SkipsPrepareOfOvertakenXa = true } },
    };

    public static TheoryData<string, string> Cases => new()
    {
        { "only the last binary log is replayed", "RowsMatchLog" },
        { "a lost XA PREPARE is not repeated", "RowsMatchLog" },
        { "earlier logs are not searched for XA statements", "RowsMatchLog" },
        { "an XA transaction is ended again without its GTID", "RowsMatchLog" },
        { "an overtaken XA end hides its lost XA PREPARE", "RowsMatchLog" },
    };

    [Fact]
    public void A_replay_restores_group_commits_and_XA_transactions_across_rotations()
    {
        var tally = new Tally();
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var world = Run(seed, Mutation.None);
            tally.Add(world.Tally);
            if (world.Checkers.Violation is { } violation)
            {
                Assert.Fail($"seed {seed}: {violation}");
            }
        }

        string[] expected =
            ["overtaken XA ends repeated", "XA PREPAREs with a stored GTID repeated", "XA PREPAREs without a stored GTID repeated"];
        Assert.All(expected, what => Assert.True(tally[what] > 0, $"no run has counted '{what}'"));
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void A_wrong_replay_is_caught_by_its_checker(string mutant, string checker) =>
        MutantHunt.Catch(mutant, checker, seed => Run(seed, Mutants[mutant]), output);

    private static World Run(int seed, Mutation mutation)
    {
        var world = new World(seed, Weights.Quiet(3), mutation);
        var flushes = new SimFlushSwitch(world, world.Nodes[0]);
        var engine = flushes.Engine;
        engine.SkipsSync = true;
        var prepared = new Queue<string>();
        for (var groups = world.Random.Next(2, 8); groups > 0; groups--)
        {
            if (world.Random.Next(3) == 0)
            {
                engine.Sync();
            }

            CommitGroup(world, engine, prepared);
        }

        if (seed % 2 == 0)
        {
            OvertakeXaCommit(world, engine);
        }

        for (var cuts = world.Random.Next(1, 4); cuts > 0; cuts--)
        {
            engine.LosePower();
            flushes.Replay();
        }

        engine.CommitPrepared();
        engine.Open();
        return world;
    }

    private static void CommitGroup(World world, SimEngine engine, Queue<string> prepared)
    {
        var group = Enumerable.Range(0, world.Random.Next(1, 4)).Select(_ => Draw(world, prepared)).ToList();
        group.ForEach(engine.Prepare);
        if (world.Random.Next(2) == 0)
        {
            // A rotation does not wait for XA COMMIT and XA ROLLBACK.
            if (group.FindLast(transaction => transaction.Xa?.Commit is null) is { } awaited)
            {
                engine.Commit(awaited);
            }

            engine.Rotate();
        }

        engine.Commit(group[^1]);
        foreach (var transaction in group)
        {
            if (transaction.Xa is { Commit: null } step)
            {
                prepared.Enqueue(step.Branch);
            }
        }
    }

    /// <summary>The new head ends with an XA PREPARE, and lacks its XA COMMIT. Random groups rarely give this sequence.</summary>
    private static void OvertakeXaCommit(World world, SimEngine engine)
    {
        var prepare = new Transaction(Source, world.NextContent(), Content: 1, ServerId: 1, new XaStep("overtaken", Commit: null));
        var commit = new Transaction(Source, world.NextContent(), Content: 0, ServerId: 1, new XaStep("overtaken", Commit: true));
        engine.Prepare(prepare);
        engine.Commit(prepare);
        engine.Prepare(commit);
        engine.Rotate();
        engine.Commit(commit);
    }

    private static Transaction Draw(World world, Queue<string> prepared)
    {
        var number = world.NextContent();
        var rows = new Transaction(Source, number, Content: number, ServerId: 1);
        return world.Random.Next(6) switch
        {
            0 => rows with { Content = 0 },
            1 or 2 => rows with { Xa = new XaStep($"x{number}", Commit: null) },
            3 or 4 when prepared.Count > 0 => rows with { Content = 0, Xa = new XaStep(prepared.Dequeue(), world.Random.Next(2) == 0) },
            _ => rows,
        };
    }
}
