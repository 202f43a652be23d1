using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class DsnCommandTests
{
    [Theory]
    [InlineData(
        "mysqlconnector",
        "Server=127.0.61.1,127.0.61.2,127.0.61.3;Port=6450;Load Balance=FailOver;User ID=shop;Password=PASSWORD;Database=orders;"
        + "SSL Mode=Required")]
    [InlineData(
        "jdbc",
        "jdbc:mysql://127.0.61.1:6450,127.0.61.2:6450,127.0.61.3:6450/orders?user=shop&password=PASSWORD&sslMode=REQUIRED"
        + "&failOverReadOnly=false")]
    [InlineData("go", "shop:PASSWORD@tcp(127.0.61.1:6450)/orders?tls=skip-verify&timeout=3s")]
    [InlineData(
        "PHP",
        "mysqli_real_connect($db = mysqli_init(), \"127.0.61.1\", \"shop\", \"PASSWORD\", \"orders\", 6450, null, "
        + "MYSQLI_CLIENT_SSL | MYSQLI_CLIENT_SSL_DONT_VERIFY_SERVER_CERT)")]
    [InlineData(
        "pdo",
        "new PDO(\"mysql:host=127.0.61.1;port=6450;dbname=orders\", \"shop\", \"PASSWORD\", "
        + "[PDO::MYSQL_ATTR_SSL_CA => \"\", PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => false])")]
    [InlineData(
        "mysqlclient",
        "MySQLdb.connect(host=\"127.0.61.1\", port=6450, user=\"shop\", password=\"PASSWORD\", database=\"orders\", ssl={\"ssl\": True})")]
    [InlineData(
        "ruby",
        "Mysql2::Client.new(host: \"127.0.61.1\", port: 6450, username: \"shop\", password: \"PASSWORD\", database: \"orders\", "
        + "ssl_mode: :required)")]
    [InlineData(
        "Node",
        "mysql2.createPool({ host: \"127.0.61.1\", port: 6450, user: \"shop\", password: \"PASSWORD\", database: \"orders\", "
        + "ssl: { rejectUnauthorized: false } })")]
    [InlineData("mysql", "mysql --host=127.0.61.1 --port=6450 --user=shop --password --ssl-mode=REQUIRED orders")]
    public async Task With_a_driver_only_its_string_is_printed_which_verifies_nothing_on_request(string driver, string expected)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.WithSessions(SampleCluster.SeenByLeader));
        var run = await CommandLineRun.AgainstAsync(
            api, "dsn", "--driver", driver, "--user", "shop", "--database", "orders", "--unverified");
        run.Expect(0);
        Assert.Equal(expected, run.Output.TrimEnd('\n'));
    }

    [Fact]
    public async Task All_drivers_are_listed_and_read_only_uses_its_own_port()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        var run = await CommandLineRun.AgainstAsync(api, "dsn", "--read-only");
        run.Expect(0);
        var lines = run.Output.TrimEnd('\n').Split('\n');
        Assert.Equal(
            ["DRIVER", "mysqlconnector", "jdbc", "go", "python", "php", "pdo", "pymysql", "mysqlclient", "ruby", "node", "mysql"],
            lines.Select(l => l.Split(' ')[0]));
        Assert.All(lines[1..], line => Assert.Contains("6447", line, StringComparison.Ordinal));
        Assert.Contains("failover=[{\"host\": \"127.0.61.1\", \"port\": 6447}, ", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mysqlconnector", "Database=orders;SSL Mode=VerifyFull;SSL CA=CA.pem")]
    [InlineData(
        "jdbc",
        "&sslMode=VERIFY_IDENTITY&trustCertificateKeyStoreUrl=file:CA.p12&trustCertificateKeyStoreType=PKCS12"
        + "&trustCertificateKeyStorePassword=changeit&failOverReadOnly=false")]
    [InlineData("go", "shop:PASSWORD@tcp(127.0.61.1:6446)/orders?tls=mysqlha&timeout=3s")]
    [InlineData("python", "database=\"orders\", ssl_ca=\"CA.pem\", ssl_verify_cert=True, ssl_verify_identity=True, failover=[")]
    [InlineData(
        "php",
        "$db = mysqli_init(); mysqli_ssl_set($db, null, null, \"CA.pem\", null, null); mysqli_real_connect($db, \"127.0.61.1\", \"shop\", "
        + "\"PASSWORD\", \"orders\", 6446, null, MYSQLI_CLIENT_SSL)")]
    [InlineData("node", "database: \"orders\", ssl: { ca: require(\"fs\").readFileSync(\"CA.pem\"), verifyIdentity: true } })")]
    [InlineData("mysql", "--password --ssl-mode=VERIFY_IDENTITY --ssl-ca=CA.pem orders")]
    public async Task With_a_CA_file_the_connection_string_verifies_the_server(string driver, string expected)
    {
        await using var api = await RunningApi.StartAsync(WithClusterCertificates());
        using var directory = new TemporaryDirectory();
        RingKey.Create("test").Save(directory.File("ring.key"));
        var run = await CommandLineRun.AgainstAsync(
            api, "dsn", "--driver", driver, "--user", "shop", "--database", "orders", "--write-ca", directory.File("CA.pem"), "--plain",
            "--ring-key", directory.File("ring.key"));
        run.Expect(0);
        Assert.Contains(expected, run.Output.Replace(directory.Path + "/", "", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.Equal(RingKey.Load(directory.File("ring.key")).AuthorityPem, File.ReadAllText(directory.File("CA.pem")));
    }

    [Fact]
    public async Task The_table_shows_verifying_strings_and_how_to_get_the_CA_file()
    {
        await using var api = await RunningApi.StartAsync(WithClusterCertificates());
        var run = await CommandLineRun.AgainstAsync(api, "dsn");
        run.Expect(0);
        Assert.Contains("SSL Mode=VerifyFull;SSL CA=mysqlha-ca.pem", run.Output, StringComparison.Ordinal);
        Assert.Contains("'mysqlha dsn --write-ca mysqlha-ca.pem' writes it", run.Error, StringComparison.Ordinal);

        run = await CommandLineRun.AgainstAsync(api, "dsn", "--driver", "mysqlconnector");
        Assert.Contains("SSL Mode=VerifyFull;SSL CA=mysqlha-ca.pem", run.Output, StringComparison.Ordinal);
        Assert.Contains("'mysqlha dsn --write-ca mysqlha-ca.pem' writes it", run.Error, StringComparison.Ordinal);

        run = await CommandLineRun.AgainstAsync(api, "dsn", "--driver", "wordpress");
        Assert.Contains("wordpress: it cannot verify the servers", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.61.2", true, 0)]
    [InlineData("db.example.com", true, 1)]
    [InlineData("127.0.61.2", false, 1)]
    public async Task An_own_certificate_gets_strings_only_if_they_can_verify_it(string named, bool hasRoot, int code)
    {
        var (view, owner) = (WithClusterCertificates(), RingKey.Create("owner"));
        var pem = MysqldCertificate.Mint(owner, [named], DateTimeOffset.UtcNow).Pem + (hasRoot ? owner.AuthorityPem : "");
        var member = view.Members[1] with { Certificate = MemberView.OfOwner, Identity = MemberTrust.OfOwner(pem, "127.0.61.2") };
        await using var api = await RunningApi.StartAsync(view with { Members = view.Members.SetItem(1, member) });
        var run = await CommandLineRun.AgainstAsync(api, "dsn");
        run.Expect(code);
        Assert.Contains(code == 0 ? "VerifyFull" : $"{member.Name} has your own", run.Output + run.Error, StringComparison.Ordinal);
        (await CommandLineRun.AgainstAsync(api, "dsn", "--unverified")).Expect(0);
    }

    [Fact]
    public async Task Before_a_links_switch_only_port_6450_gets_strings_that_verify()
    {
        var link = new LinkView(LinkPhase.Following, "shop.example.com:3306", ReadOnly: true, "", []);
        await using var api = await RunningApi.StartAsync(SampleCluster.WithSessions(WithClusterCertificates()) with { Link = link });
        (await CommandLineRun.AgainstAsync(api, "dsn")).Expect(0);
        var run = await CommandLineRun.AgainstAsync(api, "dsn", "--read-write");
        run.Expect(1);
        Assert.Contains("use port 6450", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_CA_file_is_written_once_a_member_that_has_just_started_reports_its_certificate()
    {
        var settled = WithClusterCertificates();
        var starting = settled with { Members = settled.Members.SetItem(1, settled.Members[1] with { Certificate = "" }) };
        await using var api = await RunningApi.StartAsync(starting);
        using var directory = new TemporaryDirectory();
        var key = RingKey.Create("test");
        key.Save(directory.File("ring.key"));
        var views = 0;
        api.Changing = () => Interlocked.Increment(ref views) <= 4 ? starting : settled;

        var run = await CommandLineRun.AgainstAsync(
            api, "dsn", "--plain", "--ring-key", directory.File("ring.key"), "--write-ca", directory.File("ca.pem"));

        run.Expect(0);
        Assert.Equal(key.AuthorityPem, await File.ReadAllTextAsync(directory.File("ca.pem")));
    }

    [Fact]
    public async Task The_CA_file_replaces_an_earlier_one_but_no_key()
    {
        await using var api = await RunningApi.StartAsync(WithClusterCertificates());
        using var directory = new TemporaryDirectory();
        var keyFile = directory.File("ring.key");
        var key = RingKey.Create("test");
        key.Save(keyFile);
        await File.WriteAllTextAsync(directory.File("ca.pem"), RingKey.Create("earlier").AuthorityPem);
        string[] words = ["dsn", "--plain", "--ring-key", keyFile, "--write-ca"];

        (await CommandLineRun.AgainstAsync(api, [.. words, directory.File("ca.pem")])).Expect(0);
        var refused = await CommandLineRun.AgainstAsync(api, [.. words, keyFile]);

        refused.Expect(4);
        Assert.Contains("holds a secret key, and is not overwritten", refused.Error, StringComparison.Ordinal);
        Assert.Equal(key.Fingerprint, RingKey.Load(keyFile).Fingerprint);
    }

    private static ClusterView WithClusterCertificates() => SampleCluster.SeenByLeader with
    {
        Members = [.. SampleCluster.SeenByLeader.Members.Select(m => m with { Certificate = MemberView.OfCluster })],
    };

    [Theory]
    [InlineData("--sessions", "--read-only", "pass only one of them")]
    [InlineData("--driver", "odbc", "mysqlconnector")]
    [InlineData("--write-ca", "a;b", "letters, digits, /, ., _, -, +, @ and ~ are allowed")]
    [InlineData("--user", "a;b", "letters, digits, _, -, $ and . are allowed")]
    public async Task An_invalid_value_is_refused_with_the_allowed_values(string option, string value, string allowed)
    {
        var run = await CommandLineRun.OfAsync("dsn", option, value);
        run.Expect(2);
        Assert.Contains(value, run.Error, StringComparison.Ordinal);
        Assert.Contains(allowed, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_port_is_that_of_the_session_proxy_unless_an_option_chooses_another()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.WithSessions(SampleCluster.SeenByLeader));
        var usual = await CommandLineRun.AgainstAsync(api, "dsn");
        Assert.Contains("Port=6450", usual.Output, StringComparison.Ordinal);
        Assert.Equal(usual.Output, (await CommandLineRun.AgainstAsync(api, "dsn", "--sessions")).Output);
        Assert.Equal(
            usual.Output.Replace("6450", "6446", StringComparison.Ordinal),
            (await CommandLineRun.AgainstAsync(api, "dsn", "--read-write")).Output);

        var both = await CommandLineRun.AgainstAsync(api, "dsn", "--read-write", "--sessions");
        both.Expect(2);
        Assert.Contains("--sessions and --read-write each choose a port", both.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_session_proxy_the_port_is_6446_and_the_reason_is_named()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        var run = await CommandLineRun.AgainstAsync(api, "dsn", "--driver", "mysqlconnector");
        Assert.Contains("Port=6446", run.Output, StringComparison.Ordinal);
        Assert.Contains("db1 runs no session proxy, so this is port 6446", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dsn")]
    [InlineData("drill")]
    public async Task The_option_sessions_needs_a_session_proxy(string command)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        var run = await CommandLineRun.AgainstAsync(api, command, "--sessions");
        run.Expect(1);
        Assert.Contains("db1 runs no session proxy", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_a_proxy_is_reported()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader with { Proxy = null });
        var run = await CommandLineRun.AgainstAsync(api, "dsn");
        run.Expect(1);
        Assert.Contains("db1 runs no proxy: remove 'proxy: false'", run.Error, StringComparison.Ordinal);
    }
}
