using MySqlHa.Tests.Clusters.Stories;

namespace MySqlHa.Tests.Clusters.Harness;

/// <summary>The commands of the runbooks that <see cref="RunbookTests"/> runs.</summary>
internal static class RunbookSteps
{
    /// <summary>
    /// The steps in order: the command (F: a follower, L: the leader, A: an address), and text
    /// that the output must contain. A non-zero exit code precedes that text.
    /// </summary>
    internal static readonly (string Typed, string Said)[] All =
    [
        ("./sandbox status", "leads"),
        ("mysqlha status", "leads"),
        ("mysqlha status --address A", "leads"),
        ("mysqlha explain", "would lead next"),
        ("mysqlha explain --json", "\"next\""),
        ("mysqlha census", "node1"),
        ("mysqlha history", "epoch"),
        ("mysqlha history --audit", ""),
        ("mysqlha wait", ""),
        ("mysqlha wait --address A", ""),
        ("mysqlha queries", "statements"),
        ("mysqlha queries 2", "node2"),
        ("mysqlha kill-session 987654321", "4 no session"),
        ("mysqlha config set binlog_expire_logs_seconds=86400", "binlog_expire_logs_seconds"),
        ("mysqlha config unset binlog_expire_logs_seconds", "binlog_expire_logs_seconds"),
        ("mysqlha user add dumps --for backup", "password:"),
        ("mysqlha user repair", "client.cnf"),
        ("mysqlha backup now", "4 names no backups"),
        ("mysqlha backup verify", "4 names no backups"),
        ("mysqlha backup list", "4 names no backups"),
        ("mysqlha pause", "paused"),
        ("mysqlha resume", "automatic failover is on"),
        ("mysqlha maintenance F --for 1h", "maintenance"),
        ("mysqlha maintenance F --end", "over"),
        ("mysqlha switchover --dry-run", "Nothing was changed"),
        ("mysqlha switchover", "leads"),
        ("mysqlha switchover --cancel", "4 refused"),
        ("mysqlha restart-mysqld --rolling", ""),
        ("mysqlha restart-mysqld --rolling --cancel", "4 refused"),
        ("mysqlha reinit F --yes", "cloned again"),
        ("./sandbox start 3", "node3"),
        ("./sandbox start 1", "node1"),
        ("./sandbox start 2", "node2"),
    ];
}
