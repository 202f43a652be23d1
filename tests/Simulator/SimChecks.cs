using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>The agents' checks of their data: they report the model's faults a few times a second.</summary>
internal static class SimChecks
{
    public static void Start(World world)
    {
        var leader = world.Nodes.FirstOrDefault(Script.Writable);
        foreach (var node in world.Nodes.Where(n => n.AgentUp))
        {
            if (leader is not null && Script.Follows(node, leader) && !node.Mysqld.IsBeingRepaired
                && !node.Mysqld.LostRows.SetEquals(leader.Mysqld.LostRows))
            {
                node.StepWhenAwake(new DefectFound(DataDefect.OfTable(SimMysqld.Table, "a row differs")));
            }

            if (node.Mysqld is { Running: true, PageDamaged: true })
            {
                node.StepWhenAwake(new DefectFound(DataDefect.OfFile("shop/orders.ibd", "a page is damaged")));
            }

            if (node == leader && node.Mysqld.BinlogDamaged
                && node.Core!.View(node.LocalNow).Members.Any(m => m.Problems.Any(p => p.Code == "receiver-error")))
            {
                node.StepWhenAwake(new DefectFound(new DataDefect("a binary log is damaged")));
                node.Mysqld.RotateDamagedLog();
            }
        }

        world.After(200_000, () => Start(world));
    }
}
