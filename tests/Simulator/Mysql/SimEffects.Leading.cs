using MySqlHa.Core;

namespace MySqlHa.Tests.Simulator;

/// <summary>Promotions.</summary>
internal static partial class SimEffects
{
    private static void Promote(World world, SimNode node, PromoteServer promote, long agent, Action<EffectResult> tell)
    {
        if (promote.After is { } last && !node.Mysqld.Executed.Contains(last) && !world.Mutation.Effects.TakesOverUnapplied)
        {
            PromoteWhen(() => node.Mysqld.Executed.Contains(last), world, node, promote, agent, tell);
            return;
        }

        if (!node.Mysqld.Executed.Contains(node.Mysqld.Received) && world.Mutation.Mysqld.ApplyBeforePromotion
            && !world.Mutation.Effects.TakesOverUnapplied)
        {
            node.Mysqld.StartApplier();
            tell(Failed("received is not applied"));
            return;
        }

        var began = node.Mysqld.Executed;
        if (promote.After is null)
        {
            _ = node.Mysqld.StopReceiver();
            node.Mysqld.Large.RollBackHalf();
        }

        if (node.Mysqld.Large.RollsBack)
        {
            PromoteWhen(() => !node.Mysqld.Large.RollsBack, world, node, promote, agent, tell);
            return;
        }

        node.Mysqld.BecomeSource(promote.AcksNeeded);
        node.Mysqld.SetAccess([], promote.Access.LockedOut);

        // The deadline is read right before the opening statement is sent; the statement itself may take its time.
        if (node.LocalNow >= node.LeaseUntil)
        {
            tell(Failed("the lease ran out"));
            return;
        }

        var life = node.Mysqld.Life;
        world.After(world.Random.Next(100, 5_000), () => node.WhenAwake(SimProcess.Mysqld, () =>
        {
            if (life != node.Mysqld.Life || !node.Mysqld.Running)
            {
                return;
            }

            if (promote.ClosesWith(began))
            {
                node.Mysqld.SetOffline(true);
            }

            if (node.Mysqld.OpenForWrites(agent, promote.ReadOnly))
            {
                world.Checkers.Promoted(node, promote.Epoch);
                tell(new EffectResult { Set = began });
            }
            else
            {
                tell(Failed("another agent holds the effects lock"));
            }
        }));
    }

    /// <summary>A promotion that waits fails after three leases.</summary>
    private static void PromoteWhen(
        Func<bool> isReady, World world, SimNode node, PromoteServer promote, long agent, Action<EffectResult> tell)
    {
        var life = node.Mysqld.Life;
        var deadline = world.Now + (node.Timing.Lease * 3);
        Wait();

        void Wait() => world.After(world.Random.Next(200, 2_000), () => node.WhenAwake(SimProcess.Mysqld, Check));

        void Check()
        {
            if (life != node.Mysqld.Life || !node.Mysqld.Running)
            {
                return;
            }

            if (world.Now >= deadline)
            {
                tell(Failed("the server did not answer in time"));
            }
            else if (isReady())
            {
                Promote(world, node, promote, agent, tell);
            }
            else
            {
                Wait();
            }
        }
    }
}
