using System.Data.Common;
using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Benchmarks.Size;

/// <summary>
/// Times each long job of a cluster's week, at the size of <see cref="SizedData"/>. It asserts only that the rows are those of a plain
/// server that got the same statements, and that each acknowledged commit is there.
/// </summary>
[Trait(Tier.Name, Tier.Script)]
public sealed class SizeBenchmark : IAsyncDisposable
{
    private const int Day = 86_400;
    private const int SessionPort = 6450;

    private static readonly SizedData Data = SizedData.FromEnvironment();

    private readonly SizeFigures _figures = new(Data);
    private readonly TemporaryDirectory _home = new();
    private readonly OldServer _plain = new();
    private readonly Region _cluster = new("127.0.6.11") { CommandSeconds = Day };
    private readonly Region _second = new("127.0.6.21") { CommandSeconds = Day };
    private long _commits;

    private string Backups => _home.File("backups");

    [Fact]
    public async Task A_week_with_a_link_a_replaced_node_a_restore_and_a_standby()
    {
        await DownAsync();
        await PlainTools.StartAsync(_plain, id: 1);
        await _plain.DoAsync([.. Data.Statements()]);
        await new PlainTools(_plain, Data, _figures).MeasureAsync();

        await MoveInAsync();
        await UndoAsync();
        await BackUpAndCompareAsync();
        await ReplayAsync();
        await ChangeUnderWritesAsync();
        var sum = await Data.SumAsync(_plain.ConnectAsync());
        await AssertRowsAsync(_cluster, sum);

        await TimeAsync("queries of the last day", _cluster, "queries", "--since", "1d");
        await TimeAsync("report of the last day", _cluster, "report", "--since", "1d", "--out", _home.File("report.zip"));
        await CopyToStagingAsync();
        await TimeAsync("standby of one node", _second, "up", "--nodes", "1", "--timing", Region.Timing, "--standby-of", Backups);
        await AssertRowsAsync(_second, sum);
        var own = Path.Combine(Backups, (await _cluster.ViewAsync()).ClusterId);
        await DownAsync();
        await TimeAsync("restore into three nodes", _second, "up", "--timing", Region.Timing, "--restore-from", own);
        await AssertRowsAsync(_second, sum);
    }

    public async ValueTask DisposeAsync()
    {
        await DownAsync();
        await _plain.DisposeAsync();
        _home.Dispose();
    }

    /// <summary>The link fills one server, as myloader does. Followers would apply its rows on the same cores.</summary>
    private async Task MoveInAsync()
    {
        _ = await _cluster.RunAsync("up", "--nodes", "1", "--timing", Region.Timing, "--backup", Backups);

        // After these two, no scheduled copy or proof disturbs a measurement.
        _ = await _cluster.RunAsync("backup", "now", "--queue");
        await _cluster.DoAsync("CREATE SCHEMA first; CREATE TABLE first.t (id INT PRIMARY KEY)");
        await UntilAppliedAsync();
        _ = await _cluster.RunAsync("backup", "verify", "--wait", "--queue");
        await _cluster.DoAsync("DROP SCHEMA first");

        var source = $"admin@{_plain.BindAddress}";
        await TimeAsync("link check", _cluster, "link", "check", source, "--source-unverified", "--password-file", _plain.PasswordFile);
        await TimeAsync(
            "link's first copy", _cluster, "link", "start", source, "--source-unverified",
            "--password-file", _plain.PasswordFile, "--wait");
        await _figures.TimeAsync(
            "link's comparison", _cluster, () => _cluster.UntilViewAsync("all is equal", view => view.Link?.EqualAt is not null, Day));
        await TimeAsync("link switch", _cluster, ["link", "switch", "--no-way-back", .. OldServer.AcceptedDifferences]);
        _ = await _cluster.RunAsync("link", "end", "--yes");
        await _cluster.UntilViewAsync("it takes writes", view => view.LeaderWritable);
        await _cluster.DoAsync("CREATE TABLE shop.visit (id SERIAL PRIMARY KEY, note CHAR(64))");
        await TimeAsync("two more nodes", _cluster, "up", "--nodes", "3");
        await UntilAppliedAsync();
    }

    private async Task UndoAsync()
    {
        var since = $"{DateTimeOffset.UtcNow:O}";
        var wrong = $"UPDATE shop.page SET visits = visits + 7 WHERE id <= {Data.Rows / 10}";
        await _figures.TimeAsync("wrong UPDATE of a tenth", _cluster, () => _cluster.DoAsync(wrong));
        await UntilAppliedAsync();
        await TimeAsync("its undo", _cluster, "undo", "--since", since, "--table", "page", "--apply", "--batch", "1000000", "--yes");
        await UntilAppliedAsync();
    }

    private async Task BackUpAndCompareAsync()
    {
        await TimeAsync("compare of one follower", _cluster, "compare", "--node", await FollowerAsync());
        await TimeAsync("backup now", _cluster, "backup", "now", "--queue", "--name", "release");
        await TimeAsync("backup delete", _cluster, "backup", "delete", "release", "--yes");
        await TimeAsync("backup accept-loss", _cluster, "backup", "accept-loss");
    }

    private async Task ReplayAsync()
    {
        var window = TimeSpan.FromSeconds(30);
        var enough = Task.Delay(window);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => WriteUntilAsync(enough, TimeSpan.Zero)));
        _figures.Add("eight clients write", _commits / window.TotalSeconds, "commits/s");
        await UntilAppliedAsync();

        string[] restore =
        [
            .. TestedAgent.Command.Skip(1), "restore", "--backups", Backups, "--key", Path.Combine(SandboxCluster.Home, "backup.key"),
            "--to", "latest", "--mysqld", MysqldOnThisMachine.Mysqld, "--data", _home.File("restored"),
        ];
        var plan = JsonElement.Parse(await new ProgramCall(TestedAgent.Command[0], [.. restore, "--dry-run", "--json"]).RunAsync());
        _figures.Add("base copy", plan.GetProperty("copyBytes").GetInt64() >> 20, "MiB");
        _figures.Add("restore, estimated", plan.GetProperty("estimatedSeconds").GetInt64(), "s");
        _figures.Add("first clone, estimated", plan.GetProperty("estimatedCloneSeconds").GetInt64(), "s");
        var replaying = new Stopwatch();
        await _figures.TimeAsync("restore", null, async () =>
        {
            using var process = Process.Start(new ProcessStartInfo(TestedAgent.Command[0], restore) { RedirectStandardOutput = true })!;
            while (await process.StandardOutput.ReadLineAsync() is { } line)
            {
                Action note = line.StartsWith("replaying the log", StringComparison.Ordinal) ? replaying.Start : replaying.Stop;
                note();
            }

            await process.WaitForExitAsync();
            Assert.Equal(0, process.ExitCode);
        });
        _figures.Add("restore replays", plan.GetProperty("replayed").GetInt64() / replaying.Elapsed.TotalSeconds, "commits/s");
        Directory.Delete(_home.File("restored"), recursive: true);
    }

    private async Task CopyToStagingAsync()
    {
        var mask = _home.File("mask.sql");
        await File.WriteAllTextAsync(mask, "UPDATE page SET url = CONCAT('masked', id);");
        _ = await _second.RunAsync("up", "--nodes", "1", "--timing", Region.Timing);
        var key = Path.Combine(SandboxCluster.Home, "backup.key");
        await TimeAsync("staging copy, masked", _second, "staging-copy", "shop", "--run", mask, "--backups", Backups, "--key", key);
        await _second.UntilRowAsync("SELECT COUNT(*) FROM shop.page WHERE url LIKE 'masked%'", $"{Data.Rows}");
        _ = await _second.RunAsync("down");
    }

    private async Task ChangeUnderWritesAsync()
    {
        var changing = ChangeAsync();
        await Task.WhenAll(changing, WriteUntilAsync(changing, TimeSpan.FromMilliseconds(50)));

        // The leader's machine is lost within a large transaction.
        await using var doomed = await _cluster.ConnectAsync();
        await doomed.ExecuteAsync($"BEGIN; UPDATE shop.page SET visits = 0 WHERE id <= {Data.Rows / 20}");
        await _figures.TimeAsync("failover, and the old leader's return", _cluster, _cluster.FailOverAsync);
        await TimeAsync("replaced node", _cluster, "replace", await FollowerAsync(), "--yes", "--wait");
        await UntilAppliedAsync();
    }

    private async Task ChangeAsync()
    {
        await TimeAsync("proof", _cluster, "backup", "verify", "--wait", "--queue");
        var update = $"UPDATE shop.page SET visits = visits + 1 WHERE id <= {Data.Rows / 10}";
        await _plain.DoAsync(update);
        await _figures.TimeAsync("UPDATE of a tenth, on all nodes", _cluster, () => ApplyAsync(update));
        await _figures.TimeAsync("ADD INDEX, on all nodes", _cluster, () => ApplyAsync("ALTER TABLE shop.page ADD INDEX (url)"));
        await _cluster.UntilViewAsync("no node lags", view => view.Members.All(member => member.LagSeconds is not > 1), Day);
        await TimeAsync("rolling restart with a switchover", _cluster, "restart-mysqld", "--rolling", "--all");
    }

    private async Task ApplyAsync(string statement)
    {
        await using var leader = await _cluster.ConnectAsync();
        await leader.ExecuteAsync(statement);
        await UntilAppliedAsync();
    }

    /// <summary>Any error fails the run: no step under these writers may cost a client its statement.</summary>
    private Task WriteUntilAsync(Task done, TimeSpan pause) => new Writer<DbConnection>
    {
        Connect = () => _cluster.ConnectAsync(_cluster.Nodes[0], SessionPort),
        Write = async client =>
        {
            await client.ExecuteAsync("INSERT shop.visit (note) VALUES (SHA2(NOW(6), 256))");
            _ = Interlocked.Increment(ref _commits);
        },
        Pause = () => Task.Delay(pause),
    }.RunAsync(() => done.IsCompleted);

    private async Task UntilAppliedAsync()
    {
        var written = GtidSet.Parse((await _cluster.ReadAsync("SELECT @@gtid_executed", await _cluster.LeaderAsync()))[0]);
        await _cluster.UntilViewAsync("all is applied", view => view.Members.All(member => member.Executed.Contains(written)), Day);
    }

    private async Task AssertRowsAsync(Region region, string sum)
    {
        await region.UntilRowAsync("SELECT COUNT(*) FROM shop.visit", $"{_commits}");
        foreach (var node in region.Nodes)
        {
            Assert.Equal(sum, await Data.SumAsync(region.ConnectAsync(node, node.MysqlPort)));
        }
    }

    private async Task<string> FollowerAsync()
    {
        var leader = await _cluster.LeaderAsync();
        return _cluster.Nodes.Last(node => node != leader).Name;
    }

    private Task TimeAsync(string job, Region region, params string[] words) =>
        _figures.TimeAsync(job, region, () => region.RunAsync(words));

    private async Task DownAsync()
    {
        Region[] all = [_cluster, _second];
        _ = await Task.WhenAll(all.Where(region => region.Nodes.Count > 0).Select(region => region.RunAsync("down")));
    }
}
