using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>R24 under random faults, with XA, DDL and many power losses, while the nodes switch one flush on and off.</summary>
public sealed class OneFlushSeedTests(ITestOutputHelper output)
{
    [Fact]
    public void Started_servers_have_the_rows_of_their_logs() => Play(1, 16);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Started_servers_have_the_rows_of_their_logs_for_more_seeds() => Play(17, Scale.Of(nightly: 300, soak: 2000));

    private static World Run(int seed, bool verbose)
    {
        var weights = Weights.Draw(seed) with { FaultEvery = 1.5, HostCrash = 6, PowerOff = 1.5, MysqldKill = 3, Xa = 1.5, Errants = 1.5 };
        var world = new World(seed, weights, verbose: verbose);
        RandomRun.RunFaults(Configured(world), () =>
        {
            foreach (var node in world.Nodes)
            {
                node.Mysqld.Flushes!.PowerFails = _ => world.Random.Next(6) == 0;
            }
        });
        RandomRun.Settle(world);
        return world;
    }

    private static World Configured(World world)
    {
        foreach (var node in world.Nodes)
        {
            SimFlushSwitch.Configure(world, node).IsWanted = () => world.Random.Next(6) > 0;
        }

        return world;
    }

    private void Play(int first, int last)
    {
        var tally = new Tally();
        for (var seed = first; seed <= last; seed++)
        {
            var world = Run(seed, verbose: false);
            tally.Add(world.Tally);
            if (world.Checkers.Violation is { } violation)
            {
                output.WriteLine(Run(seed, verbose: true).Transcript);
                Assert.Fail($"seed {seed}: {violation}");
            }
        }

        string[] expected =
            ["transactions replayed", "caches synced after a kill", .. Enum.GetValues<RecoveryMoment>().Select(m => $"power lost {m}")];
        Assert.All(expected, what => Assert.True(tally[what] > 0, $"no run has counted '{what}'"));
    }
}
