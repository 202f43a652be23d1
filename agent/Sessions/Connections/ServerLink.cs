using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>A connection to a server: its login, and the proxy's own commands.</summary>
internal sealed class ServerLink(Wire wire, RouteTarget target, Greeting greeting) : IDisposable
{
    private const byte FastAuthentication = 3;
    private const int UnsignedFlag = 32;
    private int _unanswered;

    public Wire Wire => wire;

    public RouteTarget Target => target;

    public Greeting Greeting => greeting;

    public Instant OpenedAt { get; } = Clock.Now;

    /// <summary>See <see cref="OutcomeQuestion.Epoch"/>.</summary>
    public long Epoch { get; set; }

    public Capabilities Capabilities { get; private set; }

    public GtidSet Executed { get; set; } = GtidSet.Empty;

    public KnownServer Server { get; set; } = new("");

    public static async Task<ServerLink> ConnectAsync(RouteTarget target, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(target.Host, target.Port, cancellation);
            var wire = new Wire(socket);
            await using var abort = cancellation.Register(wire.Abort);
            return new ServerLink(wire, target, Greeting.Read(await ReadAsync(wire)));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>A query for one row that no setting of the session changes.</summary>
    public static string Select(params IEnumerable<string> values) =>
        $"SELECT {string.Join(", ", values.Select(v => $"CAST({v} AS BINARY)"))} LIMIT 1";

    /// <summary>Returns the OK packet.</summary>
    public async Task<byte[]> LoginAsync(LoginRequest request, byte[] password, SslClientAuthenticationOptions options)
    {
        Capabilities = request.Capabilities;
        request.WriteTlsRequest(wire.Output);
        await wire.FlushAsync();
        await wire.StartTlsAsync(tls => tls.AuthenticateAsClientAsync(options));
        (request with { Plugin = [.. Greeting.Plugin], Proof = Proof(Greeting.Plugin, greeting.Nonce, password) }).Write(wire.Output);
        while (true)
        {
            await wire.FlushAsync();
            switch (await ReadAsync(wire))
            {
                case [Packet.Ok, ..] ok:
                    return ok;
                case [Packet.MoreAuthData, FastAuthentication]:
                    break;
                case [Packet.MoreAuthData, ClientLogin.FullAuthentication]:
                    wire.Output.Begin().Terminated(password).End();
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

    /// <summary>Adds a command to the next <see cref="RunAsync"/>.</summary>
    public ServerLink Add(CommandCode code, ReadOnlySpan<byte> argument = default)
    {
        wire.Output.Sequence = 0;
        wire.Output.Begin().Byte((byte)code).Bytes(argument).End();
        _unanswered++;
        return this;
    }

    public ServerLink Add(string sql) => Add(CommandCode.Query, Encoding.UTF8.GetBytes(sql));

    /// <summary>Runs the added commands in one round trip. Returns the last result, or throws the first error.</summary>
    public async Task<Result> RunAsync()
    {
        await wire.FlushAsync();
        RefusedException? refused = null;
        Result? result = null;
        for (; _unanswered > 0; _unanswered--)
        {
            try
            {
                result = await ReadResultAsync();
            }
            catch (RefusedException e)
            {
                refused ??= e;
            }
        }

        return refused is null ? result! : throw refused;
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
        await SendAsync(CommandCode.Prepare, sql);
        var ok = await ReadAsync(wire); // 0, id 4, columns 2, parameters 2
        for (var left = new PacketReader(ok.AsSpan(5)).Fixed(2) + new PacketReader(ok.AsSpan(7)).Fixed(2); left > 0; left--)
        {
            _ = await ReadAsync(wire);
        }

        await SendAsync(CommandCode.CloseStatement, ok.AsMemory(1, 4));
        return new Result([], [], ok);
    }

    /// <summary>Ends the session in the orderly way, and returns when the server has closed the connection.</summary>
    public async Task QuitAsync()
    {
        try
        {
            await Add(CommandCode.Quit).Wire.FlushAsync();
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

    public void Dispose() => wire.Dispose();

    private static async ValueTask<byte[]> ReadAsync(Wire from)
    {
        var packet = await from.ReadAsync(Packet.Longest - 1);
        return packet is [Packet.Error, ..] ? throw new RefusedException(new SqlError(packet)) : packet;
    }

    private static RefusedException Unsupported() => new(SqlError.Of(
        1251, "08004", "The session proxy supports only accounts with one password; connect to the read-write port"));

    private static byte[] Proof(ReadOnlySpan<byte> plugin, ReadOnlySpan<byte> nonce, byte[] password)
    {
        static byte[] Mix(byte[] one, byte[] other) => [.. one.Zip(other, (a, b) => (byte)(a ^ b))];
#pragma warning disable CA5350 // mysql_native_password is defined with SHA-1
        return Encoding.ASCII.GetString(plugin) switch
        {
            "sha256_password" or "mysql_clear_password" => [.. password, 0],
            "caching_sha2_password" or "mysql_native_password" when password.Length == 0 => [],
            "caching_sha2_password" =>
                Mix(SHA256.HashData(password), SHA256.HashData([.. SHA256.HashData(SHA256.HashData(password)), .. nonce])),
            "mysql_native_password" => Mix(SHA1.HashData(password), SHA1.HashData([.. nonce, .. SHA1.HashData(SHA1.HashData(password))])),
            _ => throw Unsupported(),
        };
#pragma warning restore CA5350
    }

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

    private async Task SendAsync(CommandCode code, ReadOnlyMemory<byte> argument)
    {
        var message = ArrayPool<byte>.Shared.Rent(argument.Length + 1);
        (message[0], wire.Output.Sequence) = ((byte)code, 0);
        argument.CopyTo(message.AsMemory(1));
        await wire.SendAsync(message.AsMemory(0, argument.Length + 1));
        ArrayPool<byte>.Shared.Return(message);
    }

    private async Task<Result> ReadResultAsync()
    {
        var (columns, rows, packet) = (new List<Column>(), new List<byte[]?[]>(), await ReadAsync(wire));
        if (packet is not [Packet.Ok or Packet.End, ..])
        {
            for (var left = new PacketReader(packet).Number(); left > 0; left--)
            {
                columns.Add(ColumnIn(await ReadAsync(wire)));
            }

            while ((packet = await ReadAsync(wire)) is not [Packet.End, ..])
            {
                rows.Add(CellsIn(packet, columns.Count));
            }
        }

        return new Result(columns, rows, packet);
    }
}

internal readonly record struct Column(byte Type, bool IsUnsigned);

/// <summary>The answer to a command of the proxy's own.</summary>
internal sealed record Result(IReadOnlyList<Column> Columns, IReadOnlyList<byte[]?[]> Rows, byte[] Ok)
{
    /// <summary>NULL is empty.</summary>
    public string Text(int column, int row = 0) => Encoding.UTF8.GetString(Rows[row][column] ?? []);
}
