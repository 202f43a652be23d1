using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Asks a node for a base copy, and waits until the backups have it or the node has given up.</summary>
internal static class AwaitedCopy
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>For this many pauses the census may not show the work yet, or the node may not answer.</summary>
    private const int Patience = 10;

    public static async Task<OperatorAnswer> MakeAsync(
        ClusterClient client, MemberView node, TextWriter progress, CancellationToken cancellation)
    {
        var list = new ListBackupsRequest(0, node.Id);
        var answer = await client.AskAsync(list, cancellation);
        if (answer.Backups?.Copies.Select(c => c.Id).ToHashSet() is not { } before
            || (answer = await client.AskAsync(new BackupRequest(0, node.Id), cancellation)).Outcome != OperatorOutcome.Done)
        {
            return answer;
        }

        for (var (idle, round) = (0, 1); ; round++)
        {
            await Task.Delay(Pause, cancellation);
            if ((await client.ViewAsync(cancellation)).Member(node.Id)?.Activity is { } work && IsCopying(work))
            {
                await (round % 20 == 0 ? progress.WriteLineAsync(PlainText.OneLine(work)) : Task.CompletedTask);
                continue;
            }

            var listed = await client.AskAsync(list, cancellation);
            if (listed.Backups?.Copies.FirstOrDefault(c => c.Node == node.Name && !before.Contains(c.Id)) is { } made)
            {
                return answer with { Reason = answer.Reason with { Text = $"the base copy {made.Id} of {node.Name} is complete" } };
            }

            idle = IsCopying(listed.Backups?.Doing ?? "") ? 0 : idle + 1;
            if (idle > (listed.Backups?.CopyError is null ? Patience : 0))
            {
                var why = listed.Backups?.CopyError ?? $"see the log of {node.Name}";
                return listed.Backups is null ? listed with { Outcome = OperatorOutcome.Unknown }
                    : new OperatorAnswer(OperatorOutcome.Refused, new Reason("backups", $"no base copy was made: {why}"));
            }
        }
    }

    private static bool IsCopying(string activity) => activity.Contains("making a base copy", StringComparison.Ordinal);
}
