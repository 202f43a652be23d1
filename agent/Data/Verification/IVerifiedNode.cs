using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Verification;

/// <summary>The running node, as its checks see it.</summary>
public interface IVerifiedNode
{
    string MysqldDirectory { get; }

    string StateDirectory { get; }

    string ArchiveDirectory { get; }

    string ErrorLog { get; }

    /// <summary>The share of the time that each background check may work, from 0 (never) to 1.</summary>
    double CheckShare { get; }

    /// <summary>The user has set <see cref="CheckShare"/>, so no pass takes more.</summary>
    bool HasFixedCheckShare { get; }

    /// <summary>Null: the node's loop has not started yet.</summary>
    ClusterView? View { get; }

    ServerAccess Agent { get; }

    /// <summary>The account that may read all tables.</summary>
    MysqlAccount Cloning { get; }

    /// <summary>Cancelled when the running mysqld ends, or a clone begins to replace its data.</summary>
    CancellationToken Life { get; }

    MemberView? Self => View is { } view ? view.Member(view.Self) : null;

    /// <summary>For reading another member's tables. It verifies that server.</summary>
    ServerAccess AccessTo(NodeAddress member);

    /// <summary>Sends a request of this agent, like one of an operator.</summary>
    Task<OperatorAnswer> AskAsync(OperatorRequest request, CancellationToken cancellation);

    void ReportEvent(Reason happened);

    void ReportDefect(DataDefect defect);

    void ReportDamageGone();

    void ReportChecks(DataChecks checks);

    /// <summary>A check could not run. It is tried again.</summary>
    void ReportFailure(string check, string why);
}
