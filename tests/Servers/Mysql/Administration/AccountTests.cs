using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>The account for people and applications can create accounts, but cannot change the cluster's accounts.</summary>
public sealed class AccountTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const int AccessDenied = 1227;
    private const int TableAccessDenied = 1142;

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Application_accounts_created_on_the_leader_replicate_to_the_follower()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 1);
        _ = await follower.FollowAsync(leader);

        await leader.ClientDoesAsync(
            "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
            "CREATE USER ann IDENTIFIED BY 'ann''s'", "GRANT SELECT, INSERT ON shop.* TO ann", "GRANT ALTER, CREATE, DROP ON *.* TO ann");
        var source = await leader.StatusAsync();
        _ = await follower.UntilAsync("all applied", s => s.Executed.Equals(source.Executed));

        await using var ann = MysqlDriver.Remote(leader.Options.Host, leader.Options.Port, "ann", "ann's");
        await MysqlDriver.OpenAsync(ann).WaitAsync(TestNode.Within(40));
        await ann.ExecuteAsync("INSERT INTO shop.orders VALUES (1)");

        // A new account inherits the partial revokes of its grantor.
        var own = await Assert.ThrowsAnyAsync<DbException>(() => ann.ExecuteAsync("DROP TABLE mysqlha.marker"));
        Assert.Equal(TableAccessDenied, MysqlDriver.ErrorNumber(own));

        var written = (await leader.StatusAsync()).Executed;
        _ = await follower.UntilAsync("the row is applied", s => s.Executed.Contains(written));
        await using var same = MysqlDriver.Remote(follower.Options.Host, follower.Options.Port, "ann", "ann's");
        await MysqlDriver.OpenAsync(same).WaitAsync(TestNode.Within(40));
        Assert.Equal(1, (await same.QueryAsync("SELECT COUNT(*) AS n FROM shop.orders"))[0].Number("n"));
        await An_account_that_was_adopted_with_SUPER_is_reduced_on_both_servers(leader, follower);
    }

    /// <summary>Simulates a cluster that an earlier version created months ago, with the settings of a hardening guide.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Password_expiry_and_connection_limits_lock_out_neither_agents_nor_followers()
    {
        var rules = new Dictionary<string, string> { ["default_password_lifetime"] = "1", ["max_user_connections"] = "2" };
        await using var nodes = await TestNodes.StartAsync(template, 2, o => o with { Settings = o.Settings.SetItems(rules) });
        foreach (var node in new[] { nodes[0], nodes[1] })
        {
            await node.KillAsync();
            var mysqld = await PrivateMysqld.StartAsync(node.Options, TestNode.Within(60));
            await using (var root = MysqlDriver.Local(PrivateMysqld.SocketOf(node.Options), "root", ""))
            {
                await MysqlDriver.OpenAsync(root).WaitAsync(TestNode.Within(40));
                await root.ExecuteAsync("SET sql_log_bin = 0; UPDATE mysql.user SET password_lifetime = NULL, max_user_connections = 0,"
                    + " password_last_changed = NOW() - INTERVAL 100 DAY");
            }

            mysqld.ShutDown();
            _ = await mysqld.Exited.WaitAsync(TestNode.Within(60));
            await node.StartAgainAsync();
        }

        await nodes[0].LeadAsync(acknowledgements: 0);
        var following = await nodes[1].FollowAsync(nodes[0]);
        Assert.Equal(ReplicationState.On, following.Receiver.State);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_members_account_is_changed_only_if_it_is_locked()
    {
        const string Altered = "(SELECT COUNT_STAR FROM performance_schema.events_statements_summary_global_by_event_name"
            + " WHERE EVENT_NAME = 'statement/sql/alter_user')";
        const string Locked = "(SELECT account_locked FROM mysql.user WHERE User = 'mysqlha_later')";
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(acknowledgements: 0);
        await using var agent = await leader.AgentAsync();
        var later = new MysqlAccount("mysqlha_later", "later's");
        async Task<(long Altered, string Locked)> AfterAsync(MysqlAccount[] letIn, string[] lockedOut)
        {
            _ = (await leader.Server.SetAccessAsync(letIn, lockedOut, TestNode.Within(40))).OrThrow();
            var row = await agent.RowAsync($"SELECT {Altered} AS altered, {Locked} AS locked");
            return (row.Number("altered"), row.Text("locked"));
        }

        var (altered, _) = await AfterAsync([later], []);
        Assert.Equal((altered, "N"), await AfterAsync([later], []));
        Assert.Equal((altered + 1, "Y"), await AfterAsync([], [later.User]));
        Assert.Equal((altered + 2, "N"), await AfterAsync([later], []));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_application_cannot_change_the_clusters_accounts()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(acknowledgements: 0);
        var later = new MysqlAccount("mysqlha_later", "later's");
        _ = (await leader.Server.SetAccessAsync([later], [], TestNode.Within(40))).OrThrow();
        var tool = new AddUserRequest(0, "tool", UserRules.Operator, null);
        _ = (await leader.Server.HandleAsync(tool, TestNode.Order("tool's"), TestNode.Within(40))).OrThrow();
        var accounts = MysqldTemplate.Accounts;
        string[] all =
        [
            "'tool'@'%'",
            $"'{accounts.Agent.User}'@'localhost'",
            .. new[] { accounts.Replication, accounts.Cloning, accounts.Election!, later }.Select(a => $"'{a.User}'@'%'"),
        ];
        foreach (var statement in all.SelectMany(a => (string[])
            [$"ALTER USER {a} IDENTIFIED BY 'mine'", $"ALTER USER {a} ACCOUNT UNLOCK", $"DROP USER {a}",
                $"RENAME USER {a} TO other", $"GRANT {a} TO app"]))
        {
            var refused = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync(statement));
            Assert.True(MysqlDriver.ErrorNumber(refused) == AccessDenied, $"{statement}: {refused.Message}");
        }

        foreach (var privilege in (string[])["SYSTEM_USER", "CONNECTION_ADMIN", "SYSTEM_VARIABLES_ADMIN", "REPLICATION SLAVE", "SUPER"])
        {
            var statement = $"GRANT {privilege} ON *.* TO 'app'@'%'";
            _ = await Assert.ThrowsAnyAsync<DbException>(() => leader.ClientDoesAsync(statement));
        }
    }

    private static async Task An_account_that_was_adopted_with_SUPER_is_reduced_on_both_servers(TestNode leader, TestNode follower)
    {
        await leader.AgentDoesAsync(
            "CREATE USER old IDENTIFIED BY 'old', feed; GRANT REPLICATION SLAVE, RELOAD, SELECT ON *.* TO feed;"
            + " GRANT UPDATE ON mysql.user TO feed;"
            + " GRANT SELECT, INSERT, UPDATE, DELETE, CREATE USER, RELOAD, ROLE_ADMIN, SYSTEM_USER ON *.* TO old WITH GRANT OPTION;"
            + " UPDATE mysql.user SET Super_priv = 'Y' WHERE User = 'old';"
            + " INSERT mysql.global_grants VALUES ('old', '%', 'SESSION_VARIABLES_ADMIN', 'N'); FLUSH PRIVILEGES");

        var notices = (await leader.Server.FixAccountsAsync(TestNode.Order("") with { OwnsRoot = false }, TestNode.Within(40))).OrThrow();

        Assert.Equal(
            "the account 'feed'@'%' loses RELOAD, rights in the schema mysql|"
                + "the account 'old'@'%' loses SUPER, RELOAD, rights in the schema mysql, SESSION_VARIABLES_ADMIN, SYSTEM_USER",
            string.Join('|', notices.Where(notice => notice.Code == "adopt-note").Select(notice => notice.Text.Split(". Remedy")[0])));
        await using var old = MysqlDriver.Remote(leader.Options.Host, leader.Options.Port, "old", "old");
        await MysqlDriver.OpenAsync(old).WaitAsync(TestNode.Within(40));
        await AdoptedAccounts.AssertCannotWritePastReplicationAsync(old);
        await old.ExecuteAsync("INSERT INTO shop.orders VALUES (2); CREATE USER made; FLUSH TABLES");
        var written = (await leader.StatusAsync()).Executed;
        _ = await follower.UntilAsync("all is applied", s => s.Executed.Contains(written));
        const string Held = "GROUP_CONCAT(GRANTEE, PRIVILEGE_TYPE ORDER BY GRANTEE, PRIVILEGE_TYPE) FROM information_schema.USER_PRIVILEGES"
            + " WHERE GRANTEE REGEXP 'old|feed' AND PRIVILEGE_TYPE REGEXP 'SUPER|RELOAD|SLAVE|SYSTEM|SESSION'";
        await using var agent = await follower.AgentAsync();
        Assert.Equal("'feed'@'%'REPLICATION SLAVE", (await agent.RowAsync($"SELECT {Held}")).First);
    }
}
