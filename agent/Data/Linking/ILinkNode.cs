using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Linking;

/// <summary>What the link needs from the agent of the leader.</summary>
public interface ILinkNode
{
    ServerAccess Agent { get; }

    /// <summary>The link's account on the source.</summary>
    MysqlAccount OnSource { get; }

    /// <summary>The account with which the source follows the cluster.</summary>
    MysqlAccount WayBack { get; }

    string ClientUser { get; }

    ClusterView? View { get; }

    bool LeaseRuns();

    void ReportEvent(Reason happened);
}
