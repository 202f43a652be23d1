using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Promotions.</summary>
internal static partial class SimEffects
{
    private static void Promote(World world, SimNode node, PromoteServer promote, long agent, Action<EffectResult> tell)
    {
        if (promote.After is { } last && !node.Mysqld.Executed.Contains(last) && !world.Mutation.Effects.TakesOverUnapplied)
        {
            tell(Failed("the old leader's last transactions are not applied"));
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

        if (node.Mysqld.Large.RollsBack && world.Mutation.Effects.WaitsForRollback)
        {
            void GoOn(bool isOver)
            {
                if (isOver)
                {
                    Promote(world, node, promote, agent, tell);
                }
                else
                {
                    tell(Failed("the server did not answer in time"));
                }
            }

            WaitFor(() => !node.Mysqld.Large.RollsBack, node.Timing.Lease * 3, world, node, GoOn);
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
                tell(promote.Returns(new PromoteResult(began)));
            }
            else
            {
                tell(Failed("another agent holds the effects lock"));
            }
        }));
    }

    private static void WaitUntilApplied(World world, SimNode node, AwaitApplied wait, Action<EffectResult> tell) => WaitFor(
        () => node.Mysqld.Executed.Contains(wait.Set), node.Timing.Heartbeat, world, node,
        isApplied => tell(wait.Returns(isApplied ? wait.Set : null)));

    private static EffectResult RemoveSource(SimNode node)
    {
        if (node.Mysqld.Large.RollsBack)
        {
            return new EffectResult { Failure = new Reason(ReasonCodes.RollingBack, "mysqld rolls back half a transaction") };
        }

        return node.Mysqld.ForgetSource() ? Good(node) : Failed("received is not applied");
    }

    /// <param name="then">Learns whether the condition came true in time. It is not called if mysqld ends.</param>
    private static void WaitFor(Func<bool> condition, TimeSpan most, World world, SimNode node, Action<bool> then)
    {
        var life = node.Mysqld.Life;
        var deadline = world.Now + most;
        Check();

        void Check()
        {
            if (life != node.Mysqld.Life || !node.Mysqld.Running)
            {
                return;
            }

            if (condition() || world.Now >= deadline)
            {
                then(condition());
                return;
            }

            world.After(world.Random.Next(200, 2_000), () => node.WhenAwake(SimProcess.Mysqld, Check));
        }
    }
}
