using System.Diagnostics;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Measures MySqlHaStack and Group Replication with the same hosts, mysqld, settings and client. They alternate within each run, so that a
/// slowdown of the machine affects all equally. Each number is stored at once, and not measured again.
/// </summary>
[Trait(Tier.Name, Tier.Script)]
public sealed class SideBySideBenchmark
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(6);

    /// <summary>The number of writers for measuring resource usage under load.</summary>
    private const int Load = 8;

    /// <summary>Returns the results for one contender or for several routes.</summary>
    private delegate Task<IEnumerable<(string System, string Kind, string Of, double Value)>> Measurement();

    public static bool IsRequested => BenchmarkPlan.Folder is not null;

    [Fact(Skip = "run tests/benchmark", SkipUnless = nameof(IsRequested))]
    public async Task Side_by_side()
    {
        var folder = BenchmarkPlan.Folder!;
        var raw = new RawNumbers(folder);
        var machine = MachineFacts.LoadOrDetect(folder);
        if (BenchmarkPlan.Runs > 0)
        {
            _ = ThreadPool.SetMinThreads(96, 96); // the driver blocks a thread for each writer
            var home = Directory.CreateTempSubdirectory("mha-bench-");
            var backups = Directory.CreateDirectory(AgentCluster.BackupFolderOf(home.FullName));
            try
            {
                await using var network =
                    BenchmarkPlan.Machines.Count > 0 ? await SshHosts.StartAsync(home.FullName) : await BenchmarkNetwork.UpAsync();
                for (var run = 1; run <= BenchmarkPlan.Runs; run++)
                {
                    if (!BenchmarkPlan.Words.Intersect(BenchmarkPlan.Parts).Any())
                    {
                        await RunAsync(run, raw, network, home.FullName);
                    }

                    if (BenchmarkPlan.Measures(SessionRace.Part))
                    {
                        await RunSessionsAsync(run, raw, network, home.FullName);
                    }

                    if (BenchmarkPlan.Measures(StandbyCosts.Part))
                    {
                        _ = await TryMeasureAsync(
                            run, raw, home.FullName, StandbyCosts.Id, StandbyCosts.Part, StandbyCosts.MedianLag, StandbyCosts.MeasureAsync);
                    }

                    if (BenchmarkPlan.Measures(CommitLoads.Part) || BenchmarkPlan.Measures(WarmLeader.Part))
                    {
                        await using var emulated = network is SshHosts ? null : await EmulatedHosts.StartAsync(home.FullName);
                        await RunCommitsAsync(run, raw, emulated ?? network, home.FullName);
                        await RunWarmAsync(run, raw, emulated ?? network, home.FullName);
                    }
                }

                for (var run = BenchmarkPlan.Runs + 1; run <= BenchmarkPlan.CommitRuns; run++)
                {
                    await using var emulated = await EmulatedHosts.StartAsync(home.FullName);
                    await RunCommitsAsync(run, raw, emulated, home.FullName);
                }
            }
            finally
            {
                home.Delete(recursive: true);
                backups.Delete(recursive: true);
            }
        }

        new BenchmarkReport(folder, machine, raw.All).Write();
    }

    private static async Task RunAsync(int run, RawNumbers raw, BenchmarkNetwork network, string home)
    {
        // Measure the disk before any cluster leaves pending writes.
        _ = await TryMeasureAsync(run, raw, home, Floor.Id, "flush", "median", () => Floor.MeasureAsync(home));
        // Each run starts with a different contender.
        var order = Contender.All.Select((_, i) => Contender.All[(i + run - 1) % Contender.All.Count]);
        foreach (var contender in order)
        {
            var cluster = contender.Cluster(network, home);
            await MeasureOnAsync(cluster, run, raw, home, contender.Id, Items(contender, cluster, network, Path.Combine(home, "ways")));
        }
    }

    private static async Task RunCommitsAsync(int run, RawNumbers raw, BenchmarkNetwork hosts, string home)
    {
        if (BenchmarkPlan.Measures(CommitLoads.Part))
        {
            var all = Contender.Writing;
            _ = await TryMeasureAsync(run, raw, home, Floor.Id, Delivered.Kind, Delivered.Flush, () => Delivered.MeasureAsync(hosts, home));
            foreach (var contender in all.Select((_, i) => all[(i + run - 1) % all.Count]))
            {
                var cluster = contender.Cluster(hosts, home);
                cluster.Pool = "1G";
                var loads = new CommitLoads(hosts, cluster, contender.Id);
                await MeasureOnAsync(cluster, run, raw, home, contender.Id, CommitLoads.All.Select(
                    load => (CommitLoads.Rate, load.Name, (Measurement)(() => loads.MeasureAsync(load.Name, load.Writers, load.Pace)))));
            }
        }
    }

    private static async Task RunWarmAsync(int run, RawNumbers raw, BenchmarkNetwork hosts, string home)
    {
        if (BenchmarkPlan.Measures(WarmLeader.Part))
        {
            var cluster = WarmLeader.Cluster(hosts, home);
            await MeasureOnAsync(
                cluster, run, raw, home, WarmLeader.Id,
                [(WarmLeader.Kind, WarmLeader.Cold, () => new WarmLeader(hosts, cluster).MeasureAsync(run))]);
        }
    }

    private static async Task RunSessionsAsync(int run, RawNumbers raw, BenchmarkNetwork network, string home)
    {
        var agents = new AgentCluster(network, Path.Combine(home, SessionRace.Part), "balanced", SessionRace.Settings);
        var race = new SessionRace(network, agents, Path.Combine(home, "ways"), run);
        (string, string, Measurement) Queries(int count) => (SessionRace.Kind, ProxyRace.Of(count), () => race.LoadAsync(count));
        await MeasureOnAsync(
            agents, run, raw, home, Contender.Sessions.Id,
            [
                (SessionRace.Kind, SessionRace.Idle, race.IdleAsync), .. ProxyRace.Connections.Select(Queries),
                (SessionRace.Kind, SessionRace.Logins, race.LoginsAsync),
            ]);
    }

    /// <summary>Starts a cluster when the first measurement needs it, and ends all its processes after the last.</summary>
    private static async Task MeasureOnAsync(
        BenchmarkedCluster cluster, int run, RawNumbers raw, string home, string system,
        IEnumerable<(string Kind, string Of, Measurement Measure)> items)
    {
        var started = false;
        foreach (var (kind, of, measure) in items)
        {
            var succeeded = await TryMeasureAsync(run, raw, home, system, kind, of, async () =>
            {
                if (!started)
                {
                    await cluster.StartAsync();
                    started = true;
                }

                return await measure();
            });
            if (!succeeded)
            {
                await cluster.EndAsync();
                var logs = Path.Combine(Repository.Root, "TestResults", "benchmark", $"{run} {system} {kind} {of}".Replace(' ', '-'));
                cluster.CopyLogs(logs);
                BenchmarkPlan.Log($"The measurement failed. See the logs in {logs}");

                // Recreate the cluster for the next measurement.
                cluster.DeleteData();
                started = false;
            }
        }

        await cluster.EndAsync();
    }

    /// <summary>Runs a measurement if it is selected and has no result yet. If it fails, records that and returns false.</summary>
    private static async Task<bool> TryMeasureAsync(
        int run, RawNumbers raw, string home, string system, string kind, string of, Measurement measure)
    {
        if (raw.Has(run, system, kind, of) || !BenchmarkPlan.Words.Except(BenchmarkPlan.Parts).All($"{system} {kind} {of}".Contains))
        {
            return true;
        }

        try
        {
            foreach (var number in await measure())
            {
                raw.Add(new RawNumber(run, number.System, number.Kind, number.Of, number.Value));
            }

            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            raw.Add(new RawNumber(run, system, kind, of, null, WithoutPaths(e.Message, home)));
            return false;
        }
    }

    /// <summary>Removes local paths, because notes are published with the numbers.</summary>
    private static string WithoutPaths(string message, string home) =>
        ((string[])[Path.GetDirectoryName(BenchmarkPlan.Agent)!, home, Repository.Root])
            .Aggregate(
                message.Split(["\n", "; the last errors"], StringSplitOptions.None)[0],
                (text, place) => text.Replace(place + "/", "", StringComparison.Ordinal));

    private static IEnumerable<(string Kind, string Of, Measurement Measure)> Items(
        Contender contender, BenchmarkedCluster cluster, BenchmarkNetwork network, string folder)
    {
        Measurement Own(Func<Task<IEnumerable<(string Kind, string Of, double Value)>>> measure) =>
            async () => (await measure()).Select(n => (contender.Id, n.Kind, n.Of, n.Value));

        (string, string, Measurement) Gap(Fault fault) =>
            ("gap", fault.Name, Own(async () => (await fault.MeasureAsync(cluster)).Select(n => (n.Kind, fault.Name, n.Value))));

        if (contender.ShowsCosts)
        {
            yield return ("cpu", "rest, mysqld of leader", Own(() => RestAsync(cluster, network)));
            yield return ("cpu", "load, mysqld of leader", Own(() => WriteAsync(cluster, network)));
        }

        if (contender == Contender.Sessions || contender == Contender.Fast)
        {
            foreach (var fault in Fault.All)
            {
                yield return Gap(fault.ThroughProxy());
            }
        }

        if (contender.FailsOver)
        {
            // Lag comes last, because its load leaves the servers a lot to clean up.
            foreach (var fault in Fault.All.Concat([Fault.StandingSwitchover, Fault.MysqldKilledWithLag]))
            {
                yield return Gap(fault);
            }
        }

        if (contender.BacksUp && cluster is AgentCluster backedUp)
        {
            yield return ("backup", BackupCosts.Copy, () => new BackupCosts(network, backedUp, folder).MeasureAsync());
        }

        if (contender.ShowsSizing && cluster is AgentCluster sized)
        {
            yield return (MemoryCosts.Kind, MemoryCosts.Import, Own(() => MemoryCosts.MeasureAsync(sized, folder)));
        }

        if (contender.Races && cluster is AgentCluster agents)
        {
            var race = new ProxyRace(network, agents, folder);
            // Before load has made the processes larger.
            yield return ("proxy", "clients at rest", async () => await race.RestAsync());
            foreach (var connections in ProxyRace.Connections)
            {
                yield return ("proxy", ProxyRace.Of(connections), async () => await race.LoadAsync(connections));
            }

            yield return ("proxy", "crowd", async () => await new CrowdedProxy(network, agents, folder).MeasureAsync());
        }
    }

    /// <summary>Measures the resource usage of an idle cluster.</summary>
    private static async Task<IEnumerable<(string Kind, string Of, double Value)>> RestAsync(
        BenchmarkedCluster cluster, BenchmarkNetwork network)
    {
        var leader = await cluster.ReadyAsync(within: 60);
        await Task.Delay(cluster.Settling);
        var before = await ProcessCost.ReadAsync(network, cluster.Nodes, leader);
        await Task.Delay(BenchmarkPlan.Rest);
        // The client is idle too, so its usage is meaningless.
        var costs = Costs("rest", before, await ProcessCost.ReadAsync(network, cluster.Nodes, leader));
        return costs.Where(n => n.Of != "rest, client").Append(("settled", "seconds", cluster.Settling.TotalSeconds));
    }

    /// <summary>Measures acknowledged single-row transactions per second, and resource usage.</summary>
    private static async Task<IEnumerable<(string Kind, string Of, double Value)>> WriteAsync(
        BenchmarkedCluster cluster, BenchmarkNetwork network)
    {
        var leader = await cluster.ReadyAsync(within: 60);
        await using var probe = await WritersProbe.StartAsync(cluster.ConnectAsync, cluster.Nodes, leader, Load, TimeSpan.Zero);
        await Task.Delay(WarmUp);
        var before = await ProcessCost.ReadAsync(network, cluster.Nodes, leader);
        var begin = Stopwatch.GetTimestamp();
        await Task.Delay(Window);
        var end = Stopwatch.GetTimestamp();
        var after = await ProcessCost.ReadAsync(network, cluster.Nodes, leader);
        await probe.StopAsync();
        var rate = probe.Between(begin, end) / Stopwatch.GetElapsedTime(begin, end).TotalSeconds;
        return Costs("load", before, after).Prepend(("writes", "load", rate));
    }

    private static IEnumerable<(string Kind, string Of, double Value)> Costs(string when, ProcessCost before, ProcessCost after) =>
        after.Since(before).SelectMany(c => ((string, string, double)[])
            [("cpu", $"{when}, {c.Of}", c.Percent), ("memory", $"{when}, {c.Of}", c.Mebibytes)]);
}
