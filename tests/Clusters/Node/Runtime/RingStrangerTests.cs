using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Clusters.Runtime;

/// <summary>A peer without the ring key gets nothing from a running cluster; it is only counted.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class RingStrangerTests(SandboxCluster cluster)
{
    private const string StrangersHost = "127.0.0.49";
    private const int RingPort = 9638;

    [Fact]
    public async Task A_node_with_another_key_is_refused_and_the_cluster_goes_on()
    {
        await using var stranger = new RingPeer(RingKey.Create("production"), StrangersHost);
        await UnaffectedAsync(view =>
        {
            var (id, host) = (NodeIdOf(view), SandboxCluster.AddressOf(1));
            stranger.Transport.Send(id, host, RingPort, "let me in"u8.ToArray());
            stranger.Transport.SendDatagram(host, RingPort, "let me in"u8.ToArray());
            return Task.CompletedTask;
        });
        Assert.Empty(stranger.Frames);
        Assert.Empty(stranger.Datagrams);
    }

    [Fact]
    public Task Garbage_is_refused_and_the_cluster_goes_on() => UnaffectedAsync(async _ =>
    {
        var from = new IPEndPoint(IPAddress.Parse(StrangersHost), 0);
        using var udp = new UdpClient(from);
        await udp.SendAsync(RandomNumberGenerator.GetBytes(300), SandboxCluster.AddressOf(1), RingPort);
        using var tcp = new TcpClient(from);
        await tcp.ConnectAsync(SandboxCluster.AddressOf(1), RingPort);
        try
        {
            await tcp.GetStream().WriteAsync((byte[])[0x42, .. RandomNumberGenerator.GetBytes(2000)]);
            using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(10));
            while (await tcp.GetStream().ReadAsync(new byte[1024], deadline.Token) > 0)
            {
                // A reply before the close is harmless.
            }
        }
        catch (IOException)
        {
            // The node closed the connection, as expected.
        }
    });

    /// <summary>Repeats the attempt until node 1 has counted a refused connection and datagram. The cluster must be unaffected.</summary>
    private async Task UnaffectedAsync(Func<JsonElement, Task> attemptAsync)
    {
        var before = await cluster.ReadyAsync();
        await using var probe = await WritersProbe.StartAsync(cluster, before.LeaderNumber);
        var epoch = await cluster[1].EpochAsync();
        var first = await cluster[1].ViewAsync();
        var view = first;
        _ = await cluster.ExpectAsync("the refusals are counted", within: 15, AttemptAsync, AreCounted, every: TimeSpan.Zero);

        await probe.ProgressAsync(System.Diagnostics.Stopwatch.GetTimestamp(), within: 30);
        var after = await cluster.HealthyAsync(within: 40);
        Assert.Equal(before.Leader, after.Leader);
        Assert.Equal(before.Nodes, after.Nodes);
        Assert.Equal(epoch, await cluster[1].EpochAsync());
        Assert.Equal(3, (await cluster[1].ViewAsync()).GetProperty("members").GetArrayLength());
        await probe.EveryRowIsEverywhereAsync(cluster);
        await LoggedOnceAsync();

        async Task<JsonElement> AttemptAsync()
        {
            await attemptAsync(view);
            await Task.Delay(50);
            view = await cluster[1].ViewAsync();
            return view;
        }

        bool AreCounted(JsonElement now) =>
            new[] { "connections_refused", "datagrams_refused" }.All(name => Counter(now, name) > Counter(first, name));
    }

    /// <summary>Each kind of refusal is logged once, however often the stranger tries.</summary>
    private static async Task LoggedOnceAsync()
    {
        var lines = (await SandboxProgram.RunAsync("logs", "1")).Split('\n')
            .Where(l => l.Contains(StrangersHost, StringComparison.Ordinal))
            .Select(l => l[l.IndexOf(": ", StringComparison.Ordinal)..]).ToList();
        Assert.NotEmpty(lines);
        Assert.Equal(lines.Distinct().Count(), lines.Count);
    }

    private static MySqlHa.Model.NodeId NodeIdOf(JsonElement view) =>
        MySqlHa.Model.NodeId.From(Convert.FromHexString(view.GetProperty("self").GetString()!));

    private static long Counter(JsonElement view, string name) => view.GetProperty("counters").GetProperty(name).GetInt64();
}
