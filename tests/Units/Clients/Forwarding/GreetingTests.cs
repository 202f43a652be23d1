using MySqlHa.Forwarding;
using Xunit;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>Each server assigns its own connection ids, and a client uses its id to cancel a query.</summary>
public sealed class GreetingTests : ProxyFixture
{
    // The length and the number of the packet, protocol 10, "8.4.7", the id, and what follows it.
    private static readonly byte[] Packet = [14, 0, 0, 0, 10, (byte)'8', (byte)'.', (byte)'4', (byte)'.', (byte)'7', 0, 5, 1, 0, 0, 9, 9];
    private static readonly byte[] Hidden = [.. Packet[..11], 0, 0, 0, 0, 9, 9];

    [Fact]
    public void The_id_is_replaced_and_nothing_else()
    {
        Assert.Equal(Hidden, Greeting.WithoutId(Packet).ToArray());
        byte[] refusal = [9, 0, 0, 0, 0xff, 0x10, 0x04, (byte)'T', (byte)'o', (byte)'o', 0, 1, 2];
        foreach (var other in (byte[][])[refusal, [], Packet[..4], Packet[..8], Packet[..13]])
        {
            Assert.Equal(other, Greeting.WithoutId(other).ToArray());
        }
    }

    [Fact]
    public async Task The_connection_id_is_hidden_from_readers_if_several_servers_serve_reads()
    {
        var servers = "ab"
            .Select(name => Server(name, (socket, token) => GreetingServer.SendAllAsync(socket, Packet, token), greets: false)).ToArray();
        var proxy = Start(Options);
        proxy.Follow(To(servers[0]) with { Readers = [servers[1].Target] });
        Assert.Equal(Packet, await GreetedAsync(proxy.ReadOnlyPort));

        proxy.Follow(To(servers[0]) with { Readers = [.. servers.Select(s => s.Target)] });
        Assert.Equal(Hidden, await GreetedAsync(proxy.ReadOnlyPort));
        Assert.Equal(Packet, await GreetedAsync(proxy.ReadWritePort));
    }

    private static async Task<byte[]> GreetedAsync(int port)
    {
        using var client = await ProxyClient.ConnectAsync(port);
        return await client.ReadAsync(Packet.Length);
    }
}
