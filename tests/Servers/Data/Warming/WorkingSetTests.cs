using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using MySqlHa.Warming;
using Xunit;

namespace MySqlHa.Tests.Servers.Warming;

/// <summary>Two real servers have the same rows on other pages. InnoDB's count of its reads from the disk is the judge.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class WorkingSetTests(MysqldTemplate template, ITestOutputHelper log) : IClassFixture<MysqldTemplate>
{
    private const int Rows = 12_000;
    private const string Moment = "'2024-02-28' + INTERVAL # * 3600.25 SECOND";

    /// <summary>In the values and the condition, # is the row's number.</summary>
    private static readonly Shape[] Shapes =
    [
        new("signed", "k INT PRIMARY KEY", "# - 6000", "k = # - 6000"),
        new("it's ä.b", "k BIGINT UNSIGNED PRIMARY KEY, a INT", "# + (1 << 63), NULL", "k = # + (1 << 63)"),
        new(
            "text", "k VARCHAR(200) PRIMARY KEY, a INT", "CONCAT(REPEAT('ü', 70), LPAD(#, 5, 0)), 1",
            "k = CONCAT(REPEAT('Ü', 70), LPAD(#, 5, 0))"),
        new("chars", "k CHAR(9) CHARSET latin1 PRIMARY KEY", "LPAD(#, 5, 0)", "k = CONVERT(LPAD(#, 5, 0) USING latin1)"),
        new("bytes", "k BINARY(16) PRIMARY KEY", "UNHEX(LPAD(#, 32, 0))", "k = UNHEX(LPAD(#, 32, 0))"),
        new("moments", "k DATETIME(3) PRIMARY KEY", Moment, $"k = {Moment}"),
        new("stamps", "k TIMESTAMP(2) PRIMARY KEY", Moment, $"k = {Moment}"),
        new(
            "pairs", "d DATE, k MEDIUMINT, PRIMARY KEY (d, k DESC)", "FROM_DAYS(738000 + # DIV 5000), -#",
            "d = FROM_DAYS(738000 + # DIV 5000) AND k = -#"),
        new("prices", "k INT, p DECIMAL(12, 3), e ENUM('a', 'b'), PRIMARY KEY (k, p, e)", "# DIV 100, #, 'a'", "k = # DIV 100 AND p = #"),
        new("instant", "k VARCHAR(9) PRIMARY KEY", "LPAD(#, 5, 0)", "k = LPAD(#, 5, 0)") { Then = "ADD later INT" },
        new("parts", "k INT PRIMARY KEY", "#", "k = #") { Then = "PARTITION BY HASH (k) PARTITIONS 2" },
        new(
            "second", "k INT PRIMARY KEY, a INT, b VARCHAR(500), KEY (a, b)", "#, NULLIF(# DIV 3000, 0), RPAD(LPAD(#, 5, 0), 500, 'x')",
            "a <=> NULLIF(# DIV 3000, 0) AND b = RPAD(LPAD(#, 5, 0), 500, 'x')"),
    ];

    [Fact]
    public async Task A_follower_reads_the_leaders_rows_from_its_cache_and_keeps_it_across_a_kill()
    {
        var ends = TestNode.Within(600);
        await using var nodes = await StartAsync();
        var leader = nodes[0];
        var follower = nodes[1];
        await Task.WhenAll(FillAsync(leader, TablesOfAllShapes("n")), FillAsync(follower, TablesOfAllShapes("CRC32(n)")));
        var onLeader = await ReadsAsync(leader, hot: true);
        await using var publisher = new CachePublisher(TestNode.Access(leader.Options), leader.Options.DataDirectory, ends);
        _ = await publisher.SaveAsync(offers: true);
        await leader.LeadAsync(acknowledgements: 0);

        await using var observer = await leader.AgentAsync();
        var shown = await observer.RowAsync(
            $"SELECT VARIABLE_VALUE FROM performance_schema.user_variables_by_thread WHERE VARIABLE_NAME = '{CachePublisher.Variable}'");
        Assert.True(Convert.FromBase64String(shown.First).AsSpan().IndexOf("moments"u8) < 0, "the working set is not encrypted");

        var source = ServerAccess.At(leader.Options.Host, leader.Options.Port, MysqldTemplate.Accounts.Cloning);
        var size = await new CacheWarmer(TestNode.Access(follower.Options), share: 1, ends).RoundAsync(source, () => true);
        var warmed = await ReadsAsync(follower, hot: true);
        await using var saver = new CachePublisher(TestNode.Access(follower.Options), follower.Options.DataDirectory, ends);
        _ = await saver.SaveAsync(offers: true); // waits for the list
        await follower.KillAsync();
        await follower.StartAgainAsync();
        _ = await follower.UntilAsync("the cache is loaded", status => !status.LoadsCache);

        var hot = await ReadsAsync(follower, hot: true);
        var cold = await ReadsAsync(follower, hot: false);
        var all = Shapes
            .Select((shape, i) => (shape.Name, Leader: onLeader[i], Warmed: warmed[i], Hot: hot[i], Cold: cold[i])).ToList();
        log.WriteLine($"{size} bytes\n{string.Join('\n', all)}");
        Assert.All(all, reads => Assert.True(reads is { Leader: > 60, Warmed: <= 3, Hot: <= 3, Cold: > 50 }, $"{reads}"));
    }

    [Fact]
    public async Task A_follower_whose_cache_fills_during_the_first_round_has_the_working_set_after_the_second()
    {
        // Two rows fill a page, and a cache holds about 7,000 pages.
        const string Table = "CREATE TABLE wide (k INT PRIMARY KEY, pad VARBINARY(7000));"
            + " INSERT wide SELECT n, REPEAT('p', 7000) FROM numbers ORDER BY n;"
            + " INSERT wide SELECT n + 12000, REPEAT('p', 7000) FROM numbers ORDER BY n; ANALYZE TABLE wide;";
        const string Hot = "wide WHERE k < 9000";
        const string Cold = "wide WHERE k >= 12000";
        var ends = TestNode.Within(600);
        await using var nodes = await StartAsync();
        var leader = nodes[0];
        var follower = nodes[1];
        await Task.WhenAll(FillAsync(leader, Table), FillAsync(follower, Table));
        var hotPages = await ScanAsync(leader, Hot);
        _ = await ScanAsync(follower, Cold);
        await using var publisher = new CachePublisher(TestNode.Access(leader.Options), leader.Options.DataDirectory, ends);
        _ = await publisher.SaveAsync(offers: true);
        await leader.LeadAsync(acknowledgements: 0);

        var source = ServerAccess.At(leader.Options.Host, leader.Options.Port, MysqldTemplate.Accounts.Cloning);
        var warmer = new CacheWarmer(TestNode.Access(follower.Options), share: 1, ends);
        _ = await warmer.RoundAsync(source, () => true);
        _ = await warmer.RoundAsync(source, () => true);

        var missed = await ScanAsync(follower, Hot);
        log.WriteLine($"{missed} of {hotPages} pages were missing");
        Assert.InRange(hotPages, 4_400, 4_700);
        Assert.InRange(missed, 0, hotPages / 100);
    }

    [Fact]
    public async Task A_follower_keeps_the_unchanged_part_of_a_working_set_through_a_change_of_the_rest_and_a_scan()
    {
        // Two rows fill a page. InnoDB protects about 4,500 pages from scans, so the first three tables do not fit together.
        static string Table(string name, int rows) => $"CREATE TABLE {name} (k INT PRIMARY KEY, pad VARBINARY(7000));"
            + $" INSERT {name} SELECT n, REPEAT('p', 7000) FROM numbers WHERE n < {rows} ORDER BY n; ANALYZE TABLE {name};";
        var always = Table("always", 3_000);
        var earlier = Table("earlier", 5_000);
        var later = Table("later", 5_000);
        var cold = Table("cold1", 9_000) + Table("cold2", 9_000);
        var ends = TestNode.Within(600);
        await using var nodes = await StartAsync(count: 3);
        var follower = nodes[2];
        await Task.WhenAll(
            FillAsync(nodes[0], always + earlier),
            FillAsync(nodes[1], always + later),
            FillAsync(follower, always + earlier + later + cold));
        var warmer = new CacheWarmer(TestNode.Access(follower.Options), share: 1, ends);
        async Task ScanColdTablesAsync()
        {
            _ = await ScanAsync(follower, "cold1");
            _ = await ScanAsync(follower, "cold2");
        }

        async Task WarmAsync(TestNode leader, string table)
        {
            Assert.InRange(await ScanAsync(leader, "always"), 1_400, 1_600);
            _ = await ScanAsync(leader, table);
            await using var publisher = new CachePublisher(TestNode.Access(leader.Options), leader.Options.DataDirectory, ends);
            _ = await publisher.SaveAsync(offers: true);
            await leader.LeadAsync(acknowledgements: 0);
            var source = ServerAccess.At(leader.Options.Host, leader.Options.Port, MysqldTemplate.Accounts.Cloning);
            _ = await warmer.RoundAsync(source, () => true);
        }

        await ScanColdTablesAsync();
        await WarmAsync(nodes[0], "earlier");
        await WarmAsync(nodes[1], "later");
        await ScanColdTablesAsync();

        var missed = await ScanAsync(follower, "always");
        log.WriteLine($"{missed} pages were missing");
        Assert.InRange(missed, 0, 15);
    }

    /// <summary>Returns the number of pages that were read from the disk.</summary>
    private static async Task<long> ScanAsync(TestNode node, string rows)
    {
        await using var agent = await node.AgentAsync();
        var before = await CountAsync(agent, "Innodb_pages_read");
        _ = await agent.RowAsync($"SELECT SUM(1) FROM `a-b`.{rows}");
        return await CountAsync(agent, "Innodb_pages_read") - before;
    }

    private static string TablesOfAllShapes(string order) => string.Concat(Shapes.Select(shape => shape.Create(order)));

    /// <summary>Leaves the server with these tables on its disk, and an empty cache.</summary>
    private static async Task FillAsync(TestNode node, string tables)
    {
        await node.AgentDoesAsync(
            $"""
            SET GLOBAL super_read_only = OFF; SET sql_log_bin = 0, time_zone = '+00:00', cte_max_recursion_depth = {Rows};
            CREATE SCHEMA `a-b`; USE `a-b`; CREATE TABLE numbers (n INT PRIMARY KEY);
            INSERT numbers WITH RECURSIVE r (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM r WHERE n < {Rows - 1}) SELECT n FROM r;
            {tables}
            SET GLOBAL innodb_max_dirty_pages_pct = 0
            """);
        await using (var agent = await node.AgentAsync())
        {
            await Eventually.HoldsAsync(
                "no page needs a recovery",
                async () =>
                    await CountAsync(agent, "Innodb_redo_log_checkpoint_lsn") == await CountAsync(agent, "Innodb_redo_log_current_lsn"),
                120);
        }

        await node.KillAsync();
        await node.StartAgainAsync();
    }

    /// <summary>For each table, the pages that were read from the disk for every fourth run of 500 rows.</summary>
    private static async Task<List<long>> ReadsAsync(TestNode node, bool hot)
    {
        await using var agent = await node.AgentAsync();
        var reads = new List<long>();
        foreach (var shape in Shapes)
        {
            var from = $"`a-b`.{Sql.Name(shape.Name)} WHERE ";
            await agent.ExecuteAsync($"SET time_zone = '+00:00'; SELECT 1 FROM {from} FALSE");
            var before = await CountAsync(agent, "Innodb_pages_read");
            var numbers = Enumerable.Range(0, Rows).Where(n => n / 500 % 4 == (hot ? 0 : 2) && n % 5 == 0);
            var found = await agent.QueryAllAsync(string.Concat(
                numbers.Select(n => $"SELECT 1 FROM {from}{shape.Condition.Replace("#", $"{n}", StringComparison.Ordinal)};")));
            Assert.All(found, rows => Assert.Single(rows));
            reads.Add(await CountAsync(agent, "Innodb_pages_read") - before);
        }

        return reads;
    }

    private static async Task<long> CountAsync(DbConnection server, string name) =>
        (await server.RowAsync($"SHOW GLOBAL STATUS LIKE '{name}'")).Number("Value");

    private Task<TestNodes> StartAsync(int count = 2) => TestNodes.StartAsync(template, count, options => options with
    {
        Settings = options.Settings.SetItem("innodb_buffer_pool_size", "128M").SetItem("innodb_read_ahead_threshold", "0"),
    });

    private sealed record Shape(string Name, string Columns, string Values, string Condition)
    {
        public string Then { get; init; } = "COMMENT ''";

        /// <summary>With the statistics of an empty table, MySQL would scan a whole index in place of its ranges.</summary>
        public string Create(string order) =>
            $"CREATE TABLE {Sql.Name(Name)} ({Columns}, pad VARCHAR(500) NOT NULL); INSERT {Sql.Name(Name)}"
            + $" SELECT {Values.Replace("#", "n", StringComparison.Ordinal)}, REPEAT('p', 500) FROM numbers ORDER BY {order};"
            + $" ALTER TABLE {Sql.Name(Name)} {Then}; ANALYZE TABLE {Sql.Name(Name)};";
    }
}
