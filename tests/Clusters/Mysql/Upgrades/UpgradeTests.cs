using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Cli;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Upgrades;

/// <summary><c>./sandbox upgrade</c> with real programs of three versions, in a sandbox of its own. The rows are the judge.</summary>
[CollectionDefinition(nameof(UpgradeTests), DisableParallelization = true)]
[Collection(nameof(UpgradeTests))]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class UpgradeTests(ITestOutputHelper log) : IAsyncLifetime
{
    private const string Source = "127.0.0.71";
    private const string Restored = "127.0.0.81";
    private const string Needs = "needs micromamba and the newest MySQL";
    private const string CountRows = "SELECT COUNT(*) FROM mysqlha_drill.probe";
    private const int Refused = 4;

    private readonly string _backups = Path.Combine(Path.GetTempPath(), $"backups-{Guid.NewGuid():N}");
    private SandboxStatus _status = null!;

    private static string Pinned => Programs.Tool("fetch-mysql --where pinned")!;

    private static string Newest => Programs.NewestMysql!;

    private string Leader => _status.Nodes[_status.LeaderNumber - 1].Address;

    public async ValueTask InitializeAsync() => await RunAsync(Source, "down");

    public async ValueTask DisposeAsync()
    {
        _ = await RunAsync(Source, "down");
        Directory.CreateDirectory(_backups).Delete(recursive: true);
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.ThreeMysqlVersions), SkipType = typeof(Has))]
    public async Task Clients_see_no_error_through_two_upgrades_and_back_and_each_stage_restores()
    {
        await BeginAsync(Programs.Mysql840!, "--backup", _backups);
        _ = await SandboxProgram.TryAtAsync(Source, ["backup", "now"], within: 300); // refused if the first copy has begun by itself
        await UntilBackupsAsync(backups => backups.GetProperty("copies").GetArrayLength() > 0);
        await using var clients = await StartClientsAsync();
        var moments = new List<Moment> { await MarkAsync(1, Programs.Mysql840!) };

        await UpgradeAsync(["--mysqld", Pinned], "8.4.2", "8.4.2", "8.4.2");
        await UpgradeAsync(["--mysqld", Pinned, "--finish"], "8.4.2", "8.4.2", "8.4.2");
        await UpgradeAsync(["--mysqld", Newest], "8.4.2", "9.", "9.");
        Assert.StartsWith("9.", await AskAsync(Leader, "SELECT @@version"), StringComparison.Ordinal);
        moments.Add(await MarkAsync(2, Newest));
        var returning = DateTimeOffset.UtcNow;
        await UpgradeAsync(["--back"], "8.4.2", "8.4.2", "8.4.2");
        await UntilBackupsAsync(backups =>
            backups.GetProperty("copies").EnumerateArray().Any(copy => copy.GetProperty("begun").GetDateTimeOffset() > returning));
        moments.Add(await MarkAsync(3, Pinned));

        await SawNoErrorAsync(clients);
        await UntilBackupsAsync(backups => backups.GetProperty("until") is { ValueKind: JsonValueKind.String } until
            && until.GetDateTimeOffset() > moments[^1].At);
        foreach (var moment in moments)
        {
            await RestoreAsync(moment);
        }
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.ThreeMysqlVersions), SkipType = typeof(Has))]
    public async Task Obstacles_change_no_node_and_the_upgrade_survives_kills_and_a_lost_way_back()
    {
        await BeginAsync(Pinned);
        _ = await AskAsync(Leader, "CREATE TABLE kept.hashed (id INT PRIMARY KEY, library INT, h CHAR(32) AS (MD5(id)) STORED)");
        _ = await AskAsync(Leader, "INSERT kept.hashed (id) VALUES (1)");
        var servers = _status.Nodes.Select(n => n.MysqldPid).ToList();
        await RefusedAsync(["--mysqld", "/nowhere/mysqld"], "/nowhere/mysqld");
        await RefusedAsync(["--mysqld", Newest], "hashed", "LIBRARY");
        await WholeAsync();
        Assert.Equal(servers, _status.Nodes.Select(n => n.MysqldPid));
        _ = await AskAsync(Leader, "ALTER TABLE kept.hashed MODIFY h CHAR(32)");

        var upgrade = UpgradeAsync(["--mysqld", Newest], "8.4.2", "9.", "9.");
        var first = _status.Nodes.First(n => n.Role == "follower");
        await Eventually.HoldsAsync("a follower changes", () => upgrade.IsCompleted || !Directory.Exists($"/proc/{first.MysqldPid}"), 300);
        await Task.Delay(TimeSpan.FromSeconds(3), TestContext.Current.CancellationToken);
        _ = await RunAsync(Source, "kill-node", first.Address, "--machine");
        _ = await RunAsync(Source, "kill-node", "leader", "--agent");
        _ = await RunAsync(Source, "up");
        await upgrade;

        _ = await RunAsync(Source, "kill-node", "leader", "--mysqld");
        await WholeAsync();
        Assert.StartsWith("9.", await AskAsync(Leader, "SELECT @@version"), StringComparison.Ordinal);
        _ = await AskAsync(Leader, "CREATE TABLE kept.vectors (id INT PRIMARY KEY, v VECTOR(3))");
        _ = await AskAsync(Leader, "INSERT kept.notes VALUES (1)");
        await Eventually.HoldsAsync("the loss of the way back is named", async () =>
            (await SandboxProgram.TryAtAsync(Source, ["upgrade"], 60)).Output.Contains("way back is gone", StringComparison.Ordinal));
        await RefusedAsync(["--back"], "--finish");
        await RefusedAsync(["--mysqld", Pinned, "--finish"], "no upgrade to");
        await using var clients = await StartClientsAsync();
        await UpgradeAsync(["--mysqld", Newest, "--finish"], "9.", "9.", "9.");
        await SawNoErrorAsync(clients);
        await RefusedAsync(["--mysqld", Pinned], "cannot open the data");
        await AllHaveTheLeadersRowsAsync("SELECT CONCAT(h, (SELECT COUNT(*) FROM kept.vectors)) FROM kept.hashed, kept.notes");
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.ThreeMysqlVersions), SkipType = typeof(Has))]
    public async Task A_foreign_key_that_only_the_new_series_makes_survives_the_way_back()
    {
        await BeginAsync(Pinned);
        await UpgradeAsync(["--mysqld", Newest, "--no-rehearsal"], "8.4.2", "9.", "9.");
        _ = await AskAsync(Leader, "CREATE TABLE kept.child (id INT PRIMARY KEY, note INT REFERENCES kept.notes (id) ON DELETE CASCADE)");
        _ = await AskAsync(Leader, "INSERT kept.notes VALUES (1), (2); INSERT kept.child VALUES (1, 1), (2, 2)");

        await UpgradeAsync(["--back"], "8.4.2", "8.4.2", "8.4.2");

        _ = await AskAsync(Leader, "DELETE FROM kept.notes WHERE id = 1");
        Assert.Equal("2", await AskAsync(Leader, "SELECT id FROM kept.child"));
        await AllHaveTheLeadersRowsAsync("SELECT id FROM kept.child");
    }

    private static async Task<string> RunAsync(string baseIp, params string[] words)
    {
        var (exit, output, errors) = await SandboxProgram.TryAtAsync(baseIp, words, within: 900);
        Assert.True(exit == 0, $"./sandbox {string.Join(' ', words)} ended with {exit}: {output}{errors}");
        return output;
    }

    private static SandboxStatus Parse(string status) => JsonSerializer.Deserialize<SandboxStatus>(status, JsonSerializerOptions.Web)!;

    private static Task UntilBackupsAsync(Func<JsonElement, bool> condition) => Eventually.HoldsAsync("the backups are ready", async () =>
    {
        await Task.Delay(1000); // each poll starts a process
        var (exit, output, _) = await SandboxProgram.TryAtAsync(Source, ["backup", "list", "--json"], within: 60);
        return exit == 0 && condition(JsonSerializer.Deserialize<JsonElement>(output).GetProperty("backups"));
    }, seconds: 600);

    private static async Task<string> AskAsync(string host, SandboxStatus.Account account, string sql)
    {
        await using DbConnection connection =
            await SqlClient.OpenAsync(MysqlDriver.Remote(host, 3306, account.User, account.Password), within: 30);
        return string.Join(',', await Column.ReadAsync(connection, sql, value => Convert.ToString(value, CultureInfo.InvariantCulture)));
    }

    private Task<string> AskAsync(string host, string sql) => AskAsync(host, _status.Client!, sql);

    private async Task BeginAsync(string mysqld, params string[] options)
    {
        _ = await RunAsync(Source, ["up", "--timing", "balanced", "--mysqld", mysqld, .. options]);
        await WholeAsync();
        _ = await AskAsync(Leader, "CREATE DATABASE kept");
        _ = await AskAsync(Leader, "CREATE TABLE kept.notes (id INT PRIMARY KEY)");
    }

    private async Task<SessionDrillClients> StartClientsAsync()
    {
        var clients = new SessionDrillClients(
            [.. _status.Nodes.Select(n => (n.Address, n.MysqlPort))], 6450, _status.Client!.User, _status.Client.Password)
        {
            Interval = TimeSpan.FromMilliseconds(300),
        };
        await clients.PrepareAsync((Leader, 3306));
        clients.Start();
        return clients;
    }

    private async Task SawNoErrorAsync(SessionDrillClients clients)
    {
        await clients.StopAsync();
        var answers = await clients.CompareAsync((Leader, 3306));
        log.WriteLine($"{answers}");
        Assert.True(answers.NoErrors, $"{answers}");
        await AllHaveTheLeadersRowsAsync("SELECT CONCAT(COUNT(*), ' ', BIT_XOR(CRC32(CONCAT(n, '-', id)))) FROM mysqlha_drill.probe");
    }

    private Task WholeAsync() => Eventually.HoldsAsync("one node leads and two follow", async () =>
    {
        await Task.Delay(500);
        return (_status = Parse((await SandboxProgram.TryAtAsync(Source, ["status", "--json"], within: 60)).Output)).Whole;
    }, seconds: 180);

    /// <param name="versions">The beginnings of what the servers themselves report afterwards, in ascending order.</param>
    private async Task UpgradeAsync(string[] words, params string[] versions)
    {
        var clock = Stopwatch.StartNew();
        var (exit, output, errors) = await SandboxProgram.TryAtAsync(Source, ["upgrade", .. words], within: 900);
        log.WriteLine($"upgrade {string.Join(' ', words)}: {clock.Elapsed.TotalSeconds:0} s\n{errors}{output}");
        Assert.Equal(0, exit);
        await WholeAsync();
        var found = await Task.WhenAll(_status.Nodes.Select(n => AskAsync(n.Address, "SELECT @@version")));
        Assert.Equal(versions, found.Order(StringComparer.Ordinal).Zip(versions, (version, wanted) => version[..wanted.Length]));
    }

    private async Task RefusedAsync(string[] words, params string[] named)
    {
        var (exit, output, errors) = await SandboxProgram.TryAtAsync(Source, ["upgrade", .. words], within: 900);
        log.WriteLine(errors + output);
        Assert.Equal(Refused, exit);
        Assert.All(named, name => Assert.Contains(name, errors + output, StringComparison.Ordinal));
    }

    private async Task AllHaveTheLeadersRowsAsync(string query)
    {
        var expected = await AskAsync(Leader, query);
        Assert.NotEmpty(expected);
        foreach (var node in _status.Nodes)
        {
            await Eventually.HoldsAsync($"{node.Address} has {expected}", async () => await AskAsync(node.Address, query) == expected);
        }
    }

    private async Task<Moment> MarkAsync(int stage, string mysqld)
    {
        _ = await AskAsync(Leader, $"INSERT kept.notes VALUES ({stage})");
        var rows = long.Parse(await AskAsync(Leader, CountRows), CultureInfo.InvariantCulture);
        await Task.Delay(20); // clocks have milliseconds
        return new Moment(DateTimeOffset.UtcNow, stage, rows, mysqld);
    }

    private async Task RestoreAsync(Moment moment)
    {
        try
        {
            _ = await RunAsync(
                Restored, "up", "--nodes", "1", "--timing", "balanced", "--mysqld", moment.Mysqld, "--restore-from", _backups,
                "--to", moment.At.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture));
            var client = Parse(await RunAsync(Restored, "status", "--json")).Client!;
            var stages = await AskAsync(Restored, client, "SELECT id FROM kept.notes");
            Assert.Equal(string.Join(',', Enumerable.Range(1, moment.Stage)), stages);
            var rows = long.Parse(await AskAsync(Restored, client, CountRows), CultureInfo.InvariantCulture);
            log.WriteLine($"stage {moment.Stage}: {rows} rows restored; {moment.Rows} were read just before");
            Assert.InRange(rows, moment.Rows, moment.Rows + 1000);
        }
        finally
        {
            _ = await RunAsync(Restored, "down");
        }
    }

    /// <param name="Rows">The clients' rows that were committed before.</param>
    /// <param name="Mysqld">The program that restores it.</param>
    private sealed record Moment(DateTimeOffset At, int Stage, long Rows, string Mysqld);
}
