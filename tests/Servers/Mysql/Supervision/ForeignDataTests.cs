using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Administration;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

/// <summary>Checks of data that no agent created: first on its files alone, then through a private server.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ForeignDataTests : IAsyncLifetime
{
    private static readonly ClusterAccounts Accounts = MysqldTemplate.Accounts;
    private readonly string _home = Directory.CreateTempSubdirectory("ha").FullName;
    private readonly List<string> _notes = [];
    private Version _server = MysqldBinary.Oldest;

    private string Data => Path.Combine(_home, "data");

    private MysqldOptions Options => new()
    {
        Command = MysqldOnThisMachine.Mysqld,
        DataDirectory = Data,
        RunDirectory = Path.Combine(_home, "run"),
        ErrorLog = Path.Combine(_home, "mysqld.log"),
        Host = "127.0.41.9",
        ServerId = 9,
    };

    public async ValueTask InitializeAsync() =>
        _server = (await MysqldBinary.InspectAsync(MysqldOnThisMachine.Mysqld, TestNode.Within(40))).Version;

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_home, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Obstacles_to_adoption_are_detected_without_changing_the_data()
    {
        await PlainServer.MakeAsync(Data, _home, ["--log-bin=binlog"], kill: false, "CREATE DATABASE `old shop`",
            "CREATE TABLE `old shop`.orders (id INT PRIMARY KEY) ENGINE = MyISAM", "CREATE TABLE `old shop`.cart (id INT) ENGINE = MEMORY",
            "CREATE TABLE `old shop`.parts (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2");
        var before = PlainServer.Fingerprint(Data);
        var tables = Refused(_server);
        Assert.Contains("not InnoDB", tables, StringComparison.Ordinal);
        Assert.Contains(": old shop.cart (MEMORY), old shop.orders (MyISAM)", tables, StringComparison.Ordinal);
        Assert.DoesNotContain("parts", tables, StringComparison.Ordinal);
        var older = Refused(new Version(8, 3, 0));
        Assert.Contains($"it is of MySQL {_server}, and mysqld here is 8.3.0: a server cannot use the data of a newer one",
            older, StringComparison.Ordinal);
        Assert.Contains("not InnoDB", older, StringComparison.Ordinal);
        Assert.Equal(before, PlainServer.Fingerprint(Data));

        // Check while the data's own server runs, then after a kill, with and without the binary log that shows unfinished commits.
        using (var server = PlainServer.Run(_home, $"--datadir={Data}", "--skip-networking", $"--socket={_home}/plain.sock",
            $"--pid-file={_home}/plain.pid", "--log-bin=binlog"))
        {
            try
            {
                var inUse = $"process {server.Id} (mysqld) uses it";
                _ = await Eventually.ReadAsync(
                    "the server has its socket, and is named",
                    () => Task.FromResult(Refused(_server)),
                    refused => refused.Contains(inUse, StringComparison.Ordinal) && File.Exists($"{_home}/plain.sock"),
                    seconds: 60);
            }
            finally
            {
                server.Kill();
                await server.WaitForExitAsync();
            }
        }

        Assert.DoesNotContain("shut down cleanly", Refused(_server), StringComparison.Ordinal);
        File.Move(Path.Combine(Data, "binlog.index"), Path.Combine(_home, "binlog.index"));
        Assert.Contains("it was not shut down cleanly", Refused(_server), StringComparison.Ordinal);
        File.Move(Path.Combine(_home, "binlog.index"), Path.Combine(Data, "binlog.index"));
        await PlainServer.ServeAsync(Data, _home, ["--log-bin=binlog"], kill: false,
            "ALTER TABLE `old shop`.orders ENGINE = InnoDB", "DROP TABLE `old shop`.cart");
        File.Delete(Path.Combine(Data, "binlog.index"));
        ForeignData.RequireFit(Data, _server);

        File.WriteAllText(Path.Combine(Data, "mysql_upgrade_history"), ""); // as after a power loss
        Assert.Null(ForeignData.WrongVersion(Data, MysqldBinary.Oldest));
        File.Delete(Path.Combine(Data, "mysql_upgrade_history"));
        Assert.Contains("older than 8.4", Refused(_server), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Problems_that_only_a_server_can_detect_are_refused_and_existing_accounts_are_kept()
    {
        await PlainServer.MakeAsync(Data, _home, [], kill: false, "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
            "CREATE USER app IDENTIFIED BY 'mine'", "CREATE USER reader IDENTIFIED BY 'r'", "GRANT SELECT ON *.* TO reader",
            "CREATE USER admin@localhost IDENTIFIED BY 'secret'", "GRANT ALL ON *.* TO admin@localhost WITH GRANT OPTION",
            "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '10.9.8.7'",
            "XA START 'open'", "INSERT INTO shop.orders VALUES (1)", "XA END 'open'", "XA PREPARE 'open'");
        ForeignData.RequireFit(Data, _server);
        var refused = Assert.IsType<Outcome<Nothing>.Refused>(await AdoptAsync()).Refusal;
        Assert.Equal(RefusalReason.Unfit, refused.Reason);
        Assert.Contains("it replicates by channel '' from 10.9.8.7", refused.Sentence, StringComparison.Ordinal);
        Assert.Contains("1 prepared XA transactions are open", refused.Sentence, StringComparison.Ordinal);
        Assert.Contains("it has an account 'app'@'%'", refused.Sentence, StringComparison.Ordinal);

        await PlainServer.ServeAsync(Data, _home, [], kill: false,
            "STOP REPLICA", "RESET REPLICA ALL", "XA COMMIT 'open'", "DROP USER app");
        _ = (await AdoptAsync()).OrThrow();
        _ = (await AdoptAsync()).OrThrow(); // a second attempt accepts the first one's changes
        DataDirectory.MarkComplete(Data, "ours");
        var mysqld = await MysqldProcess.StartAsync(Options, TestNode.Within(60));
        try
        {
            await using var server = new LocalServer(TestNode.Access(Options));
            _ = (await server.TakeLockAsync(TestNode.Within(40))).OrThrow();
            var status = Assert.IsType<ProbeOutcome.Answered>(await server.ProbeAsync(TestNode.Within(40))).Status;
            Assert.True(status is { SuperReadOnly: true, OfflineMode: true });
            Assert.True(status.Purged.Count >= 2 && status.Executed.Contains(status.Purged), $"{status.Executed}, purged {status.Purged}");
            _ = (await server.PromoteAsync(new PromoteOrder(0, () => Task.FromResult(true)), TestNode.Within(40))).OrThrow();
            _ = (await server.OpenToClientsAsync(() => true, TestNode.Within(40))).OrThrow();
            foreach (var (user, password) in ((string, string)[])[("root", ""), ("admin", "secret")])
            {
                await using var connection = MysqlDriver.Local(Options.Socket, user, password);
                await MysqlDriver.OpenAsync(connection);
                await AdoptedAccounts.AssertCannotWritePastReplicationAsync(connection);
                Assert.Equal("1", (await connection.RowAsync("SELECT COUNT(*) AS n FROM shop.orders"))["n"]);
            }

            // The application must not be able to act as an account that can read the mysql schema.
            await using var agent = MysqlDriver.Local(Options.Socket, Accounts.Agent.User, Accounts.Agent.Password);
            await MysqlDriver.OpenAsync(agent);
            var shielded = await agent.QueryAsync("SELECT User AS user FROM mysql.global_grants WHERE PRIV = 'SYSTEM_USER'");
            Assert.Contains(shielded, r => r.Text("user") == "reader");
        }
        finally
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
        }
    }

    [Fact]
    public async Task Incompatibilities_are_reported_with_a_remedy_before_anything_is_written()
    {
        await PlainServer.MakeAsync(Data, _home, [], kill: false, "CREATE DATABASE shop_one", "CREATE USER fine IDENTIFIED BY 'secret'",
            "CREATE USER fine@localhost IDENTIFIED BY 'secret'", "CREATE USER web@localhost IDENTIFIED BY 'secret'",
            "CREATE USER web@'backend.example.com' IDENTIFIED BY 'secret'", "CREATE USER web@'cafe.ad' IDENTIFIED BY 'secret'",
            "CREATE USER web@'10.1.%' IDENTIFIED BY 'secret'", "CREATE USER fine@'10.1.%' IDENTIFIED BY 'secret'",
            "CREATE USER ''@'10.2.%'", "GRANT ALL ON `shop__ne`.* TO fine", "CREATE USER old IDENTIFIED BY 'secret'",
            "UPDATE mysql.user SET plugin = 'mysql_native_password' WHERE User = 'old'", @"GRANT ALL ON `shop\_%`.* TO fine",
            "GRANT ALL ON shop_one.* TO fine", "CREATE USER gone",
            "CREATE DEFINER = gone EVENT shop_one.purge ON SCHEDULE EVERY 1 DAY DO SELECT 1",
            "CREATE DEFINER = fine EVENT shop_one.tidy ON SCHEDULE EVERY 1 DAY DO SELECT 1", "DROP USER gone",
            "SET PERSIST max_connections = 77", "SET PERSIST_ONLY innodb_read_io_threads = 5");
        _ = (await AdoptAsync()).OrThrow();
        Assert.Equal(
            [
                "the account 'old'@'%' cannot log in: its plugin mysql_native_password is not loaded",
                "the account 'web'@'localhost' can log in on its own machine alone",
                "the account 'web'@'backend.example.com' cannot log in: host names are not resolved",
                "the account 'web'@'cafe.ad' cannot log in: host names are not resolved",
                "the account 'web'@'10.1.%' can log in from these addresses alone",
                "the account ''@'10.2.%' will be dropped: nodes would log in as this account, and fail",
                @"the rights of 'fine'@'%' on 'shop\\_%' reach no schema: here names of schemas in GRANT are taken literally",
                "the rights of 'fine'@'%' on 'shop__ne' reach no schema: here names of schemas in GRANT are taken literally",
                "the event shop_one.purge cannot run: its definer gone@% does not exist",
            ],
            _notes.SkipLast(1).Select(n => n.Split(". Remedy: ")[0]));
        Assert.StartsWith("the account 'root'@'localhost' loses SUPER, RELOAD, ", _notes[^1], StringComparison.Ordinal);
        Assert.Equal(["innodb_read_io_threads", "max_connections"], PersistedSettings.In(Data).Keys);
        Assert.Empty(PersistedSettings.In(_home));
    }

    private async Task<Outcome<Nothing>> AdoptAsync()
    {
        var mysqld = await PrivateMysqld.StartAsync(Options, TestNode.Within(60));
        try
        {
            return await Adopting.AdoptAsync(
                PrivateMysqld.SocketOf(Options), BootstrapSql.Statements(Accounts), Accounts.Application!, Guid.NewGuid(), _notes.Add,
                TestNode.Within(40));
        }
        finally
        {
            mysqld.ShutDown();
            Assert.Equal(0, (await mysqld.Exited).ExitCode);
        }
    }

    private string Refused(Version server)
    {
        var refused = Assert.Throws<SupervisionException>(() => ForeignData.RequireFit(Data, server));
        Assert.Equal(SupervisionError.ForeignData, refused.Error);
        return refused.Message;
    }
}
