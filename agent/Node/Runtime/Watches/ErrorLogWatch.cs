using Microsoft.Extensions.Logging;

namespace MySqlHa.Runtime;

/// <summary>
/// Rotates mysqld's error log, and keeps one earlier file with the suffix .1. mysqld never closes its log, and without a majority it grows
/// by a line each second.
/// </summary>
internal static class ErrorLogWatch
{
    private const long Longest = 32 << 20;
    private static readonly TimeSpan Every = TimeSpan.FromMinutes(1);

    /// <summary>Runs until cancelled.</summary>
    /// <param name="reopen">Makes mysqld begin a new file; does nothing if none is running.</param>
    public static Task WatchAsync(string path, Action reopen, ILogger logger, CancellationToken cancellation) =>
        Watching.UntilCancelledAsync("the size of mysqld's log", Every, () => Rotate(path, Longest, reopen), logger, cancellation);

    internal static void Rotate(string path, long longest, Action reopen)
    {
        var log = new FileInfo(path);
        if (log.Exists)
        {
            if (log.Length < longest)
            {
                return;
            }

            log.MoveTo($"{path}.1", overwrite: true);
        }

        reopen(); // also if an earlier check moved the file, and mysqld did not answer
    }
}
