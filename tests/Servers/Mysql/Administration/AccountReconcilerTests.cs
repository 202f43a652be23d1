using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>The leader's agent ensures that no account locks a member out, and that no user takes over a member's account.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class AccountReconcilerTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private static readonly AccountOrder Order = TestNode.Order("for a moment");

    [Theory]
    [InlineData("CREATE USER ''@'127.41.%'")]
    [InlineData("CREATE USER 'mysqlha_repl'@'127.41.0.0/255.255.0.0' IDENTIFIED BY 'mine'")]
    public async Task An_account_that_locks_a_follower_out_is_dropped_and_commits_resume(string statement)
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 1);
        _ = await follower.FollowAsync(leader);
        // A receiver that has logged in still has to register, and an account statement would block that.
        _ = await leader.UntilAsync("attached", s => s.SemiSync.SourceClients == 1);
        await leader.ClientDoesAsync(statement);
        await using (var agent = await leader.AgentAsync())
        {
            var dump = await agent.RowAsync("SELECT ID AS id FROM performance_schema.processlist WHERE USER = 'mysqlha_repl'");
            await agent.ExecuteAsync($"KILL {dump.Number("id")}"); // the receiver reconnects automatically
        }

        _ = await follower.UntilAsync("shut out", s => s.Receiver.ErrorNumber == 1045);
        _ = await leader.UntilAsync("seen to be gone", s => s.SemiSync.SourceClients == 0, 30);

        Assert.Contains("account-dropped", await ReconcileAsync(leader));

        _ = await follower.UntilAsync("let in", s => s.Receiver.State == ReplicationState.On);
        _ = await leader.UntilAsync("attached", s => s.SemiSync.SourceClients == 1);
        await leader.ClientDoesAsync("CREATE DATABASE shop");
        Assert.DoesNotContain("account-dropped", await ReconcileAsync(leader));

        // The follower has dropped the account too, so creating it again causes no conflict there.
        await leader.ClientDoesAsync(statement);
        Assert.Contains("account-dropped", await ReconcileAsync(leader));
        var all = await leader.StatusAsync();
        _ = await follower.UntilAsync("all applied", s => s.Executed.Contains(all.Executed));
    }

    [Fact]
    public async Task An_account_created_in_advance_under_a_members_name_is_not_adopted()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync(
            "CREATE USER mysqlha_r_1 IDENTIFIED BY 'mine'", "ALTER USER mysqlha_r_1 IDENTIFIED BY 'too' RETAIN CURRENT PASSWORD",
            "CREATE USER mysqlha_r_2 IDENTIFIED BY 'mine'", "CREATE DATABASE shop",
            "CREATE DEFINER = 'mysqlha_r_2'@'%' PROCEDURE shop.trap() SET GLOBAL read_only = ON");
        var (first, second) = (new MysqlAccount("mysqlha_r_1", "one's"), new MysqlAccount("mysqlha_r_2", "two's"));

        var outcome = await leader.Server.SetAccessAsync([first, second], [], TestNode.Within(40));

        Assert.Contains("shop.trap", Assert.IsType<Outcome<Nothing>.Refused>(outcome).Refusal.Sentence, StringComparison.Ordinal);
        await OpenAsync(leader, first.User, first.Password);
        foreach (var (user, password) in (ReadOnlySpan<(string, string)>)[(first.User, "mine"), (first.User, "too"), (second.User, "mine"),
            (second.User, "two's")])
        {
            _ = Assert.ThrowsAny<DbException>(() => OpenAsync(leader, user, password).GetAwaiter().GetResult());
        }
    }

    /// <summary>
    /// An account with the grant option can revoke privileges from its own grantor, and no other user could restore them.
    /// </summary>
    [Fact]
    public async Task Repair_restores_the_privileges_of_the_application_account_and_its_password_only_on_request()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync("REVOKE ALL PRIVILEGES, GRANT OPTION FROM app", "SET PASSWORD = 'forgotten'");
        _ = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync("SELECT 1"));

        _ = (await leader.Server.HandleAsync(new RepairUserRequest(0), Order, TestNode.Within(40))).OrThrow();
        _ = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync("SELECT 1"));
        await using var changed = MysqlDriver.Remote(leader.Options.Host, leader.Options.Port, "app", "forgotten");
        await MysqlDriver.OpenAsync(changed);
        await changed.ExecuteAsync("CREATE DATABASE kept");

        var repaired = (await leader.Server.HandleAsync(new RepairUserRequest(0, Password: true), Order, TestNode.Within(40))).OrThrow();

        Assert.Equal((OperatorOutcome.Done, null), (repaired.Outcome, repaired.Password));
        await leader.ClientDoesAsync("CREATE DATABASE shop", "CREATE USER other IDENTIFIED BY 'o'", "GRANT ALL ON shop.* TO other");
    }

    /// <summary>A stored password would leak to backups, clones and readers of the mysql schema.</summary>
    [Fact]
    public async Task No_server_stores_its_replication_password()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        _ = await follower.FollowAsync(leader);
        // Store the password as an earlier agent did.
        await follower.AgentDoesAsync(
            "STOP REPLICA IO_THREAD; CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD = 'repl\\'s'; START REPLICA IO_THREAD");
        await using var agent = await follower.AgentAsync();
        const string Kept = "SELECT User_password AS password FROM mysql.slave_master_info";
        Assert.Equal("repl's", (await agent.RowAsync(Kept)).Text("password"));

        Assert.Equal(ReplicationState.On, (await follower.FollowAsync(leader)).Receiver.State);

        Assert.Equal("", (await agent.RowAsync(Kept)).Text("password"));
    }

    [Fact]
    public async Task A_grant_with_a_pattern_is_reported_once()
    {
        await using var leader = await TestNode.StartAsync(template, 1);
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync("CREATE USER web", "GRANT ALL ON shop_one.* TO web");
        Assert.Empty(await ReconcileAsync(leader));
        await leader.ClientDoesAsync(@"GRANT ALL ON `shop\_two`.* TO web", "GRANT ALL ON `wp%`.* TO web");

        var warning = Assert.Single((await leader.Server.FixAccountsAsync(Order, TestNode.Within(40))).OrThrow());

        Assert.Equal("grant-pattern", warning.Code);
        Assert.Contains(@": 'web'@'%' on `shop\_two`, 'web'@'%' on `wp%`. ", warning.Text, StringComparison.Ordinal);
        Assert.Empty(await ReconcileAsync(leader));
    }

    [Fact]
    public async Task A_cluster_created_by_an_earlier_release_gets_the_current_privileges()
    {
        var options = template.NodeOptions(1) with
        {
            Settings = template.NodeOptions(1).Settings.Add("log_bin_trust_function_creators", "OFF"),
        };
        await LegacyAccounts.CreateAsync(options, LegacyAccounts.Locked);
        await using var leader = await TestNode.StartAsync(options);
        await leader.LeadAsync(acknowledgements: 0);
        _ = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync("FLUSH PRIVILEGES"));

        Assert.Equal(["rights-renewed"], await ReconcileAsync(leader));

        await leader.ClientDoesAsync(
            "FLUSH PRIVILEGES", "SELECT * FROM sys.version", "CREATE DATABASE shop", "CREATE FUNCTION shop.two() RETURNS INT RETURN 2",
            "CREATE DEFINER = 'root'@'localhost' VIEW shop.v AS SELECT 1", "SELECT * FROM shop.v");
        _ = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync("ALTER USER mysqlha_election IDENTIFIED BY 'mine'"));
        var made = await leader.Server.HandleAsync(new AddUserRequest(0, "dump", "backup", null), TestNode.Order("d"),
            TestNode.Within(40));
        Assert.Equal(OperatorOutcome.Done, made.OrThrow().Outcome);
        await using var agent = await leader.AgentAsync();
        var root = await agent.RowAsync(
            "SELECT account_locked AS locked, Super_priv AS super, Create_user_priv AS makes FROM mysql.user WHERE User = 'root'");
        Assert.Equal(("Y", "N", "N"), (root.Text("locked"), root.Text("super"), root.Text("makes")));
        Assert.Empty(await agent.QueryAsync("SELECT User AS user FROM mysql.proxies_priv"));
        Assert.Empty(await ReconcileAsync(leader));
    }

    /// <summary>
    /// Existing administrators remain, and the application cannot act as them until they are reduced. The agent gets its missing
    /// privileges at mysqld's next start.
    /// </summary>
    [Fact]
    public async Task Data_adopted_by_an_earlier_release_keeps_its_root_account()
    {
        var options = template.NodeOptions(1);
        await LegacyAccounts.CreateAsync(
            options, "ALTER USER 'root'@'localhost' IDENTIFIED BY 'r';\nCREATE USER dba IDENTIFIED BY 'd';\n"
                + "GRANT SELECT, INSERT, CREATE USER ON *.* TO dba;\n");
        await using var leader = await TestNode.StartAsync(options);
        await leader.LeadAsync(acknowledgements: 0);
        Assert.Equal(["rights-pending"], await ReconcileAsync(leader, ownsRoot: false));
        Assert.Empty(await ReconcileAsync(leader, ownsRoot: false));

        await leader.KillAsync();
        leader.Options = options with { StartStatements = [.. BootstrapSql.AgentRights(MysqldTemplate.Accounts.Agent)] };
        await leader.StartAgainAsync();
        await leader.LeadAsync(acknowledgements: 0);
        Assert.Equal(["rights-renewed"], await ReconcileAsync(leader, ownsRoot: false));

        await leader.ClientDoesAsync("FLUSH PRIVILEGES");
        foreach (var statement in (string[])["ALTER USER dba IDENTIFIED BY 'mine'", "GRANT dba TO app", "DROP USER 'root'@'localhost'"])
        {
            _ = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync(statement));
        }

        Assert.Equal(["adopt-note", "adopt-note"], await ReconcileAsync(leader, ownsRoot: false));
        Assert.Empty(await ReconcileAsync(leader, ownsRoot: false));
        await using var root = MysqlDriver.Local(options.Socket, "root", "r");
        await MysqlDriver.OpenAsync(root).WaitAsync(TestNode.Within(40));
        await AdoptedAccounts.AssertCannotWritePastReplicationAsync(root);
        await root.ExecuteAsync("CREATE USER owners IDENTIFIED BY 'o'");
    }

    private static async Task<IEnumerable<string>> ReconcileAsync(TestNode leader, bool ownsRoot = true) =>
        (await leader.Server.FixAccountsAsync(Order with { OwnsRoot = ownsRoot }, TestNode.Within(40))).OrThrow().Select(r => r.Code);

    private static async Task OpenAsync(TestNode node, string user, string password)
    {
        await using var connection = MysqlDriver.Remote(node.Options.Host, node.Options.Port, user, password);
        await MysqlDriver.OpenAsync(connection).WaitAsync(TestNode.Within(40));
    }
}
