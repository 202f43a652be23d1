using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>
/// Each seed draws a statement that one plain server survives, with its size and its moment. No sound server may be killed, and writes have
/// to return. <c>SIM_SEED=123 ./test A_harmful_statement_can_be_replayed</c> shows one seed.
/// </summary>
public sealed class HarmfulStatementTests(ITestOutputHelper output)
{
    private const long MiB = DiskSpace.MiB;

    private static readonly Action<Script>[] Stories = [LeaderIsLostInLargeCommit, SwitchoverMeetsSlowCommit, FillDisk, CrashOnFullDisk];

    private static readonly Dictionary<string, Mutation> Mutants = new()
    {
        ["a promotion waits for a rollback"] = new() { Effects = new EffectFaults { WaitsForRollback = true } },
        ["a promotion begins before the final set is applied"] = new() { Mysqld = new MysqldRules { ApplyFinalSetFirst = false } },
        ["a full disk costs the server first"] = new() { Core = new NodeRules { EndFillingClients = false } },
        ["a full node has no reserve"] = new() { Effects = new EffectFaults { HasNoReserve = true } },
    };

    public static TheoryData<string, string> Cases => new()
    {
        { "a promotion waits for a rollback", "WritesReturn" },
        { "a promotion begins before the final set is applied", "TheHealthyLive" },
        { "a full disk costs the server first", "TheHealthyLive" },
        { "a full node has no reserve", "RoomReturns" },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void A_mutant_is_caught_by_its_checker(string mutant, string checker) =>
        MutantHunt.Catch(mutant, checker, seed => Run(seed, Mutants[mutant]), output);

    [Fact]
    public void Sound_servers_live_and_writes_return() => Play(1, 16);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Sound_servers_live_and_writes_return_for_more_seeds() => Play(17, Scale.Of(nightly: 600, soak: 4000));

    [Fact]
    public void A_harmful_statement_can_be_replayed()
    {
        var world = Run(Scale.Number("SIM_SEED") ?? 1, mutation: null, verbose: true);
        output.WriteLine(world.Transcript);
        Assert.Null(world.Checkers.Violation);
    }

    private static World Run(int seed, Mutation? mutation, bool verbose = false)
    {
        var s = new Script(seed % 5 == 0 ? 5 : 3, seed, mutation, verbose);
        try
        {
            s.Found();
            Stories[seed % Stories.Length](s);
            s.Settle();
        }
        catch (ScriptOver)
        {
            // The world has the violation.
        }

        return s.World;
    }

    private static void Play(int first, int last) => Repository.None(
        from seed in Enumerable.Range(first, last - first + 1)
        let violation = Run(seed, mutation: null).Checkers.Violation
        where violation is not null
        select $"seed {seed}: {violation}");

    private static double Between(Script s, double least, double most) => least + (s.World.Random.NextDouble() * (most - least));

    private static void DemandWrites(Script s, double seconds) =>
        s.Demand("WritesReturn", s.Writes(seconds), $"nobody can write for {seconds:0} s");

    /// <summary>The next leader has to apply the transaction only if it has arrived. No write waits for a rollback.</summary>
    private static void LeaderIsLostInLargeCommit(Script s)
    {
        var sending = Between(s, 1, 8);
        var applying = sending * Between(s, 1, 2);
        _ = s.Write(s[0], new TransactionSize(TimeSpan.FromSeconds(sending), TimeSpan.FromSeconds(applying)));
        s.For(sending * Between(s, 0.1, 1.5));
        var hasArrived = s.AllBut(0).Any(n => n.Mysqld.Holds.Contains(s[0].Mysqld.Binlog.First(t => t.Size is not null).Gtid));
        Action[] losses = [s[0].LosePower, () => s[0].KillMysqld("killed")];
        s.Step("the leader is lost", losses[s.World.Random.Next(losses.Length)]);
        DemandWrites(s, 3 + (hasArrived ? applying : 0));
    }

    /// <summary>The commit may be the old leader's last one.</summary>
    private static void SwitchoverMeetsSlowCommit(Script s)
    {
        s.AskSwitchover(to: s[1]);
        s.Until("the followers are in place", () => s.World.Nodes.Any(n => n.Core!.IsController && Script.Announces(n)));
        s.For(Between(s, 0, 0.06));
        if (Script.Writable(s[0]))
        {
            _ = s.Write(s[0], new TransactionSize(TimeSpan.Zero, TimeSpan.FromSeconds(Between(s, 1, 12))));
        }

        s.For(0.5);
        DemandWrites(s, 5);
    }

    private static void FillDisk(Script s)
    {
        var filler = (Filler)s.World.Random.Next(Enum.GetValues<Filler>().Length);
        var onlyReads = filler is Filler.Sort or Filler.TemporaryTable;
        var node = s[onlyReads ? s.World.Random.Next(2) : 0];
        var rate = (long)(Between(s, 5, 400) * MiB);
        var seconds = Between(s, 0.5, 6);
        var space = new SimSpace(s.World, node, (100 * MiB) + (long)(rate * seconds));
        s.For(Between(s, 0, 1));
        s.Step($"{filler} fills the disk of n{node.Number} with {rate / MiB} MiB/s", () => space.Fill(filler, rate));
        s.Demand("RoomReturns", s.Within("the room returns", () => space.HasRoomBack, 60), "the disk stays full");
        s.For(2);
        s.Demand("Undisturbed", s.Leads(s[0], 1), "the leader has changed");
        s.Demand("Undisturbed", !space.SessionEnded || filler is not (Filler.Alter or Filler.Sort), "ending the statement was enough");
        DemandWrites(s, 1);
    }

    /// <summary>Other files take the last room when the server crashes in an ALTER.</summary>
    private static void CrashOnFullDisk(Script s)
    {
        var space = new SimSpace(s.World, s[0], 1000 * MiB);
        space.Fill(Filler.Alter, 100 * MiB);
        s.For(Between(s, 2, 6));
        s.Step("n0 crashes", () => s[0].KillMysqld("killed"));
        space.Others += space.Free - (long)(Between(s, 0, 30) * MiB);
        DemandWrites(s, 3);
        s.Demand("RoomReturns", s.Within("n0 starts", () => space.HasRoomBack, 30), "a node with a full disk stays down");
    }
}
