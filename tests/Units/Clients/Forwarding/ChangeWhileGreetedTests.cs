using MySqlHa.Forwarding;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>New routes and a server's greeting reach a proxy thread at the same time.</summary>
public sealed class ChangeWhileGreetedTests : ProxyFixture
{
    /// <summary>The thread sees the server's greeting and the removal of its route in the same poll.</summary>
    [Fact]
    public async Task A_client_whose_server_is_removed_during_the_greeting_waits_for_the_next_one()
    {
        var (greets, greeted) = (new TaskCompletionSource(), new TaskCompletionSource());
        var server = Server('a', greets: false, serve: async (socket, cancellation) =>
        {
            await greets.Task.WaitAsync(cancellation);
            await GreetingServer.SendAllAsync(socket, "a"u8.ToArray(), cancellation);
            greeted.SetResult();
            await GreetingServer.EchoAsync(socket, cancellation);
        });
        var other = Server('b');
        using var paused = new ManualResetEventSlim();
        using var resume = new ManualResetEventSlim();
        var stop = false;
        bool Lease()
        {
            if (Volatile.Read(ref stop))
            {
                paused.Set();
                Assert.True(resume.Wait(TimeSpan.FromSeconds(15)));
            }

            return true;
        }

        var proxy = Start(Options with { Threads = 1, Self = other.Id, LeaseRuns = Lease });
        proxy.Follow(To(other));
        using var blocker = await ProxyClient.ConnectAsync(proxy.ReadWritePort);
        Assert.Equal("b", await blocker.ReadGreetingAsync());
        proxy.Follow(To(other) with { Readers = [server.Target], Serving = [server.Id, other.Id] });
        using var client = await ProxyClient.ConnectAsync(proxy.ReadOnlyPort);
        await Eventually.HoldsAsync("the client reaches a server", () => server.Accepted == 1);

        Volatile.Write(ref stop, true);
        await blocker.SendAsync("x");
        Assert.True(paused.Wait(TimeSpan.FromSeconds(15)));
        greets.SetResult();
        await greeted.Task.WaitAsync(TimeSpan.FromSeconds(15));
        proxy.Follow(To(other) with { Writer = null, Serving = [other.Id] });
        Volatile.Write(ref stop, false);
        resume.Set();

        await Eventually.HoldsAsync("the client waits", () => proxy.Counters[ProxyCount.Waited] == 1);
        proxy.Follow(To(other) with { Readers = [other.Target], Serving = [other.Id] });
        Assert.Equal("b", await client.ReadGreetingAsync());
    }
}
