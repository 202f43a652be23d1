using Microsoft.Extensions.Logging;

namespace MySqlHa.Runtime;

/// <summary>Log messages of the loop: 4000 to 4099.</summary>
internal static partial class NodeLog
{
    [LoggerMessage(4000, LogLevel.Information, "Agent {Version} of {Name} ({Node}) at {Address} started (pid {Pid}, mysqld {Mysqld})")]
    public static partial void Started(ILogger logger, string version, string name, string node, string address, int pid, string mysqld);

    /// <summary>An event. Details that are not in its sentence are added as fields.</summary>
    /// <param name="node">The node's id; empty: none.</param>
    /// <param name="epoch">0: none.</param>
    [LoggerMessage(4001, LogLevel.Information, "{Text}")]
    public static partial void Happened(ILogger logger, string text, string code, string node, long epoch);

    [LoggerMessage(4002, LogLevel.Warning, "The agent dropped a frame from {Peer}: {Why}")]
    public static partial void FrameDropped(ILogger logger, string peer, string why);

    [LoggerMessage(4003, LogLevel.Critical, "{Why}: the agent stops, because it must not continue without storing its state")]
    public static partial void CannotPersist(ILogger logger, string why);

    [LoggerMessage(4004, LogLevel.Critical,
        "An internal error stops the agent; mysqld keeps running, and if it leads, the guard kills it when its lease expires.")]
    public static partial void CoreFailed(ILogger logger, Exception exception);

    [LoggerMessage(4005, LogLevel.Information, "Agent stops; mysqld keeps running")]
    public static partial void Stopping(ILogger logger);

    [LoggerMessage(4006, LogLevel.Warning, "A step took {Milliseconds} ms: this machine is overloaded or its disk is slow")]
    public static partial void SlowStep(ILogger logger, long milliseconds);

    [LoggerMessage(4007, LogLevel.Warning, "{What}")]
    public static partial void Recovered(ILogger logger, string what);

    [LoggerMessage(4008, LogLevel.Critical, "The agent cannot start: {Why}")]
    public static partial void CannotStart(ILogger logger, string why);

    [LoggerMessage(4009, LogLevel.Critical, "The disk of {Data} is full: this node is offline until space is freed; nothing is lost")]
    public static partial void WaitsForDiskSpace(ILogger logger, string data);

    [LoggerMessage(4010, LogLevel.Information, "The disk of {Data} has free space again: this node rejoins")]
    public static partial void HasRoom(ILogger logger, string data);

    [LoggerMessage(4020, LogLevel.Warning, "The disk is full: {Mebibytes} MiB of binary logs were purged while mysqld was down")]
    public static partial void Purged(ILogger logger, long mebibytes);

    [LoggerMessage(4021, LogLevel.Error, "The disk is full, and purging binary logs failed: {Why}")]
    public static partial void NotPurged(ILogger logger, string why);

    [LoggerMessage(4022, LogLevel.Warning, "The disk of {Data} is full: the agent has deleted its reserve; enlarge the disk")]
    public static partial void ReserveUsed(ILogger logger, string data);

    [LoggerMessage(4023, LogLevel.Error, "The disk of {Path} completes no write, so this node neither leads nor answers; check the volume")]
    public static partial void DiskStandsStill(ILogger logger, string path);

    [LoggerMessage(4024, LogLevel.Information, "The disk of {Path} completes writes again")]
    public static partial void DiskWorksAgain(ILogger logger, string path);

    [LoggerMessage(4011, LogLevel.Warning, "The agent could not {Purpose}: {Why}")]
    public static partial void JobFailed(ILogger logger, string purpose, string why);

    [LoggerMessage(4012, LogLevel.Error,
        "A message to {Peer} was not sent, and this node continues: {Why}; not logged again for {Minutes} minutes")]
    public static partial void FrameNotSent(ILogger logger, string peer, string why, int minutes);
}
