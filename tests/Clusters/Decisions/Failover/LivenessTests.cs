using System.Net;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Fixtures.ClusterHarness;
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
        _ = await cluster.ExpectAsync(
            $"/liveness of node {node} is {wanted}", within: 40, AskAsync, said => said.Status == wanted, TimeSpan.FromMilliseconds(100));

        async Task<(HttpStatusCode Status, string Text)> AskAsync()
        {
            using var answer = await http.GetAsync(new Uri($"http://{cluster[node].Host}:9631/liveness"));
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
        }
    }
}
