using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Sessions;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

/// <summary>Stored code that comes and goes between two readings of the catalog.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class CodeLogTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Trigger = "CREATE TRIGGER r BEFORE INSERT ON t FOR EACH ROW SET @a = 1";

    private static readonly (string Statements, SqlTraits? Passed)[] Cases =
    [
        ("CREATE TABLE t (id INT PRIMARY KEY); INSERT t VALUES (1); DROP TABLE t", null),
        ("CREATE FUNCTION f() RETURNS INT NO SQL RETURN GET_LOCK('a', 0)", null),
        ("DROP FUNCTION f; CREATE FUNCTION f() RETURNS INT NO SQL RETURN GET_LOCK('b', 0)", null),
        ("CREATE PROCEDURE p() DO GET_LOCK('it\\'s', 0); FLUSH BINARY LOGS; DROP PROCEDURE p", SqlTraits.TakesLock),
        ("SET sql_mode = 'NO_BACKSLASH_ESCAPES'; CREATE PROCEDURE p() DO '\\', GET_LOCK('a', 0); DROP PROCEDURE p", SqlTraits.TakesLock),
        ("CREATE PROCEDURE p() DO 1; DROP PROCEDURE p", SqlTraits.None),
        ($"CREATE TABLE t (id INT PRIMARY KEY); {Trigger}; DROP TABLE t", SqlTraits.HidesState),
        ($"CREATE TABLE t (id INT PRIMARY KEY); {Trigger}; ALTER TABLE t RENAME u", SqlTraits.HidesState),
        ("RENAME TABLE u TO t", null),
        ("RENAME TABLE t TO u; DROP TRIGGER r", SqlTraits.None),
        ("CREATE VIEW v AS SELECT GET_LOCK('a', 0) AS n; CREATE OR REPLACE VIEW v AS SELECT 1 AS n", SqlTraits.TakesLock),
        ("ALTER VIEW v AS SELECT GET_LOCK('a', 0) AS n; ALTER VIEW v AS SELECT 1 AS n", SqlTraits.TakesLock),
        ("CREATE PROCEDURE p() SET ROLE NONE; DROP DATABASE shop", SqlTraits.SetsRole),
    ];

    [Fact]
    public async Task The_logs_of_leader_and_follower_show_the_code_that_has_come_and_gone()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        await nodes[0].LeadAsync(acknowledgements: 0);
        _ = await nodes[1].FollowAsync(nodes[0]);
        await using var client = await nodes[0].ClientAsync();
        await client.ExecuteAsync("CREATE DATABASE shop; USE shop");
        CodeLog[] logs = [LogOf(nodes[0]), LogOf(nodes[1])];
        var known = GtidSet.Empty;
        foreach (var (statements, passed) in Cases)
        {
            known = (await nodes[0].StatusAsync()).Executed;
            await client.ExecuteAsync(statements);
            var all = (await nodes[0].StatusAsync()).Executed;
            _ = await nodes[1].UntilAsync("all is applied", status => status.Executed.Contains(all));

            // A new reader is that of a restarted agent or server.
            CodeLog[] readers = [.. logs, LogOf(nodes[0])];
            Assert.All(readers, log => Assert.Equal((statements, passed), (statements, log.PassedSince(known, GtidSet.Empty))));
            Assert.All(readers, log => Assert.Null(log.PassedSince(all, GtidSet.Empty)));
        }

        var now = (await nodes[0].StatusAsync()).Executed;
        Assert.True(logs[0].PassedSince(known, purged: now)?.HasFlag(SqlTraits.TakesLock | SqlTraits.HidesState));
    }

    private static CodeLog LogOf(TestNode node) => new(node.Options.DataDirectory, CodeIndex.TraitsOf);
}
