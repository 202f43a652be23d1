namespace MySqlHa.Model;

/// <summary>
/// Decides whether a node may archive what its server reports as executed. The caller asks before and after it reads that set, and archives
/// only if both answers are the same: a node that lost its lease in between may already follow another leader, and may have applied
/// transactions that were never acknowledged.
/// </summary>
public static class ArchiveGate
{
    /// <summary>The epoch whose commits this node archives now; 0: none.</summary>
    /// <param name="self">This node.</param>
    /// <param name="leader">The leader of the open epoch; null: no epoch is open.</param>
    /// <param name="epoch">The number of the open epoch.</param>
    /// <param name="established">
    /// Whether a commit of this epoch was acknowledged. From then on nothing that its leader began with can be undone.
    /// </param>
    /// <param name="leaseRuns">Whether this node holds the lease now.</param>
    public static long EpochOf(NodeId self, NodeId? leader, long epoch, bool established, bool leaseRuns) =>
        leader == self && established && leaseRuns ? epoch : 0;
}
