using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Runs one seed's faults in two or three clusters, with outages of bucket and regions, and with random promotions.</summary>
internal static class StandbyRun
{
    public static readonly IReadOnlyDictionary<string, Action<World, SimNode>> Kills = new Dictionary<string, Action<World, SimNode>>
    {
        ["agent"] = FaultPlan.CrashAgent,
        ["mysqld"] = FaultPlan.KillMysqld,
        ["node"] = FaultPlan.CrashHost,
    };

    public static World Run(int seed, bool verbose = false)
    {
        var world = new World(seed, WeightsOf(seed), null, verbose);
        var bucket = SimBucket.Start(world);
        world.Region!.StartAgents();
        _ = world.Run(world.Now + TimeSpan.FromSeconds(60), () => world.Region.Writable is not null);
        for (var standbys = world.Random.Next(3) == 0 ? 2 : 1; standbys > 0; standbys--)
        {
            _ = bucket.AddStandby(WeightsOf(world.Random.Next()));
        }

        _ = world.Run(world.Now + TimeSpan.FromSeconds(60), () => world.Region.Record is not null);
        var forces = world.Random.Next(4) == 0;
        foreach (var region in bucket.Regions)
        {
            region.Access.LateWrites = world.Random.Next(3) == 0 ? 0.1 : 0;
            new FaultPlan(region.World).Start();
            Disturb(region, forces);
        }

        _ = world.Run(world.Now + TimeSpan.FromSeconds(60));
        RandomRun.Settle(world);
        return world;
    }

    /// <summary>After healing, one cluster takes writes and the others get its rows. The operator only lets fenced ones rejoin.</summary>
    public static void Settle(SimBucket bucket, TimeSpan within)
    {
        var world = bucket.First;
        foreach (var region in bucket.Regions)
        {
            region.World.Nodes.ToList().ForEach(node => (node.Mysqld.CannotStart, node.Mysqld.LogUnreadable) = (false, false));
            region.Backups.IsUnreadable = false;
            region.Access.Heal();
            region.World.Heal();
        }

        Await(bucket, within, () => WhyNotAtRest(bucket));
        bucket.ClientsWrite = false;
        Await(bucket, within, () => WhyNotConverged(bucket) ?? bucket.Checkers.WhyNotEqual());
        if (WhyNotConverged(bucket) is { } why)
        {
            world.Checkers.Fail("Converges", $"after all faults ended: {why}");
        }
        else if (bucket.Checkers.WhyNotEqual() is { } difference)
        {
            world.Checkers.Fail("StandbyIsEqual", difference);
        }

        bucket.Regions.Skip(1).ToList().ForEach(region => world.Tally.Add(region.World.Tally));
    }

    /// <summary>Null: one cluster takes writes, and all others follow it.</summary>
    public static string? WhyNotAtRest(SimBucket bucket)
    {
        var turn = bucket.Newest;
        var restless = bucket.Regions.Find(region => region.Record?.Turn.Generation != turn.Generation
            || (region.HasTurn ? region.Writable is null : !region.Follows));
        return restless is not null ? $"{restless.Name} is {restless.Record?.Phase}, and turn {turn.Number} names {turn.Primary}"
            : turn.Stage != PrimaryTermStage.Open ? $"the turn is {turn.Stage}"
            : null;
    }

    private static string? WhyNotConverged(SimBucket bucket) => bucket.Regions
        .Select(region => region.World.Checkers.WhyNotConverged() is { } why ? $"{region.Name}: {why}" : null)
        .FirstOrDefault(why => why is not null) ?? WhyNotAtRest(bucket);

    private static void Await(SimBucket bucket, TimeSpan within, Func<string?> whyNot)
    {
        var world = bucket.First;
        var end = world.Now + within;
        do
        {
            _ = world.Run(world.Now + TimeSpan.FromSeconds(1));
            bucket.Regions.FindAll(r => r.Record?.Phase == StandbyPhase.Fenced).ForEach(r => r.Ask(StandbyAction.Rejoin));
        }
        while (world.Now < end && world.Checkers.Violation is null && whyNot() is not null);
    }

    /// <summary>Calmer than other runs, because a promotion needs a leader on both sides.</summary>
    private static Weights WeightsOf(int seed)
    {
        var drawn = Weights.Draw(seed);
        return drawn with { Nodes = seed % 4 == 0 ? 1 : 3, Writers = 0, Adopts = false, PacketLoss = 0, FaultEvery = drawn.FaultEvery * 6 };
    }

    private static void Disturb(SimRegion region, bool forces) => region.World.After(region.World.Random.Next(100_000, 4_000_000), () =>
    {
        var (world, random) = (region.World, region.World.Random);
        if (world.Healed)
        {
            return;
        }

        switch (random.Next(40))
        {
            case 0 or 1:
                world.Fault(null, "outages of the bucket", "cut off from the bucket");
                region.Access.IsCut = true;
                world.After(random.Next(15_000_000), () => region.Access.IsCut = false);
                break;
            case 2 when region.HasTurn:
                region.LosePower();
                world.After(random.Next(4_000_000, 20_000_000), region.StartAgents);
                break;
            case 3:
                region.Backups.Expire();
                break;
            case 4:
                _ = region.Ask(StandbyAction.Recopy);
                break;
            case < 20 when region.Record?.Phase == StandbyPhase.Fenced:
                _ = region.Ask(StandbyAction.Rejoin);
                break;
            case < 25:
                _ = region.Ask(StandbyAction.Promote, acceptsLoss: random.Next(2) == 0, force: forces && random.Next(4) == 0);
                break;
        }

        Disturb(region, forces);
    });
}
