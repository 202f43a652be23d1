using Microsoft.Extensions.Logging;

namespace MySqlHa.Notifications;

/// <summary>Log messages about hooks: event ids 7100 to 7199.</summary>
internal static partial class HookLog
{
    [LoggerMessage(7101, LogLevel.Information, "Hook {Hook} ended with {ExitCode} after {Milliseconds} ms: {LastLine}")]
    public static partial void Ended(ILogger logger, string hook, int exitCode, long milliseconds, string lastLine);

    [LoggerMessage(7102, LogLevel.Warning, "Hook {Hook}: {Problem}")]
    public static partial void Failed(ILogger logger, string hook, string problem);

    [LoggerMessage(7103, LogLevel.Warning, "Hooks are too slow: {Count} events are skipped")]
    public static partial void EventsSkipped(ILogger logger, int count);
}
