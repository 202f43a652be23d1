using Microsoft.Extensions.Logging;

namespace MySqlHa.Runtime;

/// <summary>Log messages of the effect runner: 4100 to 4199.</summary>
internal static partial class EffectLog
{
    [LoggerMessage(4100, LogLevel.Information, "mysqld {Pid} of an earlier agent is taken over; {How}")]
    public static partial void Adopted(ILogger logger, int pid, string how);

    [LoggerMessage(4101, LogLevel.Warning, "The agent kills mysqld: {Why}")]
    public static partial void Killing(ILogger logger, string why);

    [LoggerMessage(4102, LogLevel.Error, "{Effect} failed because of an internal error")]
    public static partial void Broke(ILogger logger, string effect, Exception exception);

    [LoggerMessage(4103, LogLevel.Warning, "Transactions {Gtids}, which no other node has, are archived in {Path}")]
    public static partial void Archived(ILogger logger, string gtids, string path);

    [LoggerMessage(4104, LogLevel.Information,
        "The agent takes over the data in {Directory}, which no agent made: a private mysqld checks it first")]
    public static partial void TakingOver(ILogger logger, string directory);

    [LoggerMessage(4105, LogLevel.Information, "The data in {Directory} belongs to the cluster now; its own accounts are unchanged")]
    public static partial void TakenOver(ILogger logger, string directory);

    [LoggerMessage(4106, LogLevel.Warning,
        "mysqld {Pid} is killed: an earlier agent did not finish cloning its data, so the data is cloned again")]
    public static partial void HalfCloned(ILogger logger, int pid);

    [LoggerMessage(4107, LogLevel.Warning,
        "mysqld accepts {Clients} clients, not the {Wanted} of max_connections: it may open {Files} files and needs {Needed}; "
        + "raise the agent's hard limit (ulimit -Hn; LimitNOFILE= of a systemd unit)")]
    public static partial void FewFiles(ILogger logger, int clients, int wanted, int files, int needed);

    [LoggerMessage(4108, LogLevel.Information,
        "The agent removed empty folders that belong to no schema and were left by undone statements: {Names}")]
    public static partial void FoldersRemoved(ILogger logger, string names);

    [LoggerMessage(4110, LogLevel.Warning, "The certificate by which clients verify this mysqld could not be updated: {Why}")]
    public static partial void CertificateNotKept(ILogger logger, string why);

    [LoggerMessage(4140, LogLevel.Warning, "mysqld cannot open {Count} tables with foreign keys, such as {First}; see its error log")]
    public static partial void TablesNotOpened(ILogger logger, int count, string first);
}
