using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Backups;

/// <summary>
/// Backs up a cluster during a failover, and restores a new cluster to a point in time. Both are separate sandboxes, created while the
/// shared cluster is idle.
/// </summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class BackupStoryTests(ITestOutputHelper log) : IAsyncLifetime
{
    private const string Source = "127.0.0.71";
    private const string Restored = "127.0.0.81";

    /// <summary>Rows per second, shared by several clients because a single one is limited by commit latency.</summary>
    private const int Rate = 200;
    private const int Writers = 16;

    private readonly string _backups = Path.Combine(Path.GetTempPath(), $"backups-{Guid.NewGuid():N}");

    private SandboxStatus.Account? _client;

    /// <summary>On a busy machine, <c>wan</c> prevents unintended failovers.</summary>
    private static string Timing => Environment.GetEnvironmentVariable("MYSQLHA_BACKUP_TIMING") ?? "balanced";

    public async ValueTask InitializeAsync()
    {
        _ = await RunAsync(Source, "down");
        _ = await RunAsync(Source, "up", "--timing", Timing, "--backup", _backups);
        _client = (await StatusAsync(Source)).Client;
    }

    public async ValueTask DisposeAsync()
    {
        _ = await RunAsync(Source, "down");
        Directory.Delete(_backups, recursive: true);
    }

    [Fact]
    public async Task Restores_to_three_points_around_a_failover_contain_exactly_the_acknowledged_rows()
    {
        await BeginAsync();

        var moments = new List<(DateTimeOffset At, int Rows)> { await WriteAsync(1, 200) };
        var before = await WriteAsync(201, 300);
        moments.Add(before);
        _ = await RunAsync(Source, "kill-node", "leader", "--machine");
        moments.Add(await WriteAsync(301, 500));
        _ = await WriteAsync(501, 510);
        _ = await UntilAsync("all is archived", backups => backups.Until > moments[^1].At);

        foreach (var (at, rows) in moments)
        {
            Assert.Equal((rows, rows), await RestoreAsync(at));
        }
    }

    /// <summary>
    /// Writes 200 commits per second, with two failovers and one switchover. Then restores to points in time that are chosen at random.
    /// </summary>
    [Fact]
    [Trait(Lane.Name, Lane.Alone)]
    public async Task A_restore_to_any_point_in_time_contains_exactly_the_acknowledged_rows()
    {
        var minutes = Scale.Minutes(nightly: 2, soak: 10).TotalMinutes;
        await BeginAsync();
        var faults = new Queue<(double At, string[][] Commands)>(
        [
            (0.2, [["kill-node", "leader", "--machine"]]), (0.4, [["up"], ["backup", "now", "--no-wait"]]), (0.6, [["switchover"]]),
            (0.8, [["kill-node", "leader", "--mysqld"]]),
        ]);
        var (clock, moments, rows, injecting) = (Stopwatch.StartNew(), new List<(DateTimeOffset At, int Rows)>(), 0, Task.CompletedTask);
        while (clock.Elapsed.TotalMinutes < minutes || faults.Count > 0 || !injecting.IsCompleted)
        {
            if (faults.TryPeek(out var fault) && clock.Elapsed.TotalMinutes > fault.At * minutes && injecting.IsCompleted)
            {
                await injecting;
                _ = faults.Dequeue();
                injecting = Task.Run(async () =>
                {
                    foreach (var command in fault.Commands)
                    {
                        await InjectAsync(command);
                    }
                });
            }

            moments.Add(await WriteAsync(rows + 1, rows + Random.Shared.Next(1, 10 * Rate), clock));
            rows = moments[^1].Rows;
        }

        var rate = rows / clock.Elapsed.TotalSeconds;
        log.WriteLine($"{rows} rows in {clock.Elapsed.TotalSeconds:0} s: {rate:0.0} a second");
        await injecting;
        _ = await UntilAsync("all is archived", backups => backups.Until > moments[^1].At);
        foreach (var (at, known) in moments.Shuffle().Take(Scale.Of(nightly: 3, soak: 20)))
        {
            Assert.Equal((known, known), await RestoreAsync(at));
            log.WriteLine($"{Text(at)}: exactly {known} rows");
        }

        Assert.InRange(rate, Rate * 0.9, Rate * 1.01);
    }

    /// <summary>
    /// The leader was cloned while the backups were unavailable, so its log lacks earlier commits, and another node supplies them. The test
    /// also restores a dropped table.
    /// </summary>
    [Fact]
    public async Task A_cloned_leader_archives_what_only_others_have_in_their_logs()
    {
        await BeginAsync();
        _ = await WriteAsync(1, 50);
        var away = $"{_backups}-away";
        Directory.Move(_backups, away);
        _ = await WriteAsync(51, 150);
        var next = (await StatusAsync(Source)).Nodes.First(n => n.Role == "follower").Address;
        _ = await RunAsync(Source, "reinit", next, "--yes", "--no-wait");
        await Eventually.HoldsAsync("the cloned node follows", async () => (await StatusAsync(Source)).Whole, seconds: 120);
        _ = await RunAsync(Source, "switchover", next);
        var last = await WriteAsync(151, 200);
        Directory.Move(away, _backups);
        _ = await UntilAsync("all is archived", backups => backups.Until > last.At);
        Assert.Equal((200, 200), await RestoreAsync(last.At));

        await using (var connection = await ConnectAsync())
        {
            _ = await SqlClient.DoAsync(connection, "DROP TABLE kept.notes", within: 10);
        }

        _ = await RunAsync(Source, "restore-schema", "kept", "--table", "notes", "--to", Text(last.At));
        await using var again = await ConnectAsync();
        var rows = await Column.ReadAsync(
            again, "SELECT COUNT(*) FROM kept_restored.notes", value => Convert.ToInt32(value, CultureInfo.InvariantCulture));
        Assert.Equal([200], rows);
    }

    /// <summary>
    /// All nodes were cloned while the backups were unavailable, so no log has the older transactions. The gap is reported, and an
    /// immediate base copy covers it.
    /// </summary>
    [Fact]
    public async Task A_gap_in_all_logs_is_reported_and_covered_by_an_immediate_base_copy()
    {
        await BeginAsync();
        _ = await WriteAsync(1, 50);
        var away = $"{_backups}-away";
        Directory.Move(_backups, away);
        _ = await WriteAsync(51, 150);
        var nodes = (await StatusAsync(Source)).Nodes;
        foreach (var node in nodes.OrderBy(n => n.Role != "follower"))
        {
            if (node.Role != "follower")
            {
                _ = await RunAsync(Source, "switchover", nodes.First(n => n.Role == "follower").Address);
            }

            _ = await RunAsync(Source, "reinit", node.Address, "--yes", "--no-wait");
            await Eventually.HoldsAsync("the cloned node follows", async () => (await StatusAsync(Source)).Whole, seconds: 120);
        }

        Directory.Move(away, _backups);
        var last = await WriteAsync(151, 200);
        var agents = SandboxPlace.At(Source, SandboxCluster.Home).Nodes.Select(node => new ClusterNode(node)).ToList();
        await Eventually.HoldsAsync(
            "the gap is reported",
            async () => (await Task.WhenAll(agents.Select(agent => agent.EventsAsync("backup-gap")))).Any(events => events.Count > 0),
            seconds: 120);
        var listed = await UntilAsync("a base copy after the gap", backups => backups.Copies.Count > 1 && backups.Until > last.At);
        Assert.Equal((200, 200), await RestoreAsync(listed.Until!.Value));
    }

    private static string Text(DateTimeOffset moment) =>
        moment.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);

    private async Task BeginAsync()
    {
        await using (var connection = await ConnectAsync())
        {
            _ = await SqlClient.DoAsync(connection, "CREATE DATABASE kept", within: 10);
            _ = await SqlClient.DoAsync(connection, "CREATE TABLE kept.notes (id INT PRIMARY KEY, note TEXT)", within: 10);
        }

        // The first one is due at once.
        _ = await UntilAsync("a base copy", backups => backups.Copies.Count > 0);
    }

    /// <summary>
    /// Commits each row separately and returns when all are acknowledged. With a clock, each row has a scheduled time, so the writers catch
    /// up after a failover.
    /// </summary>
    private async Task<(DateTimeOffset At, int Rows)> WriteAsync(int from, int to, Stopwatch? clock = null)
    {
        var writers = clock is null ? 1 : Writers;
        await Task.WhenAll(Enumerable.Range(from, writers).Select(first => WriteEachAsync(first, to, writers, clock)));
        var at = DateTimeOffset.UtcNow;
        await Task.Delay(20); // clocks have milliseconds
        return (at, to);
    }

    private Task WriteEachAsync(int from, int to, int step, Stopwatch? clock)
    {
        var id = from;
        var sinceCommit = Stopwatch.StartNew();
        return new Writer<DbConnection> { Connect = ConnectAsync, Write = CommitAsync, AfterFailure = RetryAsync }.RunAsync(() => id > to);

        async Task CommitAsync(DbConnection connection)
        {
            if (TimeSpan.FromSeconds((double)id / Rate) - clock?.Elapsed is { Ticks: > 0 } early)
            {
                await Task.Delay(early);
            }

            _ = await SqlClient.DoAsync(connection, DependentWrites.Of(id, every: clock is null ? 10 : 200), within: 10);
            id += step;
            sinceCommit.Restart();
        }

        Task RetryAsync(WriterFailure failure)
        {
            Assert.True(sinceCommit.Elapsed < TimeSpan.FromSeconds(60), $"row {id} is not committed within 60 s: {failure.Error}");
            return Task.Delay(100); // a leader is being replaced
        }
    }

    /// <summary>Connects to the leader through the first proxy that responds.</summary>
    private async Task<DbConnection> ConnectAsync()
    {
        for (var node = 71; ; node++)
        {
            try
            {
                return await SqlClient.OpenAsync(
                    MysqlDriver.Remote($"127.0.0.{node}", 6446, _client!.User, _client.Password), within: 10);
            }
            catch (Exception e) when (e is DbException or TimeoutException && node < 73)
            {
                // This node was killed.
            }
        }
    }

    private static async Task<string> RunAsync(string baseIp, params string[] words)
    {
        var (exit, output, errors) = await SandboxProgram.TryAtAsync(baseIp, words, within: 600);
        return exit == 0 ? output
            : throw new InvalidOperationException($"./sandbox {string.Join(' ', words)} ended with {exit}: {output}{errors}");
    }

    /// <summary>
    /// On a busy machine a command may time out waiting for a leader, or find the first comparison of backups still running. In both cases
    /// it has done nothing, and is retried.
    /// </summary>
    private static Task InjectAsync(string[] words) => Eventually.HoldsAsync(
        $"./sandbox {string.Join(' ', words)} is accepted",
        async () =>
        {
            const int NoLeader = 3;
            var (exit, output, errors) = await SandboxProgram.TryAtAsync(Source, words, within: 600);
            Assert.True(exit is 0 or NoLeader || errors.Contains("[backup-runs]", StringComparison.Ordinal), output + errors);
            return exit == 0;
        },
        seconds: 120);

    private static async Task<SandboxStatus> StatusAsync(string baseIp) =>
        JsonSerializer.Deserialize<SandboxStatus>(await RunAsync(baseIp, "status", "--json"), JsonSerializerOptions.Web)!;

    private static async Task<Backups> UntilAsync(string what, Func<Backups, bool> condition) =>
        (await Eventually.ReadAsync(what, ListAsync, list => list is not null && condition(list), seconds: 600, TimeSpan.FromSeconds(1)))!;

    /// <summary>Null: the command has failed.</summary>
    private static async Task<Backups?> ListAsync()
    {
        var (exit, output, _) = await SandboxProgram.TryAtAsync(Source, ["backup", "list", "--json"], within: 60);
        return exit == 0 ? JsonElement.Parse(output).GetProperty("backups").Deserialize<Backups>(JsonSerializerOptions.Web) : null;
    }

    /// <summary>Restores a cluster to this point in time and returns its row count and highest id.</summary>
    private async Task<(int Rows, int Last)> RestoreAsync(DateTimeOffset moment)
    {
        try
        {
            _ = await RunAsync(Restored, "up", "--nodes", "1", "--timing", Timing, "--restore-from", _backups, "--to", Text(moment));
            var client = (await StatusAsync(Restored)).Client!;
            await using var connection = await SqlClient.OpenAsync(
                MysqlDriver.Remote(Restored, 3306, client.User, client.Password), within: 10);
            var found = await Column.ReadAsync(
                connection, "SELECT COUNT(*) FROM kept.notes WHERE note = REPEAT('x', id % 1000) UNION ALL SELECT MAX(id) FROM kept.notes",
                value => Convert.ToInt32(value, CultureInfo.InvariantCulture));
            return (found[0], found[1]);
        }
        finally
        {
            _ = await RunAsync(Restored, "down");
        }
    }

    private sealed record Backups(DateTimeOffset? Until, IReadOnlyList<Copy> Copies);

    private sealed record Copy(string Id, DateTimeOffset Begun);
}
