using System.Data.Common;
using System.Diagnostics;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>
/// Runs transactions under faults and checks the results that clients received. See tests/Clusters/Decisions/Histories/README.md.
/// </summary>
[Collection(FaultCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed partial class HistoryStoryTests(FaultCluster cluster, ITestOutputHelper output) : IDisposable
{
    private const int IsolateEvery = 6;
    private const int FewestRounds = 3;
    private static readonly TimeSpan Duration = Scale.Minutes(nightly: 1.5, soak: 20);

    private readonly string _usualTable = cluster.LockedTable;

    /// <summary>The machine is heavily overloaded: a slow server must not be mistaken for a dead one.</summary>
    private bool _isBusy;
    private bool _usesSessions;

    private static string Folder => Path.Combine(Repository.Root, "TestResults", "histories", TestContext.Current.TestMethod!.MethodName);

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    public async Task Port_6446_adds_no_anomaly() => Repository.None(await FindAnomaliesAsync());

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    public async Task Port_6450_adds_no_anomaly()
    {
        _usesSessions = true;
        Repository.None(await FindAnomaliesAsync());
    }

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    [Trait(Lane.Name, Lane.Busy)]
    public async Task Overload_adds_no_anomaly_and_kills_no_healthy_server()
    {
        _isBusy = true;
        using var load = BusyMachine.Overloaded();
        var killed = new KilledServers();
        Repository.None(await FindAnomaliesAsync());
        Repository.None(killed.Needless());
    }

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    [Trait(Lane.Name, Lane.Host)]
    public async Task An_agent_that_loses_commits_is_noticed()
    {
        Assert.SkipUnless(NodeClock.SkipReason is null, "needs a C compiler");
        using var sources = new TemporaryDirectory();
        await RestartAllAsync(await PlantedAgent.BuildAsync(sources.Path));
        try
        {
            Assert.Contains(await FindAnomaliesAsync(), LostCommit().IsMatch);
        }
        finally
        {
            await RestartAllAsync(agent: null);
        }
    }

    public void Dispose() => cluster.LockedTable = _usualTable;

    private async Task RestartAllAsync(string? agent)
    {
        cluster.OtherAgent = agent;
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        _ = await cluster.ReadyAsync(within: 90);
    }

    /// <summary>The anomalies of kinds that one server alone does not show.</summary>
    private async Task<List<string>> FindAnomaliesAsync()
    {
        output.WriteLine($"TEST_SEED={Scale.Seed}");
        _ = Directory.CreateDirectory(Folder);
        var alone = await RunBaselineAsync(Scale.Of(nightly: TimeSpan.FromSeconds(20), soak: TimeSpan.FromMinutes(2)), Scale.Seed);

        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        _ = await cluster.DoAsync(leader, "DROP DATABASE IF EXISTS lists", within: 60);
        await using var clients = new ListClients(ThroughProxyAsync, Scale.Seed, _usesSessions);
        await clients.StartAsync(followers: true);
        cluster.LockedTable = "lists.list";
        await InjectFaultsAsync(clients, Duration, new Random(Scale.Seed));
        _ = await cluster.ReadyAsync(within: 90);
        await clients.EndAsync();
        foreach (var (error, count) in clients.Verdicts.CountBy(error => error))
        {
            output.WriteLine($"{count} times: {error}");
        }

        var wrong = new List<string>();
        foreach (var level in clients.Levels)
        {
            var found = Check(clients, level, $"cluster-{level.Replace(' ', '-')}");
            wrong.AddRange(found.Where(a => !alone[level].Contains(a.Kind)).Take(5).Select(a => $"{level}: {a}"));
        }

        var fewest = Duration.TotalSeconds * (_isBusy ? 0.5 : 5);
        Assert.True(clients.Committed > fewest, $"the clients were idle: {clients.Committed} transactions");
        return wrong;
    }

    /// <summary>The kinds of anomaly that one server alone shows, by isolation level.</summary>
    private async Task<Dictionary<string, HashSet<string>>> RunBaselineAsync(TimeSpan time, int seed)
    {
        var home = Directory.CreateTempSubdirectory("mha-").FullName;
        var data = Path.Combine(home, "data");
        await PlainServer.MakeAsync(data, home, [], kill: false, "SELECT 1");
        using var server = PlainServer.Run(
            home, $"--datadir={data}", "--skip-networking", $"--socket={home}/plain.sock", $"--pid-file={home}/plain.pid");
        try
        {
            await Eventually.HoldsAsync("the server alone answers", AnswersAsync, seconds: 60);
            await using var clients = new ListClients(_ => LocalAsync(), seed, _usesSessions);
            await clients.StartAsync(followers: false);
            await Task.Delay(time); // the requested duration
            await clients.EndAsync();
            var kinds = new Dictionary<string, HashSet<string>>();
            foreach (var level in clients.Levels)
            {
                kinds[level] = [.. Check(clients, level, $"alone-{level.Replace(' ', '-')}").Select(a => a.Kind)];
            }

            var staged = await StagedOrders.RunAsync(LocalAsync);
            var stagedKinds = staged.SelectMany(HistoryCheck.Check).Select(a => a.Kind).ToList();
            Assert.Equal(["G-single", "G2", "G-single-realtime", "G2-realtime"], stagedKinds);
            kinds[ListClients.RepeatableRead].UnionWith(stagedKinds);
            return kinds;
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
            Directory.Delete(home, recursive: true);
        }

        async Task<bool> AnswersAsync()
        {
            try
            {
                await using var connection = await LocalAsync();
                return true;
            }
            catch (DbException)
            {
                return false;
            }
        }

        async Task<DbConnection> LocalAsync()
        {
            var connection = MysqlDriver.Local(Path.Combine(home, "plain.sock"), "root", "");
            await MysqlDriver.OpenAsync(connection);
            return connection;
        }
    }

    private IReadOnlyList<Anomaly> Check(ListClients clients, string level, string file)
    {
        var history = clients.History(level);
        HistoryFile.Write(Path.Combine(Folder, $"{file}.jsonl"), history);
        var found = HistoryCheck.Check(history);
        var kinds = found.GroupBy(a => a.Kind).Select(g => $"{g.Count()} {g.Key}").ToList();
        output.WriteLine($"{file}: {history.Count(t => t.Outcome == Outcome.Committed)} transactions committed,"
            + $" {history.Count(t => t.Outcome == Outcome.Unknown)} without an answer;"
            + $" {(kinds.Count > 0 ? string.Join(", ", kinds) : "no anomaly")}");
        return found;
    }

    private async Task InjectFaultsAsync(ListClients clients, TimeSpan time, Random random)
    {
        // A frozen server, or one with a stalled disk, is really unhealthy, so busy runs omit these faults.
        var faults = InjectedFault.All
            .Where(b => b.SkipReason is null && !(_isBusy && (Frozen().IsMatch(b.Name) || b.NeedsRepair))).ToList();
        var began = Stopwatch.GetTimestamp();
        for (var round = 0; round < FewestRounds || Stopwatch.GetElapsedTime(began) < time; round++)
        {
            var leader = (await cluster.ReadyAsync(within: 90)).LeaderNumber;
            var before = clients.Committed;
            // Clients still reach an isolated leader, so it exposes false acknowledgements. Random selection picks this fault too rarely.
            var isolates = round % IsolateEvery == 1;
            var fault = isolates ? InjectedFault.All.Single(b => b.Name == "the leader is cut off")
                : random.Next(5) > 0 ? faults[random.Next(faults.Count)] : null;
            output.WriteLine($"{Stopwatch.GetElapsedTime(began).TotalSeconds,7:0.0} s  {before} committed;"
                + $" next: {fault?.Name ?? "all processors are busy"}");
            if (fault is null)
            {
                using var load = BusyMachine.Spinning(processesPerCore: 4);
                await Task.Delay(5_000);
            }
            else
            {
                await fault.Inject(cluster, leader, [.. SandboxCluster.Numbers.Where(n => n != leader).OrderBy(_ => random.Next())]);
            }

            if (isolates)
            {
                _ = await cluster.OtherLeaderAsync(than: leader, within: 90);
            }

            // Leave time for a failover and for writes on the new leader.
            await Task.Delay(random.Next(500, 8_000));
        }
    }

    private Task<DbConnection> ThroughProxyAsync(bool follower) =>
        cluster.ConnectThroughAsync(
            SandboxCluster.Numbers[Random.Shared.Next(SandboxCluster.Numbers.Count)],
            follower ? 6447 : _usesSessions ? 6450 : 6446, within: 5);

    [GeneratedRegex("frozen|disk")]
    private static partial Regex Frozen();

    [GeneratedRegex("(lost-append|torn|incompatible-orders|G[012]).*: ")]
    private static partial Regex LostCommit();
}
