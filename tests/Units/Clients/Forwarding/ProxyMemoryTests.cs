using System.Net.Sockets;
using MySqlHa.Forwarding;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>Measures the proxy's buffers through the memory of this process, so no other test may run concurrently.</summary>
[Collection(MeasuredAlone.Name)]
public sealed class ProxyMemoryTests : ProxyFixture
{
    [Fact]
    public async Task A_client_that_stops_reading_blocks_only_its_own_connection_and_uses_little_memory()
    {
        var sent = 0L;
        var flood = Server('a', async (socket, cancellation) =>
        {
            var piece = new byte[64 * 1024];
            while (true)
            {
                _ = Interlocked.Add(ref sent, await socket.SendAsync(piece, cancellation));
            }
        });
        var echo = Server('b');
        var proxy = Start(Options with { MostHeld = 512 * 1024 });
        proxy.Follow(new ClientRoutes(1, flood.Target, [echo.Target], [flood.Id, echo.Id]));
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var deaf = new List<ProxyClient>();
        for (var i = 0; i < 200; i++)
        {
            deaf.Add(await ProxyClient.ConnectAsync(proxy.ReadWritePort, receiveBuffer: 4096));
        }

        // Wait until the kernel's buffers are full and the server cannot send any more.
        var last = -1L;
        await Eventually.HoldsAsync("the flood stalls", async () =>
        {
            var was = last;
            await Task.Delay(300);
            last = Interlocked.Read(ref sent);
            return last == was && proxy.Counters[ProxyCount.ReadWriteNow] == 200;
        });
        using var reader = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        Assert.Equal("b", await reader.ReadGreetingAsync());
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal("undisturbed", await reader.AskAsync("undisturbed"));
        }

        // The proxy buffers half a MiB, plus at most 4 KiB per client. The rest belongs to this test.
        var held = GC.GetTotalMemory(forceFullCollection: true) - before - (200 * 64 * 1024);
        Assert.InRange(held, long.MinValue, 8 * 1024 * 1024);

        // A client that resumes reading gets all its data.
        Assert.Equal("a", await deaf[0].ReadGreetingAsync());
        Assert.Equal(8_000_000, (await deaf[0].ReadAsync(8_000_000)).Length);
        deaf.ForEach(d => d.Dispose());
        await Eventually.HoldsAsync("the flood's connections are closed", () => flood.Open == 0);
    }
}
