using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Backups.Restoring;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups;

/// <summary>Runs proofs of real backups on a real follower, including proofs that must fail.</summary>
public sealed class ProvingTests(MysqldTemplate template) : IDisposable, IClassFixture<MysqldTemplate>
{
    private const string Orders = "CREATE TABLE shop.orders (id INT PRIMARY KEY AUTO_INCREMENT, text VARCHAR(200))";

    private readonly string _root = Directory.CreateTempSubdirectory("ha-proof").FullName;

    private string Scratch => Path.Combine(_root, "scratch");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Tables_of_all_kinds_are_equal_and_the_result_is_in_the_backups()
    {
        await using var leader = await ArchivedServer.StartAsync(template, 75);
        _ = await leader.DoAsync(
            "CREATE DATABASE shop", Orders, Rows(400), "CREATE TABLE shop.`empty ``one` (id INT PRIMARY KEY)",
            """
            CREATE TABLE shop.kinds (a INT, b VARCHAR(20) CHARACTER SET latin1, c VARCHAR(20), d DECIMAL(10,3), e FLOAT, f DOUBLE,
              g DATETIME(6), h TIMESTAMP NULL, i TIME(3), j YEAR, k BIT(9), l BINARY(4), m VARBINARY(10), n LONGBLOB, o LONGTEXT, p JSON,
              q ENUM('x','y'), r SET('x','y'), s POINT SRID 4326, t DATE, u INT AS (a + 1) VIRTUAL, v INT AS (a + 2) STORED,
              w GEOMETRY, x INT INVISIBLE, y BIGINT UNSIGNED, PRIMARY KEY (c, a))
            """,
            """
            INSERT INTO shop.kinds (a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, w, x, y)
              VALUES (1, 'é', 'ö', 1.5, 1.23456789, 1e300 / 3, '2020-01-01 01:02:03.123456', '2020-01-01', '-12:00:01.123', 2020,
              b'101010101', 'ab', 'cd', REPEAT('x', 5000000), 't',
              '{"a": 1.1, "b": [1, null]}', 'y', 'x,y', ST_SRID(POINT(1, 2), 4326), '2020-02-02',
              ST_GeomFromText('LINESTRING(0 0,1 1)'), 4, 18446744073709551615)
            """,
            "INSERT INTO shop.kinds (a, c) VALUES (2, 'p'), (3, 'P2'), (4, 'ß')",
            "CREATE TABLE shop.keyless (id INT, text TEXT)", "INSERT INTO shop.keyless SELECT id, text FROM shop.orders",
            "CREATE TABLE shop.large (id BIGINT UNSIGNED PRIMARY KEY)", "INSERT INTO shop.large VALUES (1), (18446744073709551615)",
            "CREATE TABLE shop.parts (id INT PRIMARY KEY, text VARCHAR(200)) PARTITION BY KEY (id) PARTITIONS 3",
            "INSERT INTO shop.parts SELECT id, text FROM shop.orders", "CREATE VIEW shop.seen AS SELECT id FROM shop.orders");
        await using var follower = await FollowerAsync(leader, 76);

        var proof = await ProveAsync(leader, follower, new Reports());
        Assert.Equal(("", 0, 0), (proof.Problem, proof.Differences.Length, proof.NotCompared.Length));
        Assert.Equal((6, proof.Bytes, "first"), (proof.Compared, proof.BytesCompared, proof.Copy));
        Assert.Equal((await leader.Node.StatusAsync()).Executed, proof.Transactions);
        Assert.True(proof.Bytes > 0);
        Assert.Equal(proof.Moment, (await ProofRecords.NewestAsync(leader.Vault(), CancellationToken.None))!.Moment);
        await AssertCleanedUpAsync(follower);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_row_that_differs_is_found_in_its_table_and_range_and_so_is_a_damaged_newest_copy()
    {
        await using var leader = await ArchivedServer.StartAsync(template, 77);
        _ = await leader.DoAsync(
            "CREATE DATABASE shop", Orders, Rows(400), "CREATE TABLE shop.swapped (name VARCHAR(20) PRIMARY KEY, text CHAR(1))",
            "INSERT INTO shop.swapped VALUES ('a', 'x'), ('b', 'y')", "CREATE TABLE shop.more (id INT PRIMARY KEY)",
            "INSERT INTO shop.more VALUES (1)",
            "CREATE TABLE shop.same (id INT PRIMARY KEY)", "CREATE TABLE shop.gone (id INT PRIMARY KEY)",
            "CREATE TABLE shop.keyed (v INT, KEY (v))", "CREATE VIEW shop.seen AS SELECT 1", "CREATE PROCEDURE shop.kept () DO 1",
            "CREATE EVENT shop.daily ON SCHEDULE EVERY 1 DAY DO DO 1", "CREATE TABLE shop.twins SELECT 1 AS v UNION ALL SELECT 1",
            "CREATE DATABASE `shop.a`", "CREATE TABLE `shop.a`.b (v INT)", "CREATE TABLE shop.`a.b` (v INT)",
            "CREATE TABLE shop.numbered SELECT 1 AS v", "ALTER TABLE shop.numbered ADD id SERIAL");
        await using var follower = await FollowerAsync(leader, 78);
        await using (var agent = await follower.AgentAsync())
        {
            await agent.ExecuteAsync("SET SESSION sql_log_bin = 0; SET GLOBAL super_read_only = 0; SET GLOBAL read_only = 0");
            await agent.ExecuteAsync("UPDATE shop.orders SET text = 'another' WHERE id = 300");
            await agent.ExecuteAsync("UPDATE shop.swapped SET text = IF(text = 'x', 'y', 'x')"); // a sum of CRCs would stay the same
            await agent.ExecuteAsync("DELETE FROM shop.more");
            await agent.ExecuteAsync("DROP TABLE shop.gone; DROP INDEX v ON shop.keyed; DROP VIEW shop.seen; UPDATE shop.twins SET v = 2");
            await agent.ExecuteAsync("SET GLOBAL super_read_only = 1");
        }

        await leader.CopyAsync(template.Options.DataDirectory, "second", GtidSet.Empty);
        await leader.Vault().DeleteAsync(ObjectNames.Part("second", 0), CancellationToken.None);

        var proof = await ProveAsync(leader, follower, new Reports());
        Assert.False(proof.Holds);

        // With equal rows, the older copy alone would fail the test.
        var equal = proof with { Differences = [] };
        var told = ProofText.Event(equal, "db2");
        Assert.Equal((false, true), (equal.Holds, (equal with { Damaged = null }).Holds));
        Assert.Equal(new Reason(EventCodes.Backups, "").Code, told.Code);
        Assert.Contains("the base copy second is damaged, so the older first had to be used", told.Text, StringComparison.Ordinal);
        Assert.Equal(
            [
                "shop.more differs in its rows", "shop.orders differs in the rows with id", "shop.swapped differs in its rows",
                "shop.twins differs in its rows", "shop.gone is in the backup, and was not in the cluster",
                "shop.keyed has another definition in the backup", "view shop.seen is in the backup, and was not in the cluster",
            ],
            proof.Differences.Select(d => d.Split(" > ")[0]));
        Assert.Equal("shop.numbered", Assert.Single(proof.NotCompared).Table);
        var limits = proof.Differences[1].Split(' ').Where(w => int.TryParse(w, out _)).Select(int.Parse).ToList();
        Assert.True(limits[0] < 300 && limits.Skip(1).All(l => l >= 300), proof.Differences[1]);
        await AssertCleanedUpAsync(follower);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Altering_a_table_during_a_proof_is_not_blocked_and_the_table_is_not_reported_equal()
    {
        await using var leader = await ArchivedServer.StartAsync(template, 79);
        _ = await leader.DoAsync(
            "CREATE DATABASE shop", Orders, Rows(400), "CREATE TABLE shop.altered LIKE shop.orders",
            "CREATE TABLE shop.dropped LIKE shop.orders",
            "CREATE TABLE shop.zebras LIKE shop.orders", "INSERT INTO shop.zebras SELECT * FROM shop.orders");
        await using var follower = await FollowerAsync(leader, 80);
        var asked = 0;
        var proof = await ProveAsync(leader, follower, new Reports
        {
            // Three tables have been read. If they were still locked, the follower could not apply the change to the third one.
            OnReport = p => _ = p is { Step: ProofStep.Read, Done: 3 } && asked++ == 0 && Task.Run(async () =>
            {
                _ = await leader.DoAsync(
                    "ALTER TABLE shop.orders ADD COLUMN more INT", "ALTER TABLE shop.zebras ADD COLUMN more INT DEFAULT 5",
                    "INSERT INTO shop.orders (text) VALUES ('later')");
                await CatchUpAsync(leader, follower);
                return true;
            }).GetAwaiter().GetResult(),
        });
        Assert.Equal(1, asked);
        Assert.Equal(("", 0), (proof.Problem, proof.Differences.Length));
        Assert.Equal([new UncomparedTable("shop.zebras", "it was altered meanwhile")], proof.NotCompared.AsEnumerable());
        Assert.Equal(3, proof.Compared);
        Assert.True(proof.BytesCompared < proof.Bytes);
        await AssertCleanedUpAsync(follower);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_deleted_log_object_is_reported()
    {
        await using var leader = await ArchivedServer.StartAsync(template, 81);
        _ = await leader.DoAsync("CREATE DATABASE shop", Orders);
        _ = await leader.DoAsync(Rows(10));
        var lost = await leader.LastObjectAsync();
        _ = await leader.DoAsync(Rows(10));
        await using var follower = await FollowerAsync(leader, 82);
        await leader.Vault().DeleteAsync(lost, CancellationToken.None);

        var proof = await ProveAsync(leader, follower, new Reports());
        Assert.Contains(lost, proof.Problem, StringComparison.Ordinal);
        Assert.Equal((false, 0), (proof.Holds, proof.Compared));
        Assert.False((await ProofRecords.NewestAsync(leader.Vault(), CancellationToken.None))!.Holds);
        await AssertCleanedUpAsync(follower);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_cancelled_proof_is_cleaned_up_and_replication_continues()
    {
        await using var leader = await ArchivedServer.StartAsync(template, 83);
        _ = await leader.DoAsync("CREATE DATABASE shop", Orders, Rows(400));
        await using var follower = await FollowerAsync(leader, 84);
        foreach (var step in Enum.GetValues<ProofStep>())
        {
            using var ends = new CancellationTokenSource();
            var reports = new Reports { OnReport = p => { if (p.Step == step) { ends.Cancel(); } } };
            _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(
                () => BackupProof.RunAsync(Order(follower), leader.Vault(), reports, ends.Token));
            await AssertCleanedUpAsync(follower);
            _ = await leader.DoAsync(Rows(1));
            await CatchUpAsync(leader, follower);
        }

        Assert.Null(await ProofRecords.NewestAsync(leader.Vault(), CancellationToken.None));
        var refused = await Assert.ThrowsAsync<ProofException>(() => BackupProof.RunAsync(
            Order(follower) with { Free = _ => 2L << 30 }, leader.Vault(), new Reports(), TestNode.Within(60)));
        Assert.Contains("2048 MiB free", refused.Message, StringComparison.Ordinal);
        refused = await Assert.ThrowsAsync<ProofException>(() => BackupProof.RunAsync(
            Order(follower) with { Memory = () => 100L << 20 }, leader.Vault(), new Reports(), TestNode.Within(60)));
        Assert.Contains("100 MiB of memory are available", refused.Message, StringComparison.Ordinal);
        Assert.True(refused.LacksSpace);
        await AssertCleanedUpAsync(follower);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Only_the_leftovers_of_a_killed_agent_are_removed()
    {
        await using var node = await TestNode.StartAsync(template, 85);
        _ = Directory.CreateDirectory(Path.Combine(Scratch, "data"));
        BackupProof.Clear(Scratch);
        Assert.True(Directory.Exists(Scratch)); // not marked as a proof's directory
        await File.WriteAllTextAsync(Path.Combine(Scratch, "proof"), "");
        Directory.Delete(Path.Combine(Scratch, "data"));
        _ = await new ProgramCall("cp", "-a", template.Options.DataDirectory, Path.Combine(Scratch, "data")).RunAsync();

        var left = await PrivateMysqld.StartAsync(
            new ScratchOptions
            {
                Command = MysqldOnThisMachine.Mysqld,
                DataDirectory = Path.Combine(Scratch, "data"),
                RunDirectory = Path.Combine(Scratch, "run"),
            }, TestNode.Within(300));
        BackupProof.Clear(Scratch);
        _ = await left.Exited.WaitAsync(TestNode.Within(40));
        Assert.False(Directory.Exists(Scratch));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_single_node_is_proved_while_it_takes_writes()
    {
        await using var alone = await ArchivedServer.StartAsync(template, 88);
        _ = await alone.DoAsync("CREATE DATABASE shop", Orders, Rows(400));
        var order = Order(alone.Node) with { Applier = null, Timeout = TimeSpan.FromMinutes(2) };
        var proof = BackupProof.RunAsync(order, alone.Vault(), new Reports(), TestNode.Within(600));
        while (!proof.IsCompleted)
        {
            var updates = Enumerable.Repeat("UPDATE shop.orders SET text = UUID() WHERE id % 50 = 1", 200);
            _ = await alone.DoAsync(["SET SESSION lock_wait_timeout = 20", .. updates]); // the pause must not hold commits for long
        }

        Assert.True(await proof is { Holds: true, Compared: 1, Percent: 100 }, $"{await proof}");
    }

    private static string Rows(int count) =>
        $"""
        INSERT INTO shop.orders (text) WITH RECURSIVE n AS (SELECT 1 AS i UNION ALL SELECT i + 1 FROM n WHERE i < {count})
          SELECT CONCAT('row ', i) FROM n
        """;

    private async Task<TestNode> FollowerAsync(ArchivedServer leader, int number)
    {
        var follower = await TestNode.StartAsync(template, number);
        _ = await follower.FollowAsync(leader.Node);
        await CatchUpAsync(leader, follower);
        return follower;
    }

    private static async Task CatchUpAsync(ArchivedServer leader, TestNode follower) =>
        _ = (await follower.Server.WaitForAsync((await leader.Node.StatusAsync()).Executed, TestNode.Within(60))).OrThrow();

    private ProofOrder Order(TestNode follower) => new()
    {
        Node = "db2", Mysqld = MysqldOnThisMachine.Mysqld, Agent = TestNode.Access(follower.Options), Scratch = Scratch,
        Applier = new ApplierPause(), Timeout = TimeSpan.Zero, FirstRows = 50,
    };

    private Task<ProofRecord> ProveAsync(ArchivedServer leader, TestNode follower, Reports reports) =>
        BackupProof.RunAsync(Order(follower), leader.Vault(), reports, TestNode.Within(600));

    private async Task AssertCleanedUpAsync(TestNode follower)
    {
        Assert.False(Directory.Exists(Scratch));
        Assert.DoesNotContain(LinuxProcess.All(), p => LinuxProcess.CommandLine(p).Any(a => a.Contains(Scratch, StringComparison.Ordinal)));
        _ = await follower.UntilAsync("the applier runs", s => s.Applier.State == ReplicationState.On);
    }

    private sealed class Reports : IProgress<ProofProgress>
    {
        public Action<ProofProgress> OnReport { get; init; } = _ => { };

        public void Report(ProofProgress value) => OnReport(value);
    }
}
