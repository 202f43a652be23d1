using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Runs one seed: injects faults, heals them, then checks that the cluster converges.</summary>
internal static class RandomRun
{
    private static readonly TimeSpan Healing = TimeSpan.FromSeconds(60);

    public static World Run(int seed, Mutation? mutation = null, Weights? weights = null, bool verbose = false)
    {
        var world = new World(seed, weights, mutation, verbose);
        RunFaults(world, () => { });
        Settle(world);
        return world;
    }

    /// <summary>Starts all nodes, runs four seconds undisturbed, then injects faults according to the world's weights.</summary>
    /// <param name="onFaultsBegin">Called when the faults begin.</param>
    public static void RunFaults(World world, Action onFaultsBegin)
    {
        foreach (var node in world.Nodes.ToList())
        {
            world.After(world.Random.Next(1, 300_000), node.StartAgent);
        }

        foreach (var writer in world.Writers)
        {
            writer.Start();
        }

        world.Archive.Start();
        _ = world.Run(Instant.Zero + TimeSpan.FromSeconds(4));
        new FaultPlan(world).Start();
        new SimManager(world).Start();
        new RoutinePlan(world).Start();
        onFaultsBegin();
        _ = world.Run(Instant.Zero + TimeSpan.FromSeconds(4) + world.Weights.Duration);
    }

    /// <summary>Heals, lets clients write a while longer, and demands that all nodes end equal with nothing lost.</summary>
    public static void Settle(World world)
    {
        if (world.Region is { } region)
        {
            StandbyRun.Settle(region.Bucket, Healing);
            return;
        }

        world.Heal();
        if (world.Link is { } link)
        {
            LinkRun.Settle(world, link, Healing);
        }

        End(world, Healing, world.Checkers.WhyNotConverged);
    }

    /// <summary>After healing, lets clients write a while longer, then requires convergence within the given time.</summary>
    public static void End(World world, TimeSpan within, Func<string?> whyNot)
    {
        _ = world.Run(world.Now + TimeSpan.FromSeconds(3));
        foreach (var writer in world.Writers)
        {
            writer.Stopped = true;
        }

        if (!world.Run(world.Now + within, () => whyNot() is null) && world.Checkers.Violation is null)
        {
            var waits = world.Nodes.FirstOrDefault(n => n.Core?.IsController == true) is { Core: { } core } controller
                ? string.Join("; ", core.View(controller.LocalNow).Reasons.Select(r => r.Text))
                : "no controller";
            world.Checkers.Fail("Converges", $"{within.TotalSeconds:0} s after all faults ended: {whyNot()} ({waits})");
        }

        if (world.Checkers.Violation is null)
        {
            world.Checkers.CheckFinalData();
        }

        foreach (var node in world.Nodes)
        {
            world.Course.Add(node.Mysqld.Holds.ToString());
        }
    }
}
