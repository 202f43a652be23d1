using System.Net.Sockets;
using MySqlConnector;
using MySqlHa.Packets;
using MySqlHa.Sessions;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Sessions.RawClient;
using Account = MySqlHa.Tests.Fixtures.ClusterHarness.SandboxStatus.Account;

namespace MySqlHa.Tests.Clusters.Sessions;

[Collection(ClusterCollection.Name)]
public sealed class SessionLoginTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private const string Elsewhere = "127.9.8.7";

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_proxy_lets_nobody_in_whom_the_server_refuses()
    {
        // The proxy reaches the server from 127.0.0.1.
        (string[] Hosts, bool Direct, bool Proxied)[] cases =
        [
            (["%"], true, true), (["127.%"], true, true), (["127.0.0.0/8"], true, true), (["127.0.0.0/255.0.0.0"], true, true),
            (["127.0.0.1"], false, false), (["127.0.0._"], false, false), (["127.0.0.0/24"], false, false), (["localhost"], false, false),
            ([Elsewhere], true, false), (["%", "127.9.%"], false, false), (["%", "10.%"], true, true),
        ];
        foreach (var (hosts, direct, proxied) in cases)
        {
            await Admin.DoAsync([.. hosts.Select((host, i) => $"CREATE USER guest@'{host}' IDENTIFIED BY 'secret {i}'")]);
            var guest = new Account("guest", "secret 0");
            Assert.Equal((hosts[^1], direct, proxied), (hosts[^1], await RefusalAsync(guest, 3306) == 0, await RefusalAsync(guest) == 0));
            Assert.NotEqual(0, await RefusalAsync(guest with { User = "'guest'" }));
            await Admin.DoAsync([.. hosts.Select(host => $"DROP USER guest@'{host}'")]);
        }

        Assert.Equal(1045, await RefusalAsync(App with { Password = "wrong" }));
        Assert.Equal(1045, await RefusalAsync(App with { Password = "" }));
        Assert.Equal(3159, await RefusalAsync(App, "SslMode=None"));
        var authority = Path.Combine(SandboxCluster.Home, SandboxCluster.BaseIp, "ca.pem");
        Assert.Equal(0, await RefusalAsync(App, $"SslMode=VerifyCA;SslCa={authority}"));
        Assert.Equal(1049, await RefusalAsync(App, "Database=missing"));

        // KILL finds a session of another node's proxy.
        var sleeper = await OpenAsync(node: 2);
        var sleeping = sleeper.AskAsync("SELECT SLEEP(100)");
        await UntilInStateAsync("User sleep");
        await Admin.DoAsync($"KILL QUERY {sleeper.Id}");
        Assert.Equal(("1", "2"), (await sleeping, await sleeper.AskAsync("SELECT 2")));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Clients_without_TLS_get_in_where_server_and_account_allow_it()
    {
        _ = await MysqlhaAsync("config", "set", "require_secure_transport=OFF");
        await UntilAsync("SELECT @@require_secure_transport", "0");
        await Admin.DoAsync("CREATE USER plain IDENTIFIED BY 'päss wörd', empty_one", "CREATE USER strict IDENTIFIED BY 's' REQUIRE SSL");
        Assert.Equal(0, await RefusalAsync(new Account("plain", "päss wörd"), "SslMode=None"));
        Assert.Equal(0, await RefusalAsync(new Account("empty_one", ""), "SslMode=None"));
        Assert.Equal(3159, await RefusalAsync(new Account("strict", "s"), "SslMode=None"));
        await Admin.DoAsync("DROP USER plain, empty_one, strict");
        _ = await MysqlhaAsync("config", "unset", "require_secure_transport");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_proxys_statements_do_not_count_for_a_limit_of_queries()
    {
        var limited = new Account($"limited{Guid.NewGuid():N}"[..16], "l"); // the server keeps the count of a dropped account
        await Admin.DoAsync($"CREATE USER {limited.User} IDENTIFIED BY 'l' WITH MAX_QUERIES_PER_HOUR 20");
        var answers = new List<string>();
        while (answers.Count < 11)
        {
            using var client = await RawClient.OpenAsync(Leader, limited);
            answers.Add(await client.AskAsync("reset", "SET CHARACTER SET latin1", "SELECT FOUND_ROWS(), ROW_COUNT()"));
        }

        await Admin.DoAsync($"DROP USER {limited.User}");
        Assert.Equal([.. Enumerable.Repeat("0 0", 10), "error 1226"], answers);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_session_on_a_reused_connection_is_like_a_new_one_and_needs_a_valid_account()
    {
        await Admin.DoAsync(
            "CREATE ROLE php_role, php_default", "CREATE USER php IDENTIFIED BY 'p' DEFAULT ROLE php_default",
            $"GRANT SELECT ON {Schema}.* TO php_default",
            $"GRANT INSERT ON {Schema}.t TO php_role", "GRANT php_role TO php");
        var (php, ids) = (new Account("php", "p"), new List<string>());
        string expected;
        using (var direct = await RawClient.OpenAsync(Leader, php, port: 3306))
        {
            expected = await VisitAsync(direct);
        }

        // To the proxy, a change of user is a logout and a login.
        var crowd = new List<RawClient>();
        while (crowd.Count < 3 * FreeLinks.Often)
        {
            crowd.Add(await OpenAsync(schema: "", account: php));
        }

        await Eventually.HoldsAsync("connections are reused", AreReusedAsync, seconds: 120, every: TimeSpan.Zero);

        await Admin.DoAsync("ALTER USER php ACCOUNT LOCK");
        var locked = await RefusalAsync(php, 3306);
        var refusals = crowd.Select((client, turn) => Assert.ThrowsAsync<RefusedException>(() => LoginInTurnAsync(client, turn)));
        Assert.All(await Task.WhenAll(refusals), refusal => Assert.Equal(locked, refusal.Error.Number));
        await UntilAsync("SELECT COUNT(*) FROM performance_schema.processlist WHERE USER = 'php'", "0");
        await Admin.DoAsync("DROP USER php", "DROP ROLE php_role, php_default");

        // The logins begin at a fixed rate, however long each takes.
        async Task LoginInTurnAsync(RawClient client, int turn)
        {
            await Task.Delay(30 * turn);
            await client.LoginAsync(php);
        }

        async Task<string> VisitAsync(RawClient client)
        {
            var state = await client.AskAsync("SELECT FOUND_ROWS(), ROW_COUNT(), LAST_INSERT_ID(), DATABASE(), CURRENT_ROLE(), @a,"
                + $" @@collation_connection, @@collation_database, @@autocommit, RELEASE_ALL_LOCKS(), COUNT(*) FROM {Schema}.t");
            state += await client.AskAsync($"INSERT {Schema}.t () VALUES ()");
            await client.DoAsync(
                $"USE {Schema}", "SET ROLE ALL", "SET NAMES latin1, autocommit = 0, @a = GET_LOCK(UUID(), 0)", "INSERT t () VALUES ()");
            ids.Add(await client.AskAsync("SELECT CONNECTION_ID()"));
            return state;
        }

        async Task<bool> AreReusedAsync()
        {
            await Task.WhenAll(crowd.Select(LoginInTurnAsync));
            foreach (var client in crowd)
            {
                Assert.Equal(expected, await VisitAsync(client));
            }

            return ids.Count - ids.Distinct().Count() >= 5;
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_client_without_plugins_is_told_the_other_port_for_an_account_that_needs_one()
    {
        var refusal = await Assert.ThrowsAsync<RefusedException>(() => OpenPlainAsync(Leader, App));
        Assert.True(refusal.Error.Payload.IndexOf("6446"u8) > 0);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Accounts_with_mysql_native_password_need_neither_TLS_nor_plugins_and_their_sessions_move()
    {
        await RestartWithAsync("set", "mysql_native_password=ON", "require_secure_transport=OFF");
        await Admin.DoAsync(
            "CREATE USER old IDENTIFIED WITH mysql_native_password BY 'one' FAILED_LOGIN_ATTEMPTS 2 PASSWORD_LOCK_TIME 1",
            "ALTER USER old IDENTIFIED BY 'zwö' RETAIN CURRENT PASSWORD WITH MAX_QUERIES_PER_HOUR 100");
        const string Plain = "SslMode=None;AllowPublicKeyRetrieval=false";
        var (right, wrong) = (new Account("old", "zwö"), new Account("old", "wrong"));
        using var client = await OpenPlainAsync(Leader, new Account("old", "one"));
        await client.DoAsync("SET @a = 1.5", "SELECT 1 UNION SELECT 2");
        await SwitchOverAsync();

        Assert.Equal("old@% 1.5 2", await client.AskAsync("SELECT CURRENT_USER(), @a, FOUND_ROWS()"));
        Assert.Equal((0, 0), (await RefusalAsync(right, Plain), await RefusalAsync(right)));
        const int Blocked = 3955;
        Assert.Equal((1045, Blocked), (await RefusalAsync(wrong, Plain), await RefusalAsync(wrong, Plain)));
        Assert.Equal(Blocked, await RefusalAsync(right, Plain));
        await Admin.DoAsync("DROP USER old");
        await RestartWithAsync("unset", "mysql_native_password", "require_secure_transport");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Sessions_with_an_old_password_are_closed_without_locking_the_account()
    {
        await Admin.DoAsync(
            "CREATE USER rotated IDENTIFIED BY 'old' FAILED_LOGIN_ATTEMPTS 3 PASSWORD_LOCK_TIME 1",
            "CREATE USER expired IDENTIFIED WITH sha256_password BY 'old' PASSWORD EXPIRE");
        using (var expired = await RawClient.OpenAsync(Leader, new("expired", "old"), capabilities: Modern | Capabilities.ExpiredPasswords))
        {
            Assert.Equal(
                ("error 1820", "1"), (await expired.AskAsync("SELECT 1"), await expired.AskAsync("SET PASSWORD = 'new'", "SELECT 1")));
        }

        var clients = new List<RawClient>();
        while (clients.Count < 10)
        {
            clients.Add(await OpenAsync(schema: "", account: new Account("rotated", "old")));
        }

        await Admin.DoAsync("ALTER USER rotated IDENTIFIED BY 'new'");
        await SwitchOverAsync();
        Assert.All(await Task.WhenAll(clients.Select(client => client.AskAsync("DO 1"))), answer => Assert.Equal(Closed, answer));
        Assert.Equal(0, await RefusalAsync(new Account("rotated", "new")));
        await Admin.DoAsync("DROP USER rotated, expired");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Size_and_time_are_limited_before_the_login_and_after_it()
    {
        var idle = await AfterAsync("SET wait_timeout = 1");
        foreach (var sent in (byte[][])[[0xff, 0xff, 0x7f, 1], [100, 0, 0, 1, 0]])
        {
            using var stranger = new TcpClient(Leader, Port) { ReceiveTimeout = 60_000 };
            using var received = new StreamReader(stranger.GetStream());
            _ = stranger.Client.Send(sent);
            Assert.Equal(sent[0] == 0xff, received.ReadToEnd().Contains("too long", StringComparison.Ordinal));
        }

        Assert.Equal(SqlError.IdleTooLong, new SqlError(await idle.ReadAsync()).Number);
    }

    /// <param name="change">The words after 'mysqlha config'.</param>
    private async Task RestartWithAsync(params string[] change)
    {
        _ = await MysqlhaAsync(["config", .. change]);
        _ = await MysqlhaAsync("restart-mysqld", "--rolling", "--all");
        await HealthyAsync();
    }

    private async Task<int> RefusalAsync(Account account, int port = Port)
    {
        try
        {
            (await RawClient.OpenAsync(Leader, account, port: port, from: Elsewhere)).Dispose();
            return 0;
        }
        catch (RefusedException e)
        {
            return e.Error.Number;
        }
    }

    private async Task<int> RefusalAsync(Account account, string settings)
    {
        await using var connection = new MySqlConnection(
            $"Server={Leader};Port={Port};User={account.User};Password={account.Password};"
            + $"Pooling=false;AllowPublicKeyRetrieval=true;{settings}");
        return await Record.ExceptionAsync(() => connection.OpenAsync()) is { } error ? Assert.IsType<MySqlException>(error).Number : 0;
    }
}
