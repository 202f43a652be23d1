using System.Diagnostics;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Backups;

/// <summary>A bucket fails under writes. The cluster reports the failure, catches up afterwards, and restores exactly.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class BucketTroubleTests(S3Server server, ITestOutputHelper output) : IClassFixture<S3Server>
{
    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    public async Task A_bucket_that_is_gone_is_reported_throughout_and_gets_everything_when_it_is_back()
    {
        await using var cluster = new BucketCluster(await S3Proxy.StartAsync(server.Address), output);
        await cluster.StartAsync();

        cluster.Proxy.Inject((_, _) => Fault.Answer(404, "NoSuchBucket"));
        var gone = Stopwatch.StartNew();
        await cluster.UntilReportedAsync("there is no bucket");
        var moments = new List<BucketCluster.Moment>();
        do
        {
            // A single poll may miss the report, because a replaced leader's problems disappear with it.
            moments.Add(await cluster.WriteUntilAsync("still reported", () => cluster.ReportsAsync("there is no bucket"), within: 90));
        }
        while (gone.Elapsed < Scale.Minutes(nightly: 1, soak: 60));

        output.WriteLine($"gone for {gone.Elapsed.TotalMinutes:0.0} minutes, with {cluster.Proxy.Seen.Count} failed requests");
        Assert.InRange(cluster.Proxy.Seen.Count, 1, 60 + (int)(gone.Elapsed.TotalSeconds / 2));
        cluster.Proxy.Inject((_, _) => Fault.None);
        var last = await cluster.UntilCaughtUpAsync();

        await cluster.LoseAllAsync();
        await cluster.RestoresExactlyAsync(last);
        await cluster.RestoresExactlyAsync(moments[moments.Count / 2]);

        var copy = (string)(await cluster.RestoreAsync("latest", "--dry-run"))["copy"]!;
        var alone = await cluster.RestoreAsync(copy, "--data", cluster.SpareFolder);
        Assert.Equal(("done", 0), ((string?)alone["outcome"], (int)alone["replayed"]!));
    }

    [Fact(Skip = "needs tools/fetch-object-store", SkipUnless = nameof(Has.Moto), SkipType = typeof(Has))]
    public async Task Each_bucket_fault_is_reported_and_recovered_from_in_an_archive_of_several_pages()
    {
        await using var cluster = new BucketCluster(await S3Proxy.StartAsync(server.Address), output);
        await cluster.StartAsync();
        var proxy = cluster.Proxy;
        var moments = new List<BucketCluster.Moment>();
        (string Message, Func<string, int, Fault> Faults)[] lasting =
        [
            ("answered SlowDown", (_, _) => Fault.Answer(503, "SlowDown")),
            ("answered InternalError", (_, _) => Fault.Answer(500, "InternalError")),
            ("no space is left", (method, _) => method == "PUT" ? Fault.Answer(403, "QuotaExceeded") : Fault.None),
            ("is archived: ", (method, _) => method == "PUT" ? new Fault(FaultKind.AnswerLost) : Fault.None),
        ];
        foreach (var (message, faults) in lasting)
        {
            proxy.Inject(faults);
            moments.Add(await cluster.UntilReportedAsync(message));
            proxy.Inject((_, _) => Fault.None);
            await cluster.UntilCaughtUpAsync();
        }

        // The alarm does not wait for the time-out of the call.
        proxy.Inject((_, _) => new Fault(FaultKind.Silence));
        await cluster.UntilReportedAsync("slow, does not answer");
        moments.Add(await cluster.UntilReportedAsync("did not answer within"));
        proxy.Inject((_, _) => Fault.None);
        await cluster.UntilCaughtUpAsync();

        // The old credentials stay expired; the agents find new ones in the file without a restart.
        proxy.Expired = BucketCluster.FirstKey;
        moments.Add(await cluster.UntilReportedAsync("ExpiredToken"));
        cluster.WriteCredentials("AKIDNEXT");
        await cluster.UntilCaughtUpAsync();

        // The agents sign requests with the service's time, so no operator action is needed.
        foreach (var hours in (int[])[2, 0])
        {
            var refused = proxy.Skewed;
            proxy.Ahead = TimeSpan.FromHours(hours);
            moments.Add(await cluster.WriteUntilAsync("a wrong time is refused", () => Task.FromResult(proxy.Skewed > refused), 60));
            await cluster.UntilCaughtUpAsync();
        }

        // The next leader and the restore must read further pages of the listing. Those of S3 have a thousand objects.
        var page = Scale.Of(nightly: 50, soak: 1000);
        var enough = Math.Max(page + 10, cluster.LogObjects + 80);
        proxy.Page = page;
        proxy.Inject((_, before) => (before % 100) switch
        {
            20 => Fault.Answer(503, "SlowDown"),
            50 => Fault.Answer(500, "InternalError"),
            80 => new Fault(FaultKind.AnswerLost),
            _ => Fault.None,
        });
        await cluster.WriteUntilAsync($"{enough} objects", () => Task.FromResult(cluster.LogObjects > enough), within: 2400);
        await cluster.LoseLeaderAsync();
        var last = await cluster.UntilCaughtUpAsync();
        output.WriteLine($"the log has {cluster.LogObjects} objects");

        await cluster.LoseAllAsync();
        await cluster.RestoresExactlyAsync(last);
        await cluster.RestoresExactlyAsync(moments[Random.Shared.Next(moments.Count)]);
        Assert.Empty(proxy.BodyErrors);
    }
}
