using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using MySqlHa.Verification;
using Xunit;

namespace MySqlHa.Tests.Servers.Verification;

/// <summary>Comparisons and repairs give way to the leader's clients.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class YieldingTests(LeaderAndFollower pair) : IClassFixture<LeaderAndFollower>
{
    /// <summary>The promised second, and another one for a busy machine.</summary>
    private const string Impatient = "SET SESSION lock_wait_timeout = 2, innodb_lock_wait_timeout = 2";

    private const string AlterAndWrite = "ALTER TABLE t DROP wide, ALGORITHM = INSTANT; INSERT t VALUES (0)";

    private const string Shop =
        """
        CREATE TABLE users (id INT PRIMARY KEY); INSERT users VALUES (1), (2), (3);
        CREATE TABLE invoices (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES users (id));
        CREATE TABLE orders (id INT PRIMARY KEY, user INT, FOREIGN KEY (user) REFERENCES users (id)); INSERT orders VALUES (1, 1), (2, 1);
        CREATE TABLE items (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES orders (id) ON DELETE CASCADE); INSERT items VALUES (2);
        CREATE TABLE parts (id INT, FOREIGN KEY (id) REFERENCES items (id) ON DELETE SET NULL); INSERT parts VALUES (2);
        CREATE TABLE notes (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES orders (id))
        """;

    /// <summary>MySQL stores the default of an added column once, but a checksum has to read 6 GB.</summary>
    private static readonly string SlowTable =
        $"CREATE TABLE t (n INT) SELECT n FROM {PlantedDifference.Numbers(100_000)};"
        + $" ALTER TABLE t ADD wide VARBINARY(60000) DEFAULT '{new string('x', 60_000)}', ALGORITHM = INSTANT";

    [Fact]
    public async Task An_ALTER_gets_past_the_comparison_of_a_table_without_a_key()
    {
        await pair.CreateAsync("compared", SlowTable);
        await using var comparer = pair.Comparer();
        var table = new SchemaObject("table", "compared", "t");
        var comparison = comparer.CompareAsync(table);
        await UntilLeaderRunsAsync("SELECT %COUNT(*)%`compared`.`t`%");

        await pair.Leader.ClientDoesAsync($"{Impatient}; USE compared; {AlterAndWrite}");

        Assert.Equal(new Verdict(table) { HasNoKey = true }, await comparison);
    }

    [Fact]
    public async Task An_ALTER_gets_past_the_repair_of_a_table_without_a_key()
    {
        await pair.CreateAsync("repaired", SlowTable, plant: "DELETE FROM t");
        var repair = pair.RepairAsync(new TableName("repaired", "t"));
        await UntilLeaderRunsAsync("SELECT %COUNT(*)%`repaired`.`t`%");

        var altering = pair.Leader.ClientDoesAsync($"{Impatient}; USE repaired; {AlterAndWrite}");

        await Task.WhenAll(altering, repair);
        Assert.Equal("100001", await pair.Follower.ClientReadsAsync("COUNT(*) FROM repaired.t"));
    }

    [Fact]
    public async Task An_ALTER_gets_past_a_copy_whose_target_takes_no_rows()
    {
        await pair.CreateAsync("copied", SlowTable);
        await using var source = new TableReader(pair.ToLeader, TestNode.Within(300)) { Yields = true };
        _ = await source.BeginSnapshotAsync();
        var table = (await source.ShapeAsync(new TableName("copied", "t")))!;
        Task? altering = null;

        var copy = TableCopier.ExportAsync(
            source, table, "TRUE", table.Name, _ => altering ??= pair.Leader.ClientDoesAsync($"{Impatient}; USE copied; {AlterAndWrite}"));

        _ = await Assert.ThrowsAsync<YieldedException>(() => copy);
        await altering!;
    }

    [Fact]
    public async Task A_read_that_itself_waits_for_a_lock_is_in_nobodys_way()
    {
        await pair.CreateAsync("waiting", "CREATE TABLE t (id SERIAL); INSERT t VALUES ()");
        await using var reader = new TableReader(pair.ToLeader, TestNode.Within(300)) { Yields = true };
        var table = (await reader.ShapeAsync(new TableName("waiting", "t")))!;
        await using var client = await pair.Leader.ClientAsync();
        await client.ExecuteAsync("LOCK TABLES waiting.t WRITE");

        var sum = reader.SumAsync(table, KeyRange.All);
        await client.ExecuteAsync("DO SLEEP(1); UNLOCK TABLES");

        Assert.Equal(1, (await sum).Rows);
    }

    [Fact]
    public async Task A_writer_gets_past_the_lock_of_a_comparison_that_waits_for_its_follower()
    {
        await pair.CreateAsync("locked", "CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT t VALUES (1, 1)", plant: "UPDATE t SET v = 2");
        await using var comparer = pair.Comparer();
        var usualWait = comparer.WaitStatement;
        Task? write = null;
        comparer.WaitStatement = async (server, seconds) =>
        {
            if (write is null && await LeaderHasAsync("performance_schema.data_locks WHERE OBJECT_SCHEMA = 'locked'"))
            {
                write = pair.Leader.ClientDoesAsync($"{Impatient}; SELECT v FROM locked.t FOR UPDATE");
                await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return await usualWait(server, seconds);
        };
        var table = new SchemaObject("table", "locked", "t");

        var interrupted = await Outcomes.OfAsync(() => comparer.CompareAsync(table), () => "");

        await Assert.IsAssignableFrom<Task>(write);
        Assert.Equal(RefusalReason.NotApplied, Assert.IsType<Outcome<Verdict>.Refused>(interrupted).Refusal.Reason);
        Assert.Equal(["id = 1"], (await comparer.CompareAsync(table)).Difference!.Keys);
    }

    [Fact]
    public async Task The_locks_of_a_repair_have_one_limit_for_all_tables()
    {
        TableName[] tables = [.. "abcdef".Select(name => new TableName("several", $"{name}"))];
        await pair.CreateAsync("several", string.Join("; ", tables.Select(table => $"CREATE TABLE {table} (id SERIAL)")));
        var transactions = new List<DbConnection>();
        foreach (var table in tables[1..])
        {
            transactions.Add(await pair.Leader.ClientAsync());
            await transactions[^1].ExecuteAsync($"BEGIN; INSERT {table} VALUES ()");
        }

        var repair = pair.RepairAsync(tables);
        await UntilLeaderRunsAsync("%LOCK TABLES `several`%");
        var write = pair.Leader.ClientDoesAsync($"{Impatient}; INSERT several.a VALUES ()");

        // Each table becomes free within a second.
        foreach (var transaction in transactions)
        {
            await Task.Delay(600, TestContext.Current.CancellationToken);
            await transaction.DisposeAsync();
        }

        await Task.WhenAll(write, repair);
        await pair.AssertEqualAsync("several");
    }

    [Fact]
    public async Task A_repair_after_a_stopped_applier_leaves_tables_alone_that_no_cascade_or_error_reaches()
    {
        await pair.CreateAsync("shop", Shop, plant: "DELETE FROM orders WHERE id = 1");
        await using var invoicing = await pair.Leader.ClientAsync();
        await invoicing.ExecuteAsync("BEGIN; INSERT shop.invoices VALUES (3)");
        await pair.Leader.ClientDoesAsync(
            "USE shop; UPDATE orders SET user = 2 WHERE id = 1; DELETE FROM orders WHERE id = 2",
            "INSERT orders VALUES (3, 1); INSERT notes VALUES (3)");

        await RepairStoppedApplierAsync();

        await invoicing.ExecuteAsync("COMMIT");
        await pair.AssertEqualAsync("shop");
    }

    [Theory]
    [InlineData("lost_parent", "DELETE FROM users WHERE id = 2", "INSERT orders VALUES (5, 2)")]
    [InlineData("extra_child", "INSERT invoices VALUES (2)", "DELETE FROM users WHERE id = 2")]
    [InlineData("parent_later", "INSERT notes VALUES (1)", "DELETE FROM orders WHERE id = 1; DELETE FROM orders; DELETE FROM users")]
    public async Task A_repair_includes_the_table_whose_rows_made_a_foreign_key_fail(string schema, string plant, string statement)
    {
        await pair.CreateAsync(schema, Shop, plant);
        await pair.Leader.ClientDoesAsync($"USE {schema}; {statement}");

        await RepairStoppedApplierAsync();

        await pair.AssertEqualAsync(schema);
    }

    /// <summary>The leader spares a table the comparison after an ALTER if it keeps its files.</summary>
    [Theory]
    [InlineData("labels", "t", "", "MODIFY st ENUM('a', 'b', 'c')", true)]
    [InlineData("longer", "ü-x.y", "PARTITION BY HASH (id) PARTITIONS 2", "CHANGE v w VARCHAR(20)", true)]
    [InlineData("shorter", "ü-x.y", "PARTITION BY HASH (id) PARTITIONS 2", "MODIFY v VARBINARY(3)", false)]
    [InlineData("required", "t", "", "MODIFY v VARCHAR(9) NOT NULL", false)]
    [InlineData("wider_key", "t", "", "MODIFY id BIGINT", false)]
    public async Task A_table_keeps_its_files_only_if_no_row_is_written(string schema, string name, string place, string change, bool keeps)
    {
        var table = new TableName(schema, name);
        await pair.CreateAsync(schema, $"CREATE TABLE {Sql.Name(table)} (id INT PRIMARY KEY, st ENUM('a', 'b'), v VARCHAR(9)) {place}");
        await using var server = new TableReader(TestNode.Access(pair.Leader.Options), TestNode.Within(300));
        var before = (await TableFiles.ReadAsync(server)).Of(table);

        await pair.Leader.ClientDoesAsync($"ALTER TABLE {Sql.Name(table)} {change}");

        var after = (await TableFiles.ReadAsync(server)).Of(table);
        Assert.Equal(keeps, before is not null && before == after);
    }

    private async Task RepairStoppedApplierAsync()
    {
        var stopped = await pair.Follower.UntilAsync(
            "the applier stops", status => status.Applier is { State: ReplicationState.Off, Table: not null });
        await pair.RepairAsync(stopped.Applier.Table!);
    }

    private Task UntilLeaderRunsAsync(string statement) => Eventually.HoldsAsync(
        $"the leader runs {statement}",
        () => LeaderHasAsync($"information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID() AND INFO LIKE '{statement}'"));

    private async Task<bool> LeaderHasAsync(string rows)
    {
        var found = await pair.Leader.Server.InspectAsync(c => c.QueryAsync($"SELECT 1 FROM {rows}"), TestNode.Within(60));
        return !found.OrThrow().IsEmpty;
    }
}
