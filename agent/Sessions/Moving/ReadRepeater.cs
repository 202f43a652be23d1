using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Sends the kept reads of a session to its new server.</summary>
internal static class ReadRepeater
{
    /// <summary>Continues a transaction that has only read. If any rows differ, it is lost.</summary>
    public static async Task RepeatTransactionAsync(ServerLink link, SessionState state)
    {
        foreach (var (read, digest) in state.Reads.All)
        {
            state.Last.Replace();
            if (!await RepeatAsync(link, state, read, state.Reads) || state.Reads.TakeDigest()?.SequenceEqual(digest) != true)
            {
                state.LoseTransaction();
                _ = await link.Add("ROLLBACK AND NO CHAIN NO RELEASE").RunAsync();
                return;
            }
        }
    }

    /// <summary>Discards the answer. False: it has failed.</summary>
    public static async Task<bool> RepeatAsync(ServerLink link, SessionState state, ClientCommand read, RepeatableReads? reads)
    {
        if (read.Statement is { } statement && !statement.IsOn(link) && await statement.PrepareAsync(link, state) is not null)
        {
            return false;
        }

        var answer = new Answer(read.Code, state, Capabilities.Offered, new PacketWriter());
        link.Wire.Output.Sequence = 0;
        await link.Wire.SendAsync(read.Statement?.ForServer(read, isRepeated: true) ?? read.Payload);
        await AnswerRelay.RunAsync(link.Wire, answer, client: null, reads);
        if (read.Statement is { IsClosed: true } closed)
        {
            closed.CloseOn(link);
        }

        return answer.Error is null && !state.HasWritten;
    }
}
