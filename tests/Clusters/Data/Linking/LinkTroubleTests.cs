using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Failover;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Linking;

[Collection(LinkCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class LinkTroubleTests(LinkCluster cluster, ITestOutputHelper output) : LinkStory(cluster, output)
{
    [Fact(Skip = "needs micromamba", SkipUnless = nameof(Has.Mysql80), SkipType = typeof(Has))]
    public async Task Each_trouble_is_named_and_its_remedy_works()
    {
        var otherFolder = Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName(Old.PasswordFile)!, "other")).FullName;

        // Without ordered commits, the snapshot needs its lock.
        await Old.StartAsync(
            Programs.Mysql80!, isRds: true, gtids: false, "--binlog-order-commits=OFF", "--binlog-format=MIXED", "--performance-schema=ON",
            $"--innodb-directories={otherFolder}");
        await Old.DoAsync([.. OldShop.Statements(1)]);
        await NewClusterAsync("--backup", Path.Combine(Path.GetDirectoryName(Old.PasswordFile)!, "backups"));
        Assert.Equal(0, (await MysqlhaProgram.RunAsync("backup", "now")).Exit);
        await CheckAsync(otherFolder);
        await Old.DoAsync("SET GLOBAL binlog_format = ROW");
        await Old.DoAsync("CREATE USER app IDENTIFIED BY 'old app' DEFAULT ROLE rds_superuser_role");

        await using var customers = new Customers(perSecond: 20);
        _ = await LinkAsync(0, ["start", "--no-wait", .. Source]);
        _ = await ReadyAsync();
        _ = await LinkAsync(Refused, "back");
        Assert.Contains("--abandon", await LinkAsync(Refused, "end", "--yes"), StringComparison.Ordinal);

        await Old.DoAsync("FLUSH HOSTS", "SET sql_log_bin = 0", "UPDATE my_shop.kinds SET c0 = 1 WHERE id = 77");
        await SkipAsync();
        _ = await UntilAsync("the difference is found", link => link.Problem?.Contains("my_shop.kinds", StringComparison.Ordinal) == true);
        await StackAlarms.OfSandbox.RaisesAsync("link");
        Assert.Contains("id = 77", await LinkAsync(Refused, "switch"), StringComparison.Ordinal);
        _ = await LinkAsync(0, "start", "--again", "--yes", "--no-wait");
        _ = await ReadyAsync();

        // The former leader's data, with what is left of its channel, goes into a clone.
        var former = (await Cluster.HealthyAsync(within: 120)).LeaderNumber;
        await SandboxProgram.RunAsync("switchover");
        var third = 6 - former - (await Cluster.OtherLeaderAsync(former, within: 120)).LeaderNumber;
        await SandboxProgram.RunAsync("reinit", $"{third}", "--yes", "--no-wait");
        _ = await Cluster.HealthyAsync(within: 180);
        await using (var slow = await Old.ConnectAsync())
        {
            await slow.ExecuteAsync("BEGIN; DELETE FROM my_shop.kinds WHERE id = 5; DO SLEEP(3)");
            Assert.Contains("long transactions", await LinkAsync(Refused, "switch"), StringComparison.Ordinal);
        }

        await ChangeAsync("switch", customers);
        const string Create = "CREATE TABLE my_shop.twice (id INT PRIMARY KEY)";
        await Old.DoAsync("SET sql_log_bin = 0", Create);
        await SandboxProgram.RunAsync("mysql", "--", "-e", Create);
        await SkipAsync();
        _ = await ReadyAsync();
        await AssertEqualAsync(customers);
        await AssertLimitedAsync();

        _ = await LinkAsync(0, "end", "--yes");
        _ = await LinkAsync(Refused, "status");
        Assert.Equal("0", await Old.AskAsync("SELECT COUNT(*) FROM performance_schema.replication_connection_configuration"));
        await AssertMergedAsync();
        Assert.Contains("[not-empty]", await LinkAsync(Refused, ["start", .. Source]), StringComparison.Ordinal);
        await AssertRestoredAsync();
    }

    [Fact]
    public async Task A_link_that_is_abandoned_leaves_both_sides_their_data()
    {
        await Old.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: false, "--gtid-mode=OFF", "--performance-schema=OFF");
        await Old.DoAsync([.. OldShop.Statements(1)]);
        await NewClusterAsync(["--link-from", .. Source]);
        await TakeSettingsAsync(await UntilAsync("the rows are equal", link => link is { Phase: LinkPhase.Following, EqualAt: not null }));
        await SwitchOverInALongTransactionAsync();
        Assert.Contains("--no-way-back", await LinkAsync(Refused, "switch"), StringComparison.Ordinal);
        _ = await LinkAsync(0, "end", "--abandon", "--yes");
        Assert.Equal(256, await Cluster.DoAsync((await Cluster.HealthyAsync(within: 60)).LeaderNumber, "DELETE FROM my_shop.kinds"));

        await SandboxProgram.RunAsync("mysql", "--", "--default-character-set=utf8mb4", "-e", "DROP SCHEMA my_shop; DROP SCHEMA `bulk é`");
        _ = await LinkAsync(0, ["start", "--no-wait", .. Source]);
        _ = await UntilAsync("the rows are equal", link => link is { EqualAt: not null, WaitsFor.Length: 1 });
        _ = await LinkAsync(0, "switch", "--no-way-back");
        _ = await LinkAsync(Refused, "back");
        Assert.Equal(256, await Cluster.DoAsync((await Cluster.HealthyAsync(within: 60)).LeaderNumber, "DELETE FROM my_shop.kinds"));
        Assert.Equal("256", await Old.AskAsync("SELECT COUNT(*) FROM my_shop.kinds"));
    }

    [Fact]
    public async Task With_the_defaults_of_RDS_each_remedy_works_and_a_stopped_way_back_starts_again()
    {
        Old.IsPrepared = false;
        await Task.WhenAll(Old.StartAsync(MysqldOnThisMachine.Mysqld, isRds: true, gtids: false), NewClusterAsync());
        Assert.Contains("binlog retention hours", await LinkAsync(Refused, ["check", .. Source]), StringComparison.Ordinal);
        await Old.DoAsync(
            "CALL mysql.rds_set_configuration('binlog retention hours', 1)", "CREATE SCHEMA s", "CREATE TABLE s.t (n SERIAL)");
        Assert.Contains("logs for 1 h", await LinkAsync(0, ["start", "--no-wait", .. Source]), StringComparison.Ordinal);
        _ = await ReadyAsync();
        var filter = Regex.Match(await LinkAsync(Refused, "switch"), "replicate-wild-ignore-table=([a-z.,%]+%)").Groups[1].Value;
        await Old.RestartAsync([.. filter.Split(',').Select(tables => $"--replicate-wild-ignore-table={tables}")]);
        _ = await ChangeAsync("switch");

        _ = await ReadyAsync();
        await Old.DoAsync("CALL mysql.rds_stop_replication", "SET sql_log_bin = 0", "INSERT s.t VALUES (2)");
        await SandboxProgram.RunAsync("mysql", "--", "-e", "INSERT s.t VALUES (1); INSERT s.t VALUES (2); INSERT s.t VALUES (3)");
        await SkipAsync();
        await Eventually.HoldsAsync("the source has all rows", async () => await Old.AskAsync("SELECT SUM(n) FROM s.t") == "6");
        await Old.DoAsync("STOP REPLICA");
        _ = await LinkAsync(0, "end", "--yes");
        Assert.Equal("0", await Old.AskAsync("SELECT COUNT(*) FROM performance_schema.replication_connection_configuration"));
    }

    private async Task CheckAsync(string otherFolder)
    {
        await Old.DoAsync(
            "CREATE SCHEMA bad", "USE bad", "CREATE TABLE isam (n INT) ENGINE = MyISAM",
            "CREATE TABLE f (n FLOAT AUTO_INCREMENT PRIMARY KEY)", $"CREATE TABLE away (n INT) DATA DIRECTORY {Sql.Quoted(otherFolder)}",
            "CREATE TABLE gone (n INT)", "CREATE VIEW broken AS TABLE gone", "DROP TABLE gone", "CREATE TABLESPACE s",
            "CREATE TABLE spaced (n INT) TABLESPACE s", "CREATE TABLE p (a VARCHAR(9), b INT, PRIMARY KEY (a(3), b)) PARTITION BY KEY ()",
            "CREATE USER native IDENTIFIED WITH mysql_native_password BY 'x', app", "SET GLOBAL event_scheduler = OFF", "DO SLEEP(0.5)");
        const string Log = "SELECT LOCAL FROM performance_schema.log_status";
        var before = await Old.AskAsync(Log);
        var obstacles =
            (await LinkAsync(Refused, ["check", .. Source])).Split('\n').Where(l => l.StartsWith("obstacle:", StringComparison.Ordinal));
        Assert.All(
            (string[])["bad.isam", "bad.f;", "bad.broken", "bad/spaced", "bad/away", "bad.p;", "'native'", "'app'"],
            name => Assert.Contains(obstacles, line => line.Contains(name, StringComparison.Ordinal)));
        Assert.Equal(before, await Old.AskAsync(Log));

        await Old.DoAsync("DROP SCHEMA bad", "DROP USER native, app", "SET GLOBAL event_scheduler = ON");
        _ = await LinkAsync(Refused, ["check", .. Source[..^1], Path.Combine(Path.GetDirectoryName(Old.CaFile)!, "client-cert.pem")]);
        var said = await LinkAsync(0, ["check", .. Source]);
        Assert.Matches("before the switch: .* run 'mysqlha config set time_zone=\\+02:00", said);
        Assert.Contains("before the switch: with binlog_format=MIXED", said, StringComparison.Ordinal);
    }

    private async Task SkipAsync()
    {
        _ = await LinkAsync(Refused, "skip", "binlog.000001:4");
        await Eventually.HoldsAsync("the transaction is skipped", async () =>
            (await LinkAsync("skip", (await UntilAsync("the link stops", link => link.StoppedAt is not null)).StoppedAt!)).Exit == 0);
    }

    /// <summary>The master user has an application's rights in the cluster, and its password still opens the link's account.</summary>
    private async Task AssertLimitedAsync()
    {
        await using var admin =
            await SqlClient.OpenAsync(MysqlDriver.Remote(SandboxCluster.AddressOf(1), 6450, "admin", OldServer.Password), 30);
        await admin.ExecuteAsync("CREATE SCHEMA more");
        foreach (var statement in (string[])["FLUSH LOGS", "DELETE FROM mysqlha.marker", "UPDATE mysql.user SET Super_priv = 'Y'"])
        {
            _ = await Assert.ThrowsAnyAsync<DbException>(() => admin.ExecuteAsync(statement));
        }

        var own = await Old.AskAsync("SELECT User FROM mysql.user WHERE User LIKE 'mysqlha%'");
        await using var rescue = await SqlClient.OpenAsync(MysqlDriver.Remote(OldServer.Host, 3306, own, OldServer.Password), 30);
        Assert.Equal("Y", (await rescue.RowAsync("SELECT account_locked FROM mysql.user WHERE User = 'admin'")).First);
    }

    /// <summary>An administrator with the name of the cluster's account logs in with either password, until a rotation ends.</summary>
    private async Task AssertMergedAsync()
    {
        var own = Cluster.Client!.Password;
        Assert.Equal(0, (await MysqlhaProgram.RunAsync("user", "rotate")).Exit);
        Assert.Equal((3, 3), (await NodesAsync("old app"), await NodesAsync(own)));
        Assert.Equal(0, (await MysqlhaProgram.RunAsync("user", "rotate", "--finish")).Exit);
        Assert.Equal((0, 3), (await NodesAsync("old app"), await NodesAsync(own)));

        static async Task<int> NodesAsync(string password) => (await Task.WhenAll(SandboxCluster.Numbers.Select(async node =>
        {
            await using var connection = MysqlDriver.Remote(SandboxCluster.AddressOf(node), 3306, "app", password);
            return await Record.ExceptionAsync(() => connection.OpenAsync());
        }))).Count(error => error is null);
    }

    private async Task AssertRestoredAsync()
    {
        await NewClusterAsync("--restore-from", Path.Combine(Path.GetDirectoryName(Old.PasswordFile)!, "backups"));
        await using var old = await Old.ConnectAsync();
        await using var restored = await Cluster.ConnectThroughAsync(1, 6446, within: 30);
        Assert.Equal(await OldShop.ReadAsync(old), await OldShop.ReadAsync(restored));
    }

    /// <summary>A demotion waits for the link's applier, and the leader would be killed after two leases.</summary>
    private async Task SwitchOverInALongTransactionAsync()
    {
        const string Applies = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = 'copy to tmp table'";
        const string Exists = "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'my_shop' AND TABLE_NAME = 'slow'";
        var before = await Cluster.HealthyAsync(within: 60);
        var data = Path.Combine(SandboxCluster.Node(before.LeaderNumber).Directory, "data", "mysql");
        await using var leader = (await RewindStoryTests.ConnectAsAgentAsync(data)).Connection;
        await Old.DoAsync(
            "CREATE TABLE my_shop.slow (id INT PRIMARY KEY)", "INSERT my_shop.slow SELECT id FROM my_shop.kinds",
            "ALTER TABLE my_shop.slow ADD h CHAR(128) AS (SHA2(REPEAT('x', 30000000 + id), 512)) STORED", "DROP TABLE my_shop.slow");
        await Eventually.HoldsAsync(
            "the leader applies the ALTER", async () => await Column.ReadAsync(leader, Applies, value => $"{value}") is ["1"]);
        await Task.Delay(TimeSpan.FromSeconds(2)); // a transaction counts as long after half a second

        var refusal = await MysqlhaProgram.RunAsync("switchover", "--grace", "1s");
        Assert.Contains("the applier", $"{refusal}", StringComparison.Ordinal);

        // The ALTER may end during this one's wait. The followers then begin it, and no epoch may fail for that.
        var epoch = await Cluster[before.LeaderNumber].EpochAsync();
        var patient = await MysqlhaProgram.RunAsync("switchover");
        Assert.Equal(epoch + (patient.Exit == 0 ? 1 : 0), await Cluster[before.LeaderNumber].EpochAsync());
        await Eventually.HoldsAsync(
            "the table is dropped", async () => await Column.ReadAsync(leader, Exists, value => $"{value}") is ["0"], seconds: 300);
        foreach (var node in SandboxCluster.Numbers)
        {
            await Eventually.HoldsAsync(
                $"node {node} has applied the ALTER too", async () => await Cluster.ReadAsync(node, Exists) is [0], seconds: 300);
        }

        _ = await UntilAsync("the rows are equal again", link => link is { EqualAt: not null, WaitsFor.Length: 1 });
        var after = await Cluster.HealthyAsync(within: 120);
        Assert.Equal(before.Nodes.Select(node => node.MysqldPid), after.Nodes.Select(node => node.MysqldPid));
    }
}
