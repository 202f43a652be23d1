using System.Collections.Immutable;
using MySqlHa.Configuration;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// A node of a cluster cannot become a standalone node by a change of its configuration: other nodes count on it, or hold commits that it
/// lacks.
/// </summary>
internal static class StandaloneCheck
{
    /// <summary>Throws <see cref="StorageException"/> if the topology is standalone and this node's files name other members.</summary>
    public static void Require(AgentOptions options, NodeId self, LocalRecord local, RaftPersistent kept)
    {
        if (options.Topology == Topology.Standalone && Others(self, local, kept) is { Length: > 0 } others)
        {
            throw new StorageException(
                $"topology standalone: this node is a member of a cluster ({others}), and a cluster does not shrink to one node. Start it"
                + " with topology leader, or use an empty data directory for a standalone node");
        }
    }

    private static string Others(NodeId self, LocalRecord local, RaftPersistent kept)
    {
        var configuration = new RaftLog(kept.Snapshot, kept.Entries).Configuration;
        var others = configuration.Voters.Union(configuration.Learners).Remove(self);
        return !others.IsEmpty ? $"with {string.Join(", ", others.Select(n => n.Short))}"
            : local is { ClusterId.Length: > 0, Joined: true } && !configuration.Voters.Contains(self) ? "that it joined"
            : local is { ClusterId: "", Pledge: { } pledge } && pledge.Members.Any(m => m.Id != self)
                ? $"that it helps to found, with {string.Join(", ", pledge.Members.Where(m => m.Id != self).Select(m => m.Address.Host))}"
            : "";
    }
}
