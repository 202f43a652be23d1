using System.Net;
using System.Net.Sockets;
using MySqlHa.Packets;
using MySqlHa.Sessions;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

public sealed class SessionThreadTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(1));

    public SessionThreadTests() => _listener.Start();

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose()
    {
        _listener.Dispose();
        _limit.Dispose();
    }

    /// <summary>The sizes lie around those of the buffers, and beyond what the kernel holds for a reader that waits.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Messages_of_any_size_arrive_whole_and_so_does_the_end_right_after_them(int seed)
    {
        var random = new Random(seed);
        int[] sizes = [1, 1020, Wire.Piece - 4, 8 << 20];
        var messages = Enumerable.Range(0, 200).Select(n => new byte[sizes[n % 100 == 9 ? 3 : random.Next(3)] + random.Next(3)]).ToList();
        messages.ForEach(random.NextBytes);
        var (writer, reader) = await PairAsync();
        using var closing = reader;
        var writing = WriteAllAsync();

        foreach (var message in messages)
        {
            Assert.Equal(message, await reader.ReadAsync(int.MaxValue).AsTask().WaitAsync(_limit.Token));
        }

        await writing;
        _ = await Assert.ThrowsAsync<WireEndedException>(() => reader.NeedAsync(1).AsTask().WaitAsync(_limit.Token));

        async Task WriteAllAsync()
        {
            using var ending = writer;
            foreach (var message in messages)
            {
                await writer.SendAsync(message);
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_thread_can_end_a_read_and_a_write_that_wait(bool disposes)
    {
        var (wire, silent) = await PairAsync();
        using (wire)
        using (silent)
        {
            var reading = wire.NeedAsync(1).AsTask();
            var writing = wire.SendAsync(new byte[64 << 20]).AsTask();
            Assert.False(writing.IsCompleted);
            Action end = disposes ? wire.Dispose : wire.Abort;
            end();

            _ = await Assert.ThrowsAsync<WireEndedException>(() => reading.WaitAsync(_limit.Token));
            _ = await Assert.ThrowsAsync<WireEndedException>(() => writing.WaitAsync(_limit.Token));
        }
    }

    [Fact]
    public async Task A_host_may_be_a_name_and_a_closed_port_is_refused()
    {
        var port = Port;
        using var wire = await SessionThread.LeastUsed.ConnectAsync("localhost", port, _limit.Token);
        Assert.Equal(IPAddress.Loopback, wire.Remote);

        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var refusal = await Assert.ThrowsAsync<SocketException>(
            () => SessionThread.LeastUsed.ConnectAsync("127.0.0.1", ((IPEndPoint)closed.LocalEndPoint!).Port, _limit.Token));
        Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);
    }

    /// <summary>The kernel drops the requests that a full queue cannot take.</summary>
    [Fact]
    public async Task An_attempt_that_gets_no_answer_can_be_cancelled()
    {
        using var full = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        full.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        full.Listen(0);
        var port = ((IPEndPoint)full.LocalEndPoint!).Port;
        using var queued = await SessionThread.LeastUsed.ConnectAsync("127.0.0.1", port, _limit.Token);
        using var soon = new CancellationTokenSource(TimeSpan.FromMilliseconds(50));

        _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => SessionThread.LeastUsed.ConnectAsync("127.0.0.1", port, soon.Token));
    }

    private async Task<(Wire Near, Wire Far)> PairAsync()
    {
        var near = await SessionThread.LeastUsed.ConnectAsync("127.0.0.1", Port, _limit.Token);
        return (near, SessionThread.LeastUsed.Adopt(await _listener.AcceptSocketAsync(_limit.Token)));
    }
}
