using MySqlHa.Administration;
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

namespace MySqlHa.Tests.Servers.Tables;

/// <summary>Comparisons and repairs of tables between a real leader and its follower.</summary>
public sealed class ComparerTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>, IAsyncLifetime
{
    private readonly List<string> _saved = [];
    private TestNodes _nodes = null!;

    private ServerAccess Leader => ServerAccess.At(_nodes[0].Options.Host, _nodes[0].Options.Port, MysqldTemplate.Accounts.Cloning);

    public async ValueTask InitializeAsync()
    {
        _nodes = await TestNodes.StartAsync(template, 2);
        await _nodes[0].LeadAsync(acknowledgements: 1);
        _ = await _nodes[1].FollowAsync(_nodes[0]);
    }

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_rows_of_a_writable_server_are_not_replaced()
    {
        await _nodes[0].ClientDoesAsync("CREATE SCHEMA s; CREATE TABLE s.t (id INT PRIMARY KEY)");
        await AssertEqualAsync(["s"]);
        await _nodes[1].AgentDoesAsync("SET GLOBAL read_only = OFF; SET sql_log_bin = 0; INSERT s.t VALUES (7)");

        var repair = new TableRepair(Leader, TestNode.Access(_nodes[1].Options), _ => Task.CompletedTask, TestNode.Within(60));
        var outcome = await repair.RunAsync([new TableName("s", "t")]);

        Assert.Equal(RefusalReason.Writable, Assert.IsType<Outcome<Nothing>.Refused>(outcome).Refusal.Reason);
        Assert.False(repair.HasChanged);
        Assert.Equal("7", await _nodes[1].ClientReadsAsync("id FROM s.t"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Each_planted_difference_is_named_and_repaired()
    {
        var planted = PlantedDifference.OfTables.Concat(PlantedDifference.OfOthers).ToList();
        await _nodes[0].ClientDoesAsync([.. planted.Select(p => p.CreateAll)]);
        await _nodes[0].ClientDoesAsync(
            "CREATE SCHEMA odd; USE odd; CREATE TABLE gone (n INT); CREATE VIEW invalid AS SELECT n FROM gone; DROP TABLE gone",
            "CREATE FUNCTION f() RETURNS INT NO SQL RETURN 1", "CREATE SQL SECURITY INVOKER VIEW calling AS SELECT f() AS n");
        Assert.Empty(await CompareAsync(null));

        await _nodes[1].AgentDoesAsync(string.Join("; ", planted.Select(p => p.PlantOnFollower)));
        var found = await CompareAsync(null);
        Assert.All(planted, one =>
        {
            var difference = Assert.Single(found, v => v.Object.Schema == one.Schema).Difference!;
            Assert.Contains(one.Named, string.Join('\n', difference.Keys.Add(difference.What)), StringComparison.Ordinal);
        });

        await RepairAsync(found.SelectMany(v => v.Defect!.Tables));
        await AssertEqualAsync(planted.Select(p => p.Schema));
        Assert.Equal("0", await _nodes[1].ClientReadsAsync("SUM(STATUS IN ('ENABLED', 'DISABLED')) FROM information_schema.EVENTS"));
        Assert.Contains("REPLACE INTO `changed`.`t` (`id`, `v`) VALUES\n(2, 9)", _saved);

        // The text of this range is too long for one hash, and only its end differs.
        await _nodes[0].ClientDoesAsync(
            "CREATE SCHEMA wide; USE wide; CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, v VARBINARY(20000))",
            $"INSERT t (v) SELECT REPEAT('v', 20000) FROM {PlantedDifference.Numbers(500)}");
        Assert.Empty(await CompareAsync("wide"));
        await _nodes[1].AgentDoesAsync(
            "SET GLOBAL super_read_only = OFF; SET sql_log_bin = 0; UPDATE wide.t SET v = 'w' WHERE id = 500;"
            + " SET GLOBAL super_read_only = ON");
        Assert.Equal(["id = 500"], Assert.Single(await CompareAsync("wide")).Difference!.Keys.AsEnumerable());

        await Other_stop_words_are_named_until_the_table_is_rebuilt();

        await _nodes[0].ClientDoesAsync("ANALYZE TABLE words.list UPDATE HISTOGRAM ON value");
        await using var comparer = new LiveComparer(Leader, TestNode.Access(_nodes[1].Options), TestNode.Within(600));
        await comparer.CatchUpAsync();
        Assert.Equal(new TableName("words", "list"), Assert.Single(await comparer.WithoutHistogramsAsync()));
    }

    /// <summary>The agent grants these privileges when it first leads with the data of an earlier release.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_session_that_began_without_the_privileges_compares_nothing()
    {
        var account = AccountStatements.Account(MysqldTemplate.Accounts.Cloning.User, "%");
        await _nodes[0].ClientDoesAsync("CREATE SCHEMA s; CREATE EVENT s.e ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1");
        foreach (var privileges in (string[])["SELECT, LOCK TABLES, SHOW VIEW, TRIGGER, EVENT", "SELECT", "EVENT"])
        {
            await _nodes[0].AgentDoesAsync($"REVOKE {privileges} ON *.* FROM {account}");
            await using var comparer = new LiveComparer(Leader, TestNode.Access(_nodes[1].Options), TestNode.Within(600));
            var resumed = await Outcomes.OfAsync(() => comparer.CompareAsync(new SchemaObject("event", "s", "e")), () => "");
            Assert.Contains("has not allowed comparisons", ServerCalls.Sentence(resumed), StringComparison.Ordinal);

            await _nodes[0].AgentDoesAsync($"GRANT {privileges} ON *.* TO {account}");
            var listed = await Outcomes.OfAsync(() => comparer.ObjectsAsync(null, null), () => "");
            Assert.Contains("has not allowed comparisons", ServerCalls.Sentence(listed), StringComparison.Ordinal);
        }

        Assert.Empty(await CompareAsync("s"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task An_applier_that_stopped_at_tables_goes_on_after_their_repair()
    {
        await _nodes[0].ClientDoesAsync(
            "CREATE SCHEMA s; USE s; CREATE TABLE a (k INT UNIQUE); CREATE TABLE p (id INT PRIMARY KEY); CREATE TABLE other (id SERIAL)",
            "CREATE TABLE c (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES p (id) ON DELETE CASCADE); CREATE TABLE d (id SERIAL, v INT)",
            "CREATE TABLE e (id SERIAL); INSERT a VALUES (1); INSERT p VALUES (1), (2); INSERT c VALUES (2)");
        Assert.Empty(await CompareAsync("s"));
        await _nodes[1].AgentDoesAsync(
            new PlantedDifference(
                "s", "", "DELETE FROM a; DELETE FROM p WHERE id = 1; ALTER TABLE d DROP v; DROP TABLE e", "").PlantOnFollower);
        await _nodes[0].ClientDoesAsync(
            "USE s; BEGIN; INSERT other VALUES (); UPDATE a SET k = 2; COMMIT; DELETE FROM p; INSERT p VALUES (3); INSERT c VALUES (3)",
            "ALTER TABLE d RENAME COLUMN v TO w; INSERT e VALUES (); INSERT other VALUES ()");
        var stopped = await _nodes[1].UntilAsync("the applier stops", s => s.Applier is { State: ReplicationState.Off, Table: not null });

        await RepairAsync([stopped.Applier.Table!]);
        await _nodes[0].ClientDoesAsync("UPDATE s.a SET k = 3; DELETE FROM s.p");
        await AssertEqualAsync(["s"]);
        var after = await _nodes[1].StatusAsync();
        Assert.True(after.SuperReadOnly && after.Purged.Contains(stopped.Received), $"{after}");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Rows_that_change_all_the_time_do_not_differ_and_hide_no_difference()
    {
        await _nodes[0].ClientDoesAsync(
            $"CREATE SCHEMA s; USE s; CREATE TABLE t (id INT PRIMARY KEY, v INT) SELECT n AS id, 0 AS v FROM"
                + $" {PlantedDifference.Numbers(2000)}",
            "CREATE TABLE keyless SELECT 0 AS v");
        using var done = new CancellationTokenSource();
        var writers = Task.WhenAll(
            WriteAsync("UPDATE s.t SET v = 1 - v WHERE id < 3"), WriteAsync("UPDATE s.keyless SET v = v + 1"),
            WriteAsync("INSERT s.t VALUES (5000, 0); DELETE FROM s.t WHERE id = 5000; CREATE VIEW s.v AS SELECT 1; DROP VIEW s.v"));
        for (var round = 0; round < 10; round++)
        {
            Assert.DoesNotContain(await CompareAsync("s"), v => v.Difference is not null);
        }

        await _nodes[1].AgentDoesAsync(new PlantedDifference("s", "", "UPDATE t SET v = 9 WHERE id = 4", "").PlantOnFollower);
        Assert.Equal(["id = 4"], (await CompareAsync("s")).SelectMany(v => v.Difference?.Keys ?? []));
        await RepairAsync([new TableName("s", "t"), new TableName("s", "keyless")]);
        await done.CancelAsync();
        await writers;
        await AssertEqualAsync(["s"]);

        async Task WriteAsync(string sql)
        {
            await using var client = await _nodes[0].ClientAsync();
            for (; !done.IsCancellationRequested; await Task.Delay(2))
            {
                await client.ExecuteAsync(sql);
            }
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Each_row_is_read_a_few_times_whatever_the_key_and_a_comparison_resumes()
    {
        var keyed = PlantedDifference.OfTables.Where(p => p.Schema is "descending" or "text_key" or "enum_key" or "binary_key").ToList();
        await _nodes[0].ClientDoesAsync([.. keyed.Select(p => p.CreateAll)]);
        foreach (var name in keyed.Select(p => new TableName(p.Schema, "t")))
        {
            await using var reader = new TableReader(Leader, TestNode.Within(120));
            var table = (await reader.ShapeAsync(name))!;
            var ranges = await reader.RangesAsync(table, null, null, () => 100).ToListAsync();
            var sums = await Task.WhenAll(ranges.Select(range => reader.SumAsync(table, range)));
            Assert.Equal([.. Enumerable.Repeat(100L, 30), 0], sums.Select(s => s.Rows));
            Assert.InRange(await ReadRowsAsync(reader), 3000, 10_000);

            await using var comparer = new LiveComparer(Leader, TestNode.Access(_nodes[1].Options), TestNode.Within(120));
            comparer.Position = new TablePosition($"{(await reader.DefinitionAsync(SchemaObject.Of(name)))!.Sums.Facts}", ranges[19].Last!);
            Assert.Equal((new Verdict(SchemaObject.Of(name)), 1000), (await comparer.CompareAsync(SchemaObject.Of(name)), comparer.Rows));
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Ranges_of_whole_numbers_cover_each_row_once_and_are_mostly_found_without_reading()
    {
        // Each table has two runs of 3,000 keys, at the ends of its type.
        (string Type, string Low, string High, int Step)[] keys =
        [
            ("BIGINT", "-9223372036854775807 - 1", "9223372036854775807", 1), ("BIGINT UNSIGNED", "0", "18446744073709551615", 2),
            ("SMALLINT ZEROFILL", "0", "65535", 1),
        ];
        await _nodes[0].ClientDoesAsync("CREATE SCHEMA s");
        foreach (var (index, (type, low, high, step)) in keys.Index())
        {
            var name = new TableName("s", $"t{index}");
            await _nodes[0].ClientDoesAsync(
                $"CREATE TABLE {name} (id {type} PRIMARY KEY)",
                $"INSERT /*+ SET_VAR(cte_max_recursion_depth = 3000) */ {name}"
                    + " WITH RECURSIVE n AS (SELECT 0 AS i UNION ALL SELECT i + 1 FROM n WHERE i < 2999)"
                    + $" SELECT {low} + i * {step} FROM n UNION ALL SELECT {high} - i * {step} FROM n");
            await using var reader = new TableReader(Leader, TestNode.Within(120));
            var table = (await reader.ShapeAsync(name))!;
            var before = await ReadRowsAsync(reader);
            var ranges = await reader.RangesAsync(table, null, null, () => 100).ToListAsync();
            Assert.InRange(await ReadRowsAsync(reader) - before, 100, 2000);

            var sums = await Task.WhenAll(ranges.Select(range => reader.SumAsync(table, range)));
            Assert.Equal((6000, 100), (sums.Sum(sum => sum.Rows), sums.Max(sum => sum.Rows)));
            Assert.InRange(sums.Count(sum => sum.Rows == 0), 1, 16);
        }

        await AssertEqualAsync(["s"]);
        await _nodes[1].AgentDoesAsync(new PlantedDifference("s", "", "INSERT t1 VALUES (1001), (7000)", "").PlantOnFollower);
        Assert.Equal(["id = 1001", "id = 7000"], (await CompareAsync("s")).SelectMany(v => v.Difference?.Keys ?? []));
        await RepairAsync([new TableName("s", "t1")]);
        await AssertEqualAsync(["s"]);
    }

    private static async Task<long> ReadRowsAsync(TableReader reader) =>
        (await reader.RunAsync("SHOW SESSION STATUS LIKE 'Handler_read%'")).Sum(row => row.Number("Value"));

    private async Task Other_stop_words_are_named_until_the_table_is_rebuilt()
    {
        const string Columns = "(id INT PRIMARY KEY, t TEXT, FULLTEXT (t) WITH PARSER ngram)";
        const string Found = "COUNT(*) FROM words.`ü.off` WHERE MATCH (t) AGAINST ('java' IN BOOLEAN MODE)";
        await _nodes[0].ClientDoesAsync(
            $"CREATE SCHEMA words; USE words; CREATE TABLE usual {Columns}; CREATE TABLE list (value VARCHAR(9))",
            $"SET innodb_ft_user_stopword_table = 'words/list'; CREATE TABLE own {Columns}",
            $"SET innodb_ft_enable_stopword = OFF; CREATE TABLE `ü.off` {Columns}; INSERT `ü.off` VALUES (1, 'java')");
        await _nodes[0].AgentDoesAsync("SET GLOBAL innodb_ft_aux_table = 'words/usual'");
        await using var leader = new TableReader(TestNode.Access(_nodes[0].Options), TestNode.Within(600));
        await using var follower = new TableReader(TestNode.Access(_nodes[1].Options), TestNode.Within(600));
        var comparison = new StopWordComparison(
            follower, table => StopWordComparison.AnswerAsync(leader, table), () => AssertEqualAsync([]));

        Assert.Collection(
            await DifferencesAsync(),
            one => Assert.Matches(@"^table words.own .*\(MySQL's list\) than on the leader \(the table ‹words/list›\)", one),
            one => Assert.Matches(@"ü.off.* \(MySQL's list\) than on the leader \(none\)", one));
        Assert.Equal(("1", "0"), (await _nodes[0].ClientReadsAsync(Found), await _nodes[1].ClientReadsAsync(Found)));
        Assert.Equal("words/usual", await _nodes[0].ClientReadsAsync("@@innodb_ft_aux_table"));

        var repair = new TableRepair(Leader, TestNode.Access(_nodes[1].Options), _ => Task.CompletedTask, TestNode.Within(600))
        {
            Rebuild = async local =>
            {
                foreach (var table in await StopWords.TablesAsync(leader, "words"))
                {
                    await StopWords.RebuildAsync(local, table, (await StopWords.OfAsync(leader, table))!);
                }
            },
        };
        _ = (await repair.RunAsync([])).OrThrow();
        Assert.Empty(await DifferencesAsync());
        Assert.Equal("1", await _nodes[1].ClientReadsAsync(Found));

        // Stop words for the whole cluster. A restart of mysqld renews the applier too.
        var off = new Dictionary<string, string?> { ["innodb_ft_enable_stopword"] = "OFF" };
        _ = (await _nodes[0].Server.ApplySettingsAsync(off, TestNode.Within(60))).OrThrow();
        Assert.Equal(off.Keys, (await _nodes[1].Server.ApplySettingsAsync(off, TestNode.Within(60))).OrThrow().AtStartOnly);
        await _nodes[1].AgentDoesAsync($"{Statements.StopApplier}; {Statements.StartApplier}");
        await _nodes[0].ClientDoesAsync("ALTER TABLE words.own FORCE; ALTER TABLE words.`ü.off` FORCE");
        Assert.Empty(await DifferencesAsync());
        Assert.Equal(("1", "1"), (await _nodes[0].ClientReadsAsync(Found), await _nodes[1].ClientReadsAsync(Found)));

        async Task<List<string>> DifferencesAsync()
        {
            var named = new List<string>();
            foreach (var table in await StopWords.TablesAsync(leader))
            {
                var verdict = await comparison.AddToAsync(new Verdict(SchemaObject.Of(table)));
                Assert.Null(verdict.Skipped);
                named.AddRange(verdict.Difference is { } found ? [$"{found.Name} {found.What}"] : []);
            }

            return named;
        }
    }

    /// <summary>Returns all but the objects that are equal. Like an agent, it begins again if the follower lags.</summary>
    private async Task<List<Verdict>> CompareAsync(string? schema)
    {
        await using var comparer = new LiveComparer(Leader, TestNode.Access(_nodes[1].Options), TestNode.Within(600)) { MaxKeys = 3 };
        var verdicts = new List<Verdict>();
        for (var objects = await comparer.ObjectsAsync(schema, null); verdicts.Count < objects.Length;)
        {
            var outcome = await Outcomes.OfAsync(() => comparer.CompareAsync(objects[verdicts.Count]), () => "");
            verdicts.AddRange(outcome is Outcome<Verdict>.Refused { Refusal.Reason: RefusalReason.NotApplied } ? [] : [outcome.OrThrow()]);
        }

        return verdicts.FindAll(v => v is not { Difference: null, Skipped: null });
    }

    private async Task RepairAsync(IEnumerable<TableName> tables)
    {
        var repair =
            new TableRepair(Leader, TestNode.Access(_nodes[1].Options), rows => Task.Run(() => _saved.Add(rows)), TestNode.Within(600));
        Assert.Equal("done", ServerCalls.Sentence(await repair.RunAsync(tables)));
    }

    private async Task AssertEqualAsync(IEnumerable<string> schemas)
    {
        _ = (await _nodes[1].Server.WaitForAsync((await _nodes[0].StatusAsync()).Executed, TestNode.Within(60))).OrThrow();
        await using var leader = await _nodes[0].ClientAsync();
        await using var follower = await _nodes[1].ClientAsync();
        foreach (var schema in schemas)
        {
            Assert.Equal(await SchemaContents.ReadAsync(leader, schema), await SchemaContents.ReadAsync(follower, schema));
        }
    }
}
