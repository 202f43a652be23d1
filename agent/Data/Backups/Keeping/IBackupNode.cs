using System.Collections.Immutable;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>The running node, as the backup loops see it.</summary>
public interface IBackupNode
{
    string Name { get; }

    /// <summary>Null: the cluster has no backups.</summary>
    BackupSettings? Backup { get; }

    /// <summary>The node's directory.</summary>
    string Data { get; }

    string MysqldDirectory { get; }

    TimeSpan Heartbeat { get; }

    /// <summary>Null: the node's loop has not started yet.</summary>
    ClusterView? View { get; }

    /// <summary>Null: the cluster never was a standby, and never had one.</summary>
    StandbyRecord? Standby { get; }

    /// <summary>The server's options, with the cluster's settings.</summary>
    MysqldOptions Mysqld { get; }

    SettingsRecord Record { get; }

    ServerAccess Agent { get; }

    MysqlAccount Cloning { get; }

    /// <summary>Cancelled when the running mysqld ends, or a clone begins to replace its data.</summary>
    CancellationToken Life { get; }

    CancellationToken AgentEnded { get; }

    /// <summary>See <see cref="LogArchiver.HasNumbered"/>.</summary>
    Func<GtidSet, bool> HasNumbered { get; }

    ILeaderStopWords StopWords { get; }

    /// <summary>See <see cref="BaseCopy.StopWords"/>.</summary>
    Func<CancellationToken, Task<ImmutableArray<TableStopWords>>> LackingStopWords { get; }

    bool LeaseRuns();

    void ReportEvent(Reason happened);

    /// <summary>Sets the work that the census shows; empty: none.</summary>
    void ReportActivity(string activity);

    void ReportConditions(string problem, string gap, BackupsStatus? status);
}
