using System.Net;
using System.Net.Sockets;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Transport;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>A client that sends exactly the given commands, and never connects again.</summary>
internal sealed class RawClient(BackendConnection link) : IDisposable
{
    public const int Port = 6450;
    public const string Closed = "closed";
    public const Capabilities Modern = Capabilities.OfProxy | Capabilities.MultiStatements | Capabilities.MultiResults
        | Capabilities.PreparedMultiResults | Capabilities.LocalFiles;

    private const Capabilities WithoutPlugins = Capabilities.Protocol41 | Capabilities.SecureConnection | Capabilities.DeprecateEof;
    private const byte Utf8 = 255;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    public Wire Wire => link.Wire;

    public uint Id => link.Greeting.Connection;

    /// <summary>The last OK packet's.</summary>
    public ServerStatus Status { get; private set; }

    /// <summary>Throws <see cref="RefusedException"/>.</summary>
    public static async Task<RawClient> OpenAsync(
        string host, SandboxStatus.Account account, string schema = "", int port = Port, Capabilities capabilities = Modern,
        string from = "127.0.0.1")
    {
        var client = new RawClient(await ConnectAsync(host, port, from));
        await client.LoginAsync(account, schema, capabilities);
        return client;
    }

    /// <summary>The second time it sends COM_CHANGE_USER.</summary>
    public async Task LoginAsync(SandboxStatus.Account account, string schema = "", Capabilities capabilities = Modern)
    {
        var request = new LoginRequest(capabilities, Utf8, Bytes(account.User), [], Bytes(schema), [], []);
        var password = new Credential(Bytes(account.Password));
        _ = await link.LoginAsync(request, password, Authorities.Verifying("", _ => true)).WaitAsync(Patience);
    }

    /// <summary>Logs in without TLS and without naming a plugin, as the npm package mysql does.</summary>
    /// <param name="capabilities">With plugins, only an empty password works.</param>
    public static async Task<RawClient> OpenPlainAsync(
        string host, SandboxStatus.Account account, string schema = "", int port = Port, Capabilities capabilities = WithoutPlugins,
        string from = "127.0.0.1")
    {
        var link = await ConnectAsync(host, port, from);
        var proof = PasswordProof.Of(PasswordProof.NativePlugin, link.Greeting.Nonce, Bytes(account.Password))!;
        new LoginRequest(capabilities & ~Capabilities.Tls, Utf8, Bytes(account.User), proof, Bytes(schema), [.. Greeting.Plugin], [])
            .Write(link.Wire.Output);
        await link.Wire.FlushAsync();
        var answer = await link.Wire.ReadAsync(1024);
        return answer[0] == Packet.Ok ? new RawClient(link) : throw new RefusedException(new SqlError(answer));
    }

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static byte[] Query(string sql) => [(byte)CommandCode.Query, .. Bytes(sql)];

    public static byte[] Prepare(string sql) => [(byte)CommandCode.Prepare, .. Bytes(sql)];

    public static byte[] OnStatement(CommandCode code, uint id, params byte[] rest) => [(byte)code, .. BitConverter.GetBytes(id), .. rest];

    /// <summary>Executes a statement with one text parameter; null: that was sent as long data.</summary>
    public static byte[] Execute(uint id, string? value, bool withTypes = true, bool cursor = false) => OnStatement(
        CommandCode.Execute, id,
        [
            cursor ? (byte)1 : (byte)0, 1, 0, 0, 0, 0, .. withTypes ? (byte[])[1, 0xfe, 0] : [0],
            .. value is null ? [] : new PacketWriter().Counted(Bytes(value)).Written.ToArray(),
        ]);

    /// <summary>Runs statements. Returns the cells of the last one's first result, the number of the first error, or "closed".</summary>
    public async Task<string> AskAsync(params string[] statements)
    {
        var answer = "";
        try
        {
            foreach (var sql in statements)
            {
                var result = await (sql == "ping" ? link.Add(CommandCode.Ping) : sql == "reset" ? link.Add(CommandCode.ResetConnection)
                    : link.Add(sql)).RunAsync().WaitAsync(Patience);
                Status = OkPacket.Read(result.Ok).Status;
                answer = string.Join(' ', result.Rows.SelectMany(row => row).Select(c => c is null ? "NULL" : Encoding.UTF8.GetString(c)));
                if (Status.HasFlag(ServerStatus.MoreResults))
                {
                    await SkipOtherResultsAsync();
                }
            }

            return answer;
        }
        catch (RefusedException e)
        {
            return $"error {e.Error.Number}";
        }
        catch (WireEndedException)
        {
            return Closed;
        }
    }

    public async Task DoAsync(params string[] statements)
    {
        foreach (var sql in statements)
        {
            var answer = await AskAsync(sql);
            Xunit.Assert.False(answer == Closed || answer.StartsWith("error", StringComparison.Ordinal), $"{sql}: {answer}");
        }
    }

    public ValueTask SendAsync(byte[] command)
    {
        Wire.Output.Sequence = 0;
        return Wire.SendAsync(command);
    }

    public Task<byte[]> ReadAsync() => Wire.ReadAsync(int.MaxValue).AsTask().WaitAsync(Patience);

    /// <summary>Returns all messages that are still due. The answer to COM_STATISTICS marks their end, so none has to be parsed.</summary>
    public async Task<List<(int Next, byte[] Payload)>> RestAsync()
    {
        await SendAsync([(byte)CommandCode.Statistics]);
        var messages = new List<(int, byte[])>();
        for (var message = await ReadAsync(); !message.AsSpan().StartsWith("Uptime: "u8); message = await ReadAsync())
        {
            messages.Add((Wire.Output.Sequence, message));
        }

        return messages;
    }

    public async Task<List<(int Next, byte[] Payload)>> ExchangeAsync(byte[] command)
    {
        await SendAsync(command);
        return await RestAsync();
    }

    public async Task<uint> PrepareAsync(string sql) => BitConverter.ToUInt32((await ExchangeAsync(Prepare(sql)))[0].Payload, 1);

    public void Dispose() => link.Dispose();

    /// <summary>An unread result would be taken for the answer to the next statement.</summary>
    private async Task SkipOtherResultsAsync()
    {
        var messages = await RestAsync();
        var last = messages[^1].Payload;
        if (last[0] == Packet.Error)
        {
            throw new RefusedException(new SqlError(last));
        }

        Status = OkPacket.Read(last).Status;
    }

    private static async Task<BackendConnection> ConnectAsync(string host, int port, string from)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
        await socket.ConnectAsync(host, port);
        var wire = new Wire(socket);
        return new BackendConnection(wire, new RouteTarget(default, host, host, port), Greeting.Read(await wire.ReadAsync(1024)));
    }
}
