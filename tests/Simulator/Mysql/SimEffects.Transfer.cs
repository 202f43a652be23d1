using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Commits that one follower reads from its relay log for another. Their events are the number of its node.</summary>
internal static partial class SimEffects
{
    /// <summary>So few that a longer gap takes several requests.</summary>
    private const int CommitsInOneMessage = 3;

    private static EffectResult ReadRelayLog(SimNode node, ReadRelayLog read)
    {
        var found = node.Mysqld.Relay.Where(t => read.Wanted.Contains(t.Gtid)).TakeWhile(t => t.Size is null)
            .Take(CommitsInOneMessage).ToList();
        return found.Count == 0
            ? Failed("the relay log lacks them, or the first is too large")
            : read.Returns(new RelayLogPiece(found.Aggregate(GtidSet.Empty, (all, t) => all.Union(t.Gtid)), [(byte)node.Number]));
    }

    /// <summary>The agent is the source, so nothing arrives after it has died.</summary>
    private static EffectResult ReceiveCommits(World world, SimNode node, ReceiveCommits commits, long life)
    {
        var holder = world.Nodes.Single(n => n.Number == commits.Events[0]).Mysqld;
        var sent = holder.Relay.Where(t => commits.Set.Contains(t.Gtid)).ToList();
        if (life != node.AgentLife || sent.Count != commits.Set.Count)
        {
            return Failed("the commits did not arrive");
        }

        node.Mysqld.StartApplier();
        sent.ForEach(transaction => node.Mysqld.Receive(transaction));
        return Good(node);
    }
}
