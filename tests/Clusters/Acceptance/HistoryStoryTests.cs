using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Replication;
using MySqlHa.Tests.Clusters.Histories;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Acceptance;

/// <summary>
/// Runs transactions under faults and checks the results that clients received. See tests/Clusters/Histories/README.md.
/// </summary>
[Collection(FaultCollection.Name)]
[Trait(Tier.Name, Tier.Script)]
public sealed partial class HistoryStoryTests(FaultCluster cluster, ITestOutputHelper output)
{
    private const string Minutes = "MYSQLHA_HISTORIES_MINUTES";
    private const int IsolateEvery = 6;
    private static readonly string? Log = Environment.GetEnvironmentVariable("MYSQLHA_HISTORIES_LOG");

    /// <summary>The machine is heavily overloaded: a slow server must not be mistaken for a dead one.</summary>
    private static readonly bool Busy = GetEnv("MYSQLHA_HISTORIES_BUSY", "").Length > 0;
    private static readonly bool Sessions = GetEnv("MYSQLHA_HISTORIES_SESSIONS", "").Length > 0;
    private static readonly string Folder = Path.Combine(SandboxCluster.Home, "histories");

    public static bool IsRequested => Has.Partitions && GetEnv(Minutes, "") != "";

    public static bool HasFile => GetEnv("HISTORY", "") != "";

    [Fact(Skip = "run tests/histories as root", SkipUnless = nameof(IsRequested))]
    public async Task Histories()
    {
        var time = TimeSpan.FromMinutes(double.Parse(GetEnv(Minutes, "20"), CultureInfo.InvariantCulture));
        var seed = int.Parse(GetEnv("MYSQLHA_HISTORIES_SEED", "1"), CultureInfo.InvariantCulture);
        _ = Directory.CreateDirectory(Folder);
        var killed = new KilledServers();
        var alone = await RunBaselineAsync(time / 10, seed);

        _ = await cluster.ReadyAsync();
        await using var clients = new ListClients(ThroughProxyAsync, seed, Sessions);
        await clients.StartAsync(followers: true);
        cluster.LockedTable = "lists.list";
        await InjectFaultsAsync(clients, time, new Random(seed));
        _ = await cluster.ReadyAsync(within: 90);
        await clients.EndAsync();
        foreach (var (error, count) in clients.Verdicts.CountBy(error => error))
        {
            await LogAsync($"{count} times: {error}");
        }

        var wrong = new List<string>();
        foreach (var level in clients.Levels)
        {
            var found = await CheckAsync(clients, level, $"cluster-{level.Replace(' ', '-')}");
            wrong.AddRange(found.Where(a => !alone[level].Contains(a.Kind)).Take(5).Select(a => $"{level}: {a}"));
        }

        Assert.True(clients.Committed > time.TotalSeconds * (Busy ? 0.5 : 5), $"the clients were idle: {clients.Committed} transactions");
        wrong.AddRange(Busy ? killed.Needless() : []);
        Assert.True(wrong.Count == 0, string.Join("\n", wrong));
    }

    [Fact(Skip = "set HISTORY=FILE", SkipUnless = nameof(HasFile))]
    public void A_kept_history_is_judged_again() =>
        Assert.Empty(HistoryCheck.Check(HistoryFile.Read(Environment.GetEnvironmentVariable("HISTORY")!)));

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
            await using var clients = new ListClients(_ => LocalAsync(), seed, Sessions);
            await clients.StartAsync(followers: false);
            await Task.Delay(time); // the requested duration
            await clients.EndAsync();
            var kinds = new Dictionary<string, HashSet<string>>();
            foreach (var level in clients.Levels)
            {
                kinds[level] = [.. (await CheckAsync(clients, level, $"alone-{level.Replace(' ', '-')}")).Select(a => a.Kind)];
            }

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

    private async Task<IReadOnlyList<Anomaly>> CheckAsync(ListClients clients, string level, string file)
    {
        var history = clients.History(level);
        HistoryFile.Write(Path.Combine(Folder, $"{file}.jsonl"), history);
        var found = HistoryCheck.Check(history);
        var kinds = found.GroupBy(a => a.Kind).Select(g => $"{g.Count()} {g.Key}").ToList();
        await LogAsync($"{file}: {history.Count(t => t.Outcome == Outcome.Committed)} transactions committed,"
            + $" {history.Count(t => t.Outcome == Outcome.Unknown)} without an answer;"
            + $" {(kinds.Count > 0 ? string.Join(", ", kinds) : "no anomaly")}");
        return found;
    }

    private async Task InjectFaultsAsync(ListClients clients, TimeSpan time, Random random)
    {
        // A frozen server, or one with a stalled disk, is really unhealthy, so busy runs omit these faults.
        var faults = InjectedFault.All.Where(b => b.SkipReason is null && !(Busy && (Frozen().IsMatch(b.Name) || b.NeedsRepair))).ToList();
        var began = Stopwatch.GetTimestamp();
        for (var round = 0; Stopwatch.GetElapsedTime(began) < time; round++)
        {
            var leader = (await cluster.ReadyAsync(within: 90)).LeaderNumber;
            var before = clients.Committed;
            // Clients still reach an isolated leader, so it exposes false acknowledgements. Random selection picks this fault too rarely.
            var isolates = round % IsolateEvery == 1;
            var fault = isolates ? InjectedFault.All.Single(b => b.Name == "the leader is cut off")
                : random.Next(5) > 0 ? faults[random.Next(faults.Count)] : null;
            await LogAsync($"{Stopwatch.GetElapsedTime(began).TotalSeconds,7:0.0} s  {before} committed;"
                + $" next: {fault?.Name ?? "all processors are busy"}");
            if (fault is null)
            {
                await LoadProcessorsAsync();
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

    private static async Task LoadProcessorsAsync()
    {
        var busy = Enumerable.Range(0, Environment.ProcessorCount * 4)
            .Select(_ => Process.Start("/bin/sh", ["-c", "while :; do :; done"])).ToList();
        await Task.Delay(5_000);
        foreach (var process in busy)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }
    }

    private Task<DbConnection> ThroughProxyAsync(bool follower) =>
        cluster.ConnectThroughAsync(
            SandboxCluster.Numbers[Random.Shared.Next(SandboxCluster.Numbers.Count)], follower ? 6447 : Sessions ? 6450 : 6446, within: 5);

    private async Task LogAsync(string line)
    {
        output.WriteLine(line);
        if (Log is not null)
        {
            await File.AppendAllLinesAsync(Log, [line]);
        }
    }

    [GeneratedRegex("frozen|disk")]
    private static partial Regex Frozen();

    private static string GetEnv(string name, string otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : otherwise;
}
