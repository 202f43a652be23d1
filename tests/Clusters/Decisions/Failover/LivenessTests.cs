using System.Diagnostics;
using System.Net;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>If an agent's loop hangs in a write, its API keeps responding and reports the hang.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(FaultCollection.Name)]
public sealed class LivenessTests(FaultCluster cluster)
{
    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task Liveness_fails_while_the_loop_hangs_in_a_write_and_recovers_afterwards()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var follower = SandboxCluster.Numbers.First(n => n != leader);
        await UntilAsync(follower, HttpStatusCode.OK);
        cluster.Disk(follower).Stall();
        await UntilAsync(follower, HttpStatusCode.ServiceUnavailable);
        await UntilAsync(leader, HttpStatusCode.OK);
        cluster.Disk(follower).ClearFaults();
        await UntilAsync(follower, HttpStatusCode.OK);
        _ = await cluster.ReadyAsync();
    }

    private async Task UntilAsync(int node, HttpStatusCode wanted)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(5) };
        var since = Stopwatch.GetTimestamp();
        while (true)
        {
            using var answer = await http.GetAsync(new Uri($"http://{SandboxCluster.AddressOf(node)}:9631/liveness"));
            if (answer.StatusCode == wanted)
            {
                return;
            }

            var soon = Stopwatch.GetElapsedTime(since).TotalSeconds < 40;
            var said = await answer.Content.ReadAsStringAsync();
            await cluster.AssertAsync(soon, $"node {node}: /liveness is {answer.StatusCode}, not {wanted}: {said}");
            await Task.Delay(100);
        }
    }
}
