using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>
/// Data that moves into a cluster and out of it, by the commands of docs/start/own-data.md and docs/applications/accounts.md.
/// </summary>
[Collection(ClusterCollection.Name)]
public sealed class DumpTests(SandboxCluster cluster)
{
    private const string Everything = ForeignServer.Contents + "\n" + ForeignServer.Code;

    /// <summary>Debian's mydumper, 0.10, leaves columns out that have a default like NOW() (docs/applications/accounts.md).</summary>
    private const string NoColumnThatMydumperLeavesOut = "ALTER TABLE shop.orders MODIFY made TIMESTAMP NULL";

    private const string OldEngines = "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'shop' AND engine <> 'InnoDB'";

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_application_account_loads_a_mysqldump_of_another_server()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        using var terminal = ClusterTerminal.Of(cluster);
        await using var old = await ForeignServer.StartAsync(terminal);
        CopyFilter(terminal);

        _ = await terminal.RunAsync("mysqldump --defaults-file=old.cnf shop >shop.sql");
        // Imitate a dump from MySQL 5.7 or MariaDB.
        _ = await terminal.RunAsync("sed -i \"s/SET sql_mode  *= '/&NO_AUTO_CREATE_USER,/\" shop.sql");
        _ = await terminal.SqlAsync("app.cnf", "CREATE DATABASE shop");
        var (exit, _, errors) = await terminal.TryAsync("mysql --defaults-file=app.cnf shop <shop.sql");
        Assert.True(exit == 1 && errors.Contains("ERROR 1227", StringComparison.Ordinal), errors);
        _ = await terminal.RunAsync("sed -E -f dump.sed shop.sql | mysql --defaults-file=app.cnf shop");
        await terminal.ExpectAsync(ForeignServer.Contents, await terminal.SqlAsync("old.cnf", ForeignServer.Contents));
        await terminal.ExpectAsync(OldEngines, "COUNT(*)\n0\n");
        await Eventually.HoldsAsync(
            "the tables converted to InnoDB are listed",
            async () => string.Join(' ', await cluster[leader].EventsAsync("engine-replaced"))
                .Contains("shop.old (MyISAM)", StringComparison.Ordinal));

        _ = await terminal.SqlAsync(
            "app.cnf",
            "CREATE TABLE shop.both (id INT) ENGINE = MERGE; CREATE EVENT shop.wipe ON SCHEDULE EVERY 1 DAY DISABLE ON REPLICA DO DO 1");
        foreach (var (code, text) in ((string, string)[])[("engine-refused", "shop.both had no rows"), ("event-off", "shop.wipe")])
        {
            await Eventually.HoldsAsync(
                $"{code} says: {text}",
                async () => string.Join(' ', await cluster[leader].EventsAsync(code)).Contains(text, StringComparison.Ordinal));
        }

        _ = await terminal.SqlAsync("app.cnf", "DROP DATABASE shop");
        _ = await terminal.RunAsync("mysqldump --defaults-file=old.cnf --all-databases --routines --events >all.sql");
        _ = await terminal.RunAsync("sed -E -f dump.sed all.sql | mysql --defaults-file=app.cnf");
        await terminal.ExpectAsync(Everything, await terminal.SqlAsync("old.cnf", Everything));
        _ = await terminal.SqlAsync("app.cnf", "DROP DATABASE shop");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_loaded_dump_still_works_after_a_switchover_and_a_killed_leader()
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        await using var old = await ForeignServer.StartAsync(terminal);
        CopyFilter(terminal);
        _ = await terminal.RunAsync(
            "mysqldump --defaults-file=old.cnf --databases shop --routines --events | sed -E -f dump.sed | mysql --defaults-file=app.cnf");
        const string Event = "SELECT status AS s FROM information_schema.events WHERE event_schema = 'shop'";
        foreach (var change in ClusterTerminal.ChangesOfLeader(cluster))
        {
            await change();
            _ = await terminal.SqlAsync("old.cnf", "CALL shop.greet(' Eve ')");
            _ = await terminal.SqlAsync("app.cnf", "CALL shop.greet(' Eve ')");
            await terminal.ExpectAsync(Everything, await terminal.SqlAsync("old.cnf", Everything));
            await Eventually.HoldsAsync("the event is on", async () => await terminal.SqlAsync("app.cnf", Event) == "s\nENABLED\n");
        }

        _ = await terminal.SqlAsync("app.cnf", "DROP DATABASE shop");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_dump_that_keeps_the_leader_locked_is_ended_and_writes_go_on()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await using var dump = await cluster.ConnectAsync(leader, within: 10);
        _ = await SqlClient.DoAsync(dump, "FLUSH TABLES WITH READ LOCK", within: 10);

        _ = await cluster.DoAsync(leader, "DROP DATABASE IF EXISTS shop", within: 40);

        await Eventually.HoldsAsync(
            "an event names the session",
            async () => (await cluster[leader].EventsAsync("session-ended")).Any(e => e.Contains("read lock", StringComparison.Ordinal)));
    }

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_application_account_loads_a_mydumper_dump_of_another_server()
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        await using var old = await ForeignServer.StartAsync(terminal);
        CopyFilter(terminal);
        _ = await terminal.SqlAsync("old.cnf", NoColumnThatMydumperLeavesOut);
        _ = await terminal.RunAsync("mydumper --defaults-file=old.cnf --triggers --outputdir=shop");

        const string Load = "myloader --defaults-file=app.cnf --directory=shop --source-db=shop";
        var plain = await terminal.TryAsync(Load);
        Assert.Contains("insecure transport", plain.Output + plain.Errors, StringComparison.Ordinal);

        _ = await terminal.RunAsync("sed -i -E -f dump.sed shop/*-schema*.sql");
        var (exit, output, errors) = await terminal.TryAsync($"{Load} --ssl --enable-binlog --overwrite-tables");
        Assert.True(exit == 0 && !(output + errors).Contains("CRITICAL", StringComparison.Ordinal), output + errors);
        await terminal.ExpectAsync(ForeignServer.Contents, await terminal.SqlAsync("old.cnf", ForeignServer.Contents));
        await terminal.ExpectAsync(OldEngines, "COUNT(*)\n0\n");
        foreach (var change in ClusterTerminal.ChangesOfLeader(cluster))
        {
            await change();
            await terminal.ExpectAsync(ForeignServer.Contents, await terminal.SqlAsync("old.cnf", ForeignServer.Contents));
        }

        _ = await terminal.SqlAsync("app.cnf", "DROP DATABASE shop");
    }

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Dumps_made_with_a_backup_account_are_complete_and_load_into_a_plain_server()
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        await using var old = await ForeignServer.StartAsync(terminal);
        CopyFilter(terminal);
        _ = await terminal.RunAsync(
            "mysqldump --defaults-file=old.cnf --databases shop --routines --events | sed -E -f dump.sed | mysql --defaults-file=app.cnf");
        var expected = await terminal.SqlAsync("old.cnf", Everything);
        await terminal.ExpectAsync(Everything, expected);
        // The account that loaded the objects is now their definer.
        var definer = $"'{cluster.Client!.User}'@'%'";
        _ = await terminal.SqlAsync("old.cnf", $"CREATE USER {definer}; GRANT ALL ON *.* TO {definer}");
        _ = await terminal.AccountAsync("backup", ClusterTerminal.Host, ClusterTerminal.ToAFollower);
        try
        {
            string[] dumps =
            [
                "mysqldump --defaults-file=backup.cnf --databases shop --routines --events",
                "mysqldump --defaults-file=backup.cnf --all-databases --single-transaction --routines --events | sed -E -f dump.sed",
                "mysqldump --defaults-file=backup.cnf --lock-all-tables --routines --events --databases shop",
            ];
            foreach (var dump in dumps)
            {
                _ = await terminal.RunAsync($"{dump} >shop.sql");
                // Reset the server, because the dump contains GTIDs.
                _ = await terminal.SqlAsync("old.cnf", "DROP DATABASE shop; RESET BINARY LOGS AND GTIDS");
                _ = await terminal.RunAsync("mysql --defaults-file=old.cnf <shop.sql");
                Assert.Equal(expected, await terminal.SqlAsync("old.cnf", Everything));
            }

            _ = await terminal.SqlAsync("app.cnf", NoColumnThatMydumperLeavesOut);
            await terminal.ExpectAsync(Everything, expected);
            // mydumper counts a follower's appliers as long queries.
            _ = await terminal.RunAsync(
                "mydumper --defaults-file=backup.cnf --ssl --long-query-guard=99999999 --database=shop --triggers --outputdir=parts");
            _ = await terminal.SqlAsync("old.cnf", "DROP DATABASE shop; CREATE DATABASE shop");
            var (exit, output, errors) = await terminal.TryAsync("myloader --defaults-file=old.cnf --directory=parts --database=shop");
            Assert.True(exit == 0 && !(output + errors).Contains("CRITICAL", StringComparison.Ordinal), output + errors);
            Assert.Equal(
                await terminal.SqlAsync("app.cnf", ForeignServer.Contents), await terminal.SqlAsync("old.cnf", ForeignServer.Contents));
        }
        finally
        {
            await ClusterTerminal.RemoveAsync("backup");
            _ = await terminal.SqlAsync("app.cnf", "DROP DATABASE shop");
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_import_goes_on_through_a_switchover_and_a_killed_leader()
    {
        const string Many = "SELECT COUNT(*), SUM(CRC32(v)) FROM shop.keyed UNION ALL SELECT COUNT(*), SUM(CRC32(v)) FROM shop.keyless;";
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        await using var old = await ForeignServer.StartAsync(terminal);
        _ = await terminal.SqlAsync(
            "old.cnf",
            """
            USE shop; CREATE TABLE keyed (id INT PRIMARY KEY, v BLOB); CREATE TABLE keyless (v BLOB);
            INSERT keyed WITH RECURSIVE s (n) AS (SELECT 1 UNION SELECT n + 1 FROM s WHERE n < 999)
                SELECT n, REPEAT(RANDOM_BYTES(99), 50) FROM s;
            INSERT keyless SELECT v FROM keyed;
            """);
        _ = await terminal.RunAsync("mysqldump --defaults-file=old.cnf -A --routines --events --skip-comments >all; mkfifo pipe");
        var (dump, path) = (await File.ReadAllBytesAsync(Path.Combine(terminal.Folder, "all")), Path.Combine(terminal.Folder, "pipe"));

        var import = MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(10), "import", path);
        await using (var pipe = await Task.Run(() => new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
            .WaitAsync(TimeSpan.FromMinutes(2)))
        {
            // The changes come within the rows of the two large tables.
            var done = 0;
            foreach (var (change, end) in ClusterTerminal.ChangesOfLeader(cluster).Zip([dump.Length - 7_000_000, dump.Length - 2_000_000]))
            {
                await pipe.WriteAsync(dump.AsMemory(done..(done = end)));
                await change();
            }

            await pipe.WriteAsync(dump.AsMemory(done));
        }

        var (exit, output, errors) = await import;
        Assert.True(exit == 0, output + errors);
        await terminal.ExpectAsync(Many + Everything, await terminal.SqlAsync("old.cnf", Many + Everything));
        _ = await terminal.SqlAsync("app.cnf", "DROP DATABASE shop");
    }

    private static void CopyFilter(Terminal terminal) =>
        File.Copy(Path.Combine(Repository.Root, "docs", "dump.sed"), Path.Combine(terminal.Folder, "dump.sed"));
}
