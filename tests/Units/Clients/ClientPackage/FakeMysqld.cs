using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MySqlHa.Tests.Units.ClientPackage;

/// <summary>
/// Implements enough of the MySQL protocol for the driver to log in and send statements. The test chooses each answer.
/// </summary>
internal sealed class FakeMysqld : IAsyncDisposable
{
    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _end = new();
    private readonly Task _accepting;
    private int _logins;

    /// <param name="address">A loopback address; different addresses let several servers use the same port.</param>
    /// <param name="port">0 for any free port.</param>
    public FakeMysqld(string address = "127.0.0.1", int port = 0)
    {
        _listener = new TcpListener(IPAddress.Parse(address), port);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Chooses the answer to a statement. If it is null or returns null, the answer is OK.</summary>
    public Func<string, Answer?>? Answers { get; set; }

    /// <summary>Accepts connections but never responds. To a waiting client this looks like a machine that lost power.</summary>
    public bool Silent { get; set; }

    /// <summary>Refuses each login with this answer.</summary>
    public Answer? Refusal { get; set; }

    public ConcurrentQueue<string> Statements { get; } = new();

    public int Logins => Volatile.Read(ref _logins);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        _listener.Stop();
        await _accepting;
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptSocketAsync(_end.Token));
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or InvalidOperationException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        try
        {
            _ = Interlocked.Increment(ref _logins);
            if (Silent)
            {
                await Task.Delay(Timeout.Infinite, _end.Token);
            }

            if (Refusal is { } refusal)
            {
                await SendAsync(stream, 0, refusal.Packets[0]);
                return;
            }

            await SendAsync(stream, 0, Greeting());
            _ = await ReceiveAsync(stream);
            await SendAsync(stream, 2, Answer.Ok.Packets[0]);
            while (await ReceiveAsync(stream) is [not 1, ..] command)
            {
                var answer = Answer.Ok;
                if (command[0] == 3)
                {
                    var statement = Encoding.UTF8.GetString(command.AsSpan(1));
                    Statements.Enqueue(statement);
                    answer = Answers?.Invoke(statement) ?? answer;
                }

                if (answer == Answer.HangUp)
                {
                    return;
                }

                for (var i = 0; i < answer.Packets.Count; i++)
                {
                    await SendAsync(stream, i + 1, answer.Packets[i]);
                }
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The client disconnected, or the test is over.
        }
    }

    private async Task<byte[]> ReceiveAsync(NetworkStream stream)
    {
        var header = new byte[4];
        await stream.ReadExactlyAsync(header, _end.Token);
        var packet = new byte[header[0] | (header[1] << 8) | (header[2] << 16)];
        await stream.ReadExactlyAsync(packet, _end.Token);
        return packet;
    }

    private async Task SendAsync(NetworkStream stream, int sequence, byte[] packet)
    {
        var framed = new byte[packet.Length + 4];
        BinaryPrimitives.WriteInt32LittleEndian(framed, packet.Length | (sequence << 24));
        packet.CopyTo(framed, 4);
        await stream.WriteAsync(framed, _end.Token);
    }

    private static byte[] Greeting()
    {
        const int Capabilities = 0x0008_0000 | 0x0002_0000 | 0x0001_0000 | 0x8000 | 0x2000 | 0x0200 | 0x0008 | 0x0001;
        byte[] low = [unchecked((byte)Capabilities), (Capabilities >> 8) & 0xff], high = [(Capabilities >> 16) & 0xff, 0];
        return
        [
            10, .. "8.4.0\0"u8, 7, 0, 0, 0, .. "saltsalt"u8, 0, .. low, 45, 2, 0, .. high, 21, .. new byte[10], .. "saltsaltsalt\0"u8,
            .. "mysql_native_password\0"u8,
        ];
    }

    /// <summary>The packets that a server sends in response to one statement.</summary>
    internal sealed record Answer(IReadOnlyList<byte[]> Packets)
    {
        public static Answer Ok { get; } = new([[0, 1, 0, 2, 0, 0, 0]]);

        /// <summary>Closes the connection without answering.</summary>
        public static Answer HangUp { get; } = new([]);

        public static Answer Error(int number, string text) =>
            new([[0xff, (byte)number, (byte)(number >> 8), .. "#HY000"u8, .. Encoding.UTF8.GetBytes(text)]]);

        /// <summary>Answers a batch that writes one row and then selects the row count.</summary>
        public static Answer OneRow { get; } = new([[0, 1, 0, 10, 0, 0, 0], .. Number(1).Packets]);

        /// <summary>One row with one number.</summary>
        public static Answer Number(int value)
        {
            byte[] end = [0xfe, 0, 0, 2, 0], text = Encoding.ASCII.GetBytes($"{value}");
            byte[] column = [3, .. "def"u8, 0, 0, 0, 1, .. "n"u8, 0, 12, 63, 0, 20, 0, 0, 0, 8, 0, 0, 0, 0, 0];
            return new([[1], column, end, [(byte)text.Length, .. text], end]);
        }
    }
}
