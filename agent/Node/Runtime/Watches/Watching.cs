using Microsoft.Extensions.Logging;

namespace MySqlHa.Runtime;

/// <summary>Repeats checks beside the loop.</summary>
internal static class Watching
{
    /// <summary>Agents that share a machine wake up at different moments.</summary>
    private static readonly long Origin = Random.Shared.Next(1000);

    /// <summary>
    /// Repeats a check until cancelled. A failure, such as a disk error, is logged once for each new reason. The check continues, and the
    /// last known result stays valid.
    /// </summary>
    /// <param name="what">What is checked, for messages: "the free space on the disk".</param>
    public static Task UntilCancelledAsync(string what, TimeSpan every, Action check, ILogger logger, CancellationToken cancellation) =>
        UntilCancelledAsync(what, () => every, check, logger, cancellation);

    /// <summary>The same with pauses that change.</summary>
    public static Task UntilCancelledAsync(
        string what, Func<TimeSpan> every, Action check, ILogger logger, CancellationToken cancellation) =>
        RepeatAsync(what, every, () =>
        {
            check();
            return Task.CompletedTask;
        }, logger, cancellation);

    /// <summary>The same for a check that waits.</summary>
    public static Task RepeatAsync(string what, TimeSpan every, Func<Task> check, ILogger logger, CancellationToken cancellation) =>
        RepeatAsync(what, () => every, check, logger, cancellation);

    private static async Task RepeatAsync(
        string what, Func<TimeSpan> every, Func<Task> check, ILogger logger, CancellationToken cancellation)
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

            await PauseAsync(every(), cancellation);
        }
    }

    /// <summary>
    /// Waits for about this time, or until cancelled. Pauses end at common moments, because a wake-up costs more than most checks, and
    /// checks that run together share one view of the cluster.
    /// </summary>
    public static async Task PauseAsync(TimeSpan every, CancellationToken cancellation) =>
        await Task.Delay(Aligned(every, Environment.TickCount64 - Origin), cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Rounds the end of a pause to a multiple of its length, or of a second if it is longer.</summary>
    internal static TimeSpan Aligned(TimeSpan every, long nowMilliseconds)
    {
        var grid = Math.Clamp(every.TotalMilliseconds, 1, 1000);
        var end = Math.Round((nowMilliseconds + every.TotalMilliseconds) / grid) * grid;
        return TimeSpan.FromMilliseconds(Math.Max(0, end - nowMilliseconds));
    }
}
