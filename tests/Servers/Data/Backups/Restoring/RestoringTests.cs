using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>Point-in-time restores from a real server's archived log. The data must match, and a gap must never be skipped.</summary>
public sealed class RestoringTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Sums = "CHECKSUM TABLE shop.orders, shop.large";
    private const string Mebibytes60 = "62914560";

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Each_moment_is_restored_as_it_was_and_a_new_cluster_can_begin_with_it()
    {
        await using var server = await ArchivedServer.StartAsync(template, 71);
        _ = await server.DoAsync(
            "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY AUTO_INCREMENT, at DATETIME, text VARCHAR(200))",
            "CREATE TABLE shop.large (id INT PRIMARY KEY, bytes LONGBLOB)", "CREATE USER reader IDENTIFIED BY 'reader''s'",
            "GRANT SELECT ON shop.* TO reader",
            "CREATE EVENT shop.tidy ON SCHEDULE EVERY 1 DAY DO DELETE FROM shop.orders WHERE id < 0",
            "CREATE EVENT shop.off ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM shop.orders WHERE id < 0");

        // A session whose clock is in 2030 must not hide later commits.
        _ = await server.DoAsync("SET TIMESTAMP = 1893456000", Insert("future"), "SET TIMESTAMP = DEFAULT", Insert("present"));
        var early = await SumsAsync(server);
        var moment = DateTimeOffset.UtcNow;
        var there = await server.ArchiveAsync();
        await Task.Delay(5);

        _ = await server.DoAsync([.. Enumerable.Range(0, 60).Select(i => Insert($"row {i}"))]);
        _ = await server.DoAsync(
            "SET SESSION binlog_transaction_compression = ON", "INSERT INTO shop.orders (text) SELECT text FROM shop.orders");
        _ = await server.DoAsync($"INSERT INTO shop.large VALUES (1, REPEAT('x', {Mebibytes60}))"); // over several objects
        _ = await server.DoAsync("SET SESSION gtid_next = 'AUTOMATIC:nightly'", Insert("tagged"));

        // A new leader, and a late object from the previous leader with the same transactions.
        var late = await server.LastObjectAsync();
        server.Lead(2);
        var last = await server.DoAsync(Insert("of the next leader"));
        var vault = server.Vault();
        var overlap = LogObjectFormat.Read("", (await vault.ReadAsync(await server.LastObjectAsync(), CancellationToken.None))!);
        var (epoch, number) = ObjectNames.ReadLog(late)!.Value;
        await vault.WriteAsync(
            ObjectNames.Log(epoch, number + 1),
            LogObjectFormat.Write(overlap with { Head = overlap.Head with { Epoch = epoch, Number = number + 1 } }),
            CancellationToken.None);

        var latest = await server.PlanAsync("latest");
        Assert.Equal((last, "of the next leader"), (latest.Transactions, await RestoredAsync(server, latest, await SumsAsync(server))));

        var byTime = await server.PlanAsync(RestorePoint.TextOf(moment));
        Assert.Equal((there, "present"), (byTime.Transactions, await RestoredAsync(server, byTime, early)));
        Assert.True(byTime.Last!.Committed <= moment && byTime.Next!.Committed > moment, $"{byTime.Last}, {moment:O}, {byTime.Next}");
        Assert.Equal(there, (await server.PlanAsync(byTime.Next.Gtid, before: true)).Transactions);

        var oneMore = await server.PlanAsync(byTime.Next.Gtid);
        Assert.Equal("row 0", await RestoredAsync(server, oneMore, null));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_restore_drops_the_former_clusters_state_and_keeps_user_objects()
    {
        await using var server = await ArchivedServer.StartAsync(template, 72);
        _ = await server.DoAsync(
            "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)", "CREATE USER reader IDENTIFIED BY 'reader''s'",
            "GRANT SELECT ON shop.* TO reader",
            "CREATE EVENT shop.tidy ON SCHEDULE EVERY 1 DAY DO DELETE FROM shop.orders WHERE id < 0",
            "CREATE EVENT shop.off ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM shop.orders WHERE id < 0",
            "CREATE VIEW shop.seen AS SELECT id, MD5('') AS hash FROM shop.orders");
        _ = (await server.Node.Server.SettleEventsAsync(TestNode.Within(30))).OrThrow(); // records user-disabled events
        _ = await server.DoAsync("ALTER EVENT shop.tidy RENAME TO shop.was_on DISABLE", "ALTER EVENT shop.off RENAME TO shop.tidy ENABLE");
        _ = await server.DoAsync("ALTER EVENT shop.was_on RENAME TO shop.off"); // none of these is recorded at the restored moment
        _ = await server.DoAsync("ALTER EVENT shop.off ENABLE", "ALTER EVENT shop.tidy DISABLE");
        _ = await server.DoAsync("XA START 'open'", "INSERT INTO shop.orders VALUES (1)", "XA END 'open'", "XA PREPARE 'open'");
        var plan = await server.PlanAsync("latest");
        server.PreparedXa = XaDecisions.RollBack;
        var (directory, notes) = await server.RestoreAsync(plan);
        Assert.Contains("XA ROLLBACK X'6F70656E',X'',1", Assert.Single(notes), StringComparison.Ordinal);

        // Adopt the data as an agent does.
        var version = (await MysqldBinary.InspectAsync(MysqldOnThisMachine.Mysqld, TestNode.Within(60))).Version;
        ForeignData.RequireFit(directory, version);
        var options = server.Node.Options with
        {
            DataDirectory = directory,
            RunDirectory = $"{directory}-run",
            ErrorLog = $"{directory}.log",
            Host = "127.0.41.73",
        };
        var accounts = MysqldTemplate.Accounts with { Application = new MysqlAccount("app", "the new cluster's") };
        var notesOfAdoption = new List<string>();
        var mysqld = await PrivateMysqld.StartAsync(options, TestNode.Within(300));
        try
        {
            _ = (await Adopting.AdoptAsync(
                PrivateMysqld.SocketOf(options), BootstrapSql.Statements(accounts), accounts.Application, Guid.NewGuid(),
                notesOfAdoption.Add,
                TestNode.Within(60))).OrThrow();
        }
        finally
        {
            mysqld.ShutDown();
            _ = await mysqld.Exited;
        }

        Assert.Empty(notesOfAdoption);
        DataDirectory.MarkComplete(directory, "ours");
        mysqld = await MysqldProcess.StartAsync(options, TestNode.Within(300));
        try
        {
            await using var agent = MysqlDriver.Local(options.Socket, accounts.Agent.User, accounts.Agent.Password);
            await MysqlDriver.OpenAsync(agent);
            var executed = (await agent.RowAsync("SELECT @@global.gtid_executed AS executed")).Gtids("executed");
            Assert.Equal(1, executed.Minus(plan.Transactions).Count); // the mark of the adoption
            Assert.True(executed.Contains(plan.Transactions));
            Assert.Equal(
                ["off ENABLED", "tidy DISABLED"],
                (await agent.QueryAsync("SELECT CONCAT(EVENT_NAME, ' ', STATUS) AS event FROM information_schema.EVENTS ORDER BY 1"))
                    .Select(r => r.Text("event")));
            Assert.Equal("0", (await agent.RowAsync("SELECT COUNT(*) AS n FROM mysql.user WHERE User LIKE 'mysqlha_restore%'"))["n"]);

            // User accounts keep their passwords. The application account has the new cluster's password, and its view works.
            await agent.ExecuteAsync("SET GLOBAL offline_mode = OFF");
            foreach (var (user, password) in ((string, string)[])[("reader", "reader's"), ("app", "the new cluster's")])
            {
                await using var connection = MysqlDriver.Local(options.Socket, user, password);
                await MysqlDriver.OpenAsync(connection);
                Assert.Equal(
                    "0", (await connection.RowAsync($"SELECT COUNT(*) AS n FROM shop.{(user == "app" ? "seen" : "orders")}"))["n"]);
            }
        }
        finally
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
        }
    }

    /// <summary>Each binary log restarts its transaction numbering, and a parallel applier must be notified of that.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Transactions_of_several_binary_logs_are_replayed()
    {
        await using var server = await ArchivedServer.StartAsync(template, 76);
        _ = await server.DoAsync(
            "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY AUTO_INCREMENT, text VARCHAR(200))",
            "CREATE TABLE shop.large (id INT PRIMARY KEY, bytes LONGBLOB)", Insert("first"), Insert("second"));
        for (var i = 0; i < 3; i++)
        {
            await server.Node.AgentDoesAsync("FLUSH BINARY LOGS");
            _ = await server.DoAsync(Insert($"{i}"), "UPDATE shop.orders SET text = CONCAT(text, id)", Insert($"log {i}"));
        }

        Assert.Equal("log 2", await RestoredAsync(server, await server.PlanAsync("latest"), await SumsAsync(server)));
    }

    /// <summary>Such statements are in the log as clients wrote them.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_table_for_which_the_cluster_chose_InnoDB_is_restored_as_such()
    {
        await using var server = await ArchivedServer.StartAsync(template, 77);
        _ = await server.DoAsync(
            "CREATE DATABASE shop", "CREATE TABLE shop.old (id INT PRIMARY KEY) ENGINE = MyISAM", "INSERT INTO shop.old VALUES (1)");
        var (directory, _) = await server.RestoreAsync(await server.PlanAsync("latest"));
        ForeignData.RequireFit(directory, (await MysqldBinary.InspectAsync(MysqldOnThisMachine.Mysqld, TestNode.Within(60))).Version);
        Assert.Equal("1", Assert.Single(await server.QueryAsync(directory, "SELECT id FROM shop.old"))["id"]);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Every_fault_is_reported_and_nothing_is_restored()
    {
        await using var server = await ArchivedServer.StartAsync(template, 74);
        List<GtidSet> sets =
        [
            await server.DoAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY AUTO_INCREMENT, text TEXT)"),
        ];
        for (var i = 0; i < 3; i++)
        {
            sets.Add(await server.DoAsync(Insert($"{i}"), Insert($"{i} again")));
        }

        // Object 1 is the empty one that the archive began with; 2 to 5 have these sets.
        string Name(int number) => ObjectNames.Log(1, number);
        string PathOf(string store, string name) => Path.Combine(store, ArchivedServer.Cluster, name);
        var (third, fourth) = (sets[1].Minus(sets[0]), sets[2].Minus(sets[1]));
        await RefusedAsync(store => File.Delete(PathOf(store, Name(3))), third, $"There is no {Name(3)}");
        await RefusedAsync(store => Change(PathOf(store, Name(3)), bytes => bytes[..^10]), third, $"'{ArchivedServer.Cluster}/{Name(3)}'");
        await RefusedAsync(store => Change(PathOf(store, Name(4)), Flipped), fourth, $"'{ArchivedServer.Cluster}/{Name(4)}'");
        await RefusedAsync(
            store =>
            {
                File.Move(PathOf(store, Name(3)), PathOf(store, "aside"));
                File.Move(PathOf(store, Name(4)), PathOf(store, Name(3)));
                File.Move(PathOf(store, "aside"), PathOf(store, Name(4)));
            },
            third.Union(fourth), $"'{ArchivedServer.Cluster}/{Name(3)}'");
        var otherCluster = SealedObject.Seal(new BackupKeys([BackupKey.Make()]), $"{ArchivedServer.Cluster}/{Name(3)}", new byte[100]);
        await RefusedAsync(store => Change(PathOf(store, Name(3)), _ => otherCluster), third, $"'{ArchivedServer.Cluster}/{Name(3)}'");
        await RefusedAsync(
            store => File.Delete(PathOf(store, ObjectNames.Part("first", 1))), GtidSet.Empty, $"{ObjectNames.Part("first", 1)} is missing");

        // If the newest objects are missing, the plan reports where the archive ends.
        var cut = server.CopyStore();
        File.Delete(PathOf(cut, Name(5)));
        var plan = await server.PlanAsync("latest", store: cut);
        Assert.Equal(sets[2], plan.Transactions);
        Assert.True(plan.ArchiveEnds < (await server.PlanAsync("latest")).ArchiveEnds);

        // A corrupt part is detected only when it is read.
        var changed = server.CopyStore();
        plan = await server.PlanAsync("latest", store: changed);
        Change(PathOf(changed, ObjectNames.Part("first", 1)), Flipped);
        var damaged = await Assert.ThrowsAsync<BackupDamagedException>(() => server.RestoreAsync(plan, changed));
        Assert.Contains(ObjectNames.Part("first", 1), damaged.Message, StringComparison.Ordinal);

        // The GTID set reveals a log that holds fewer transactions than planned.
        _ = await Assert.ThrowsAsync<BackupDamagedException>(() => server.RestoreAsync(plan with { Log = plan.Log.RemoveAt(1) }));
        var incomplete = plan with { Log = plan.Log[..^1] };
        var failed = await Assert.ThrowsAsync<RestoreFailedException>(() => server.RestoreAsync(incomplete));
        Assert.Equal(sets[3].Minus(sets[2]), failed.Missing);

        // Path traversal in a forged manifest is refused.
        var manifest = (await BaseCopies.ReadAsync(server.Vault(), "first", CancellationToken.None))!;
        var forged = server.CopyStore();
        File.Delete(PathOf(forged, ObjectNames.Manifest("first")));
        var text = System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(
            manifest with { Files = manifest.Files.SetItem(0, new CopiedFile("../../evil", manifest.Files[0].Length)) },
            BackupJson.Default.BaseCopy);
        await server.Vault(forged).WriteAsync(ObjectNames.Manifest("first"), text, CancellationToken.None);
        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => server.PlanAsync("latest", store: forged));
        Assert.Contains("../../evil", refused.Message, StringComparison.Ordinal);

        Assert.Empty(Directory.GetFileSystemEntries(server.Restored));

        async Task RefusedAsync(Action<string> damage, GtidSet missing, string named)
        {
            var store = server.CopyStore();
            damage(store);
            var why = await Assert.ThrowsAsync<RestoreRefusedException>(() => server.PlanAsync("latest", store: store));
            Assert.Contains(named, why.Message, StringComparison.Ordinal);
            Assert.Equal(missing, why.Missing);
            if (!missing.IsEmpty)
            {
                // The earlier point that the error suggests can be restored.
                Assert.NotEmpty((await server.PlanAsync(why.Earlier!.Gtid, store: store)).Log);
            }
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_directory_with_data_is_refused_and_leftovers_of_a_killed_restore_are_removed()
    {
        await using var server = await ArchivedServer.StartAsync(template, 75);
        _ = await server.DoAsync("CREATE DATABASE shop");
        var plan = await server.PlanAsync("latest");
        var directory = Path.Combine(server.Home, "target");
        _ = Directory.CreateDirectory(Path.Combine(directory, ".restoring", "data"));
        await File.WriteAllTextAsync(Path.Combine(directory, ".restoring", "data", "half"), "");
        var run = new RestoreRun(new ArchiveReader(server.Vault()), MysqldOnThisMachine.Mysqld, directory);
        _ = await run.RunAsync(plan, new Progress<RestoreProgress>(), TestNode.Within(600));
        Assert.True(File.Exists(Path.Combine(directory, "ibdata1")));
        Assert.False(File.Exists(Path.Combine(directory, "half")) || File.Exists(Path.Combine(directory, "auto.cnf"))
            || Directory.Exists(Path.Combine(directory, ".restoring")));
        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(
            () => run.RunAsync(plan, new Progress<RestoreProgress>(), TestNode.Within(60)));
        Assert.Contains("is not empty, and is left as it is", refused.Message, StringComparison.Ordinal);
    }

    private static string Insert(string text) => $"INSERT INTO shop.orders (text) VALUES ('{text}')";

    private static byte[] Flipped(byte[] bytes)
    {
        bytes[bytes.Length / 2] ^= 1;
        return bytes;
    }

    private static void Change(string path, Func<byte[], byte[]> change) => File.WriteAllBytes(path, change(File.ReadAllBytes(path)));

    private static async Task<string> SumsAsync(ArchivedServer server)
    {
        await using var client = await server.Node.ClientAsync();
        return string.Join(' ', (await client.QueryAsync(Sums)).Select(r => r["Checksum"]));
    }

    /// <summary>Returns the newest row's text.</summary>
    private static async Task<string> RestoredAsync(ArchivedServer server, RestorePlan plan, string? sums)
    {
        var (directory, notes) = await server.RestoreAsync(plan);
        Assert.Empty(notes);
        if (sums is not null)
        {
            Assert.Equal(sums, string.Join(' ', (await server.QueryAsync(directory, Sums)).Select(r => r["Checksum"])));
        }

        return (await server.QueryAsync(directory, "SELECT text FROM shop.orders ORDER BY id DESC LIMIT 1"))[0].Text("text");
    }
}
