using Microsoft.Extensions.Logging;

namespace MySqlHa.Client;

internal static partial class ClientLog
{
    [LoggerMessage(1, LogLevel.Warning, "No connection through {Node}: new connections go through {Next}")]
    public static partial void NodeLeft(ILogger logger, string node, string next);

    [LoggerMessage(2, LogLevel.Information, "Attempt {Attempt} failed and will be retried: {Error}")]
    public static partial void Repeated(ILogger logger, int attempt, string error);

    [LoggerMessage(3, LogLevel.Warning, "A commit was not answered ({Error}); committed: {Committed}")]
    public static partial void Verified(ILogger logger, string error, bool committed);
}
