using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

internal enum LinkVictim
{
    Agent,
    Mysqld,
    Controller,
    Source,
}

/// <summary>Runs one seed's faults with a link, with random requests about it, and with kills in the middle of its steps.</summary>
internal static class LinkRun
{
    private static readonly LinkAction[] Actions =
        [LinkAction.Start, LinkAction.Switch, LinkAction.Back, LinkAction.Recopy, LinkAction.End];

    public static World Run(int seed, bool verbose = false)
    {
        // Without XA: prepared transactions prevent a change of direction. Longer and calmer, because most steps need a leader.
        var drawn = Weights.Draw(seed);
        var world = new World(seed, drawn with { Xa = 0, Duration = drawn.Duration * 2, FaultEvery = drawn.FaultEvery * 2 }, null, verbose);
        var link = SimLink.Start(world, hasGtids: world.Random.Next(2) == 0);
        Operate(world, link);
        RandomRun.RunFaults(world, () => link.AtPoint = (node, _) => Disturb(world, node));
        RandomRun.Settle(world);
        return world;
    }

    public static void Kill(World world, SimNode leader, LinkVictim victim)
    {
        if (victim == LinkVictim.Source)
        {
            world.Link!.Source.Crash();
        }
        else if (victim == LinkVictim.Mysqld)
        {
            FaultPlan.KillMysqld(world, leader);
        }
        else if ((victim == LinkVictim.Agent ? leader : world.Nodes.FirstOrDefault(n => n.Core?.IsController == true)) is { } node)
        {
            FaultPlan.CrashAgent(world, node);
        }
    }

    /// <summary>After healing, the link has to come to rest by itself. Then a switch has to work, so that the usual checks apply.</summary>
    public static void Settle(World world, SimLink link, TimeSpan within)
    {
        var end = world.Now + within;
        _ = world.Run(world.Now + TimeSpan.FromSeconds(3));
        while (world.Run(end, () => link.Checkers.WhyNotAtRest() is null))
        {
            var follows = link.Checkers.Record?.KeepsClusterReadOnly() == true;
            if (follows)
            {
                Ask(world, LinkAction.Switch, force: false);
            }

            _ = world.Run(world.Now + TimeSpan.FromSeconds(2)); // a request may still wait at the leader
            if (!follows && link.Checkers.Record?.KeepsClusterReadOnly() != true)
            {
                return;
            }
        }

        world.Checkers.Fail("Converges", $"after all faults ended: {link.Checkers.WhyNotAtRest() ?? "no switch succeeds"}");
    }

    private static void Disturb(World world, SimNode leader)
    {
        switch (world.Healed ? -1 : world.Random.Next(100))
        {
            case 0 or 1:
                Kill(world, leader, (LinkVictim)world.Random.Next(4));
                break;
            case 2:
                world.Link!.Source.NextDelay = TimeSpan.FromSeconds(3 * world.Random.NextDouble());
                break;
        }
    }

    private static void Operate(World world, SimLink link) => world.After(world.Random.Next(20_000, 1_500_000), () =>
    {
        if (world.Healed)
        {
            return;
        }

        var action = world.Random.Next(10) == 0 ? Actions[world.Random.Next(Actions.Length)] : link.Checkers.Record?.Phase switch
        {
            null or LinkPhase.Ended => LinkAction.Start,
            LinkPhase.Leading => LinkAction.Back,
            _ => LinkAction.Switch,
        };
        Ask(world, action, force: world.Random.Next(action == LinkAction.End ? 3 : 20) == 0);
        Operate(world, link);
    });

    private static void Ask(World world, LinkAction action, bool force)
    {
        var (at, request) = (world.Nodes[world.Random.Next(world.Nodes.Count)], new LinkRequest(0, action, Force: force));
        world.Log(at, $"operator asks {request}");
        at.StepWhenAwake(new OperatorCalled(100_000_000 + world.NextContent(), request, World.Operator));
    }
}
