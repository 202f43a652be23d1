using System.Net.Sockets;
using MySqlHa.Sessions;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

public sealed class ProxyControlTests
{
    private const byte Identify = 1;

    [Fact]
    public async Task A_successor_waits_for_a_request_that_follows_the_connection_late()
    {
        var control = new ProxyControl($"{Guid.NewGuid()}");
        using var listener = NewSocket();
        listener.Bind(control.Address);
        listener.Listen();
        using var stop = new CancellationTokenSource();
        var predecessor = control.ServeAsync([listener], "old", stop.Token);
        using var inherited = Assert.Single(control.Succeed());
        await predecessor;
        var successor = control.ServeAsync([inherited], "new", stop.Token);

        using var peer = NewSocket();
        await peer.ConnectAsync(control.Address);
        await Task.Delay(100);
        _ = await peer.SendAsync(new[] { Identify });
        using var answer = new StreamReader(new NetworkStream(peer));
        Assert.Equal("new", await answer.ReadToEndAsync());
        await stop.CancelAsync();
        await successor;
    }

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
}
