using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>A node makes one base copy or proof at a time, and also begins them by itself. This waits until it accepts another.</summary>
internal static class QueuedWork
{
    /// <summary>The pauses grow, because each round lists the backups.</summary>
    private const int LongestPauseSeconds = 15;

    public static async Task<OperatorAnswer> RunAsync(
        ClusterClient client,
        MemberView node,
        Func<Task<OperatorAnswer>> work,
        TextWriter progress,
        CancellationToken cancellation)
    {
        for (var round = 1; ; round++)
        {
            // Asking a busy node is not enough: a copy that ends just before the request would be taken for the new one.
            var listed = await client.AskAsync(new ListBackupsRequest(0, node.Id), cancellation);
            var obstacle = listed.Backups?.Doing;
            if (string.IsNullOrEmpty(obstacle))
            {
                var answer = await work();
                if (!answer.Reason.Is(ReasonCodes.BackupRuns))
                {
                    return answer;
                }

                obstacle = answer.Reason.Text;
            }

            progress.WriteLine($"waiting: {PlainText.OneLine(obstacle)}");
            var pause = TimeSpan.FromSeconds(Math.Min(round, LongestPauseSeconds));
            await Task.Delay(pause, client.Clock, cancellation);
        }
    }
}
