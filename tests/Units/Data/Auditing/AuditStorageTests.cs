using System.Text.Json;
using MySqlHa.Auditing;
using MySqlHa.Backups;
using MySqlHa.Guard;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Audits;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Auditing;

/// <summary>From files of the general log to the backups' place, and back to <c>mysqlha audit</c>.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class AuditStorageTests : IAsyncDisposable
{
    private static readonly DateTimeOffset Noon = new(DateTime.UtcNow.Date.AddDays(-2).AddHours(12), TimeSpan.Zero);
    private readonly AuditedNode _node = new();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_new_agent_knows_the_sessions_and_the_waiting_records_of_the_last_one()
    {
        var first = _node.Log.Begin();
        await File.WriteAllBytesAsync(first.Path, new WrittenLog().Login(7, "anna").Query(7, "DROP TABLE a").Bytes);
        await _node.Jobs.RecordAsync(default);
        Assert.Empty(_node.Log.Files());

        await _node.RestartAgentAsync(AuditedNode.Settings);
        await File.WriteAllBytesAsync((first with { Number = 1 }).Path, new WrittenLog().Query(7, "DROP TABLE b").Bytes);

        var records = await _node.RecordsAsync();
        Assert.Equal(["anna ", "anna DROP TABLE a", "anna DROP TABLE b"], records.Select(record => $"{record.Account} {record.Text}"));
    }

    [Fact]
    public async Task A_backlog_is_read_in_bounded_batches_and_loses_nothing()
    {
        var log = new WrittenLog().Login(7, "anna");
        for (var n = 0; n < 25_000; n++)
        {
            _ = log.Query(7, $"SELECT c{n} FROM customers").Query(7, $"SELECT {n} FROM customers");
        }

        await File.WriteAllBytesAsync(_node.Log.Begin().Path, log.Bytes);

        var records = await _node.RecordsAsync();
        Assert.Equal(50_001, records.Sum(record => record.Count));
        Assert.InRange(records.Count, 25_002, 25_100);
        Assert.Equal(2, (await _node.Vault.NamesAsync(AuditObject.Prefix, default)).Count);
    }

    [Fact]
    public async Task A_log_that_was_bounded_without_the_agent_is_a_gap()
    {
        var older = _node.Log.Begin();
        var newer = older with { Number = 1 };
        await File.WriteAllBytesAsync(older.Path, new WrittenLog().Login(7, "anna").Query(7, "DROP TABLE a").Bytes);
        await File.WriteAllBytesAsync(newer.Path, new WrittenLog().Query(7, $"DROP TABLE lost /*{new string(' ', 2000)}*/").Bytes);

        _node.Log.Bound(most: 1000);
        await File.AppendAllTextAsync(newer.Path, $"rest of an entry\n{WrittenLog.Head(7, "Query")}DROP TABLE b\n");

        var records = await _node.RecordsAsync();
        Assert.Equal(["DROP TABLE a", "DROP TABLE b"], records.Where(r => r.Kind == AuditKinds.Definition).Select(r => r.Text));
        Assert.Contains("grew too large", Assert.Single(records, r => r.Kind == AuditKinds.Gap).Text, StringComparison.Ordinal);
        Assert.Equal("audit-gap", Assert.Single(_node.Events).Code);
    }

    [Fact]
    public async Task The_guard_empties_a_log_of_more_than_a_gibibyte()
    {
        var path = _node.Log.Begin().Path;
        await using (var sparse = File.Create(path))
        {
            sparse.SetLength((1L << 30) + 1);
        }

        GeneralLogBound.Start(_node.RunDirectory);

        await Eventually.HoldsAsync("the file is empty", () => new FileInfo(path).Length == 0);
    }

    [Fact]
    public async Task Batches_wait_for_an_absent_place_within_a_limit_and_dropped_ones_are_a_gap()
    {
        var spool = new AuditSpool(Directory.CreateDirectory(Path.Combine(_node.Data, "audit")).FullName, "n1", 400, mostBytes: 8192);
        Directory.Delete(_node.Backups);
        Assert.Equal([false, false, true, false], Enumerable.Range(0, 4).Select(n => spool.TryAdd(Batch("db1", n)) is not null));
        _ = await Assert.ThrowsAsync<BackupStorageException>(() => spool.SendAsync(_node.Vault, _ => { }, default));

        _ = Directory.CreateDirectory(_node.Backups);
        await spool.SendAsync(_node.Vault, _ => { }, default);
        Assert.Null(spool.TryAdd(Batch("db1", 4)));
        await spool.SendAsync(_node.Vault, _ => { }, default);

        Assert.Equal(["db1 0", "db1 1", "db1 gap 2-4", "db1 4"], await ReadAsync(5));
        Assert.True(spool.IsEmpty);
    }

    [Fact]
    public async Task A_deleted_or_damaged_object_a_lost_node_and_a_silent_member_are_gaps()
    {
        var names = await StoreAsync("db1", 0, 2, 3, 4);
        _ = await StoreAsync("db2", 0);
        await File.WriteAllTextAsync(Path.Combine(_node.Backups, AuditedNode.Cluster, names[2].Name), "other bytes");

        Assert.Equal(
            ["db1 0", "db1 2", "db1 4", "db1 gap 1-2", "db1 gap 3-4", "db2 0", "db2 gap 1-5", "db3 gap 0-5"],
            (await ReadAsync(5, members: true)).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Joining_objects_changes_no_answer_even_if_it_is_interrupted_or_a_reader_is_under_way()
    {
        var names = await StoreAsync("db1", [.. Enumerable.Range(0, 50).Where(n => n != 45)]);
        var expected = await ReadAsync(50);
        await using var reader = new AuditSearch(_node.Vault, Noon, Noon.AddMinutes(50), AuditedNode.Everything).ReadAsync(default)
            .GetAsyncEnumerator();
        Assert.True(await reader.MoveNextAsync());

        await AuditPacker.PackAsync(_node.Vault, names[0].Folder, default);

        List<string> meanwhile = [LineOf(reader.Current)];
        while (await reader.MoveNextAsync())
        {
            meanwhile.Add(LineOf(reader.Current));
        }

        Assert.Equal(expected, meanwhile.Where(line => line.StartsWith("db1", StringComparison.Ordinal)));
        _ = await StoreAsync("db1", 0, 7);
        Assert.Equal(expected, await ReadAsync(50));
        await AuditPacker.PackAsync(_node.Vault, names[0].Folder, default);
        Assert.Equal(2, (await _node.Vault.NamesAsync(AuditObject.Prefix, default)).Count);
        Assert.Equal(expected, await ReadAsync(50));
    }

    [Fact]
    public async Task Only_objects_past_their_own_retention_are_retired()
    {
        var kept = (await StoreAsync("db1", 0))[0];
        await _node.Vault.WriteAsync((kept with { Days = 1 }).Name, default, default);

        Assert.Equal(1, await AuditObject.RetireAsync(_node.Vault, default));
        Assert.Equal([kept.Name], await _node.Vault.NamesAsync(AuditObject.Prefix, default));
    }

    [Fact]
    public async Task A_request_is_shown_once_with_its_outcome_and_a_missing_one_is_a_gap()
    {
        AuditView Request(long number, OperatorOutcome? outcome) =>
            new(number, DateTimeOffset.UtcNow, "anna", "admin", "192.0.2.1", "db2", $"pause {number}", outcome, null);
        _node.View = SampleCluster.SeenByLeader with { Audit = [Request(1, OperatorOutcome.Done), Request(3, null)] };
        await _node.Jobs.RecordAsync(default);
        _node.View = _node.View with { Audit = [_node.View.Audit[0], Request(3, OperatorOutcome.Done)] };
        _ = await _node.RecordsAsync();
        await using var other = new AuditJobs(_node, SampleCluster.Id2, AuditedNode.Settings, () => _node.Vault);
        File.Delete(Path.Combine(_node.Data, "audit", "state.json"));
        await other.RecordAsync(default);
        await other.RecordAsync(default);
        await other.SendAsync(default);

        Assert.Equal(2, (await _node.Vault.FoldersAsync($"{AuditObject.HourOf(DateTimeOffset.UtcNow)}", default)).Count);
        Assert.Equal(
            ["no node has recorded the requests 2 to 2", "pause 1: done", "pause 3: done"],
            (await _node.RecordsAsync()).Select(record => record.Text).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("--since 90d --user ben", "ben")]
    [InlineData("--table customers", "anna")]
    [InlineData("--table shop.orders --table nothing", "ben")]
    [InlineData("--kind definition --kind account", "ben")]
    [InlineData("--table other.customers", "")]
    public async Task The_command_shows_the_chosen_records_and_all_gaps(string options, string accounts)
    {
        var log = new WrittenLog().Login(7, "anna").Login(8, "ben").Query(8, "DROP TABLE `orders`, `\u001b[2J`")
            .Query(7, $"SELECT {string.Concat(Enumerable.Repeat("a, ", 500))} b FROM customers");
        await File.WriteAllBytesAsync(_node.Log.Begin().Path, log.Bytes);
        _ = await _node.RecordsAsync();

        var (json, text) = (await RunAsync($"{options} --json"), await RunAsync(options));

        json.Expect(0);
        var shown = JsonElement.Parse(json.Output).EnumerateArray().ToList();
        Assert.Equal("gap", shown[0].GetProperty("kind").GetString());
        Assert.Equal(accounts, string.Join(' ', shown.Skip(1).Select(record => record.GetProperty("account").GetString()).Distinct()));
        Assert.Equal(shown.Count, text.Output.Count('\n'));
        Assert.DoesNotContain('\u001b', text.Output);
    }

    [Theory]
    [InlineData("--since yesterday", 2, "is not a time; allowed: a duration like 90d")]
    [InlineData("--since 1h --until 2h", 2, "pass an earlier time")]
    [InlineData("--table a.b.c", 2, "like shop.customers")]
    [InlineData("--kind logins", 2, "allowed: login, failed-login")]
    [InlineData("--since 1h", 4, "set 'audit' in agent.yaml on every node")]
    [InlineData("--since 9d --key OTHER", 1, "key")]
    public async Task The_command_says_what_is_wrong(string options, int exit, string said)
    {
        _ = await StoreAsync("db1", 0);
        BackupKeyFile.Create($"{_node.KeyFile}2", new BackupKeys([BackupKey.Make()]));

        var run = await RunAsync(options.Replace("OTHER", $"{_node.KeyFile}2", StringComparison.Ordinal));

        run.Expect(exit);
        Assert.Contains(said, run.Error, StringComparison.Ordinal);
        Assert.Equal("", run.Output);
    }

    [Fact]
    public async Task An_audit_that_is_off_has_no_job()
    {
        await _node.RestartAgentAsync(null);

        Assert.Empty(_node.Jobs.Jobs());
        Assert.False(new GeneralLogFolder(_node.RunDirectory).Exists);
    }

    /// <summary>It covers one minute after noon, and has one record.</summary>
    private static AuditBatch Batch(string node, int minute) => new(
        node, Noon.AddMinutes(minute).ToUnixTimeMilliseconds(), Noon.AddMinutes(minute + 1).ToUnixTimeMilliseconds(), ["db1", "db2", "db3"],
        [new AuditRecord(Noon.AddMinutes(minute + 0.5), node, AuditKinds.Login, "anna", "192.0.2.1", $"{minute}")]);

    private static string LineOf(AuditRecord record) => record.Until is { } until
        ? $"{record.Node} gap {record.At.Minute}-{until.Minute}"
        : $"{record.Node} {record.Text}";

    private Task<CommandLineRun> RunAsync(string options) => CommandLineRun.OfAsync(
        ["audit", "--backups", _node.Backups, .. options.Split(' '), .. options.Contains("--key") ? [] : new[] { "--key", _node.KeyFile }]);

    private async Task<List<AuditObject>> StoreAsync(string node, params int[] minutes)
    {
        List<AuditObject> names = [];
        foreach (var batch in minutes.Select(minute => Batch(node, minute)))
        {
            names.Add(new AuditObject($"id-{node}", batch.From, batch.Until, 400));
            await _node.Vault.WriteAsync(names[^1].Name, AuditFormat.Write([batch]), default);
        }

        return names;
    }

    private async Task<List<string>> ReadAsync(int minutes, bool members = false) =>
        await new AuditSearch(_node.Vault, Noon, Noon.AddMinutes(minutes), AuditedNode.Everything).ReadAsync(default)
            .Where(record => members || record.Node == "db1").Select(LineOf).ToListAsync();
}
