using Microsoft.Extensions.Logging;

namespace MySqlHa.Backups;

/// <summary>Repeats a part of the backups. No error ends it: each is logged, and one that lasts becomes a problem of the node.</summary>
internal sealed class BackupLoop(BackupConditions conditions, ILogger logger)
{
    /// <summary>How many rounds may fail in a row.</summary>
    private const int Tolerated = 2;

    /// <param name="what">Continues "the agent cannot".</param>
    /// <param name="wake">Begins the next round early; null: nothing does.</param>
    public async Task RunAsync(
        string what,
        TimeSpan every,
        Func<CancellationToken, Task> round,
        SemaphoreSlim? wake,
        CancellationToken cancellation)
    {
        for (var failures = 0; !cancellation.IsCancellationRequested;)
        {
            var problem = "";
            try
            {
                await Task.Run(() => round(cancellation), cancellation);
                failures = 0;
            }
            catch (Exception) when (cancellation.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e) when (!cancellation.IsCancellationRequested)
            {
                BackupLog.RoundFailed(logger, what, e.Message);
                failures++;
                problem = failures > Tolerated ? $"the agent cannot {what}: {e.Message}" : "";
            }

            conditions.SetProblem(what, problem);
            var pause = wake?.WaitAsync(every, cancellation) ?? Task.Delay(every, cancellation);
            await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
