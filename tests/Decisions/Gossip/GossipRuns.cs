using MySqlHa.Gossip;
using MySqlHa.Model;

namespace MySqlHa.Tests.Decisions.Gossip;

/// <summary>Scenarios shared by the simulation and mutant tests. Each builds a world from a seed and returns its violations.</summary>
internal static class GossipRuns
{
    public static readonly SwimOptions Lan = SwimOptions.From(Timing.Lan);

    private static readonly TimeSpan L = Timing.Lan.Lease;

    /// <summary>
    /// Runs seeds 1 to <paramref name="seeds"/>. GOSSIP_SEED selects one seed, and GOSSIP_TIMES multiplies the count. Throws at the first
    /// failure, with the command that reproduces it.
    /// </summary>
    public static void Seeds(string test, int seeds, Func<int, IReadOnlyList<string>> run)
    {
        var only = int.TryParse(Environment.GetEnvironmentVariable("GOSSIP_SEED"), out var seed) ? seed : 0;
        var times = int.TryParse(Environment.GetEnvironmentVariable("GOSSIP_TIMES"), out var more) ? more : 1;
        foreach (var next in only > 0 ? [only] : Enumerable.Range(1, seeds * times))
        {
            var breaches = run(next);
            if (breaches.Count > 0)
            {
                var replay = $"GOSSIP_SEED={next} dotnet test tests/Decisions --filter {test}";
                throw new Xunit.Sdk.XunitException($"seed {next}: {string.Join("; ", breaches.Take(5))}\nagain: {replay}");
            }
        }
    }

    /// <summary>One minute with 5% packet loss and no other fault. No member may be confirmed dead.</summary>
    public static IReadOnlyList<string> OnlyLoss(int seed, SwimFault fault = SwimFault.None)
    {
        var world = new GossipWorld(seed, 3 + (seed % 6), Lan, Weather.Fair with { Loss = 0.05 }, throughCodec: seed % 10 == 0, fault);
        world.Checks.NobodyDies = true;
        world.StartAll();
        AwaitJoin(world);
        world.Run(60 * L);
        return world.Checks.Breaches;
    }

    /// <summary>One of 3 to 12 members crashes on a bad network. All survivors confirm it, and it restarts with only its id.</summary>
    public static IReadOnlyList<string> CrashAndRestart(int seed, SwimFault fault = SwimFault.None)
    {
        var world = new GossipWorld(seed, 3 + (seed % 10), Lan, Weather.Rough, throughCodec: seed % 10 == 0, fault);
        world.StartAll();
        AwaitJoin(world);
        world.Run(world.Random.Next(1000) * L / 250);
        var dead = world.Nodes[world.Random.Next(world.Nodes.Length)];
        world.Crash(dead);
        Within(world, DeathBound(world, Lan), () => world.Checks.ConfirmedByAll(dead));
        world.Start(dead);
        Within(world, MergeBound, world.Checks.AllSeeAll);
        Within(world, MergeBound, world.Checks.FactsConverged);
        return world.Checks.Breaches;
    }

    /// <summary>
    /// Half a minute of pauses, splits, one-way cuts, crashes, restarts, address changes and new facts. After the faults stop, all members
    /// must converge and stay converged.
    /// </summary>
    public static IReadOnlyList<string> Chaos(int seed, SwimFault fault = SwimFault.None)
    {
        var world = new GossipWorld(
            seed, 3 + (seed % 5), Lan, Weather.Rough with { Loss = 0.02 * (seed % 10) }, throughCodec: seed % 10 == 0, fault);
        world.StartAll();
        var weights = Enumerable.Range(0, 7).Select(_ => world.Random.NextDouble()).ToArray();
        for (var round = 0; round < 12; round++)
        {
            world.Run(world.Random.NextDouble() * 5 * L);
            InjectFault(world, weights);
        }

        world.Heal();
        world.Weather = Weather.Fair;
        foreach (var node in world.Nodes.Where(n => n.Swim is null && world.Random.Next(3) > 0).ToList())
        {
            world.Start(node);
        }

        AwaitConvergence(world);
        return world.Checks.Breaches;
    }

    /// <summary>
    /// Partitions the ring until each side considers the other dead, even a lone member whose health score keeps worsening. The sides must
    /// then merge without an operator.
    /// </summary>
    public static IReadOnlyList<string> TotalPartition(int seed, SwimFault fault = SwimFault.None)
    {
        var world = new GossipWorld(seed, 4 + (seed % 7), Lan, Weather.Fair with { Loss = 0.05 }, fault: fault);
        world.StartAll();
        AwaitJoin(world);
        world.Split(Enumerable.Range(0, world.Nodes.Length).Where(_ => world.Random.Next(2) == 0).ToHashSet());
        world.Run(100 * L);
        world.Heal();
        world.Weather = Weather.Fair;

        // Each side reports the other's members as dead. All can refute that, so none may be confirmed.
        world.Checks.NobodyDies = true;
        AwaitConvergence(world);
        return world.Checks.Breaches;
    }

    /// <summary>Lifeguard's case: one member repeatedly pauses for up to 3 L. No other member may be confirmed dead.</summary>
    public static IReadOnlyList<string> SlowMember(int seed, SwimFault fault = SwimFault.None)
    {
        var world = new GossipWorld(seed, 3 + (seed % 5), Lan, new Weather(Loss: 0.01, MaxDelay: L * 0.08), fault: fault);
        var slow = world.Nodes[world.Random.Next(world.Nodes.Length)];
        world.Checks.MayDie = slow.Id;
        world.Checks.NobodyDies = true;
        world.StartAll();
        AwaitJoin(world);
        for (var pause = 0; pause < 10; pause++)
        {
            // The member may wake just long enough to suspect a peer whose answer it has not read, and then pauses again.
            var first = world.Random.NextDouble() * 3 * L;
            world.Pause(slow, first);
            world.Run(first + (world.Random.NextDouble() * L / 100));
            world.Pause(slow, world.Random.NextDouble() * 3 * L);
            world.Run((3 + world.Random.NextDouble()) * L);
        }

        Within(world, MergeBound, world.Checks.AllSeeAll);
        return world.Checks.Breaches;
    }

    /// <summary>One member can send but not receive, so it reports all others as dead. No member may accept those reports.</summary>
    public static IReadOnlyList<string> DeafMember(int seed, SwimFault fault = SwimFault.None)
    {
        var world = new GossipWorld(seed, 3 + (seed % 6), Lan, Weather.Fair with { Loss = 0.02 }, fault: fault);
        var deaf = world.Nodes[world.Random.Next(world.Nodes.Length)];
        (world.Checks.NobodyDies, world.Checks.MayDie, world.Checks.Deaf) = (true, deaf.Id, deaf.Id);
        world.StartAll();
        AwaitJoin(world);
        foreach (var other in world.Nodes.Where(n => n != deaf))
        {
            world.Cut(other, deaf);
        }

        world.Run(40 * L);
        if (world.Checks.ConfirmedByAllBut(deaf) is { } breach)
        {
            world.Checks.Breaches.Add(breach);
        }

        world.Heal();
        world.Weather = Weather.Fair;
        AwaitConvergence(world);
        return world.Checks.Breaches;
    }

    /// <summary>The path between two members is cut. Indirect probes through the others must prevent false suspicions.</summary>
    public static IReadOnlyList<string> OnePathCut(int seed, SwimFault fault = SwimFault.None)
    {
        var world = new GossipWorld(seed, 3 + (seed % 3), Lan, Weather.Fair, fault: fault);
        world.Checks.NobodyDies = true;
        world.StartAll();
        AwaitJoin(world);
        world.Run(2 * L);
        world.Cut(world.Nodes[0], world.Nodes[1]);
        if (seed % 2 == 0)
        {
            world.Cut(world.Nodes[1], world.Nodes[0]);
        }

        world.Run(40 * L);
        if (world.Checks.FalseSuspicions > 0)
        {
            world.Checks.Breaches.Add($"indirect probes: {world.Checks.FalseSuspicions} suspicions though a third member reaches both");
        }

        return world.Checks.Breaches;
    }

    /// <summary>
    /// The time limit for all members to detect a death on a bad network: twice the bound for a good one (2n − 1 periods until the probe,
    /// and one for it to fail). The longest suspicion timeout applies only if no other member confirms the suspicion, and in rings of more
    /// than three one always does.
    /// </summary>
    public static TimeSpan DeathBound(GossipWorld world, SwimOptions options)
    {
        var n = world.Nodes.Length;
        return (options.Period * ((2 * n) - 1 + 1 + 3)) + (options.SuspicionMin(n) * 2);
    }

    /// <summary>The time limit for merging after a heal: a few rejoin periods, an exchange, and the slowest prober's recovery.</summary>
    public static TimeSpan MergeBound => 15 * L;

    private static void InjectFault(GossipWorld world, double[] weights)
    {
        var node = world.Nodes[world.Random.Next(world.Nodes.Length)];
        var other = world.Nodes[world.Random.Next(world.Nodes.Length)];
        var choice = Pick(world.Random, weights);
        if (node.Swim is null)
        {
            node.Address = choice == 5 ? node.Address with { Host = $"10.1.0.{world.Random.Next(1, 200)}" } : node.Address;
            world.Start(node);
            return;
        }

        switch (choice)
        {
            case 0:
                world.Pause(node, world.Random.NextDouble() * 6 * L);
                break;
            case 1:
                world.Split(Enumerable.Range(0, world.Nodes.Length).Where(_ => world.Random.Next(2) == 0).ToHashSet());
                break;
            case 2:
                world.Cut(node, other);
                break;
            case 3:
                world.Heal();
                break;
            case 4 or 5:
                world.Crash(node);
                break;
            default:
                node.ClusterId = $"c{world.Random.Next(1000)}";
                world.Do(node, (swim, now) => swim.SetFacts(now, swim.Self.Facts with { ClusterId = node.ClusterId }));
                break;
        }
    }

    private static int Pick(Random random, double[] weights)
    {
        var at = random.NextDouble() * weights.Sum();
        for (var i = 0; i < weights.Length; i++)
        {
            at -= weights[i];
            if (at < 0)
            {
                return i;
            }
        }

        return weights.Length - 1;
    }

    private static void AwaitJoin(GossipWorld world) => Within(world, MergeBound, world.Checks.AllSeeAll);

    private static void AwaitConvergence(GossipWorld world)
    {
        var paused = world.Running.Select(n => n.PausedUntil).Max();
        world.Run(paused > world.Now ? paused - world.Now : TimeSpan.Zero);
        Within(world, MergeBound, world.Checks.AllSeeAll);
        Within(world, MergeBound, world.Checks.FactsConverged);
        foreach (var dead in world.Nodes.Where(n => n.Swim is null))
        {
            Within(world, DeathBound(world, Lan) * 2, () => world.Checks.ConfirmedByAll(dead));
        }

        // Let probes that began during the faults finish. Those of an unhealthy member take longest.
        world.Run(Lan.Period * (Lan.MaxHealthScore + 1));
        for (var after = 0; after < 40; after++)
        {
            world.Run(0.5 * L);
            if ((world.Checks.AllSeeAll() ?? world.Checks.FactsConverged()) is { } breach)
            {
                world.Checks.Breaches.Add($"for ever after: {breach}");
                return;
            }
        }
    }

    private static void Within(GossipWorld world, TimeSpan bound, Func<string?> breach)
    {
        var from = world.Now;
        if (!world.RunUntil(() => breach() is null, bound))
        {
            world.Checks.Breaches.Add($"{breach()} (after {bound.TotalSeconds:0.0} s)");
        }

        world.Longest = TimeSpan.FromTicks(Math.Max(world.Longest.Ticks, (world.Now - from).Ticks));
    }
}
