using System.Runtime.CompilerServices;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Streams an answer from a server to a client, with constant memory. The last piece stays in the output.</summary>
internal static class AnswerRelay
{
    /// <param name="client">Null: the answer is discarded.</param>
    /// <param name="reads">Gets the rows; null: they are not compared later.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public static async ValueTask RunAsync(
        Wire server, Answer answer, Wire? client, RepeatableReads? reads)
    {
        while (!answer.IsDone)
        {
            if (answer.IsFull || (answer.IsBetweenResults && !server.Has(1)))
            {
                await DeliverAsync(answer, client);
            }

            while (!server.Has(Packet.Header + 1))
            {
                ThrowIfEnded(server, client);
                await server.Wakeup.WaitAsync();
            }

            var length = Packet.LengthIn(server.Buffered);
            if (answer.BeginsRow(server.Buffered[Packet.Header], length))
            {
                await CopyRowAsync(server, answer, client, reads);
                continue;
            }

            await server.NeedAsync(Packet.Header + length);
            server.Output.Sequence = (byte)(server.Buffered[3] + 1);
            var packet = server.Take(Packet.Header + length);
            answer.Take(packet[Packet.Header..]);
            if (answer.WantsFile)
            {
                await DeliverAsync(answer, client);
                if (client is null)
                {
                    throw new InvalidDataException("a repeated read asks for a file");
                }

                await CopyFileAsync(client, server);
            }
        }
    }

    private static void ThrowIfEnded(Wire server, Wire? client)
    {
        if (server.HasEnded)
        {
            throw new WireEndedException(server);
        }

        // As with a direct connection, the server learns at once that the client has gone.
        if (client is not null && !client.Has(1) && client.HasEnded)
        {
            throw new WireEndedException(client);
        }
    }

    private static async ValueTask CopyRowAsync(
        Wire server, Answer answer, Wire? client, RepeatableReads? reads)
    {
        var length = Packet.Longest;
        while (length == Packet.Longest)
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
        var continuesMessage = false;
        var hasEnded = false;
        while (!hasEnded)
        {
            await client.NeedAsync(Packet.Header);
            client.Output.Sequence = (byte)(client.Buffered[3] + 1);
            var length = Packet.LengthIn(client.Take(Packet.Header));
            hasEnded = length == 0 && !continuesMessage;
            continuesMessage = length == Packet.Longest;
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
            return ValueTask.CompletedTask;
        }

        return client.FlushAsync();
    }
}
