using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Asks a node for a base copy or a proof, and waits until the backups have it or the node has given up.</summary>
internal sealed class AwaitedBackup(
    ClusterClient client, MemberView node, TextWriter progress, CancellationToken cancellation)
{
    /// <summary>For this many pauses the node may not show the work yet, or may not answer.</summary>
    private const int Patience = 10;

    /// <summary>While the node is busy, the backups are listed only after this many pauses, because a list reads the storage.</summary>
    private const int PausesPerList = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    public Task<OperatorAnswer> CopyAsync() =>
        RunAsync(new BackupRequest(0, node.Id), "base copy", NewCopy, (_, now) => now.CopyError);

    /// <summary>The answer's backups have the new proof, which may have failed.</summary>
    public Task<OperatorAnswer> ProveAsync() =>
        RunAsync(new VerifyBackupsRequest(0, node.Id), "proof", NewProof, NewFailure);

    private OperatorAnswer? NewCopy(OperatorAnswer begun, BackupsView before, BackupsView now)
    {
        var added = now.Copies.ExceptBy(before.Copies.Select(c => c.Id), c => c.Id);
        if (added.FirstOrDefault(c => c.Node == node.Name) is not { } copy)
        {
            return null;
        }

        return WithText(begun, $"the base copy {copy.Id} of {node.Name} is complete");
    }

    private OperatorAnswer? NewProof(OperatorAnswer begun, BackupsView before, BackupsView now)
    {
        if (now.Proof is not { } proof || proof.Node != node.Name || proof.Begun == before.Proof?.Begun)
        {
            return null;
        }

        return WithText(begun, $"the proof on {node.Name} has ended") with { Backups = now };
    }

    private string? NewFailure(BackupsView before, BackupsView now)
    {
        var failed = now.FailedProof;
        var isNew = failed != before.FailedProof;
        return isNew && failed?.Node == node.Name ? failed.Why : null;
    }

    private static OperatorAnswer WithText(OperatorAnswer answer, string text) =>
        answer with { Reason = answer.Reason with { Text = text } };

    private async Task<OperatorAnswer> RunAsync(
        OperatorRequest request,
        string what,
        Func<OperatorAnswer, BackupsView, BackupsView, OperatorAnswer?> resultOf,
        Func<BackupsView, BackupsView, string?> errorOf)
    {
        var list = new ListBackupsRequest(0, node.Id);
        var listed = await client.AskAsync(list, cancellation);
        if (listed.Backups is not { } before)
        {
            return listed;
        }

        var begun = await client.AskAsync(request, cancellation);
        if (begun.Outcome != OperatorOutcome.Done)
        {
            return begun;
        }

        var idleRounds = 0;
        while (true)
        {
            var hasActivity = await PauseAsync();
            listed = await client.AskAsync(list, cancellation);
            var now = listed.Backups;
            if (now is not null && resultOf(begun, before, now) is { } result)
            {
                return result;
            }

            // An older agent lists neither periods nor its work. Its activity is then the only sign of the work.
            var isWorking = now?.Doing is not null || (now?.Periods is null && hasActivity);
            idleRounds = isWorking ? 0 : idleRounds + 1;
            var error = now is null || isWorking ? null : errorOf(before, now);
            if (error is null && idleRounds <= Patience)
            {
                continue;
            }

            if (now is null)
            {
                return listed with { Outcome = OperatorOutcome.Unknown };
            }

            var why = error ?? $"see the log of {node.Name}";
            var reason = new Reason("backups", $"no {what} was made: {why}");
            return new OperatorAnswer(OperatorOutcome.Refused, reason);
        }
    }

    /// <summary>Waits until the node's activity has ended, or the next list is due. Returns whether it still has an activity.</summary>
    private async Task<bool> PauseAsync()
    {
        for (var pauses = 1; ; pauses++)
        {
            await Task.Delay(Pause, client.Clock, cancellation);
            var member = (await client.ViewAsync(cancellation)).Member(node.Id);
            var isAlive = member?.Liveness is MemberLiveness.Alive or MemberLiveness.Suspect;
            if (!isAlive || member is not { Activity.Length: > 0 })
            {
                return false;
            }

            if (pauses == PausesPerList)
            {
                await progress.WriteLineAsync(PlainText.OneLine(member.Activity));
                return true;
            }
        }
    }
}
