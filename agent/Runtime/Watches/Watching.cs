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
    public static Task UntilCancelledAsync(string what, TimeSpan every, Action check, ILogger logger, CancellationToken cancellation) =>
        RepeatAsync(what, every, () =>
        {
            check();
            return Task.CompletedTask;
        }, logger, cancellation);

    /// <inheritdoc cref="UntilCancelledAsync"/>
    public static async Task RepeatAsync(string what, TimeSpan every, Func<Task> check, ILogger logger, CancellationToken cancellation)
    {
        var logged = "";
        while (!cancellation.IsCancellationRequested)
        {
            try
            {
                await check();
                logged = "";
            }
            catch (Exception e)
            {
                if (e.Message != logged)
                {
                    NodeLog.CheckFailed(logger, what, e.Message);
                    logged = e.Message;
                }
            }

            await Task.Delay(every, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
