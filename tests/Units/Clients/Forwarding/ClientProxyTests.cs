using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Forwarding;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>Tests routing, leader changes and isolation between clients, over real sockets.</summary>
public sealed class ClientProxyTests : ProxyFixture
{
    [Fact]
    public async Task Bytes_are_relayed_unchanged_in_both_directions_at_once()
    {
        var proxy = Start(Options);
        proxy.Follow(To(Server('a')));
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await client.ReadGreetingAsync());
        var sent = RandomNumberGenerator.GetBytes(20_000_000);
        var sending = GreetingServer.SendAllAsync(client.Socket, sent);
        var received = await client.ReadAsync(sent.Length);
        Assert.True(sent.SequenceEqual(received));
        await sending;
        await Eventually.HoldsAsync("both ways are counted", () => proxy.Counters[ProxyCount.Bytes] == (2 * sent.Length) + 1);
    }

    [Fact]
    public async Task A_half_closed_client_still_gets_its_answer()
    {
        var server = Server('a', async (socket, cancellation) =>
        {
            var asked = 0;
            var buffer = new byte[4096];
            while (await socket.ReceiveAsync(buffer, cancellation) is > 0 and var count)
            {
                asked += count;
            }

            await GreetingServer.SendAllAsync(socket, Encoding.ASCII.GetBytes($"{asked}"), cancellation);
        });
        var proxy = Start(Options);
        proxy.Follow(To(server));
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        _ = await client.ReadGreetingAsync();
        await client.SendAsync(new string('x', 300_000));
        client.Socket.Shutdown(SocketShutdown.Send);
        Assert.Equal("300000", Encoding.ASCII.GetString(await client.ReadToEndAsync()));
    }

    [Fact]
    public async Task A_client_waits_for_a_leader_and_is_connected_to_it()
    {
        var (server, proxy) = (Server('a'), Start(Options));
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        var greeted = client.ReadGreetingAsync();
        await Eventually.HoldsAsync("the client waits", () => proxy.Counters[ProxyCount.Waited] == 1);
        Assert.False(greeted.IsCompleted);
        proxy.Follow(To(server));
        Assert.Equal("a", await greeted);
    }

    [Fact]
    public async Task A_client_whose_wait_times_out_gets_a_MySQL_error()
    {
        var proxy = Start(Options with { Timeout = TimeSpan.FromMilliseconds(300) });
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal((1053, "no writable leader for 0.3 s"), Error(await client.ReadToEndAsync()));
        Assert.Equal(1, proxy.Counters[ProxyCount.WaitedInVain]);
    }

    [Fact]
    public async Task Clients_above_the_waiting_limit_are_refused_at_once()
    {
        var proxy = Start(Options with { MostWaiting = 2, Timeout = TimeSpan.FromMinutes(1) });
        using var first = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        using var second = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        await Eventually.HoldsAsync("both wait", () => proxy.Counters[ProxyCount.Waited] == 2);
        using var third = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal(1053, Error(await third.ReadToEndAsync()).Code);
        first.Dispose();
        await Eventually.HoldsAsync("the waiting client left", () => proxy.Counters[ProxyCount.ReadWriteNow] == 0);
        using var fourth = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        await Eventually.HoldsAsync("there was room to wait", () => proxy.Counters[ProxyCount.Waited] == 3);
    }

    [Fact]
    public async Task Clients_above_the_connection_limit_get_error_1040()
    {
        var proxy = Start(Options with { MostConnections = 1 });
        proxy.Follow(To(Server('a')));
        using var first = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await first.ReadGreetingAsync());
        using (var second = await ProxyClient.ConnectAsync(proxy.ReadWritePort))
        {
            Assert.Equal(1040, Error(await second.ReadToEndAsync()).Code);
        }

        first.Dispose();
        await Eventually.HoldsAsync("the first is gone", () => proxy.Counters[ProxyCount.ReadWriteNow] == 0);
        using var third = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await third.ReadGreetingAsync());
    }

    [Fact]
    public async Task A_refusal_caused_by_the_open_file_limit_states_cause_and_remedy()
    {
        var proxy = Start(Options with { MostConnections = 500, MostFiles = 4 });
        proxy.Follow(To(Server('a')));
        Assert.Equal(1, proxy.View().MaxConnections);
        using var first = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await first.ReadGreetingAsync());
        using var second = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        var (code, text) = Error(await second.ReadToEndAsync());
        Assert.Equal(1040, code);
        const string Why = "its agent may open 4 files, and needs 2024 for the 500 of proxy.max-connections: raise the hard limit";
        Assert.Contains($"has its maximum of 1 clients already ({Why}", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1024, 256)]
    [InlineData(4096, 1536)]
    [InlineData(1048576, 10_000)]
    public void The_agent_reserves_part_of_the_open_file_limit_for_itself(int files, int clients) =>
        Assert.Equal(clients, Start(Options with { MostConnections = 10_000, MostFiles = files }).View().MaxConnections);

    [Fact]
    public async Task When_the_epoch_closes_idle_connections_are_closed_at_once_and_the_next_go_to_the_new_leader()
    {
        var (old, next, proxy) = (Server('a'), Server('b'), Start(Options));
        proxy.Follow(To(old, epoch: 1));
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await client.ReadGreetingAsync());
        Assert.Equal("one", await client.AskAsync("one"));
        proxy.Follow(new ClientRoutes(2, null, [], [old.Id, next.Id]));
        Assert.Empty(await client.ReadToEndAsync());
        await Eventually.HoldsAsync("the server's side is closed too", () => old.Open == 0);
        using var again = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        var greeted = again.ReadGreetingAsync();
        proxy.Follow(To(next, epoch: 2));
        Assert.Equal("b", await greeted);
    }

    [Fact]
    public async Task A_pending_answer_is_delivered_when_the_epoch_closes()
    {
        var closed = new TaskCompletionSource();
        var old = Server('a', async (socket, cancellation) =>
        {
            _ = await socket.ReceiveAsync(new byte[64], cancellation);
            await closed.Task.WaitAsync(cancellation);
            await GreetingServer.SendAllAsync(socket, "committed"u8.ToArray(), cancellation);
            await GreetingServer.EchoAsync(socket, cancellation);
        });
        var proxy = Start(Options with { LastAnswer = TimeSpan.FromSeconds(10) });
        proxy.Follow(To(old, epoch: 1));
        using var idle = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        using var asking = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        _ = (await idle.ReadGreetingAsync(), await asking.ReadGreetingAsync());
        await asking.SendAsync("COMMIT");
        await Eventually.HoldsAsync("the server was asked", () => proxy.Counters[ProxyCount.Bytes] == 2 + 6);
        proxy.Follow(ClientRoutes.None);
        Assert.Empty(await idle.ReadToEndAsync());
        closed.SetResult();
        Assert.Equal("committed", Encoding.ASCII.GetString(await asking.ReadToEndAsync()));
    }

    [Fact]
    public async Task The_wait_for_a_pending_answer_is_limited()
    {
        var (old, proxy) = (Server('a', (_, cancellation) => Task.Delay(Timeout.Infinite, cancellation)), Start(Options));
        proxy.Follow(To(old, epoch: 1));
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        _ = await client.ReadGreetingAsync();
        await client.SendAsync("COMMIT");
        await Eventually.HoldsAsync("the server was asked", () => proxy.Counters[ProxyCount.Bytes] == 1 + 6);
        var since = Stopwatch.GetTimestamp();
        proxy.Follow(ClientRoutes.None);
        Assert.Empty(await client.ReadToEndAsync());
        Assert.InRange(Stopwatch.GetElapsedTime(since).TotalSeconds, 0.05, 10);
        Assert.Equal(1, proxy.Counters[ProxyCount.ClosedByEpoch]);
    }

    [Fact]
    public async Task A_client_that_was_not_greeted_yet_moves_to_the_next_leader_transparently()
    {
        var (mute, next, proxy) = (Server('a', greets: false), Server('b'), Start(Options));
        proxy.Follow(To(mute, epoch: 1));
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        await Eventually.HoldsAsync("the old leader has it", () => mute.Open == 1);
        proxy.Follow(To(next, epoch: 2));
        Assert.Equal("b", await client.ReadGreetingAsync());
        Assert.Equal("two", await client.AskAsync("two"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_byte_goes_between_a_writer_and_this_nodes_server_once_its_lease_is_over(bool own)
    {
        var runs = true;
        var (server, reader) = (Server('a'), Server('b'));
        var proxy = Start(Options with { Self = own ? server.Id : reader.Id, LeaseRuns = () => Volatile.Read(ref runs) });
        proxy.Follow(new ClientRoutes(1, server.Target, [reader.Target], [server.Id, reader.Id]));
        using var writing = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        using var reading = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        Assert.Equal(("a", "b"), (await writing.ReadGreetingAsync(), await reading.ReadGreetingAsync()));
        Assert.Equal("before", await writing.AskAsync("before"));
        Volatile.Write(ref runs, false);
        await writing.SendAsync("after");
        Assert.Equal(own ? "" : "after", Encoding.UTF8.GetString(await writing.ReadAsync(5)));
        Assert.Equal("read", await reading.AskAsync("read"));
    }

    [Fact]
    public async Task A_leader_that_is_not_listening_yet_is_retried()
    {
        var late = new TcpListener(IPAddress.Loopback, 0);
        late.Start();
        var port = ((IPEndPoint)late.LocalEndpoint).Port;
        late.Stop();
        var target = new RouteTarget(NodeId.Parse(new string('a', 32)), "late", "127.0.0.1", port);
        var proxy = Start(Options with { Timeout = TimeSpan.FromSeconds(15) });
        proxy.Follow(new ClientRoutes(1, target, [], [target.Node]));
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        await Eventually.HoldsAsync("it was refused", () => proxy.Counters[ProxyCount.ConnectFailed] > 2);
        late = new TcpListener(IPAddress.Loopback, target.Port);
        late.Start();
        using var served = await late.AcceptSocketAsync();
        await GreetingServer.SendAllAsync(served, "l"u8.ToArray());
        Assert.Equal("l", await client.ReadGreetingAsync());
        late.Stop();
    }

    [Fact]
    public async Task Traffic_of_other_clients_does_not_speed_up_connection_retries()
    {
        var (b, proxy) = (Server('b'), Start(Options with { Timeout = TimeSpan.FromMinutes(1) }));
        var refusing = new RouteTarget(NodeId.Parse(new string('c', 32)), "refusing", "127.0.0.1", 1);
        proxy.Follow(new ClientRoutes(1, refusing, [b.Target], [b.Id, refusing.Node]));
        var since = Stopwatch.GetTimestamp();
        using var waiting = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        using var talking = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        Assert.Equal("b", await talking.ReadGreetingAsync());
        for (var i = 0; i < 5_000; i++)
        {
            Assert.Equal("x", await talking.AskAsync("x"));
        }

        // One attempt at once, then one every 50 ms.
        var failed = proxy.Counters[ProxyCount.ConnectFailed];
        var most = 2 + (Stopwatch.GetElapsedTime(since).TotalMilliseconds / 50);
        Assert.InRange(failed, 1, most);
    }

    [Fact]
    public async Task Readers_are_spread_over_the_followers_and_fall_back_to_the_leader()
    {
        var (leader, b, c, proxy) = (Server('a'), Server('b'), Server('c'), Start(Options));
        ClientRoutes Routes(params GreetingServer[] readers) =>
            new(1, leader.Target, [.. readers.Select(r => r.Target)], [leader.Id, b.Id, c.Id]);
        proxy.Follow(Routes(b, c));
        var clients = new List<ProxyClient>();
        for (var i = 0; i < 10; i++)
        {
            clients.Add(await ProxyClient.ConnectAsync(proxy.ReadOnlyPort));
            _ = await clients[^1].ReadGreetingAsync();
        }

        Assert.Equal((0, 5, 5), (leader.Open, b.Open, c.Open));

        // New readers go to the follower with the fewest connections.
        foreach (var client in clients)
        {
            client.Dispose();
        }

        // The servers see the disconnects before the proxy updates its counts.
        await Eventually.HoldsAsync("all left", () => b.Open + c.Open == 0 && proxy.Counters[ProxyCount.ReadOnlyNow] == 0);
        proxy.Follow(Routes(c));
        using var only = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        Assert.Equal("c", await only.ReadGreetingAsync());
        proxy.Follow(Routes(b, c));
        using var fewest = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        Assert.Equal("b", await fewest.ReadGreetingAsync());
        proxy.Follow(Routes());
        using var none = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        Assert.Equal("a", await none.ReadGreetingAsync());
        Assert.Equal("still", await only.AskAsync("still"));
    }

    [Fact]
    public async Task A_refusing_follower_is_skipped_and_one_that_stops_serving_loses_its_readers()
    {
        var (b, proxy) = (Server('b'), Start(Options));
        var gone = new RouteTarget(NodeId.Parse(new string('c', 32)), "gone", "127.0.0.1", 1);
        proxy.Follow(new ClientRoutes(1, null, [gone, b.Target], [b.Id, gone.Node]));
        for (var i = 0; i < 4; i++)
        {
            using var client = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
            Assert.Equal("b", await client.ReadGreetingAsync());
        }

        Assert.True(proxy.Counters[ProxyCount.ConnectFailed] > 0);
        using var last = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        Assert.Equal("b", await last.ReadGreetingAsync());
        await Eventually.HoldsAsync("the others left", () => proxy.Counters[ProxyCount.ReadOnlyNow] == 1);
        proxy.Follow(new ClientRoutes(1, null, [], []));
        Assert.Empty(await last.ReadToEndAsync());
        Assert.Equal(1, proxy.Counters[ProxyCount.ClosedByServing]);
    }

    [Fact]
    public async Task Clients_are_spread_over_the_threads()
    {
        var (server, proxy) = (Server('a', (socket, cancellation) => GreetingServer.EchoAsync(socket, cancellation)), Start(Options));
        proxy.Follow(To(server));
        var clients = new List<ProxyClient>();
        for (var i = 0; i < 3 * proxy.ClientsByThread.Count; i++)
        {
            clients.Add(await ProxyClient.ConnectAsync(proxy.ReadWritePort));
            Assert.Equal("a", await clients[^1].ReadGreetingAsync());
            Assert.Equal("x", await clients[^1].AskAsync("x"));
        }

        Assert.Equal([3, 3, 3], proxy.ClientsByThread);
        clients.ForEach(client => client.Dispose());
        await Eventually.HoldsAsync("all left", () => proxy.ClientsByThread.All(count => count == 0));
    }

    [Fact]
    public async Task Thousands_of_idle_clients_cost_little_and_the_next_one_is_served()
    {
        // Each client uses four descriptors in this process: its own, the proxy's two and the server's.
        const int Many = 4_000;
        var server = Server('a', (socket, cancellation) => GreetingServer.EchoAsync(socket, cancellation));
        var proxy = Start(Options);
        proxy.Follow(To(server));
        var clients = new ProxyClient[Many];
        await Parallel.ForAsync(0, Many, new ParallelOptions { MaxDegreeOfParallelism = 64 }, async (i, _) =>
        {
            clients[i] = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
            Assert.Equal("a", await clients[i].ReadGreetingAsync());
        });
        Assert.Equal(Many, proxy.Counters[ProxyCount.ReadWriteNow]);
        Assert.Equal("all", await clients[Many / 2].AskAsync("all"));
        proxy.Follow(ClientRoutes.None);
        foreach (var client in clients)
        {
            Assert.Empty(await client.ReadToEndAsync());
            client.Dispose();
        }

        // A client sees its disconnect before the counter is updated.
        await Eventually.HoldsAsync("all are counted as gone", () => proxy.Counters[ProxyCount.ReadWriteNow] == 0);
    }

    [Fact]
    public void A_port_in_use_is_reported_with_its_configuration_key()
    {
        var taken = Start(Options);
        var e = Assert.Throws<ProxyListenException>(() => Start(Options with { ReadOnlyPort = taken.ReadWritePort }));
        Assert.StartsWith($"proxy.read-only: cannot listen on 127.0.0.1:{taken.ReadWritePort}/tcp: ", e.Message, StringComparison.Ordinal);
    }

    private static (int Code, string Text) Error(byte[] packet)
    {
        Assert.Equal(packet.Length - 4, packet[0] | (packet[1] << 8) | (packet[2] << 16));
        Assert.Equal((0, 0xff), (packet[3], packet[4]));
        return (BinaryPrimitives.ReadUInt16LittleEndian(packet.AsSpan(5)), Encoding.UTF8.GetString(packet, 7, packet.Length - 7));
    }
}
