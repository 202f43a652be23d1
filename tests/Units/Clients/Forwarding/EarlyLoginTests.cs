using System.Text;
using MySqlHa.Connections;
using MySqlHa.Forwarding;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>Clients that connect during a leader change.</summary>
public sealed class EarlyLoginTests : ProxyFixture
{
    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public async Task The_last_reply_of_a_login_is_held_until_the_leader_is_writable(bool tls, int turns)
    {
        // The server replies to each client message with one letter.
        var server = Server('a', async (socket, cancellation) =>
        {
            var said = "bcd"u8.ToArray();
            for (var turn = 0; turn < said.Length && await socket.ReceiveAsync(new byte[64], cancellation) > 0; turn++)
            {
                await GreetingServer.SendAllAsync(socket, said.AsMemory(turn, 1), cancellation);
            }
        });
        var proxy = Start(Options with { Timeout = TimeSpan.FromSeconds(15) });
        proxy.Follow(new ClientRoutes(1, null, [], [server.Id]) { Next = server.Target });
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await client.ReadGreetingAsync());
        var request = new byte[36];
        (request[0], request[3], request[5]) = (32, 1, (byte)(tls ? 0x08 : 0));
        for (var turn = 1; turn < turns; turn++)
        {
            await GreetingServer.SendAllAsync(client.Socket, turn == 1 ? request : "more"u8.ToArray());
            Assert.Equal("abcd"[turn..(turn + 1)], Encoding.ASCII.GetString(await client.ReadAsync(1)));
        }

        // This reply is held back, no matter when the server sends it.
        await GreetingServer.SendAllAsync(client.Socket, turns == 1 ? request : "more"u8.ToArray());
        var kept = client.ReadAsync(1);
        await Eventually.HoldsAsync("the server has replied", () => Arrived(proxy, turns) && proxy.Counters[ProxyCount.Waited] == 1);
        Assert.False(await kept.EndsWithinAsync(TimeSpan.FromMilliseconds(300)));
        proxy.Follow(To(server));
        Assert.Equal("abcd"[turns..(turns + 1)], Encoding.ASCII.GetString(await kept));
        Assert.Equal(0, proxy.Counters[ProxyCount.ClosedByEpoch]);

        // Counts all of the client's messages and the replies that it received.
        static bool Arrived(ClientProxy proxy, int turns) => proxy.Counters[ProxyCount.Bytes] == turns + 36 + (4 * (turns - 1));
    }

    /// <summary>TLS 1.3 with an account whose hash is not cached: the server sends tickets, a password request, then OK.</summary>
    [Fact]
    public async Task The_password_request_is_forwarded_before_the_leader_is_writable()
    {
        byte[] asked = [.. Record(60), .. Record(60), .. Record(23)], welcome = Record(28);
        var server = Server('a', async (socket, cancellation) =>
        {
            foreach (var said in (byte[][])["b"u8.ToArray(), asked, welcome])
            {
                _ = await socket.ReceiveAsync(new byte[64], cancellation);
                await GreetingServer.SendAllAsync(socket, said, cancellation);
            }

            _ = await socket.ReceiveAsync(new byte[64], cancellation); // stay open: a close is forwarded at once
        });
        var proxy = Start(Options with { Timeout = TimeSpan.FromSeconds(15) });
        proxy.Follow(new ClientRoutes(1, null, [], [server.Id]) { Next = server.Target });
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await client.ReadGreetingAsync());
        await GreetingServer.SendAllAsync(client.Socket, Request);
        Assert.Equal("b"u8.ToArray(), await client.ReadAsync(1));
        await GreetingServer.SendAllAsync(client.Socket, Record(40));
        Assert.Equal(asked, await client.ReadAsync(asked.Length));
        await GreetingServer.SendAllAsync(client.Socket, Record(30));
        var kept = client.ReadAsync(welcome.Length);
        Assert.False(await kept.EndsWithinAsync(TimeSpan.FromMilliseconds(300)));
        proxy.Follow(To(server));
        Assert.Equal(welcome, await kept);
    }

    /// <summary>The cases give the lengths of the server's records after the handshake, and how many bytes are forwarded.</summary>
    [Theory]
    [InlineData(true, new[] { 74, 74 }, 79)] // the last of two might be the welcome
    [InlineData(true, new[] { 74, 74, 23 }, 186)]
    [InlineData(true, new[] { 23 }, 28)]
    [InlineData(true, new[] { 23, 28 }, 28)] // "I know it by heart", and the welcome
    [InlineData(true, new[] { 28 }, 0)]
    [InlineData(true, new[] { 24 }, 0)]
    [InlineData(false, new[] { 2 }, 6)]
    [InlineData(false, new[] { 2, 7 }, 6)]
    [InlineData(false, new[] { 7 }, 0)]
    public void A_record_that_may_complete_the_login_is_held(bool tls, int[] lengths, int passes)
    {
        byte[] said = [.. lengths.SelectMany(length => tls ? Record(length) : Packet(length))];
        var early = AfterHandshake(tls);
        Assert.Equal(said[..passes], early.OnServerData(said).ToArray());
        Assert.Equal(said[passes..], early.TakeKept().ToArray());
        early = AfterHandshake(tls);
        byte[] heard = [.. said.SelectMany(one => early.OnServerData([one]).ToArray())];
        Assert.Equal(said[..passes], heard);
    }

    /// <summary>Non-TLS data on a TLS connection is held, and so are incomplete records.</summary>
    [Fact]
    public void Unrecognised_data_is_held()
    {
        Assert.True(AfterHandshake(tls: true).OnServerData("anything at all"u8).IsEmpty);
        Assert.True(AfterHandshake(tls: true).OnServerData(Record(23).AsSpan(..27)).IsEmpty);
        Assert.True(AfterHandshake(tls: false).OnServerData(Packet(2).AsSpan(..5)).IsEmpty);
        Assert.True(AfterHandshake(tls: false).OnServerData(new byte[16]).IsEmpty);
        var early = AfterHandshake(tls: true);
        Assert.True(early.Listens);
        Assert.True(early.OnServerData(new byte[20_000]).IsEmpty);
        Assert.False(early.Listens);
    }

    private const int Hello = 1;

    /// <param name="type"><see cref="Hello"/>: a ClientHello, which is not encrypted.</param>
    internal static byte[] Record(int length, int type = 23)
    {
        var record = new byte[5 + length];
        (record[0], record[1], record[2]) = ((byte)(type == Hello ? 22 : type), 3, 3);
        (record[3], record[4]) = ((byte)(length >> 8), (byte)length);
        if (length > 3)
        {
            (record[5], record[8]) = type == Hello ? ((byte)1, (byte)(length - 4)) : ((byte)0xA7, (byte)0x55);
        }

        return record;
    }

    /// <summary>An OK packet has seven bytes and starts with 0. A password request has two bytes.</summary>
    private static byte[] Packet(int length)
    {
        var packet = new byte[4 + length];
        (packet[0], packet[3], packet[4]) = ((byte)length, 2, (byte)(length == 7 ? 0 : 1));
        return packet;
    }

    /// <summary>
    /// The key exchange is forwarded, including a second ClientHello (RFC 8446, 4.1.4). After the client sends application data, the reply
    /// may complete the login.
    /// </summary>
    [Theory]
    [InlineData(false, new[] { 22 })]
    [InlineData(false, new[] { 22, 20, 22 })] // TLS 1.2: its last word before the data is sealed, and no data
    [InlineData(true, new[] { 22, 20, 23 })]
    [InlineData(true, new[] { 23 })]
    [InlineData(true, new[] { 120 })]
    public void A_login_may_complete_only_after_the_first_application_data(bool mayComplete, int[] types)
    {
        byte[] records = [.. types.SelectMany(type => Record(50, type))];
        var early = new EarlyLogin(announced: false);
        early.OnClientData([.. Request, .. records]);
        Assert.Equal(mayComplete, early.MayCompleteLogin);
        early = new EarlyLogin(announced: false);
        early.OnClientData(Request);
        Assert.False(early.MayCompleteLogin);
        early.OnClientData(records.AsSpan(..20));
        early.OnClientData(records.AsSpan(20..));
        Assert.Equal(mayComplete, early.MayCompleteLogin);
        early = new EarlyLogin(announced: false);
        foreach (var one in Request)
        {
            early.OnClientData([one]);
            Assert.False(early.MayCompleteLogin);
        }

        early.OnClientData(records);
        Assert.Equal(mayComplete, early.MayCompleteLogin);
    }

    /// <summary>
    /// A login may complete after the client has finished the handshake and sent its credentials. The cases give the types and lengths of
    /// its records.
    /// </summary>
    [Theory]
    [InlineData(new[] { 22, 22, 20, 22, 23 }, new[] { 90, 70, 1, 40, 110 })] // TLS 1.2
    [InlineData(new[] { 20, 23, 23 }, new[] { 1, 53, 110 })]
    [InlineData(new[] { 20, 23, 23, 23 }, new[] { 1, 25, 69, 110 })] // was asked for a certificate and has none
    [InlineData(new[] { 22, 20, Hello, 23, 23 }, new[] { 90, 1, 90, 53, 110 })] // a second greeting
    [InlineData(new[] { 120 }, new[] { 50 })] // is no TLS
    public void A_client_of_the_next_leader_is_held_once_its_login_may_be_complete(int[] types, int[] lengths)
    {
        byte[][] records = [.. types.Zip(lengths, (type, length) => Record(length, type))];
        var (early, usual) = (new EarlyLogin(announced: true), new EarlyLogin(announced: false));
        foreach (var login in (EarlyLogin[])[early, usual])
        {
            login.OnClientData([.. Request, .. records[..^1].SelectMany(r => r)]);
            if (login.MayCompleteLogin)
            {
                Assert.Equal(login == early ? Record(60) : [], login.OnServerData(Record(60)).ToArray());
            }

            Assert.False(login.HoldsClient);
            login.OnClientData(records[^1]);
            _ = login.OnServerData(Record(23));
            Assert.False(login.HoldsClient);
            Assert.Equal(login == early ? Record(28) : [], login.OnServerData(Record(28)).ToArray());
        }

        Assert.True(early.HoldsClient);
        Assert.True(early.TakeKept().IsEmpty);
        Assert.False(usual.HoldsClient);
        Assert.Equal(Record(28), usual.TakeKept().ToArray());
    }

    /// <summary>
    /// If the end of a handshake is not recognised, it may have been the first encrypted record, so the login waits at the tickets.
    /// </summary>
    [Fact]
    public void A_client_whose_handshake_is_not_understood_is_held_early()
    {
        var early = new EarlyLogin(announced: true);
        early.OnClientData([.. Request, .. Record(900)]);
        Assert.False(early.HoldsClient);
        Assert.Equal(Record(60), early.OnServerData(Record(60)).ToArray());
        Assert.True(early.HoldsClient);
    }

    /// <summary>A held OK is dropped if its server disconnects. An error that the server sends before closing is forwarded.</summary>
    [Theory]
    [InlineData(true, 28, false, false)]
    [InlineData(true, 28, true, true)]
    [InlineData(false, 7, true, false)]
    public void Only_a_refusal_is_forwarded_after_the_server_disconnects(bool tls, int length, bool lately, bool heard)
    {
        var early = AfterHandshake(tls);
        var said = tls ? Record(length) : Packet(length);
        Assert.True(early.OnServerData(said).IsEmpty);
        Assert.Equal(heard ? said : [], early.TakeRefusal(lately).ToArray());
    }

    [Fact]
    public async Task A_held_OK_is_dropped_if_the_server_disconnects()
    {
        using var gate = new SemaphoreSlim(0);
        var server = Server('a', async (socket, cancellation) =>
        {
            foreach (var said in (byte[][])["b"u8.ToArray(), Record(28)])
            {
                _ = await socket.ReceiveAsync(new byte[64], cancellation);
                await GreetingServer.SendAllAsync(socket, said, cancellation);
            }

            await gate.WaitAsync(cancellation);
        });
        var proxy = Start(Options with { Timeout = TimeSpan.FromSeconds(15) });
        proxy.Follow(new ClientRoutes(1, null, [], [server.Id]) { Next = server.Target });
        using var client = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await client.ReadGreetingAsync());
        await GreetingServer.SendAllAsync(client.Socket, Request);
        Assert.Equal("b"u8.ToArray(), await client.ReadAsync(1));
        await GreetingServer.SendAllAsync(client.Socket, Record(40));
        var rest = client.ReadToEndAsync();
        Assert.False(await rest.EndsWithinAsync(TimeSpan.FromMilliseconds(300)));
        _ = gate.Release();
        Assert.Empty(await rest);
    }

    internal static byte[] Request
    {
        get
        {
            var request = new byte[36];
            (request[0], request[3], request[5]) = (32, 1, 0x08);
            return request;
        }
    }

    private static EarlyLogin AfterHandshake(bool tls)
    {
        var early = new EarlyLogin(announced: false);
        early.OnClientData(tls ? Request : "login"u8);
        early.OnClientData(tls ? Record(40) : "more"u8);
        Assert.True(early.MayCompleteLogin);
        return early;
    }

    [Fact]
    public async Task An_early_login_is_closed_if_another_node_becomes_the_leader()
    {
        var (next, other, proxy) = (Server('a'), Server('b'), Start(Options));
        proxy.Follow(new ClientRoutes(1, null, [], [next.Id]) { Next = next.Target });
        using var begun = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await begun.ReadGreetingAsync());
        proxy.Follow(To(other, epoch: 2));
        Assert.Empty(await begun.ReadToEndAsync());
        using var again = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("b", await again.ReadGreetingAsync());
    }

    [Fact]
    public async Task An_early_login_is_closed_as_soon_as_another_node_is_chosen_for_the_epoch()
    {
        var (next, other, proxy) = (Server('a'), Server('b'), Start(Options with { Timeout = TimeSpan.FromSeconds(15) }));
        proxy.Follow(new ClientRoutes(1, null, [], [next.Id]) { Successor = next.Target, SuccessorEpoch = 2 });
        using var begun = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("a", await begun.ReadGreetingAsync());
        proxy.Follow(new ClientRoutes(2, null, [], [other.Id]) { Next = other.Target });
        Assert.Empty(await begun.ReadToEndAsync());
    }
}
