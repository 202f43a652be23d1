using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Checks that the groups of a ring are independent.</summary>
internal sealed partial class Checkers
{
    private readonly HashSet<object> _ofOneGroup = new(ReferenceEqualityComparer.Instance);

    /// <summary>Called after each persisted step of a node.</summary>
    public void Kept(SimNode node, NodeCore core)
    {
        OwnGroupOnly(node, core);
        if (Violation is null)
        {
            CheckOwnGroup(node, core);
        }
    }

    /// <summary>Returns null if every node of this group has a correct view of the other group. Called at the end of a run.</summary>
    public string? WhyNeighbourIsNotSeen(World neighbour)
    {
        var leader = neighbour.Nodes.FirstOrDefault(ActsAsLeader);
        foreach (var node in world.Nodes)
        {
            var view = node.Core!.View(node.LocalNow);
            var seen = view.Groups.FirstOrDefault(g => g.Group.Group == neighbour.Place.Group);
            if (seen is null || leader is null || seen.Leader != leader.Id || seen.Epoch != EpochOf(neighbour, leader)
                || seen.Members.Count(m => m.Liveness == MemberLiveness.Alive) != neighbour.Nodes.Count)
            {
                return $"n{node.Number} of {world.Place.Group} sees {seen?.Leader?.Short ?? "nobody"} lead epoch {seen?.Epoch} of "
                    + $"{neighbour.Place.Group} with {seen?.Members.Length} members, but n{leader?.Number} leads";
            }

            if (view.Members.Any(m => world.Nodes.All(n => n.Id != m.Id)))
            {
                return $"n{node.Number} of {world.Place.Group} shows members of another group as its own";
            }
        }

        return null;
    }

    private static long EpochOf(World world, SimNode node) => world.Checkers.EpochOf(node);

    /// <summary>No member or voter ever belongs to another group.</summary>
    private void OwnGroupOnly(SimNode node, NodeCore core)
    {
        if (!_ofOneGroup.Add(core.State.Members) & !_ofOneGroup.Add(core.Voters))
        {
            return;
        }

        var strangers = core.State.Members.Keys.Concat(core.Voters).Where(id => world.Nodes.All(n => n.Id != id)).ToList();
        if (strangers.Count > 0)
        {
            Fail("OwnGroupOnly", $"n{node.Number} of {world.Place.Group} counts {strangers[0].Short}, which belongs to another group");
        }
    }
}
