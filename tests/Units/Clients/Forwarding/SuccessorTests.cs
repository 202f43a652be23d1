using System.Collections.Concurrent;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.Forwarding;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>After a switchover is announced, half of the clients log in to the next leader while the others keep writing.</summary>
public sealed class SuccessorTests : ProxyFixture
{
    // A single thread applies new routes before it accepts the next client, so a greeting proves that they are in force.
    private static readonly ProxyOptions OneThread = Options with { Threads = 1, Timeout = TimeSpan.FromSeconds(15) };

    [Fact]
    public async Task Half_of_the_clients_log_in_to_the_next_leader_and_resume_when_it_leads()
    {
        var (leader, next, proxy) = (Server('a'), Server('b'), Start(Options with { Timeout = TimeSpan.FromSeconds(15) }));
        var clients = await ClientsAsync(proxy, leader, 5);
        proxy.Follow(To(leader) with { Successor = next.Target, SuccessorEpoch = 2 });
        // Connect at once, because half a second after the announcement new clients go to the leader again.
        using var again = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("b", await again.ReadGreetingAsync());
        await Eventually.HoldsAsync("two of five are disconnected", () => proxy.Counters[ProxyCount.ClosedByEpoch] == 2);
        var (gone, stayed) = await SplitClosedAsync(clients);
        Assert.Equal((2, 3), (gone.Count, stayed.Count));

        Assert.Equal("password", await again.AskAsync("password"));
        await again.SendAsync("more");
        var statement = again.ReadAsync(4);
        foreach (var (client, answer) in stayed)
        {
            await client.SendAsync("x");
            Assert.Equal("x", Encoding.UTF8.GetString(await answer));
        }

        Assert.False(statement.IsCompleted);
        proxy.Follow(new ClientRoutes(2, null, [], [next.Id]) { Next = next.Target });
        foreach (var (client, _) in stayed)
        {
            Assert.Empty(await client.ReadToEndAsync());
        }

        Assert.False(statement.IsCompleted);
        proxy.Follow(To(next, epoch: 2));
        Assert.Equal("more", Encoding.UTF8.GetString(await statement));
        Assert.Equal("still more", await again.AskAsync("still more"));
        Assert.Equal(5, proxy.Counters[ProxyCount.ClosedByEpoch]);
        clients.ForEach(c => c.Dispose());
    }

    /// <summary>The client's first statement is still unread in the kernel's buffer.</summary>
    [Fact]
    public async Task A_held_statement_is_dropped_if_its_client_disconnects_before_the_leader_changes()
    {
        var heard = new ConcurrentQueue<byte>();
        var (leader, proxy) = (Server('a'), Start(OneThread));
        var next = Server('b', async (socket, cancellation) =>
        {
            var said = new byte[1];
            while (await socket.ReceiveAsync(said, cancellation) > 0)
            {
                heard.Enqueue(said[0]);
                await GreetingServer.SendAllAsync(socket, said, cancellation);
            }
        });
        var routes = To(leader) with { Successor = next.Target, SuccessorEpoch = 2 };
        proxy.Follow(routes);
        using (var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort))
        {
            Assert.Equal("b", await client.ReadGreetingAsync());
            Assert.Equal("login", await client.AskAsync("login"));
            await client.SendAsync("statement");
        }

        await Eventually.HoldsAsync("the connection is closed", () => next.Open == 0 && proxy.Counters[ProxyCount.ReadWriteNow] == 0);
        Assert.Equal("login"u8.ToArray(), heard);
    }

    /// <summary>
    /// Follows TLS 1.3: tickets arrive after the handshake and before the client's credentials, then a request, and finally the OK.
    /// </summary>
    [Fact]
    public async Task Client_data_is_forwarded_until_the_login_may_be_complete()
    {
        byte[] ticket = EarlyLoginTests.Record(60), question = EarlyLoginTests.Record(23), welcome = EarlyLoginTests.Record(28);
        byte[][] turns = [ticket, [.. ticket, .. question], welcome];
        var next = Server('b', async (socket, cancellation) =>
        {
            foreach (var said in (byte[][])[.. turns, "x"u8.ToArray()])
            {
                _ = await socket.ReceiveAsync(new byte[200], cancellation);
                await GreetingServer.SendAllAsync(socket, said, cancellation);
            }
        });
        var (leader, proxy) = (Server('a'), Start(OneThread));
        proxy.Follow(To(leader) with { Successor = next.Target, SuccessorEpoch = 2 });
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("b", await client.ReadGreetingAsync());
        byte[] begin = [.. EarlyLoginTests.Request, .. EarlyLoginTests.Record(53)];
        foreach (var (said, answer) in ((byte[][])[begin, EarlyLoginTests.Record(40), EarlyLoginTests.Record(30)]).Zip(turns))
        {
            await GreetingServer.SendAllAsync(client.Socket, said);
            Assert.Equal(answer, await client.ReadAsync(answer.Length));
        }

        await GreetingServer.SendAllAsync(client.Socket, EarlyLoginTests.Record(50));
        var last = client.ReadAsync(1);
        Assert.False(await last.EndsWithinAsync(TimeSpan.FromMilliseconds(300)));
        proxy.Follow(To(next, epoch: 2));
        Assert.Equal("x"u8.ToArray(), await last);
    }

    [Fact]
    public async Task A_client_gets_its_pending_answer_before_it_is_disconnected()
    {
        using var gate = new SemaphoreSlim(0);
        var (leader, next, proxy) = (Slow(gate), Server('b'), Start(OneThread));
        var clients = await StartTwoQueriesAsync(proxy, leader);
        proxy.Follow(To(leader) with { Successor = next.Target, SuccessorEpoch = 2 });
        using var later = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("b", await later.ReadGreetingAsync());
        Assert.Equal(0, proxy.Counters[ProxyCount.ClosedByEpoch]);
        _ = gate.Release(2);
        foreach (var client in clients)
        {
            Assert.Equal("q", Encoding.UTF8.GetString(await client.ReadAsync(1)));
        }

        await Eventually.HoldsAsync("one of the two is disconnected", () => proxy.Counters[ProxyCount.ClosedByEpoch] == 1);
        Assert.Single((await SplitClosedAsync(clients)).Stayed);
        clients.ForEach(c => c.Dispose());
    }

    [Fact]
    public async Task An_aborted_switchover_disconnects_only_the_clients_that_moved()
    {
        using var gate = new SemaphoreSlim(0);
        var (leader, next, proxy) = (Slow(gate), Server('b'), Start(OneThread));
        var clients = await StartTwoQueriesAsync(proxy, leader);
        proxy.Follow(To(leader) with { Successor = next.Target, SuccessorEpoch = 2 });
        using var early = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("b", await early.ReadGreetingAsync());
        proxy.Follow(To(leader));
        Assert.Empty(await early.ReadToEndAsync());
        using var later = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await later.ReadGreetingAsync());
        _ = gate.Release(4);
        foreach (var client in clients)
        {
            Assert.Equal("q", Encoding.UTF8.GetString(await client.ReadAsync(1)));
            Assert.Equal("r", await client.AskAsync("r"));
        }

        clients.ForEach(c => c.Dispose());
    }

    [Fact]
    public async Task A_client_falls_back_to_the_current_leader_if_the_next_one_refuses()
    {
        var (leader, proxy) = (Server('a'), Start(OneThread));
        await using var gone = new GreetingServer('b');
        await gone.DisposeAsync();
        proxy.Follow(To(leader) with { Successor = gone.Target, SuccessorEpoch = 2 });
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await client.ReadGreetingAsync());
        Assert.Equal("x", await client.AskAsync("x"));
    }

    [Fact]
    public async Task Early_logins_survive_if_the_old_leader_stops_before_the_next_epoch_is_known()
    {
        var (leader, next, proxy) = (Server('a'), Server('b'), Start(OneThread));
        var routes = To(leader) with { Successor = next.Target, SuccessorEpoch = 2 };
        proxy.Follow(routes);
        using var early = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("b", await early.ReadGreetingAsync());
        proxy.Follow(routes with { Epoch = 0, Writer = null });
        using var later = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("b", await later.ReadGreetingAsync());
        proxy.Follow(new ClientRoutes(2, null, [], [next.Id]) { Next = next.Target });
        proxy.Follow(To(next, epoch: 2));
        Assert.Equal("x", await early.AskAsync("x"));
        Assert.Equal("x", await later.AskAsync("x"));
        Assert.Equal(0, proxy.Counters[ProxyCount.ClosedByEpoch]);
    }

    [Fact]
    public async Task New_clients_go_to_the_current_leader_if_a_switchover_stalls()
    {
        var (leader, next, proxy) = (Server('a'), Server('b'), Start(OneThread));
        proxy.Follow(To(leader) with { Successor = next.Target, SuccessorEpoch = 2 });
        await Eventually.HoldsAsync("a new client reaches the current leader", async () =>
        {
            using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
            return await client.ReadGreetingAsync() == "a" && await client.AskAsync("x") == "x";
        });
        Assert.InRange(next.Accepted, 1, int.MaxValue);
    }

    [Fact]
    public async Task Readers_are_not_moved()
    {
        var (leader, next, proxy) = (Server('a'), Server('b'), Start(OneThread));
        var routes = new ClientRoutes(1, leader.Target, [next.Target], [leader.Id, next.Id]);
        proxy.Follow(routes);
        using var reader = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        Assert.Equal("b", await reader.ReadGreetingAsync());
        proxy.Follow(routes with { Successor = next.Target, SuccessorEpoch = 2 });
        using var other = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        Assert.Equal("b", await other.ReadGreetingAsync());
        Assert.Equal("x", await other.AskAsync("x"));
        Assert.Equal("x", await reader.AskAsync("x"));
        Assert.Equal(0, proxy.Counters[ProxyCount.ClosedByEpoch]);
    }

    /// <summary>Echoes one byte each time the gate is released.</summary>
    private GreetingServer Slow(SemaphoreSlim gate) => Server('a', async (socket, cancellation) =>
    {
        var asked = new byte[1];
        while (await socket.ReceiveAsync(asked, cancellation) > 0)
        {
            await gate.WaitAsync(cancellation);
            await GreetingServer.SendAllAsync(socket, asked, cancellation);
        }
    });

    private static async Task<List<ProxyClient>> StartTwoQueriesAsync(ClientProxy proxy, GreetingServer leader)
    {
        var clients = await ClientsAsync(proxy, leader, 2);
        foreach (var client in clients)
        {
            await client.SendAsync("q");
        }

        await Eventually.HoldsAsync("both have asked", () => proxy.Counters[ProxyCount.Bytes] == 4);
        return clients;
    }

    private static async Task<List<ProxyClient>> ClientsAsync(ClientProxy proxy, GreetingServer leader, int count)
    {
        proxy.Follow(To(leader));
        var clients = new List<ProxyClient>();
        for (var i = 0; i < count; i++)
        {
            clients.Add(await ProxyClient.ConnectAsync(proxy.ReadWritePort));
            Assert.Equal($"{leader.Name}", await clients[i].ReadGreetingAsync());
        }

        return clients;
    }

    /// <summary>Splits idle clients into the disconnected half and the others, each with its pending read.</summary>
    private static async Task<(List<ProxyClient> Gone, List<(ProxyClient Client, Task<byte[]> Answer)> Stayed)> SplitClosedAsync(
        List<ProxyClient> clients)
    {
        var heard = clients.Select(c => (Client: c, Answer: c.ReadAsync(1))).ToList();
        await Eventually.HoldsAsync("half of the clients are closed", () => heard.Count(h => h.Answer.IsCompleted) == clients.Count / 2);
        var gone = heard.Where(h => h.Answer.IsCompleted).ToList();
        foreach (var (_, answer) in gone)
        {
            Assert.Empty(await answer);
        }

        return ([.. gone.Select(h => h.Client)], [.. heard.Where(h => !gone.Contains(h))]);
    }
}
