using System.Text;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Importing;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>Copies from the backups through changes of leader and interruptions, moves tables back, and masks a staging copy.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class SchemaCopyTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Secret = "real-address";

    private static readonly string[] Shop =
    [
        "CREATE DATABASE crm", "CREATE TABLE crm.regions (id INT PRIMARY KEY)", "INSERT crm.regions VALUES (1)",
        "CREATE DATABASE shop", "USE shop", "CREATE TABLE coupons (id INT PRIMARY KEY)", "INSERT coupons VALUES (1)",
        """
        CREATE TABLE customers (id INT AUTO_INCREMENT PRIMARY KEY, mail VARCHAR(80), region INT,
          FOREIGN KEY (region) REFERENCES crm.regions (id))
        """,
        """
        CREATE TABLE orders (id INT PRIMARY KEY, customer INT, coupon INT, CONSTRAINT `by``whom` FOREIGN KEY (customer)
          REFERENCES customers (id) ON DELETE CASCADE, FOREIGN KEY (coupon) REFERENCES coupons (id))
        """,
        "CREATE TABLE reviews (id INT PRIMARY KEY, customer INT, FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE SET NULL)",
        "CREATE TABLE history (mail VARCHAR(80))", "CREATE TABLE heap (n INT)", "INSERT heap VALUES (1), (1), (2)",
        "CREATE TRIGGER remember AFTER UPDATE ON customers FOR EACH ROW INSERT shop.history VALUES (OLD.mail)",
        "CREATE VIEW crm.mails AS SELECT mail FROM shop.customers JOIN crm.regions ON regions.id = region",
        "CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO DO 1", "SET cte_max_recursion_depth = 10000",
        $"""
        INSERT customers WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000)
          SELECT i, CONCAT('{Secret}', i), 1 FROM n
        """,
        "INSERT orders SELECT id, id, 1 FROM customers WHERE id <= 100",
    ];

    private readonly CancellationToken _within = TestNode.Within(600);
    private TestNode _leader = null!;

    [Fact]
    public async Task A_restore_goes_on_at_the_next_leader_and_its_SQL_ends_with_tables_that_take_inserts()
    {
        await using var server = await ArchivedServer.StartAsync(template, 75);
        await using var next = await TestNode.StartAsync(template, 76);
        _ = await next.FollowAsync(server.Node, acknowledge: false);
        await UseAsync(server.Node);
        _ = await server.DoAsync(Shop);
        var plan = await server.PlanAsync("latest");
        await server.Node.ClientDoesAsync("DELETE FROM shop.customers WHERE id <= 50", "INSERT shop.customers VALUES (9000, 'newer', 1)");
        var changes = 0;
        var changing = new OnLoad(() => Interlocked.Increment(ref changes) == 1 ? SwitchAsync() : Task.CompletedTask);

        _ = await Run(server, null).VisitAsync(plan, async restored =>
        {
            var related = new SchemaRestore(new SchemaOrder("shop", ["customers", "orders"], "back"), FindAsync, changing);
            Assert.Equal(2, await related.RunAsync(restored, "data", _within));
            Assert.Same(next, _leader);
            await RunPrintedAsync(server, related.Notes[^1]);

            // The live table is gone, and a live child still names it.
            await next.ClientDoesAsync("SET foreign_key_checks = OFF", "DROP TABLE shop.coupons");
            var dropped = new SchemaRestore(new SchemaOrder("shop", ["coupons"], "again"), FindAsync, changing);
            _ = await dropped.RunAsync(restored, "data", _within);
            await RunPrintedAsync(server, Assert.Single(dropped.Notes));
        }, changing, _within);

        await next.ClientDoesAsync(
            "DROP DATABASE back", "DROP DATABASE again", "USE shop", "INSERT customers (mail, region) VALUES ('new', 1)",
            "INSERT orders VALUES (200, 9001, 1)", "INSERT reviews VALUES (1, 9001), (2, 1)", "DELETE FROM customers WHERE id = 1",
            "UPDATE customers SET mail = '' WHERE id = 9001");
        await ReadsAsync(
            ("5000", "COUNT(*) FROM shop.customers"), ("100", "COUNT(*) FROM shop.orders"), ("1", "COUNT(customer) FROM shop.reviews"),
            ("new", "mail FROM shop.history"), ("newer", "mail FROM shop_replaced.customers WHERE id = 9000"),
            ("shop.customers>crm.regions shop.orders>shop.coupons shop.orders>shop.customers shop.reviews>shop.customers"
                + " shop_replaced.orders>shop_replaced.customers", Keys));

        // A third leader would die too.
        var victims = new Queue<TestNode>([next, server.Node]);
        var deadly = new LeaderWork(FindAsync) { OnlyReads = true };
        var failure = await Assert.ThrowsAsync<RestoreFailedException>(() => deadly.RunAsync(KillAsync, _within));
        Assert.StartsWith("two servers have died", failure.Message, StringComparison.Ordinal);

        async Task KillAsync(TableReader leader, CancellationToken leads)
        {
            _ = await leader.RunAsync("DO 0");
            await victims.Dequeue().KillAsync();
            _leader = server.Node;
            _ = await leader.RunAsync("DO 0");
        }

        async Task SwitchAsync()
        {
            await server.Node.AgentDoesAsync("SET GLOBAL super_read_only = ON");
            _ = (await next.Server.WaitForAsync((await server.Node.StatusAsync()).Executed, _within)).OrThrow();
            await next.AgentDoesAsync("STOP REPLICA");
            await next.LeadAsync(0);
            _leader = next;
        }
    }

    [Fact]
    public async Task An_interrupted_staging_copy_goes_on_without_the_backups_and_no_unmasked_value_reaches_the_target()
    {
        await using var server = await ArchivedServer.StartAsync(template, 75);
        await using var staging = await TestNode.StartAsync(template, 76);
        await staging.LeadAsync(0);
        await UseAsync(staging);
        _ = await server.DoAsync(Shop);
        var plan = await server.PlanAsync("latest");
        var directory = Path.Combine(server.Restored, "temporary");

        var wrong = Kept("DELETE FROM history;\nUPDATE nothing SET a = 1;");
        var failed = await Assert.ThrowsAsync<RestoreFailedException>(() => CopyAsync(wrong, new Progress<RestoreProgress>(), _within));
        Assert.Equal("mask.sql:2: ‹Table 'shop.nothing' doesn't exist›; correct the script", failed.Message);
        Assert.False(Directory.Exists(directory));
        await ReadsAsync(("", Schemas));

        // A second run of this script would show, and so would a lost one. It leaves its transaction open.
        var mask = Kept("-- é\r\nBEGIN;\r\nUPDATE customers SET mail = IF(mail LIKE 'real%', 'masked', 'twice');\r\n");
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(_within);
        _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => CopyAsync(mask, new OnLoad(interrupt.CancelAsync), interrupt.Token));
        await ReadsAsync(("0", "COUNT(*) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME IN ('shop', 'crm')"));
        Assert.Equal(plan.Transactions, Assert.IsType<RestorePoint.AtSet>(mask.PointFor(new RestorePoint.Latest())).Transactions);
        Assert.Null(wrong.IdFor(plan));
        Directory.Delete(Path.Combine(server.Store, ArchivedServer.Cluster, ObjectNames.Copies), recursive: true);

        _ = await Run(server, mask).VisitAsync(plan, async restored =>
        {
            Assert.Equal(7, await Copy("staging", "shop", "crm").RunAsync(restored, mask.IdFor(plan)!, _within));
            await staging.ClientDoesAsync(
                "DELETE FROM shop.orders", "CREATE TABLE shop.extra (id INT PRIMARY KEY)", "CREATE DATABASE own",
                "CREATE TABLE own.notes (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES shop.coupons (id))");

            // A copy that cannot be completed leaves the old one. Alone, the view would need the table that is dropped here.
            await staging.ClientDoesAsync("DROP TABLE shop.reviews, shop.orders, shop.customers");
            _ = await Assert.ThrowsAsync<RestoreFailedException>(() => Copy("staging", "crm").RunAsync(restored, "second", _within));
            await ReadsAsync(("1", "COUNT(*) FROM crm.regions"), ("crm own shop", Schemas));
            Assert.Equal(7, await Copy("staging", "shop", "crm").RunAsync(restored, "third", _within));
        }, new Progress<RestoreProgress>(), _within);

        Assert.Empty(Directory.GetFileSystemEntries(directory));
        await ReadsAsync(
            ("crm own shop", Schemas), ("5000", "COUNT(*) FROM crm.mails WHERE mail = 'masked'"), ("100", "COUNT(*) FROM shop.orders"),
            ("3", "COUNT(*) FROM shop.heap"), ("0", "COUNT(*) FROM shop.history"),
            ("0", "COUNT(*) FROM information_schema.EVENTS WHERE EVENT_SCHEMA = 'shop'"),
            ("0", "COUNT(*) FROM information_schema.TABLES WHERE TABLE_NAME = 'extra'"),
            ("own.notes>shop.coupons shop.customers>crm.regions shop.orders>shop.coupons shop.orders>shop.customers"
                + " shop.reviews>shop.customers", Keys));
        await staging.ClientDoesAsync("UPDATE shop.customers SET mail = '' WHERE id = 1");
        await ReadsAsync(("masked", "mail FROM shop.history"));
        var logs = Directory.GetFiles(staging.Options.DataDirectory, "*.0*").Select(File.ReadAllBytes).ToList();
        Assert.Contains(logs, log => log.AsSpan().IndexOf("masked"u8) >= 0);
        Assert.DoesNotContain(logs, log => log.AsSpan().IndexOf(Encoding.ASCII.GetBytes(Secret)) >= 0);

        // Neither somebody's schema, nor a copy that was loaded from another cluster's dump, is replaced.
        _ = await Assert.ThrowsAsync<RestoreRefusedException>(() => Copy("staging", "own").RequireFreeAsync(null, _within));
        _ = await Assert.ThrowsAsync<RestoreRefusedException>(() => Copy("other", "shop").RequireFreeAsync(null, _within));
        _ = Assert.Throws<RestoreRefusedException>(() => Copy("staging", "shop").RequireOtherCluster("staging"));

        KeptRestore Kept(string sql)
        {
            var path = Path.Combine(server.Home, "mask.sql");
            File.WriteAllText(path, sql, Encoding.Unicode);
            return new KeptRestore(directory, "source", "latest", new MaskScript(SqlScript.Read(path), ["shop", "crm"]));
        }

        Task CopyAsync(KeptRestore kept, IProgress<RestoreProgress> progress, CancellationToken ends) => Run(server, kept).VisitAsync(
            plan,
            restored => new StagingCopy([new("shop", [], "shop"), new("crm", [], "crm")], "staging", FindAsync, progress)
                .RunAsync(restored, kept.IdFor(plan)!, ends),
            progress,
            ends);
    }

    private static string Schemas =>
        $"GROUP_CONCAT(SCHEMA_NAME ORDER BY 1 SEPARATOR ' ') FROM information_schema.SCHEMATA WHERE {UserSchemas.Condition("SCHEMA_NAME")}";

    private static string Keys =>
        "GROUP_CONCAT(CONCAT(CONSTRAINT_SCHEMA, '.', TABLE_NAME, '>', UNIQUE_CONSTRAINT_SCHEMA, '.', REFERENCED_TABLE_NAME)"
        + " ORDER BY 1 SEPARATOR ' ') FROM information_schema.REFERENTIAL_CONSTRAINTS";

    private static RestoreRun Run(ArchivedServer server, KeptRestore? kept) =>
        new(new ArchiveReader(server.Vault()), MysqldOnThisMachine.Mysqld, Path.Combine(server.Restored, "temporary")) { Kept = kept };

    private StagingCopy Copy(string cluster, params string[] schemas) =>
        new([.. schemas.Select(schema => new SchemaOrder(schema, [], schema))], cluster, FindAsync, new Progress<RestoreProgress>());

    /// <summary>The application's account of these servers has more rights than that of a cluster.</summary>
    private async Task UseAsync(TestNode leader)
    {
        _leader = leader;
        await leader.AgentDoesAsync($"CREATE USER restorer IDENTIFIED BY 'r'; {string.Join("; ", Rights.Application("restorer"))}");
    }

    private Task<ServerAccess?> FindAsync(CancellationToken cancellation) =>
        Task.FromResult<ServerAccess?>(ServerAccess.At(_leader.Options.Host, _leader.Options.Port, new MysqlAccount("restorer", "r")));

    private async Task RunPrintedAsync(ArchivedServer server, string script)
    {
        var path = Path.Combine(server.Home, "printed.sql");
        await File.WriteAllTextAsync(path, script, _within);
        await using var session = new MysqlSession((await FindAsync(_within))!);
        foreach (var (_, sql) in SqlScript.Read(path))
        {
            _ = await session.UseAsync(connection => connection.CountAsync(sql), _within);
        }
    }

    private async Task ReadsAsync(params (string Wanted, string Expression)[] reads)
    {
        foreach (var (wanted, expression) in reads)
        {
            Assert.Equal((expression, wanted), (expression, await _leader.ClientReadsAsync(expression)));
        }
    }

    /// <summary>Acts while rows are copied, and holds that session meanwhile.</summary>
    private sealed class OnLoad(Func<Task> act) : IProgress<RestoreProgress>
    {
        public void Report(RestoreProgress value)
        {
            if (value.Step == RestoreStep.Load)
            {
                Task.Run(act).GetAwaiter().GetResult();
            }
        }
    }
}
