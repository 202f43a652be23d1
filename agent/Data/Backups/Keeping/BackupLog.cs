using Microsoft.Extensions.Logging;

namespace MySqlHa.Backups;

/// <summary>Log messages about backups: 4120 to 4139.</summary>
internal static partial class BackupLog
{
    [LoggerMessage(4120, LogLevel.Information, "Committed transactions are archived in {Place}, sealed with key {Key}")]
    public static partial void Archiving(ILogger logger, string place, string key);

    [LoggerMessage(4122, LogLevel.Information, "The base copy of {Copy} is complete: {Bytes} bytes of data, {Seconds} s")]
    public static partial void Copied(ILogger logger, string copy, long bytes, long seconds);

    [LoggerMessage(4123, LogLevel.Warning, "No base copy was made: {Why}")]
    public static partial void NotCopied(ILogger logger, string why);

    [LoggerMessage(4124, LogLevel.Information, "The agent deleted expired backups: {Copies} base copies and {Logs} log objects")]
    public static partial void Retired(ILogger logger, int copies, int logs);

    [LoggerMessage(4125, LogLevel.Information, "The backups were restored, and match the cluster: {What}")]
    public static partial void Proved(ILogger logger, string what);

    [LoggerMessage(4126, LogLevel.Error, "The backups do not restore what the cluster held: {Why}")]
    public static partial void Disproved(ILogger logger, string why);

    [LoggerMessage(4127, LogLevel.Warning, "The backups were not compared with the cluster: {Why}")]
    public static partial void NotProved(ILogger logger, string why);

    [LoggerMessage(4129, LogLevel.Information,
        "The leader's log lacks {Count} transactions that have to be archived; this node supplied those that it has")]
    public static partial void Filled(ILogger logger, long count);

    [LoggerMessage(4131, LogLevel.Warning, "The agent could not measure the size of the backups: {Why}")]
    public static partial void NotCounted(ILogger logger, string why);

    [LoggerMessage(4128, LogLevel.Warning, "{Gap}")]
    public static partial void Gap(ILogger logger, string gap);
}
