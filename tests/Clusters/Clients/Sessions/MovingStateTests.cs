using System.Text;
using MySqlHa.Packets;
using MySqlHa.Sessions;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Sessions.RawClient;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>One session for each kind of state, through one change of leader. This also tests what MySQL's trackers report.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class MovingStateTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private const string RolledBack = "error 1213", Lost = "error 1105";

    private const string Inherited = "SELECT @@lc_time_names, @@transaction_isolation";

    /// <summary>Leaves out those without a session's value. A server derives some of them, like back_log, when it starts.</summary>
    private const string AllVariables = "SELECT CONCAT(VARIABLE_NAME, '=', VARIABLE_VALUE) FROM performance_schema.variables_by_thread"
        + " WHERE THREAD_ID = PS_CURRENT_THREAD_ID() AND VARIABLE_VALUE REGEXP '^(ON|OFF|[0-9]{1,10})$' AND VARIABLE_NAME NOT REGEXP"
        + " '^(session_track|pseudo_|rpl_|rand_|identity|max_execution_time|event_sched)|(_id|_count|_port)$' ORDER BY 1";

    /// <summary>Statements are separated by " | ". The answer after a crash is given only if it differs.</summary>
    private static readonly (string Before, string After, string Planned, string? Crashed)[] Cases =
    [
        ("SET sql_mode = 'ANSI_QUOTES', time_zone = '+05:30', long_query_time = 1.5, character_set_results = NULL, sql_select_limit = 1",
            "SELECT @@sql_mode, @@time_zone, @@long_query_time, @@character_set_results", "ANSI_QUOTES +05:30 1.500000 NULL", null),
        ("SET NAMES latin1 COLLATE latin1_german2_ci", "SELECT @@character_set_client, @@collation_connection", "latin1 latin1_german2_ci",
            null),
        ("SET NAMES latin1 COLLATE latin1_bin | SET NAMES latin2", "SELECT @@collation_connection", "latin2_general_ci", null),
        ("SET NAMES latin1 | SET @a = 1 | reset", "SELECT @@character_set_client = @@global.character_set_client, @a, DATABASE()",
            $"1 NULL {Schema}", null),
        ("USE `sessions é` | SET character_set_client = latin1", "SELECT DATABASE(), @@character_set_client", "sessions é latin1", null),
        ("SET session_track_system_variables = '', time_zone = '+01:00' | SET sql_mode = ''", "SELECT @@time_zone, @@sql_mode", "+01:00 ",
            null),
        ("SELECT /*+ SET_VAR(div_precision_increment = 9) */ 1 / 3", "SELECT 1 / 3", "0.3333", null),
        ("SET TRANSACTION READ ONLY", "INSERT t (v) VALUES ('no')", "error 1792", null),
        ("SET TRANSACTION READ ONLY | SELECT * FROM fixed", "INSERT t (v) VALUES ('yes')", "", null),
        ("SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY",
            "SELECT * FROM fixed | SELECT @@transaction_isolation, @@transaction_read_only", "SERIALIZABLE 1", null),
        ("BEGIN", "INSERT t (v) VALUES ('undone') | ROLLBACK | SELECT COUNT(*) FROM t WHERE v = 'undone'", "0", null),
        ("SET autocommit = 0 | SELECT * FROM fixed", "SELECT n, @@autocommit FROM fixed WHERE n = 2", "2 0", null),
        ("START TRANSACTION READ ONLY | SELECT * FROM fixed", "DELETE FROM fixed", "error 1792", null),
        ("BEGIN | SELECT * FROM changing", "SELECT 1", RolledBack, null),
        ("BEGIN | SELECT * FROM changing", "COMMIT", "", null),
        ("SET ROLE sessions_role", "SELECT CURRENT_ROLE()", "`sessions_role`@`%`", null),
        ("SELECT SQL_CALC_FOUND_ROWS * FROM fixed LIMIT 1", "SELECT FOUND_ROWS()", "3", null),
        ("SELECT 1 / 0", "SHOW WARNINGS", Lost, null),
        ("DO 1 / 0; SHOW COUNT(*) ERRORS", "SHOW WARNINGS", Lost, null),
        ("DO 1 / 0; DO 1", "SHOW WARNINGS", "", null),
        ("SELECT SQL_CALC_FOUND_ROWS * FROM fixed LIMIT 1 | SHOW WARNINGS; SELECT 1", "SELECT FOUND_ROWS()", "1", Lost),
        ("SELECT 1", "SHOW WARNINGS", "", null),
        ("INSERT t (v) VALUES ('counted')", "SELECT ROW_COUNT()", Lost, null),
        ("INSERT t (v) VALUES ('counted')", "CALL skips(0)", Lost, null),
        ("INSERT t (v) VALUES ('counted')", "CALL idles() | SELECT ROW_COUNT()", Lost, null),
        ("INSERT t (v) VALUES ('young')",
            "CREATE VIEW young AS SELECT 'unknown' AS v | SELECT * FROM young"
                + " | ALTER VIEW young AS SELECT v FROM t WHERE id = LAST_INSERT_ID() | SELECT * FROM young", "young", Lost),
        ("SET @n = _latin1 '' COLLATE latin1_bin | SET @n = NULL", "SELECT @n, COLLATION(@n)", "NULL latin1_bin", Closed),
        ("INSERT t (v) VALUES ('auto') | INSERT t VALUES (900, 'given')", "SELECT v FROM t WHERE id = LAST_INSERT_ID()", "auto", Lost),
        ("INSERT t (v) VALUES ('old')", "INSERT t (v) VALUES ('new') | SELECT v FROM t WHERE id = LAST_INSERT_ID()", "new", null),
        ("SET @i = -7, @u = 18446744073709551615, @d = 1.50, @f = 0.1e0, @s = _latin1 X'E9' COLLATE latin1_bin, @b = X'00FF', @n = NULL",
            "SELECT @i / 2, @u - 1, @d, @d + 0.1 + 0.1 + 0.1 = 1.8, @f * 3, HEX(@s), COLLATION(@s), HEX(@b), COLLATION(@b), @n",
            "-3.5000 18446744073709551614 1.50 1 0.30000000000000004 E9 latin1_bin 00FF binary NULL", Closed),
        ("SET @f = -1.5522042769493574e-201", "SELECT @f", "-1.5522042769493574e-201", Closed),
        ("SELECT @a := 5 | SELECT 6 INTO @`B c`", "SELECT @a, @`b C`", "5 6", Closed),
        ("SET collation_connection = utf16_bin, @i = 7, @d = 1.5", "SELECT @i, @d", "7 1.5", Closed),
        ("LOCK TABLES fixed READ | DROP TEMPORARY TABLE IF EXISTS x | BEGIN | COMMIT", "SELECT 1", "1", null),
        ("CALL gives(@out)", "SELECT @out", "7", Closed),
        ("CALL sets()", "SELECT @set", "9", Closed),
        ("CALL hides()", "SELECT @hidden", "8", Closed),
        ("USE `sessions é` | SET sql_mode = '' | CALL sessions.plain()", "SELECT DATABASE(), @@sql_mode", "sessions é ", null),
        ("DO GET_LOCK('released', 0) | DO RELEASE_LOCK('released')", "SELECT 1", "1", null),
        ("CREATE TEMPORARY TABLE x (n INT) | DROP TEMPORARY TABLE x", "SELECT 1", "1", null),
        ("PREPARE s FROM 'DO 1' | EXECUTE s | DEALLOCATE PREPARE s", "SELECT 1", "1", null),
        ("LOCK TABLES fixed READ | UNLOCK TABLES", "SELECT 1", "1", null),
        ("CREATE TEMPORARY TABLE x (n INT) | CREATE TEMPORARY TABLE y (n INT) | DROP TEMPORARY TABLE x, y", "SELECT 1", "1", null),
        ("CREATE TEMPORARY TABLE x (n INT) | ALTER TABLE x RENAME y | DROP TABLE y", "SELECT 1", "1", null),
        ("CALL tidies()", "SELECT 1", "1", null),
        ("SET timestamp = 1000 | SET timestamp = DEFAULT", "SELECT NOW() > 20200101", "1", null),
        ("SET insert_id = 800 | INSERT t (v) VALUES ('forced') | DO 1", "SELECT LAST_INSERT_ID()", "800", null),
        ("HANDLER fixed OPEN AS h | HANDLER h CLOSE", "SELECT 1", "1", null),
        ("USE sessions_gone", "SELECT COUNT(*) FROM sessions.fixed", "3", null),
        ("USE sessions_gone", "SELECT DATABASE()", "error 1049", null),
        ("USE sessions_gone", "CREATE DATABASE sessions_gone | SELECT DATABASE()", "sessions_gone", null),
        ("DO 1", Inherited, "en_US REPEATABLE-READ", null),
        ("reset", Inherited, "en_US REPEATABLE-READ", null),
        ("DO 1", $"reset | {Inherited}", "de_DE READ-COMMITTED", null),
        ("INSERT t (v) VALUES ('a')", "INSERT t (v) VALUES ('b') | SELECT ROW_COUNT(), LAST_INSERT_ID() > 0", "1 1", null),
        ("DO GET_LOCK('held', 0) | DO GET_LOCK('held', 0)", "SELECT RELEASE_ALL_LOCKS()", "2", Closed),
        ("CREATE TEMPORARY TABLE x (n INT) | DROP TABLE IF EXISTS y", "DO 1", Closed, null),
        ("CALL prepares()", "DO 1", Closed, null),
        ("CALL makes_table()", "DO 1", Closed, null),
        ("PREPARE s FROM 'DO 1'", "DO 1", Closed, null),
        ("LOCK TABLES fixed READ", "DO 1", Closed, null),
        ("HANDLER fixed OPEN", "DO 1", Closed, null),
        ("SET timestamp = 1000", "DO 1", Closed, null),
        ("SELECT takes_lock()", "SELECT RELEASE_LOCK('in')", "1", Closed),
    ];

    /// <summary>They change the collation that the description of a result column names.</summary>
    private static readonly string[] ResultCollations =
    [
        "DO 1", "SET NAMES utf8mb4", "SET NAMES utf8mb4 COLLATE utf8mb4_bin", "SET NAMES latin1 COLLATE latin1_bin | SET NAMES utf8",
        "SET NAMES latin1 COLLATE latin1_bin | SET character_set_client = utf8mb4", "SET character_set_results = utf8mb4",
        "SET NAMES utf8mb4 COLLATE utf8mb4_bin | SET character_set_results = utf8mb4", "SET NAMES utf8mb4 COLLATE utf8mb4_bin | reset",
    ];

    /// <summary>Values of a user variable at the limits of their types.</summary>
    private static readonly string[] UnusualValues =
    [
        "''", "-0e0", "1e308", "-0.0", "1 / 3", "-9223372036854775808", "CAST(1.1 AS FLOAT)", "b'1'", "X''", "_ucs2 X'0041'",
        "_sjis X'815C'", "_utf32 X'00000000'", "CAST('[1]' AS JSON)", "POINT(1, 1)", "TIMESTAMP '2020-01-01 00:00:00.5'",
        Nines(65), $"0.{Nines(30)}", $"{Nines(60)} / 7", $"{Nines(40)} * -{Nines(40)}", $"0.{Nines(30)} * 0.{Nines(30)}",
        "CAST(7 AS DECIMAL)", "1.5e-324", "CAST(NULL AS DECIMAL(5, 2))", "_ascii X'FF'", "'a ' COLLATE utf8mb4_0900_bin",
        "REPEAT('é', 99)",
    ];

    [Fact]
    public Task In_a_switchover_state_moves_or_its_session_is_closed() => PlayAsync(crashes: false, async () =>
    {
        var killed = await OpenAsync();
        await Admin.DoAsync($"KILL {killed.Id}");
        Assert.Matches(
            @"cannot move: session \d+ of ‹app@127.0.0.1› \([a-z-]+\);.*; 3 more", await MysqlhaAsync("switchover", "--dry-run"));
        await KeepsAnswersAsync([.. UnusualValues.Select(value => $"SET @v = {value}")], "SELECT @v, HEX(@v)", SwitchOverAsync);
        Assert.Equal(Closed, await killed.AskAsync("DO 1"));
        await Eventually.HoldsAsync("the metric counts by reason", async () =>
            (await SandboxCluster.Node(1).MetricsAsync())
            .Contains("mysqlha_sessions_closed_total{proxy=\"node1\",reason=\"temporary-table\"}", StringComparison.Ordinal));
    });

    [Fact]
    public Task After_a_crash_state_moves_and_each_command_gets_its_true_answer() => PlayAsync(crashes: true, async () =>
    {
        var (open, locking, xa) = (await AfterAsync("BEGIN", "INSERT t (v) VALUES ('open')"),
            await AfterAsync("BEGIN", "SELECT * FROM changing FOR UPDATE"), await AfterAsync("XA START 'x'"));
        // A procedure commits and then fails. That commit must not be taken for the next command's.
        var failed = await OpenAsync(node: 2);
        Assert.Equal("error 1644", await failed.AskAsync("CALL fails()"));
        var repeated = failed.AskAsync("UPDATE changing SET n = n + 10");
        await UntilInStateAsync("updating");
        var committing = await AfterAsync("BEGIN", "INSERT t (v) VALUES ('confirmed')");
        // A job ends with its lock, but learns first what it has committed.
        var (holder, worker) = (await OpenAsync(from: "127.9.1.1"), await OpenAsync(node: 2, from: "127.9.1.1"));
        await holder.DoAsync("DO GET_LOCK('job', 0)", "BEGIN", "INSERT t (v) VALUES ('job 1')");
        Task<string>? commit = null;
        Task<string[]>? job = null;
        await CrashAsync(async () =>
        {
            commit = committing.AskAsync("COMMIT");
            await UntilInStateAsync("%semi-sync%");
            job = Task.WhenAll(holder.AskAsync("COMMIT"), worker.AskAsync("INSERT t (v) VALUES ('job 2')"));
            await UntilInStateAsync("waiting for handler commit", sessions: 2);
        });

        Assert.Equal(["", "error 1180"], await job!);
        Assert.Equal((Closed, Closed), (await holder.AskAsync("DO 1"), await worker.AskAsync("DO 1")));
        Assert.Equal("job 1 job 2", await Admin.AskAsync("SELECT v FROM t WHERE v LIKE 'job%' ORDER BY v"));
        Assert.Equal(("", "", Closed), (await commit!, await repeated, await xa.AskAsync("DO 1")));
        Assert.Equal((RolledBack, ""), (await locking.AskAsync("SELECT 1"), await open.AskAsync("ping")));
        Assert.True(open.Status.HasFlag(ServerStatus.InTransaction));
        Assert.Equal(RolledBack, await open.AskAsync("COMMIT"));
        Assert.Equal("confirmed failed", await open.AskAsync("SELECT v FROM t WHERE v IN ('open', 'confirmed', 'failed') ORDER BY v"));
        Assert.Equal("12", await open.AskAsync("SELECT n FROM changing"));
    });

    [Fact]
    public async Task The_proxy_reads_every_inherited_variable_that_a_client_may_set()
    {
        using var direct = await RawClient.OpenAsync(Leader, App, port: 3306);
        var found = new List<string>();
        foreach (var name in (await direct.AskAsync("SELECT VARIABLE_NAME FROM performance_schema.global_variables")).Split(' '))
        {
            var isCovered = SystemVariables.IsTracker(name) || name is "character_set_connection" or "character_set_server";
            if (!isCovered && await direct.AskAsync($"SET SESSION {name} = @@{name}", $"DO @@{name}", "SHOW WARNINGS") == "")
            {
                found.Add(name);
            }
        }

        Assert.Empty(SystemVariables.Inherited.Except(found));
        if ((await direct.AskAsync("SELECT @@version")).StartsWith("8.4", StringComparison.Ordinal))
        {
            Assert.Empty(found.Except(SystemVariables.Inherited));
        }
    }

    private static string Nines(int count) => new('9', count);

    /// <summary>Changes every switch and number that the account may set.</summary>
    private async Task<(RawClient Client, string Variables)> WithAllVariablesChangedAsync()
    {
        var (client, accepted) = (await OpenAsync(), 0);
        foreach (var pair in (await client.AskAsync(AllVariables)).Split(' ').Select(pair => pair.Split('='))
            .Where(p => p[0] != "autocommit"))
        {
            var other = pair[1] switch { "ON" => "OFF", "OFF" => "ON", var number => $"{number} * 2 + 1" };
            accepted += await client.AskAsync($"SET SESSION {pair[0]} = {other}") == "" ? 1 : 0;
        }

        var variables = await client.AskAsync(AllVariables);
        Assert.True(accepted > 60 && variables.Contains("transaction_read_only=ON", StringComparison.Ordinal), $"{accepted}: {variables}");
        return (client, variables);
    }

    /// <summary>Opens a session for each setup. The query must give the same columns and rows before and after the change.</summary>
    private async Task KeepsAnswersAsync(string[] setups, string query, Func<Task> change)
    {
        var sessions = new List<(string Setup, RawClient Client, string Answer)>();
        foreach (var setup in setups)
        {
            var client = await AfterAsync(setup.Split(" | "));
            sessions.Add((setup, client, await AnswerAsync(client)));
        }

        await change();
        var wrong = new List<string>();
        foreach (var (setup, client, before) in sessions)
        {
            var after = await client.AskAsync("DO 1") == Closed ? Closed : await AnswerAsync(client);
            wrong.AddRange(before == after ? [] : [$"{setup}: {after} instead of {before}"]);
        }

        Repository.None(wrong);

        // The last packet has the trackers.
        async Task<string> AnswerAsync(RawClient client) =>
            string.Join(' ', (await client.ExchangeAsync(Query(query))).SkipLast(1).Select(packet => Convert.ToHexString(packet.Payload)));
    }

    private async Task PlayAsync(bool crashes, Func<Task> change)
    {
        using (var direct = await RawClient.OpenAsync(Leader, App, Schema, port: 3306))
        {
            await direct.DoAsync(
                "CREATE TABLE fixed (n INT PRIMARY KEY)", "INSERT fixed VALUES (1), (2), (3)",
                "CREATE TABLE changing (id INT PRIMARY KEY, n INT)", "INSERT changing VALUES (1, 1)",
                "CREATE DATABASE IF NOT EXISTS `sessions é`", "CREATE ROLE IF NOT EXISTS sessions_role",
                "GRANT sessions_role TO CURRENT_USER",
                "CREATE PROCEDURE gives(OUT n INT) SET n = 7", "CREATE PROCEDURE hides() SELECT 8 INTO @hidden",
                "CREATE PROCEDURE skips(n INT) BEGIN IF n THEN DELETE FROM fixed; END IF; SELECT ROW_COUNT(); END",
                "CREATE PROCEDURE idles() BEGIN DECLARE n INT; SET n = 1; END",
                "CREATE PROCEDURE plain() INSERT t (v) VALUES ('plain')",
                "CREATE FUNCTION takes_lock() RETURNS INT RETURN GET_LOCK('in', 0)",
                "CREATE PROCEDURE makes_table() BEGIN SET time_zone = '+01:00'; CREATE TEMPORARY TABLE x (n INT); END",
                "CREATE PROCEDURE tidies() BEGIN CREATE TEMPORARY TABLE x (n INT); DROP TABLE x; END",
                "CREATE DATABASE IF NOT EXISTS sessions_gone",
                "CREATE PROCEDURE sets() SET @set = 9", "CREATE PROCEDURE prepares() PREPARE s FROM 'DO 1'",
                "CREATE PROCEDURE fails() BEGIN INSERT t (v) VALUES ('failed'); SIGNAL SQLSTATE '45000'; END");
        }

        // The statement was prepared with another schema and SQL mode, and its types were sent once.
        var (prepared, cursor) = (await AfterAsync("SET sql_mode = 'PIPES_AS_CONCAT'"), await OpenAsync());
        var statement = await prepared.PrepareAsync("SELECT ? || MAX(n) FROM fixed");
        _ = await prepared.ExchangeAsync(Execute(statement, "before"));
        await prepared.DoAsync("SET sql_mode = ''", "USE `sessions é`");
        _ = await cursor.ExchangeAsync(Execute(await cursor.PrepareAsync("SELECT n, ? FROM fixed"), "", cursor: true));
        var (changed, variables) = await WithAllVariablesChangedAsync();
        var clients = new List<RawClient>();
        foreach (var one in Cases)
        {
            // A lost lock closes all sessions from its address.
            clients.Add(await OpenAsync(from: one.Before.Contains("_lock", StringComparison.OrdinalIgnoreCase) ? $"127.9.0.{clients.Count}"
                : "127.0.0.1"));
            await clients[^1].DoAsync(one.Before.Split(" | "));
        }

        await Admin.DoAsync("UPDATE changing SET n = 2", "DROP DATABASE sessions_gone");
        _ = await MysqlhaAsync("config", "set", "lc_time_names=de_DE", "transaction_isolation=READ-COMMITTED");
        await Eventually.HoldsAsync("the agent has listed what routines have left", async () =>
            (await Cluster[1].ViewAsync()).GetProperty("proxy").GetProperty("sessions").GetProperty("pinned").GetInt32() >= 8);
        await Task.Delay(2 * SessionProxy.Heartbeat); // and no longer the released lock
        await KeepsAnswersAsync(ResultCollations, "SELECT 'a'", change);

        var wrong = new List<string>();
        foreach (var (one, client) in Cases.Zip(clients))
        {
            var (expected, actual) = (crashes ? one.Crashed ?? one.Planned : one.Planned, await client.AskAsync(one.After.Split(" | ")));
            wrong.AddRange(expected == actual ? [] : [$"{one.Before}: '{actual}' instead of '{expected}'"]);
        }

        _ = await MysqlhaAsync("config", "unset", "lc_time_names", "transaction_isolation");
        foreach (var address in SandboxCluster.Numbers.Select(SandboxCluster.AddressOf))
        {
            // After a crash, one of the servers was started with the setting.
            using var direct = await RawClient.OpenAsync(address, App, port: 3306);
            await Eventually.HoldsAsync(
                $"{address} has the default again", async () => await direct.AskAsync("SELECT @@global.lc_time_names") == "en_US");
        }

        Repository.None(wrong);
        Assert.Equal(variables, await changed.AskAsync(AllVariables));
        var row = (await prepared.ExchangeAsync(Execute(statement, "after", withTypes: false)))[^2].Payload;
        Assert.EndsWith("after3", Encoding.UTF8.GetString(row), StringComparison.Ordinal);
        Assert.Equal(("sessions é ", Closed), (await prepared.AskAsync("SELECT DATABASE(), @@sql_mode"), await cursor.AskAsync("DO 1")));
        await Admin.DoAsync("DROP ROLE sessions_role", "DROP DATABASE `sessions é`", "DROP DATABASE sessions_gone");
    }
}
