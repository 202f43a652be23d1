using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary><c>mysqlha adopt-check</c> against a user's running server.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class AdoptCheckTests
{
    [Fact]
    public async Task All_findings_are_reported_while_the_old_server_runs_and_nothing_is_changed()
    {
        using var terminal = new Terminal();
        await using var old = await ForeignServer.StartAsync(terminal);
        var many = Enumerable.Range(1, 25).ToList();
        _ = await terminal.SqlAsync(
            "old.cnf",
            string.Concat(many.Select(n => $"CREATE USER web{n}@localhost; CREATE TABLE shop.m{n} (i INT) ENGINE = MyISAM;"))
                + "CREATE USER app; GRANT ALL ON `sh%`.* TO shop; SET GLOBAL max_connections = 77;"
                + "CREATE PROCEDURE shop.report() CREATE TEMPORARY TABLE w (i INT) ENGINE = MEMORY;"
                + "CREATE DEFINER = gone EVENT shop.orphan ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO SELECT 1");
        var hashed = await terminal.TryAsync("mysql --defaults-file=old.cnf shop -e 'CREATE TABLE h (a TEXT, b CHAR(32) AS (MD5(a)))'");
        const string State = "SELECT @@gtid_executed; SELECT User FROM mysql.user; SHOW SCHEMAS";
        var before = await terminal.SqlAsync("old.cnf", State);
        string[] check = ["adopt-check", "--socket", Path.Combine(terminal.Folder, "old.sock")];

        var (exit, output, errors) = await MysqlhaProgram.RunAsync(check);

        Assert.True(exit == 4, output + errors);
        string[] wanted =
        [
            .. many.Select(n => $"note: the account 'web{n}'@'localhost'"), .. many.Select(n => $"refused: .*shop.m{n} "),
            "refused: it has an account 'app'", "note: the rights of 'shop'@'%' on 'sh%'", "note: the event shop.orphan",
            "are not taken over: .*innodb_buffer_pool_size", "the agent's values: .*gtid_mode", "the server ran.*max_connections",
            "clients without TLS", "note: the procedure shop.report will fail",
        ];
        Assert.All(wanted, pattern => Assert.Matches(pattern, output));
        Assert.Equal(hashed.Exit == 0, output.Contains("the column shop.h.b", StringComparison.Ordinal)); // MySQL 8.4 allows it
        Assert.Equal(before, await terminal.SqlAsync("old.cnf", State));

        var password = Path.Combine(terminal.Folder, "password");
        await File.WriteAllTextAsync(password, "shop\n");
        (exit, _, errors) = await MysqlhaProgram.RunAsync([.. check, "--user", "shop", "--password-file", password]);
        Assert.True(exit == 1 && errors.Contains("does not see all tables", StringComparison.Ordinal), errors);

        _ = await terminal.SqlAsync("old.cnf", "DROP DATABASE shop");
        (exit, output, errors) = await MysqlhaProgram.RunAsync([.. check, "--client-user", "other"]);
        Assert.True(exit == 0, output + errors);
    }
}
