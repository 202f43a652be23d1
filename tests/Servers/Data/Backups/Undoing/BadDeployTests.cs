using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Cli;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Backups.Restoring;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Undoing;

/// <summary>Many transactions are undone while others go on.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class BadDeployTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Waiting = "TABLE performance_schema.data_lock_waits";

    private const string History = "SELECT CONCAT_WS(' ', SQL_TEXT, MESSAGE_TEXT) AS Info FROM performance_schema.events_statements_history"
        + " UNION ALL SELECT QUERY_SAMPLE_TEXT FROM performance_schema.events_statements_summary_by_digest";

    private const string Duplicates = "SELECT SUM(SUM_ERRORS) FROM performance_schema.events_statements_summary_by_digest"
        + " WHERE DIGEST_TEXT LIKE 'UPDATE%customers%'";

    private ArchivedServer _server = null!;

    [Fact]
    public async Task A_bad_deploy_is_undone_while_the_site_runs()
    {
        await using var server = _server = await ArchivedServer.StartAsync(template, 85);
        await FiltersChooseAndThePlanTellsAsync();
        await WritersGoOnAsync();
        await BatchesContinueAsync();
        await LateChangesCountAndValuesAreHiddenAsync();
        await OnlyPossibleCascadesAreRefusedAsync();
    }

    private static string[] Texts(JsonNode? array) => [.. array!.AsArray().Select(text => (string)text!)];

    private Task<GtidSet> CustomersAsync(int count) => _server.DoAsync(
        "DROP DATABASE IF EXISTS s", "CREATE DATABASE s", "SET cte_max_recursion_depth = 100000",
        "CREATE TABLE s.customers (id INT PRIMARY KEY, plan VARCHAR(300), seen INT, at TIMESTAMP(6) NULL ON UPDATE CURRENT_TIMESTAMP(6))",
        $"INSERT s.customers WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {count})"
        + " SELECT i, CONCAT('secret', i), 0, NULL FROM n");

    private Task<string> CountAsync(string condition) => _server.Node.ClientReadsAsync($"COUNT(*) FROM s.customers WHERE {condition}");

    private async Task FiltersChooseAndThePlanTellsAsync()
    {
        _ = await CustomersAsync(4);
        _ = await _server.DoAsync("CREATE TABLE s.notes (id INT PRIMARY KEY, plan INT)", "INSERT s.notes VALUES (1, 1)");
        var since = RestorePoint.TextOf(DateTimeOffset.UtcNow);
        _ = await _server.DoAsync(
            "BEGIN", "UPDATE s.customers SET plan = 'free', seen = 1 WHERE id < 3", "UPDATE s.notes SET plan = 2", "COMMIT",
            "UPDATE s.customers SET seen = 2 WHERE id = 1", "UPDATE s.customers SET plan = 'free' WHERE id > 2");
        string[] wanted = ["--since", since, "--until", RestorePoint.TextOf(DateTimeOffset.UtcNow), "--table", "customers"];

        // The last customer has chosen the wrong value since.
        _ = await _server.DoAsync("UPDATE s.customers SET plan = 'pro' WHERE id = 4", "UPDATE s.customers SET plan = 'free' WHERE id = 4");
        Assert.Equal(
            ["s.customers 2 changed (plan, seen, at); s.notes 1 changed (plan)", "s.customers 2 changed (plan, at)"],
            await _server.FindAsync(hasLeader: true, [.. wanted, "--column", "plan"]));
        Assert.Equal("s.customers 1 changed (#3, #4)", (await _server.FindAsync(hasLeader: false, wanted))[1]);

        string[] ofPlans = [.. wanted, "--column", "PLAN"];
        var plan = await _server.ReportAsync(ExitCodes.Ok, "possible", ofPlans);
        Assert.Equal((2, 3, "plan"), ((int)plan["transactions"]!, (int)plan["rows"]!, Texts(plan["tables"]![0]!["columns"]).Single()));
        Assert.Equal(["s.customers id = 4"], Texts(plan["changedSince"]));
        Assert.Matches("only a part of 1 of the transactions.*derived from the wrong ones stay", string.Concat(Texts(plan["notes"])));
        _ = await _server.ReportAsync(ExitCodes.Refused, "refused", [.. ofPlans, "--apply", "--yes"]);
        Assert.Equal("4", await CountAsync("plan = 'free'"));

        var times = await _server.Node.ClientReadsAsync("GROUP_CONCAT(at ORDER BY id) FROM s.customers");
        _ = await _server.ReportAsync(ExitCodes.Ok, "done", [.. ofPlans, "--apply", "--yes", "--skip-changed"]);
        Assert.Equal("secret1 2,secret2 1,secret3 0,free 0; 2", await RowsAsync());
        Assert.Equal(times, await _server.Node.ClientReadsAsync("GROUP_CONCAT(at ORDER BY id) FROM s.customers"));

        // The other columns are still to be had, and the first undo is not among the transactions since.
        _ = await _server.ReportAsync(ExitCodes.Ok, "done", "--since", since, "--apply", "--yes");
        Assert.Equal("secret1 0,secret2 0,secret3 0,secret4 0; 1", await RowsAsync());

        _ = await _server.DoAsync("ALTER TABLE s.customers MODIFY plan VARCHAR(300) AFTER seen");
        Assert.Equal("s.customers 1 changed (#3, #4)", (await _server.FindAsync(hasLeader: true, wanted))[1]);

        Task<string> RowsAsync() => _server.Node.ClientReadsAsync(
            "CONCAT(GROUP_CONCAT(plan, ' ', seen ORDER BY id), '; ', (SELECT plan FROM s.notes)) FROM s.customers");
    }

    private async Task WritersGoOnAsync()
    {
        _ = await CustomersAsync(20_000);
        var wrong = await _server.WrongAsync("UPDATE s.customers SET plan = 'free'");
        var (upgraded, visits, isOver) = (new HashSet<int>(), 0, false);
        var writing = WriteAsync();
        await Eventually.HoldsAsync("the site runs", () => Volatile.Read(ref visits) > 20);
        var undo = await _server.UndoAsync(new(wrong) { SkipsChanged = true });
        Volatile.Write(ref isOver, true);
        await writing;

        Assert.Equal($"{20_000 - upgraded.Count}", await CountAsync("plan = CONCAT('secret', id)"));
        Assert.Equal($"{upgraded.Count}", await CountAsync("plan = 'pro'"));
        Assert.Equal($"{visits}", await _server.Node.ClientReadsAsync("SUM(seen) FROM s.customers"));
        Assert.NotEmpty(undo.Changed);
        Assert.Empty(undo.Changed.Except(upgraded.Select(id => $"s.customers id = {id}")));
        Assert.Equal(20_000, undo.Reversed + undo.Changed.Count);

        async Task WriteAsync()
        {
            await using var client = await _server.Node.ClientAsync();
            for (var random = new Random(1); !Volatile.Read(ref isOver); await Task.Delay(5))
            {
                var id = random.Next(1, 20_001);
                var upgrades = Interlocked.Increment(ref visits) % 10 == 0 && upgraded.Add(id);
                await client.ExecuteAsync($"UPDATE s.customers SET seen = seen + 1{(upgrades ? ", plan = 'pro'" : "")} WHERE id = {id}");
            }
        }
    }

    /// <summary>Without a key, only the record keeps a row from coming back twice.</summary>
    private async Task BatchesContinueAsync()
    {
        _ = await CustomersAsync(1000);
        _ = await _server.DoAsync("CREATE TABLE s.heap SELECT id FROM s.customers");
        var order = new UndoOrder(await _server.WrongAsync("DELETE FROM s.heap LIMIT 450", "DELETE FROM s.heap")) { Batch = 250 };
        using var interrupt = new CancellationTokenSource();
        using (var first = await _server.PrepareAsync(order))
        {
            first.AfterBatch = interrupt.Cancel;
            _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(
                () => _server.WhileArchivingAsync(first.ApplyAsync(interrupt.Token)));
            Assert.Equal(250, first.Reversed);
        }

        Assert.Equal("250 250", await HeapAsync());
        var ended = 0;
        using var second = await _server.PrepareAsync(order);
        Assert.Equal((750, 250), (second.Plan.Rows, second.Plan.Undone));
        await using var killer = await _server.Node.AgentAsync();
        second.AfterBatch = () => ended += UndoCalls.EndSessions(killer);
        await _server.WhileArchivingAsync(second.ApplyAsync(default));
        Assert.Equal(("1000 1000", 750, 2), (await HeapAsync(), second.Reversed, ended));

        Task<string> HeapAsync() => _server.Node.ClientReadsAsync("CONCAT(COUNT(*), ' ', COUNT(DISTINCT id)) FROM s.heap");
    }

    /// <summary>The first customer's row is written twice while the undo waits for it, and ends with the wrong value.</summary>
    private async Task LateChangesCountAndValuesAreHiddenAsync()
    {
        _ = await CustomersAsync(3);
        _ = await _server.DoAsync("ALTER TABLE s.customers ADD UNIQUE (plan)");
        var wrong = await _server.WrongAsync("UPDATE s.customers SET plan = CONCAT('free', id)");
        _ = await _server.DoAsync("INSERT s.customers (id, plan) VALUES (9, CONCAT('secret', 2))");
        await using var holder = await _server.Node.ClientAsync();
        await holder.ExecuteAsync("BEGIN; SELECT * FROM s.customers WHERE id = 1 FOR UPDATE");
        using var undo = await _server.PrepareAsync(new(wrong) { SkipsChanged = true, Batch = 2 });
        await using var watcher = await _server.Node.AgentAsync();
        var undoing = _server.WhileArchivingAsync(undo.ApplyAsync(default));
        await Eventually.HoldsAsync("the undo waits", async () => (await watcher.QueryAsync(Waiting)).Length > 0);

        var shown = await watcher.QueryAllAsync($"SHOW FULL PROCESSLIST; {History}");
        Assert.Contains(shown[1], row => row.Text("Info").StartsWith("COMMIT", StringComparison.Ordinal));
        Assert.DoesNotMatch("(secret|free)[0-9]|736563726574", string.Concat(shown.SelectMany(rows => rows).Select(row => row["Info"])));
        await holder.ExecuteAsync(
            "UPDATE s.customers SET plan = 'pro' WHERE id = 1; UPDATE s.customers SET plan = 'free1' WHERE id = 1; COMMIT");
        await undoing;
        Assert.Equal(["s.customers id = 1", "s.customers id = 2"], undo.Changed.Order());
        Assert.Equal("free1,free2,secret3,secret2", await _server.Node.ClientReadsAsync("GROUP_CONCAT(plan ORDER BY id) FROM s.customers"));

        // The text of such an error would quote the value.
        Assert.Equal("0", (await watcher.RowAsync(Duplicates)).First);
    }

    private async Task OnlyPossibleCascadesAreRefusedAsync()
    {
        _ = await CustomersAsync(3);
        _ = await _server.DoAsync(
            "USE s", "CREATE TABLE orders (customer INT, FOREIGN KEY (customer) REFERENCES customers (id))",
            "CREATE DATABASE scratch", "CREATE TABLE s.old (n INT)");
        var update = await _server.WrongAsync("UPDATE s.customers SET plan = 'free'");
        _ = await _server.DoAsync("DROP DATABASE scratch", "DROP TABLE s.old");
        Assert.Equal(3, (await _server.UndoAsync(new(update))).Reversed);
        var delete = await _server.WrongAsync("DELETE FROM s.customers");
        _ = await _server.DoAsync("CREATE DATABASE s_restored", "CREATE TABLE s_restored.t (n INT)", "DROP DATABASE s_restored");
        Assert.Equal(3, (await _server.UndoAsync(new(delete))).Reversed);

        _ = await _server.DoAsync(
            "CREATE DATABASE u", "USE s", "CREATE TABLE shelf (id INT PRIMARY KEY)", "INSERT shelf VALUES (1)",
            "CREATE TABLE box (id INT PRIMARY KEY, shelf INT, FOREIGN KEY (shelf) REFERENCES shelf (id) ON DELETE CASCADE)",
            "CREATE TABLE u.part (box INT, FOREIGN KEY (box) REFERENCES s.box (id) ON DELETE CASCADE)",
            "CREATE TABLE e1 (n INT) PARTITION BY HASH (n)", "CREATE TABLE u.e2 (n INT)");
        Assert.Equal(["s --table shelf --table box", "u --table part"], await AdviceAsync("DELETE FROM s.shelf"));
        Assert.Equal(["s --table e1", "u --table e2"], await AdviceAsync("ALTER TABLE s.e1 EXCHANGE PARTITION p0 WITH TABLE u.e2"));
        Assert.Equal(["s --table e1", "u --table e2"], await AdviceAsync("DROP TABLE s.e1, u.e2"));

        async Task<IEnumerable<string>> AdviceAsync(string statement)
        {
            var gtid = await _server.WrongAsync(statement);
            var commands = Texts((await _server.ReportAsync(ExitCodes.Refused, "refused", $"{gtid}", "--batch", "9"))["restoreCommands"]);
            var restore = RestoreSchemaCommand.Build(inSandbox: false);
            Assert.All(commands, command => Assert.Empty(restore.Parse(command.Split(' ')[2..]).Errors));
            return commands.Select(command =>
                command["mysqlha restore-schema ".Length..command.IndexOf($" --to {gtid} --before", StringComparison.Ordinal)]);
        }
    }
}
