using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Stories;

/// <summary>One real cluster through a lost leader, an audit, a switchover, an undo and a restore, with the README's commands.</summary>
[Collection(AgentCollection.Name)]
public sealed class MainJobTests : IAsyncDisposable
{
    private const string Cluster = "127.0.72.11", Restored = "127.0.72.21";
    private const int Orders = 40, Refused = 4;

    private readonly TemporaryDirectory _folder = new();
    private int _rounds;

    [Fact]
    public async Task All_rows_survive_a_lost_leader_a_switchover_and_a_restore()
    {
        var backups = _folder.File("backups");
        _ = await RunAsync(Cluster, "down");
        _ = await RunAsync(Cluster, "up", "--timing", "balanced");
        _ = await RunAsync(Cluster, "up", "--backup", backups, "--audit", "shop.t0"); // also a running sandbox gets both
        _ = await RunAsync(Cluster, "backup", "now", "--queue", "--name", "empty", "--keep", "1y");
        Assert.Contains(" as empty, until ", await RunAsync(Cluster, "backup", "list"), StringComparison.Ordinal);
        Assert.Equal(Refused, (await TryAsync(Cluster, "backup", "now", "--name", "empty")).Exit);
        _ = await SqlAsync(Cluster, "leader", "CREATE DATABASE shop CHARSET utf8mb4");
        await WriteRoundAsync();

        var lost = (await StatusAsync()).LeaderNumber;
        var audit = new AuditStory(await StatusAsync(), words => RunAsync(Cluster, words));
        await audit.ActAsync();
        _ = await RunAsync(Cluster, "kill-node", "leader", "--machine");
        await UntilAsync("another node leads", async () => await StatusAsync() is { LeaderNumber: > 0 and var leader } status
            && leader != lost && status.Nodes[leader - 1].Health == "ok");
        await audit.AssertRecordedAsync();
        await WriteRoundAsync();

        // The restarted node has begun a new binary log, so the archive continues with lower sequence numbers.
        _ = await RunAsync(Cluster, "start", $"{lost}");
        await UntilAsync("the lost node follows", async () => (await StatusAsync()).Whole);
        await WriteRoundAsync();
        var undoing = await BeginUndoAsync();
        await UntilAsync("the switchover is not refused", async () => (await TryAsync(Cluster, "switchover", $"{lost}")).Exit != Refused);
        await UntilAsync("the lost node leads", async () => await StatusAsync() is { Whole: true } status && status.LeaderNumber == lost);
        Assert.StartsWith("27 changes of rows by ", await undoing, StringComparison.Ordinal);
        await WriteRoundAsync();

        _ = await SqlAsync(Cluster, "leader", "DELETE FROM shop.t3");
        await UntilAsync("the DELETE is found and undone", async () =>
            JsonElement.Parse(await RunAsync(Cluster, "backup", "find", "--table", "t3", "--json")).EnumerateArray()
                .Where(found => found.GetProperty("tables")[0].GetProperty("deleted").GetInt32() == 27).ToList() is [var wrong]
            && await RunAsync(Cluster, "undo", $"{wrong.GetProperty("gtid")}", "--apply", "--yes") is { Length: > 0 });

        var (written, expected) = (DateTimeOffset.UtcNow, ExpectedRows());
        var read = string.Concat(Enumerable.Range(0, _rounds).Select(n => $"SELECT id, total, note->>'$.a' FROM shop.t{n} ORDER BY id;"));
        var executed = await SqlAsync(Cluster, "leader", "SELECT REPLACE(@@gtid_executed, '\\n', '')");
        foreach (var node in SandboxCluster.Numbers)
        {
            Assert.Equal(expected, await SqlAsync(Cluster, $"{node}", $"DO WAIT_FOR_EXECUTED_GTID_SET('{executed.Trim()}', 300); {read}"));
        }

        _ = await SqlAsync(Cluster, "leader", "DROP DATABASE shop");
        await UntilAsync("all is archived", async () => (await BackupsAsync())?.GetProperty("until").GetDateTimeOffset() > written);
        _ = await RunAsync(Cluster, "down");
        _ = await RunAsync(
            Restored, "up", "--nodes", "1", "--timing", "balanced", "--restore-from", backups, "--to", $"{written:s}.{written:fff}Z");
        Assert.Equal(expected, await SqlAsync(Restored, "leader", read));
    }

    public async ValueTask DisposeAsync()
    {
        _ = await Task.WhenAll(RunAsync(Cluster, "down"), RunAsync(Restored, "down"));
        _folder.Dispose();
    }

    /// <summary>Returns when the first batch of an undo is committed, so that it has to go on at the next leader.</summary>
    private async Task<Task<string>> BeginUndoAsync()
    {
        var since = $"{DateTimeOffset.UtcNow:O}";
        _ = await SqlAsync(Cluster, "leader", "UPDATE shop.t2 SET total = -1");
        string[] wrong = ["--since", since, "--table", "t2", "--column", "total"];
        await UntilAsync("the UPDATE is found", async () =>
            (await RunAsync(Cluster, ["backup", "find", .. wrong])).Contains("shop.t2 27 changed (total)", StringComparison.Ordinal));
        var undoing = RunAsync(Cluster, ["undo", .. wrong, "--apply", "--batch", "6", "--yes"]);
        await UntilAsync("a batch is committed", async () =>
            undoing.IsCompleted || await SqlAsync(Cluster, "leader", "SELECT 1 FROM shop.t2 WHERE total >= 0 LIMIT 1") != "");
        return undoing;
    }

    /// <summary>Each transaction depends on the one before, and the first one on the previous leader's last.</summary>
    private async Task WriteRoundAsync()
    {
        var table = $"shop.t{_rounds}";
        var orders = Enumerable.Range(1, Orders).Select(id =>
            $"INSERT {table} VALUES ({id}, {id}.25, JSON_OBJECT('a', 'Grüße 🐬 {id}'));"
            + $"UPDATE {table} SET total = total * 2 WHERE id = {id};"
            + $"DELETE FROM {table} WHERE id = {id} AND id % 3 = 0;");
        _ = await SqlAsync(Cluster, "leader", (_rounds > 0 ? $"UPDATE shop.t{_rounds - 1} SET total = -total;" : "")
            + $"CREATE TABLE {table} (id INT PRIMARY KEY, total DECIMAL(9, 2), note JSON);{string.Concat(orders)}");
        _rounds++;
    }

    private string ExpectedRows() => string.Concat(
        from round in Enumerable.Range(1, _rounds)
        from id in Enumerable.Range(1, Orders)
        where id % 3 != 0
        select $"{id}\t{(round < _rounds ? "-" : "")}{id * 2}.50\tGrüße 🐬 {id}\n");

    private static Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Eventually.HoldsAsync(what, condition, seconds: 300, every: TimeSpan.FromSeconds(1.5));

    private static async Task<SandboxStatus> StatusAsync() =>
        JsonSerializer.Deserialize<SandboxStatus>((await TryAsync(Cluster, "status", "--json")).Output, JsonSerializerOptions.Web)!;

    private static async Task<JsonElement?> BackupsAsync() =>
        await TryAsync(Cluster, "backup", "list", "--json") is (0, var json, _) ? JsonElement.Parse(json).GetProperty("backups") : null;

    private static Task<string> SqlAsync(string sandbox, string node, string sql) =>
        RunAsync(sandbox, "mysql", node, "--", "--default-character-set=utf8mb4", "-N", "-e", sql);

    private static Task<(int Exit, string Output, string Errors)> TryAsync(string sandbox, params string[] words) =>
        SandboxProgram.TryAtAsync(sandbox, words, within: 900);

    private static async Task<string> RunAsync(string sandbox, params string[] words)
    {
        var (exit, output, errors) = await TryAsync(sandbox, words);
        Assert.True(exit == 0, $"./sandbox {words[0]} ended with {exit}: {output}{errors}");
        return output;
    }
}
