using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Effects that repair data or give it up.</summary>
internal static partial class SimEffects
{
    private static void Repair(World world, SimNode node, Effect effect, Action<EffectResult> tell)
    {
        var mysqld = node.Mysqld;
        if (effect is RepairTables repair)
        {
            var (life, leader) = (mysqld.Life, world.Node(repair.Leader.Id));
            mysqld.StopApplier();
            mysqld.IsBeingRepaired = true;
            world.After(world.Random.Next(100_000, 600_000), () =>
            {
                mysqld.IsBeingRepaired = false;
                var isDone = life == mysqld.Life && leader.Mysqld.Running && node.Core?.State.IsOpenFor(leader.Id, repair.Epoch) == true;
                if (isDone)
                {
                    mysqld.RepairFrom(leader.Mysqld);
                    mysqld.StartApplier();
                }

                tell(isDone ? Good(node) : repair.Returns(new RepairResult(IsIncomplete: true), Failed("the repair was interrupted")));
            });
            return;
        }

        var extra = effect is DiscardData discard ? mysqld.Logged.Minus(discard.Keep) : ((DropRelayLog)effect).Extra;
        world.Checkers.AllowLoss(node);
        world.Checkers.Archived(extra);
        (effect is DiscardData ? (Action)mysqld.DropData : mysqld.DropRelayLog)();
        var archived = extra.IsEmpty ? null : new ArchivedTail(node.Id, extra, $"archive/{world.NextContent()}", DateTimeOffset.UnixEpoch);
        tell(((IEffect<ArchivedTail>)effect).Returns(archived, Good(node)));
    }
}
