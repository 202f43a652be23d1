using Microsoft.Extensions.Logging;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Makes the <see cref="RestoredSettings"/> the cluster's configuration, unless an operator has set them already.</summary>
internal static class RestoredConfiguration
{
    private static readonly Caller Restore = new(Name: "restore", Caller.Admin, From: "local");

    public static async Task RunAsync(string directory, NodeLoop loop, ILogger logger, CancellationToken cancellation)
    {
        for (var pause = 1; !cancellation.IsCancellationRequested && RestoredSettings.Read(directory) is { IsEmpty: false } settings;)
        {
            await Task.Delay(TimeSpan.FromSeconds(pause), cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (loop.View is not { Established: true } view)
            {
                continue;
            }

            try
            {
                if (settings.RemoveRange(view.Configuration?.Settings.Keys ?? []) is not { IsEmpty: false } unset)
                {
                    File.Delete(RestoredSettings.PathIn(directory));
                    continue;
                }

                var request = new ConfigRequest(0, unset, null, null, DryRun: false);
                var answer = await loop.AskAsync(request, Restore, null, cancellation);
                if (answer.Outcome != OperatorOutcome.Done)
                {
                    NodeLog.CheckFailed(logger, "the settings of the restored data", answer.Reason.Text);
                    pause = Math.Min(pause * 2, 600);
                }
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }
}
