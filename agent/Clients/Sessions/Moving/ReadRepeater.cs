using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Sends the kept reads of a session to its new server.</summary>
internal static class ReadRepeater
{
    /// <summary>Continues a transaction that has only read. If any rows differ, it is lost.</summary>
    public static async Task RepeatTransactionAsync(BackendConnection link, SessionState state)
    {
        foreach (var (read, digest) in state.Reads.All)
        {
            state.Last.Replace();
            var isRepeated = await RepeatAsync(link, state, read, state.Reads);
            if (isRepeated)
            {
                var newDigest = state.Reads.TakeDigest();
                if (newDigest is not null && newDigest.SequenceEqual(digest))
                {
                    continue;
                }
            }

            await GiveUpTransactionAsync(link, state);
            return;
        }
    }

    /// <summary>The session's transaction is lost, although the new server may have begun it again.</summary>
    public static async Task GiveUpTransactionAsync(BackendConnection link, SessionState state)
    {
        state.LoseTransaction();
        _ = await link.Add("ROLLBACK AND NO CHAIN NO RELEASE").RunAsync();
    }

    /// <summary>Discards the answer. False: it has failed.</summary>
    public static async Task<bool> RepeatAsync(
        BackendConnection link, SessionState state, ClientCommand read, RepeatableReads? reads)
    {
        link.Sent = new SentCommand(read, Clock.Now);
        var isRepeated = await RunAsync(link, state, read, reads);
        link.Sent = null;
        return isRepeated;
    }

    private static async Task<bool> RunAsync(
        BackendConnection link, SessionState state, ClientCommand read, RepeatableReads? reads)
    {
        if (read.Statement is { } statement && !statement.IsOn(link))
        {
            var error = await statement.PrepareAsync(link, state);
            if (error is not null)
            {
                return false;
            }
        }

        var answer = new Answer(read.Code, state, Capabilities.Offered, new PacketWriter());
        link.Wire.Output.Sequence = 0;
        await link.Wire.SendAsync(read.ForServer(isRepeated: true));
        await AnswerRelay.RunAsync(link.Wire, answer, client: null, reads);
        if (read.Statement is { IsClosed: true } closed)
        {
            closed.CloseOn(link);
        }

        return answer.Error is null && !state.HasWritten;
    }
}
