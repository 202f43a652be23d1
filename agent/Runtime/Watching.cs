using Microsoft.Extensions.Logging;

namespace MySqlHa.Runtime;

/// <summary>Repeats checks beside the loop.</summary>
internal static class Watching
{
    /// <summary>
    /// Repeats a check until cancelled. A failure, such as a disk error, is logged once for each new reason. The check continues, and the
    /// last known result stays valid.
    /// </summary>
    /// <param name="what">What is checked, for messages: "the free space on the disk".</param>
    public static async Task UntilCancelledAsync(
        string what, TimeSpan every, Action look, ILogger logger, CancellationToken cancellation)
    {
        var told = "";
        while (!cancellation.IsCancellationRequested)
        {
            try
            {
                look();
                told = "";
            }
            catch (Exception e)
            {
                if (e.Message != told)
                {
                    NodeLog.LookFailed(logger, what, e.Message);
                    told = e.Message;
                }
            }

            await Task.Delay(every, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
