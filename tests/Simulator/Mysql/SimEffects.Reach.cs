using MySqlHa.Core;

namespace MySqlHa.Tests.Simulator;

/// <summary>Measures which mysqlds a node can reach. The agent does this itself, without a local mysqld.</summary>
internal static partial class SimEffects
{
    private static void Measure(World world, SimNode node, MeasureReach measure, int takes, Action<EffectResult> tell)
    {
        var all = measure.Others.Select(o => world.Node(o.Id)).ToList();
        var deadline = all.TrueForAll(n => Answers(world, node, n)) ? 0 : (int)measure.Deadline.TotalMicroseconds;
        world.After(takes + deadline, () =>
            tell(measure.Returns([.. all.Where(n => Answers(world, node, n)).Select(n => n.Id)])));
    }

    private static bool Answers(World world, SimNode from, SimNode to) =>
        to.Mysqld.Running && !to.Frozen(SimProcess.Mysqld) && world.Network.DataFlows(from, to)
        && (world.Network.Loss(from, to) is not (> 0 and var loss) || world.Random.NextDouble() < Math.Pow(1 - loss, 3));
}
