using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>A cluster of A, B and C, all voters, for tests that construct a policy's input directly.</summary>
internal static class ThreeNodes
{
    public static readonly NodeId A = NodeId.Parse(new string('a', 32));
    public static readonly NodeId B = NodeId.Parse(new string('b', 32));
    public static readonly NodeId C = NodeId.Parse(new string('c', 32));

    public static ClusterState Founded => ClusterState.Empty with
    {
        ClusterId = "c",
        Members = new[] { A, B, C }.ToImmutableSortedDictionary(
            n => n, n => new MemberInfo(n, $"n{n.Hex[0]}", new NodeAddress($"10.0.0.{n.Hex[0] - 'a' + 1}"))),
    };

    /// <summary>An open epoch; the other two nodes are its ackers.</summary>
    public static EpochRecord Epoch(long number, NodeId leader) => new()
    {
        Number = number,
        Leader = leader,
        ServerUuid = "x",
        FirstSet = GtidSet.Empty,
        Ackers = ImmutableSortedSet.Create(A, B, C).Remove(leader),
        AcksNeeded = 1,
        OpenReason = "first",
        OpenedAt = 1,
    };

    public static MemberReport Report(NodeId node, GtidSet executed) => new()
    {
        Node = node,
        ClusterId = "c",
        Stamp = new ReportStamp(1, 1),
        BootId = "boot",
        Mysqld = MysqldState.Running,
        Status = new MysqldStatus { ServerUuid = $"uuid of {node}", Executed = executed },
    };
}
