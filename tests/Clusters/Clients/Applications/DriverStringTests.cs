using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>Drivers accept the output of <c>mysqlha dsn</c> unchanged, and encrypt the connection.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class DriverStringTests(SandboxCluster cluster)
{
    /// <summary>For each driver, a program that connects, runs the query in <c>ASKED</c> and prints the result.</summary>
    private static readonly Dictionary<string, string> Code = new()
    {
        ["python"] = Python("mysql.connector"),
        ["pymysql"] = Python("pymysql"),
        ["mysqlclient"] = Python("MySQLdb"),
        ["php"] = "php -r 'eval(getenv(\"DSN\") . \";\"); print_r($db->query(getenv(\"ASKED\"))->fetch_row());'",
        ["pdo"] = "php -r 'eval(\"\\$db = \" . getenv(\"DSN\") . \";\"); print_r($db->query(getenv(\"ASKED\"))->fetch());'",
        ["ruby"] = "ruby -rmysql2 -e 'p eval(ENV[\"DSN\"]).query(ENV[\"ASKED\"]).to_a'",
        ["node"] = "node -e 'const mysql2 = require(\"mysql2\"), pool = eval(process.env.DSN);"
            + " pool.query(process.env.ASKED, (e, rows) => { console.log(e ?? rows); pool.end(); })'",
        ["mysql"] = "sh -c \"$DSN -e \\\"\\$ASKED\\\"\"",
    };

    [Theory(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [InlineData(6450)]
    [InlineData(6446)]
    public async Task Each_string_of_mysqlha_dsn_opens_an_encrypted_connection(int port)
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        foreach (var driver in Code.Keys.Where(d => d != "node" || Has.NodeDriver))
        {
            await terminal.SetDsnAsync(cluster, driver, Dsn.OptionsFor(port));
            Assert.Contains("TLS_", await terminal.RunAsync(Code[driver]), StringComparison.Ordinal);
        }
    }

    /// <summary>Excludes the Node.js driver, which verifies host names but not IP addresses.</summary>
    [Theory(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [InlineData(6450)]
    [InlineData(6446)]
    public async Task Each_string_with_a_CA_file_rejects_a_server_signed_by_another_CA(int port)
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        var authority = Path.Combine(terminal.Folder, "ca.pem");
        foreach (var driver in Code.Keys.Where(d => d != "node"))
        {
            await terminal.SetDsnAsync(cluster, driver, [.. Dsn.OptionsFor(port), "--write-ca", authority]);
            Assert.Contains("TLS_", await terminal.RunAsync(Code[driver]), StringComparison.Ordinal);
            await File.WriteAllTextAsync(authority, Dsn.AnotherAuthority());
            var (_, output, errors) = await terminal.TryAsync(Code[driver]);
            Assert.False(output.Contains("TLS_", StringComparison.Ordinal), $"{driver} verifies nothing: {output}{errors}");
            File.Delete(authority);
        }
    }

    [Fact(Skip = "needs tools/fetch-applications --extras", SkipUnless = nameof(Has.ApplicationExtras), SkipType = typeof(Has))]
    public async Task Django_runs_parallel_tests_with_the_printed_settings_and_option_file()
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        (terminal["HOME"], terminal["EXTRAS"]) = (terminal.Folder, Programs.Extras);
        await terminal.SetDsnAsync(cluster, "my.cnf");
        _ = await terminal.RunAsync("echo \"$DSN\" > .my.cnf && mysql -e 'CREATE DATABASE IF NOT EXISTS site'");
        await terminal.SetDsnAsync(cluster, "django", "--database", "site", "--write-ca", Path.Combine(terminal.Folder, "ca.pem"));
        await File.WriteAllTextAsync(Path.Combine(terminal.Folder, "both.py"), """
            import multiprocessing
            multiprocessing.set_start_method("fork", force=True) # the private Python cannot start itself
            from django.contrib.contenttypes.models import ContentType
            from django.test import TestCase
            class One(TestCase):
                def test_rows(self): self.assertEqual(1, ContentType.objects.count())
            class Two(One): pass
            """);
        Assert.Contains("Ran 2 tests", await terminal.RunAsync("""
            printf '%s\n' "$DSN" 'INSTALLED_APPS = ["django.contrib.contenttypes"]' > settings.py &&
            ln -s "$EXTRAS"/usr/lib/python3/dist-packages/* . && python3 -m django test both --settings settings --parallel 2 --noinput 2>&1
            """), StringComparison.Ordinal);
    }

    /// <summary>The first error that most users get. docs/applications/clients.md lists it by number.</summary>
    [Theory(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [InlineData(6450)]
    [InlineData(6446)]
    public async Task Drivers_that_do_not_encrypt_by_default_get_error_3159(int port)
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        (terminal["H"], terminal["U"], terminal["P"]) = (ClusterTerminal.Host, cluster.Client!.User, cluster.Client.Password);
        string[] programs =
        [
            $"php -r 'new mysqli(getenv(\"H\"), getenv(\"U\"), getenv(\"P\"), null, {port});'",
            $"php -r 'new PDO(\"mysql:port={port};host=\" . getenv(\"H\"), getenv(\"U\"), getenv(\"P\"));'",
            "python3 -c 'import os, MySQLdb as m; e = os.environ;"
                + $" m.connect(host=e[\"H\"], port={port}, user=e[\"U\"], password=e[\"P\"])'",
            $"ruby -rmysql2 -e 'Mysql2::Client.new(host: ENV[\"H\"], port: {port}, username: ENV[\"U\"], password: ENV[\"P\"])'",
        ];
        foreach (var program in programs)
        {
            var (exit, output, errors) = await terminal.TryAsync(program);
            Assert.NotEqual(0, exit);
            Assert.Contains("insecure transport are prohibited", output + errors, StringComparison.Ordinal);
        }
    }

    private static string Python(string module) =>
        $"python3 -c 'import os, {module}; c = eval(os.environ[\"DSN\"]); k = c.cursor(); "
            + "k.execute(os.environ[\"ASKED\"]); print(k.fetchone())'";
}
