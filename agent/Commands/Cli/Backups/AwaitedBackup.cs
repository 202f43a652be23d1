using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Asks a node for a base copy or a proof, and waits until the backups have it or the node has given up.</summary>
internal sealed class AwaitedBackup(
    ClusterClient client, MemberView node, TextWriter progress, CancellationToken cancellation)
{
    /// <summary>For this many pauses the node may not show the work yet.</summary>
    private const int Patience = 10;

    /// <summary>While the node is busy, the backups are listed only after this many pauses, because a list reads the storage.</summary>
    private const int PausesPerList = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the node may not answer. Its work goes on while the network fails.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(60);

    /// <summary>The answer's backups list only the new copy.</summary>
    public Task<OperatorAnswer> CopyAsync(BackupRequest request) =>
        RunAsync(request, "base copy", (before, now) => NewCopy(before, now, request.Name), (_, now) => now.CopyError);

    /// <summary>The answer's backups have the new proof, which may have failed.</summary>
    public Task<OperatorAnswer> ProveAsync() =>
        RunAsync(new VerifyBackupsRequest(0, node.Id), "proof", NewProof, NewFailure);

    private OperatorAnswer? NewCopy(BackupsView before, BackupsView now, string? name)
    {
        var added = now.Copies.ExceptBy(before.Copies.Select(c => c.Id), c => c.Id);
        if (added.FirstOrDefault(c => c.Node == node.Name && c.Name == name) is not { } copy)
        {
            return null;
        }

        var made = Done(ReasonCodes.BackupMade, $"the base copy {copy.Id} of {node.Name} is complete");
        return made with { Backups = now with { Copies = [copy] } };
    }

    private OperatorAnswer? NewProof(BackupsView before, BackupsView now)
    {
        if (now.Proof is not { } proof || proof.Node != node.Name || proof.Begun == before.Proof?.Begun)
        {
            return null;
        }

        var answer = proof.Holds
            ? Done(ReasonCodes.BackupProved, $"the proof on {node.Name} has ended")
            : new OperatorAnswer(OperatorOutcome.Refused, new Reason(ReasonCodes.Backups, $"the proof on {node.Name} has failed"));
        return answer with { Backups = now };
    }

    private string? NewFailure(BackupsView before, BackupsView now)
    {
        var failed = now.FailedProof;
        var isNew = failed != before.FailedProof;
        return isNew && failed?.Node == node.Name ? failed.Why : null;
    }

    private static OperatorAnswer Done(ReasonCode code, string text) => new(OperatorOutcome.Done, new Reason(code, text));

    private async Task<OperatorAnswer> RunAsync(
        OperatorRequest request,
        string what,
        Func<BackupsView, BackupsView, OperatorAnswer?> resultOf,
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
        var heardAt = client.Clock.GetTimestamp();
        while (true)
        {
            listed = await ListAfterPauseAsync(list);
            if (listed.Backups is not { } now)
            {
                if (client.Clock.GetElapsedTime(heardAt) > Silence || cancellation.IsCancellationRequested)
                {
                    return listed with { Outcome = OperatorOutcome.Unknown };
                }

                continue;
            }

            heardAt = client.Clock.GetTimestamp();
            if (resultOf(before, now) is { } result)
            {
                return result;
            }

            var isWorking = now.Doing is not null;
            idleRounds = isWorking ? 0 : idleRounds + 1;
            var error = isWorking ? null : errorOf(before, now);
            if (error is not null || idleRounds > Patience)
            {
                var why = error ?? $"see the log of {node.Name}";
                return new OperatorAnswer(OperatorOutcome.Refused, new Reason(ReasonCodes.Backups, $"no {what} was made: {why}"));
            }
        }
    }

    private async Task<OperatorAnswer> ListAfterPauseAsync(ListBackupsRequest list)
    {
        try
        {
            await PauseAsync();
            return await client.AskAsync(list, cancellation);
        }
        catch (ClientException e)
        {
            return new OperatorAnswer(OperatorOutcome.Unknown, new Reason(RequestCodes.NoAnswer, PlainText.OneLine(e.Message)));
        }
    }

    /// <summary>Waits until the node's activity has ended, or the next list is due.</summary>
    private async Task PauseAsync()
    {
        for (var pauses = 1; ; pauses++)
        {
            await Task.Delay(Pause, client.Clock, cancellation);
            var member = (await client.ViewAsync(cancellation)).Member(node.Id);
            if (member is not { Liveness: MemberLiveness.Alive or MemberLiveness.Suspect, Activity.Length: > 0 })
            {
                return;
            }

            if (pauses == PausesPerList)
            {
                await progress.WriteLineAsync(PlainText.OneLine(member.Activity));
                return;
            }
        }
    }
}
