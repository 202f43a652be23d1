using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Packets;

/// <summary>A client's connection to a server. Unlike the driver, it sends statements in any encoding.</summary>
public class ServerConnection(Wire wire, RouteTarget target, Greeting greeting) : IDisposable
{
    private const int UnsignedFlag = 32;

    public Wire Wire => wire;

    public RouteTarget Target => target;

    public Greeting Greeting => greeting;

    public bool AllowsSeveralStatements { get; set; }

    public static async Task<ServerConnection> OpenAsync(RouteTarget target, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(target.Host, target.Port, cancellation);
            var wire = new Wire(socket);
            return new ServerConnection(wire, target, await ReadGreetingAsync(wire, cancellation));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Returns the OK packet. A second login begins a new session on the connection.</summary>
    public async Task<byte[]> LoginAsync(LoginRequest request, Credential password, SslClientAuthenticationOptions options)
    {
        AllowsSeveralStatements = request.Capabilities.HasFlag(Capabilities.MultiStatements);
        var plugin = password.IsNativeSecret ? PasswordProof.NativePlugin : Greeting.Plugin;
        var proved = request with { Plugin = [.. plugin], Proof = Proof(plugin, greeting.Nonce, password) };
        if (wire.IsSecure)
        {
            wire.Output.Sequence = 0;
            proved.WriteChangeUser(wire.Output);
        }
        else
        {
            request.WriteTlsRequest(wire.Output);
            await wire.FlushAsync();
            await wire.StartTlsAsync(tls => tls.AuthenticateAsClientAsync(options));
            proved.Write(wire.Output);
        }

        while (true)
        {
            await wire.FlushAsync();
            switch (await ReadAsync(wire))
            {
                case [Packet.Ok, ..] ok:
                    return ok;
                case [Packet.MoreAuthData, Packet.FastAuthentication]:
                    break;
                case [Packet.MoreAuthData, Packet.FullAuthentication]:
                    wire.Output.Begin().Terminated(password.Password).End();
                    break;
                case [Packet.AuthSwitch, .. var rest]:
                    var reader = new PacketReader(rest);
                    wire.Output.Whole(Proof(reader.Terminated(), reader.Terminated(), password));
                    break;
                default:
                    throw Unsupported();
            }
        }
    }

    /// <summary>Runs one statement of any length and in any encoding.</summary>
    public async Task<Result> QueryAsync(ReadOnlyMemory<byte> sql)
    {
        await SendAsync(CommandCode.Query, sql);
        return await ReadResultAsync();
    }

    /// <summary>Prepares a statement, and closes it without running it.</summary>
    public async Task<Result> ParseAsync(ReadOnlyMemory<byte> sql)
    {
        var ok = await PrepareAsync(sql);
        await SendAsync(CommandCode.CloseStatement, ok.AsMemory(1, 4));
        return new Result([], [], ok);
    }

    /// <summary>Ends the session in the orderly way, and returns when the server has closed the connection.</summary>
    public async Task QuitAsync()
    {
        try
        {
            await SendAsync(CommandCode.Quit, default);
            while (!wire.Has(1) && !wire.HasEnded)
            {
                await wire.Wakeup.WaitAsync();
            }
        }
        catch (WireEndedException)
        {
            // The session has ended already.
        }
    }

    public void Dispose()
    {
        wire.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static async Task<Greeting> ReadGreetingAsync(Wire from, CancellationToken cancellation)
    {
        await using var abort = cancellation.Register(from.Abort);
        return Greeting.Read(await ReadAsync(from));
    }

    private static async ValueTask<byte[]> ReadAsync(Wire from)
    {
        var packet = await from.ReadAsync(Packet.Longest - 1);
        return packet is [Packet.Error, ..] ? throw new RefusedException(new SqlError(packet)) : packet;
    }

    private static RefusedException Unsupported() => new(SqlError.UnsupportedLogin);

    private static byte[] Proof(ReadOnlySpan<byte> plugin, ReadOnlySpan<byte> nonce, Credential credential) => credential switch
    {
        { IsNativeSecret: false } => PasswordProof.Of(plugin, nonce, credential.Password) ?? throw Unsupported(),
        _ when plugin.SequenceEqual(PasswordProof.NativePlugin) => PasswordProof.Native(nonce, credential.Password),
        _ => throw Unsupported(),
    };

    private static Column ColumnIn(byte[] definition)
    {
        // A definition ends with type 1, flags 2, decimals 1, filler 2.
        var reader = new PacketReader(definition.AsSpan(Math.Max(0, definition.Length - 6)));
        return new Column(reader.Byte(), (reader.Fixed(2) & UnsignedFlag) != 0);
    }

    private static byte[]?[] CellsIn(byte[] row, int count)
    {
        var reader = new PacketReader(row);
        var cells = new byte[]?[count];
        for (var i = 0; i < count; i++)
        {
            if (reader.Rest is [Packet.Null, ..])
            {
                _ = reader.Byte();
            }
            else
            {
                cells[i] = reader.Counted().ToArray();
            }
        }

        return cells;
    }

    /// <summary>A prepared statement's row begins with a zero and a bit for each NULL, after two unused bits.</summary>
    private static byte[]?[] BinaryCellsIn(byte[] row, int count)
    {
        var reader = new PacketReader(row);
        var nulls = reader.Bytes((ulong)(1 + ((count + 2 + 7) / 8)))[1..];
        var cells = new byte[]?[count];
        for (var i = 0; i < count; i++)
        {
            var isNull = (nulls[(i + 2) / 8] & (1 << ((i + 2) % 8))) != 0;
            cells[i] = isNull ? null : reader.Counted().ToArray();
        }

        return cells;
    }

    protected async Task<byte[]> PrepareAsync(ReadOnlyMemory<byte> sql)
    {
        await SendAsync(CommandCode.Prepare, sql);
        var ok = await ReadAsync(wire); // 0, id 4, columns 2, parameters 2
        for (var left = new PacketReader(ok.AsSpan(5)).Fixed(2) + new PacketReader(ok.AsSpan(7)).Fixed(2); left > 0; left--)
        {
            _ = await ReadAsync(wire);
        }

        return ok;
    }

    protected async Task SendAsync(CommandCode code, ReadOnlyMemory<byte> argument)
    {
        var message = ArrayPool<byte>.Shared.Rent(argument.Length + 1);
        message[0] = (byte)code;
        wire.Output.Sequence = 0;
        argument.CopyTo(message.AsMemory(1));
        await wire.SendAsync(message.AsMemory(0, argument.Length + 1));
        ArrayPool<byte>.Shared.Return(message);
    }

    protected async Task<Result> ReadResultAsync(bool isBinary = false)
    {
        var columns = new List<Column>();
        var rows = new List<byte[]?[]>();
        var packet = await ReadAsync(wire);
        if (packet is not [Packet.Ok or Packet.End, ..])
        {
            for (var left = new PacketReader(packet).Number(); left > 0; left--)
            {
                columns.Add(ColumnIn(await ReadAsync(wire)));
            }

            packet = await ReadAsync(wire);
            while (packet is not [Packet.End, ..])
            {
                rows.Add(isBinary ? BinaryCellsIn(packet, columns.Count) : CellsIn(packet, columns.Count));
                packet = await ReadAsync(wire);
            }
        }

        return new Result(columns, rows, packet);
    }
}

public readonly record struct Column(byte Type, bool IsUnsigned);

/// <summary>The answer to a command.</summary>
public sealed record Result(IReadOnlyList<Column> Columns, IReadOnlyList<byte[]?[]> Rows, byte[] Ok)
{
    /// <summary>NULL is empty.</summary>
    public string Text(int column, int row = 0) => Encoding.UTF8.GetString(Rows[row][column] ?? []);
}
