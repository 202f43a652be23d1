using System.Runtime.CompilerServices;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Streams an answer from a server to a client, with constant memory. The last piece stays in the output.</summary>
internal static class AnswerRelay
{
    /// <param name="client">Null: the answer is discarded.</param>
    /// <param name="reads">Gets the rows; null: they are not compared later.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public static async ValueTask RunAsync(Wire server, Answer answer, Wire? client, RepeatableReads? reads)
    {
        while (!answer.IsDone)
        {
            if (answer.IsFull || (answer.IsBetweenResults && !server.Has(1)))
            {
                await DeliverAsync(answer, client);
            }

            while (!server.Has(Packet.Header + 1))
            {
                // As with a direct connection, the server learns at once that the client has gone.
                await (server.HasEnded ? throw new WireEndedException(server)
                    : client is not null && !client.Has(1) && client.HasEnded ? throw new WireEndedException(client)
                    : server.Wakeup.WaitAsync());
            }

            var length = Packet.LengthIn(server.Buffered);
            if (answer.BeginsRow(server.Buffered[Packet.Header], length))
            {
                await CopyRowAsync(server, answer, client, reads);
                continue;
            }

            await server.NeedAsync(Packet.Header + length);
            server.Output.Sequence = (byte)(server.Buffered[3] + 1);
            answer.Take(server.Take(Packet.Header + length)[Packet.Header..]);
            if (answer.WantsFile)
            {
                await DeliverAsync(answer, client);
                await CopyFileAsync(client ?? throw new InvalidDataException("a repeated read asks for a file"), server);
            }
        }
    }

    private static async ValueTask CopyRowAsync(Wire server, Answer answer, Wire? client, RepeatableReads? reads)
    {
        for (var length = Packet.Longest; length == Packet.Longest;)
        {
            await server.NeedAsync(Packet.Header);
            length = Packet.LengthIn(server.Take(Packet.Header));
            answer.Output.Header(length);
            for (var left = length; left > 0;)
            {
                await server.NeedAsync(1);
                var piece = server.Take(Math.Min(left, server.Buffered.Length));
                left -= piece.Length;
                answer.Output.Bytes(piece);
                reads?.AddRowBytes(piece);
                if (answer.IsFull)
                {
                    await DeliverAsync(answer, client);
                }
            }
        }
    }

    /// <summary>LOAD DATA LOCAL: an empty message ends the file.</summary>
    private static async Task CopyFileAsync(Wire client, Wire server)
    {
        for (var (before, length) = (0, -1); length != 0 || before == Packet.Longest;)
        {
            await client.NeedAsync(Packet.Header);
            client.Output.Sequence = (byte)(client.Buffered[3] + 1);
            (before, length) = (length, Packet.LengthIn(client.Take(Packet.Header)));
            server.Output.Header(length);
            for (var left = length; left > 0;)
            {
                await client.NeedAsync(1);
                var count = Math.Min(left, client.Buffered.Length);
                server.Output.Bytes(client.Take(count));
                left -= count;
                await server.FlushAsync();
            }
        }

        await server.FlushAsync();
    }

    private static ValueTask DeliverAsync(Answer answer, Wire? client)
    {
        answer.Delivered();
        if (client is null)
        {
            answer.Output.Clear();
        }

        return client?.FlushAsync() ?? default;
    }
}
