using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Auditing;

/// <summary>The running node, as its audit sees it.</summary>
public interface IAuditedNode
{
    string Name { get; }

    /// <summary>The node's directory.</summary>
    string Data { get; }

    string RunDirectory { get; }

    /// <summary>Null: the node's loop has not started yet.</summary>
    ClusterView? View { get; }

    ServerAccess Agent { get; }

    /// <summary>The agent can log in to its mysqld.</summary>
    bool ServerAnswers { get; }

    /// <summary>Whether any mysqld has the node's data open, also one that is starting.</summary>
    bool HasServerProcess();

    void ReportEvent(Reason happened);
}
