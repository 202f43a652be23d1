using System.Text.RegularExpressions;

namespace MySqlHa.Tests.Clusters.Sessions.Generated;

/// <summary>
/// Draws sessions. {a|b} is a choice, $s the session, $n the step, and $t a pause. A session mixes a few topics, so that their steps meet.
/// </summary>
internal static partial class SessionGrammar
{
    public static readonly string[] Schema =
    [
        "CREATE DATABASE g CHARSET utf8mb4", "CREATE DATABASE g_bin COLLATE utf8mb4_bin", "USE g",
        "CREATE ROLE g_one, `g two é`", "CREATE USER g DEFAULT ROLE g_one", "GRANT `g two é` TO g",
        .. new[] { "g", "g_bin" }.Select(name => $"GRANT SELECT, INSERT, EXECUTE, LOCK TABLES, CREATE TEMPORARY TABLES ON {name}.* TO g"),
        "CREATE TABLE parent (id BIGINT AUTO_INCREMENT PRIMARY KEY, s INT, n INT, v VARCHAR(5), KEY (s))",
        "CREATE TABLE child (k CHAR(36) DEFAULT (UUID()) PRIMARY KEY, s INT, n INT, parent BIGINT, KEY (s))",
        "CREATE TABLE five (n INT PRIMARY KEY)", "INSERT five VALUES (1), (2), (3), (4), (5)",
        "CREATE TABLE g_bin.five LIKE five", "CREATE TABLE locked LIKE five",
        .. Code("mode", "SET sql_mode = ''"),
        .. Code("names", "SET NAMES latin1 COLLATE latin1_bin"),
        .. Code("zone", "SET time_zone = '+03:00', foreign_key_checks = 0, div_precision_increment = 7"),

        // A server caches stored code with the types of the variables that it reads, so those keep one type.
        .. Code("set", "SET @a = 2, @c = CONCAT(IFNULL(@c, ''), 'x')"),
        .. Code("into", "DO 'it''s'; SELECT 3, CONCAT(IFNULL(@d, ''), 'x') INTO @b, @d"),
        .. Code("lock", "DO GET_LOCK(CONCAT('a', s), 0)"),
        .. Code("table", "CREATE TEMPORARY TABLE IF NOT EXISTS g.x (n INT)"),
        .. Code("tidy", "CREATE TEMPORARY TABLE g.own (n INT); DROP TEMPORARY TABLE g.own"),
        .. Code("write", "INSERT parent (s, n) VALUES (s, n)"),
        .. Code("orphan", "INSERT child (s, n, parent) VALUES (s, n, LAST_INSERT_ID())"),
        .. Code("family", "INSERT parent (s, n) VALUES (s, n); INSERT child (s, n, parent) VALUES (s, n, LAST_INSERT_ID())"),
        .. Code("maybe", "IF n % 2 THEN INSERT parent (s, n) VALUES (s, n); END IF; INSERT child VALUES (UUID(), s, n, LAST_INSERT_ID())"),
        "CREATE PROCEDURE no_role() SQL SECURITY INVOKER SET ROLE NONE",
        "CREATE PROCEDURE saves() SAVEPOINT a",
        "CREATE PROCEDURE gives(INOUT n INT) SELECT IFNULL(n, 0) + 7 INTO n",
        "CREATE PROCEDURE page() SELECT SQL_CALC_FOUND_ROWS * FROM five LIMIT 2",
        "CREATE PROCEDURE total() SELECT FOUND_ROWS()",
        "CREATE PROCEDURE changed_rows() SELECT ROW_COUNT()",
        "CREATE PROCEDURE warns() DO 1 / 0",
        "CREATE PROCEDURE runs(q TEXT) SQL SECURITY INVOKER BEGIN SET @q = q; PREPARE q FROM @q; EXECUTE q; DROP PREPARE q; END",
        "CREATE FUNCTION found_before() RETURNS INT RETURN FOUND_ROWS()",
        "CREATE VIEW v_into AS SELECT f_into(0, 0) AS n",
        "CREATE VIEW v_id AS SELECT LAST_INSERT_ID() > 0 AS n",
    ];

    private const string Set = "{SET|set|/* c */ SET|/*!40101 SET */} {|SESSION |LOCAL |@@|@@SESSION.|@@local.}";
    private const string Insert = "INSERT {INTO |}g.parent (s, n, v) VALUES ($s, $n, {'a'|'é'|'toolongvalue'|'a\\\\b'}){|, ($s, $n, NULL)}";
    private const Excuse Crash = Excuse.ClosesInCrash;

    private static readonly ScriptStep[] Common =
    [
        new(Insert, 0), new("SELECT {1|* FROM g.five|COUNT(*) FROM five|SLEEP($t) AS s}", 0),
        new("{SELECT missing|nonsense|INSERT g.five VALUES (1)|ping|ping|reset|USE g_bin|use: g|COMMIT}", 0),
    ];

    private static readonly ScriptStep[][] Topics =
    [
        [
            new(Set + "sql_mode {=|:=} {''|'ANSI'|TRADITIONAL|DEFAULT|CONCAT(@@sql_mode, ',NO_BACKSLASH_ESCAPES')}", 0),
            new(Set + "{time_zone = '-05:00'|`lc_time_names` = de_DE|div_precision_increment = 2|sql_select_limit = 3"
                + "|long_query_time = 1.5|optimizer_switch = 'mrr=off'|group_concat_max_len = 4|sql_quote_show_create = OFF"
                + "|optimizer_trace_offset = -2|sql_notes = 0|sql_buffer_result = 1}{|, unique_checks = 0|, missing = 1}", 0),
            new(Set + "{max_join_size = 1000000000|sql_big_selects = 1|character_set_server = latin2|collation_server = latin1_bin"
                + "|timestamp = DEFAULT|collation_database = latin1_bin}", Crash),
            new("SET {session_track_system_variables = ''|session_track_state_change = 0}, time_zone = '+01:00'", Excuse.Pins),
            new(Reach("mode|zone"), Crash),
            new("SELECT {COUNT (*)|GROUP_CONCAT(n)|1 / 3|MONTHNAME(20200301)|FROM_UNIXTIME(1)} FROM five", 0),
        ],
        [
            new("SET NAMES {latin1|utf8|binary|'utf8mb4'|latin1 COLLATE latin1_bin|utf8 COLLATE 'UTF8_BIN'}{|, time_zone = '+02:00'}", 0),
            new("SET {CHARACTER SET utf8mb4|CHARSET latin1|NAMES DEFAULT|NAMES utf8mb4 /*!{80000|99999} COLLATE utf8mb4_bin */"
                + "|collation_connection = utf16_bin|character_set_connection = latin2|character_set_results = NULL}", Crash),
            new(Reach("names"), Crash), new("USE {g|g_bin}", 0), new("SELECT 'a' = 'A', HEX('é')", 0),
            new("CALL g.runs('SET NAMES utf8mb4 COLLATE utf8mb4_bin')", Crash | Excuse.AsksInCrash),
        ],
        [
            new("{BEGIN|START TRANSACTION{| READ ONLY| WITH CONSISTENT SNAPSHOT}}", 0), new("{COMMIT|ROLLBACK}{||| AND CHAIN}", 0),
            new(Set + "autocommit = {0|OFF|1}", 0), new(Insert, 0), new(Reach("write"), Crash),
            new("SET {|SESSION }TRANSACTION {READ ONLY|READ WRITE|ISOLATION LEVEL READ UNCOMMITTED}", 0),
        ],
        [
            new("{SET autocommit = 0|SET autocommit = 0|BEGIN|COMMIT}", 0), new("SAVEPOINT {a|a|b}", 0), new("CALL g.saves()", Crash),
            new("{ROLLBACK TO|ROLLBACK TO SAVEPOINT|RELEASE SAVEPOINT} a", 0),
        ],
        [
            new("SET ROLE {NONE|ALL|DEFAULT|g_one|ALL EXCEPT g_one|missing}", Crash), new("SELECT CURRENT_ROLE()", 0),
            new("CALL g.no_role()", Crash), new("CALL g.runs('SET ROLE ALL')", Crash | Excuse.AsksInCrash),
        ],
        [
            new("{SET @a =|SELECT @A :=|DO @`b` :=} {1|1.50|0.1e0|'é'|NULL|X'00FF'|18446744073709551615|JSON_ARRAY(1)}", Crash),
            new("{SELECT 5 INTO @b|CALL g.gives(@a)|TABLE g.v_into}", Crash), new(Reach("set|into"), Crash), new("SELECT @a, @b", 0),
        ],
        [
            new("{SELECT|DO} {GET_LOCK|`get_lock`}('{a|a|B}$s', 0)", Crash), new(Reach("lock"), Crash),
            new("SELECT {RELEASE_LOCK('a$s')|RELEASE_ALL_LOCKS()|IS_FREE_LOCK('a$s')}", 0),
        ],
        [
            new("CREATE TEMPORARY TABLE g.{x|y} (n INT){|| ENGINE = MEMORY}", Excuse.Pins), new(Reach("table"), Excuse.Pins),
            new("DROP TEMPORARY TABLE {IF EXISTS |}g.x{|, g.y}", 0), new(Reach("tidy"), Crash), new("TABLE g.{x|y}", 0),
            new("{ALTER TABLE g.x RENAME g.y|LOCK TABLES g.locked READ|HANDLER g.locked OPEN|SET timestamp = 1000}", Excuse.Pins),
            new("{UNLOCK TABLES|HANDLER locked CLOSE|HANDLER locked READ FIRST|SET timestamp = DEFAULT}", Crash),
        ],
        [
            new("PREPARE p FROM '{SET NAMES latin1 COLLATE latin1_bin|SET ROLE NONE|SELECT 3 INTO @a|SAVEPOINT a}'", Excuse.Pins),
            new("PREPARE p FROM 'SELECT LAST_INSERT_ID() > 0'", Excuse.Pins | Excuse.AsksInCrash),
            new("EXECUTE p", Crash), new("DEALLOCATE PREPARE p", 0),
        ],
        [
            new("{SELECT SQL_CALC_FOUND_ROWS * FROM g.five LIMIT 1|SELECT 1 / 0|SELECT * FROM g.five WHERE n > 9|SHOW TABLES}", 0),
            new("CALL g.{page|page|warns}()", Crash), new("SELECT FOUND_ROWS()", Excuse.AsksInCrash),
            new("{CALL g.total()|SELECT g.found_before()}", Crash | Excuse.AsksInCrash),
            new("{SELECT ROW_COUNT()|SHOW WARNINGS|SHOW COUNT(*) ERRORS|SELECT @@warning_count}", Excuse.Asks),
            new("{CALL g.changed_rows()|GET DIAGNOSTICS @a = ROW_COUNT, @b = NUMBER}", Crash | Excuse.Asks),
        ],
        [
            new(Insert, 0), new("INSERT g.child (s, n) VALUES ($s, $n)", 0),
            new("{INSERT g.parent VALUES ({NULL|-$s0$n}, $s, $n, '')|DO LAST_INSERT_ID(2000000000)|SET last_insert_id = 2000000001}", 0),
            new("INSERT g.child (s, n, parent) VALUES ($s, $n, {LAST_INSERT_ID()|@@identity})", Excuse.AsksInCrash),
            new("{TABLE g.v_id|SELECT n FROM g.parent WHERE id = LAST_INSERT_ID() AND s = $s}", Excuse.AsksInCrash),
            new(Reach("orphan|maybe"), Crash | Excuse.AsksInCrash), new(Reach("family"), Crash),
        ],
    ];

    private static readonly ScriptStep[] Ending =
    [
        new("RELEASE SAVEPOINT a", 0), new("COMMIT", 0),
        new("SELECT @@sql_mode, @@time_zone, @@character_set_client, @@collation_connection, @@character_set_results, @@lc_time_names,"
            + " @@foreign_key_checks, @@unique_checks, @@div_precision_increment, @@sql_big_selects, @@max_join_size, @@collation_server,"
            + " @@collation_database, @@transaction_isolation, @@transaction_read_only, @@long_query_time, CRC32(@@optimizer_switch)", 0),
        new("SELECT DATABASE(), CURRENT_ROLE(), @a, @b, @c, @d, IF(ISNULL(@a), 0, COLLATION(@a)), NOW() > 20200101,"
            + " RELEASE_ALL_LOCKS()", 0),
        new("TABLE g.x", 0), new("TABLE g.v_id", Excuse.AsksInCrash),
    ];

    public static SessionScript Draw(int seed)
    {
        var random = new Random(seed);
        ScriptStep[] rules = [.. Common, .. random.GetItems(Topics, random.Next(1, 4)).SelectMany(topic => topic)];
        var (steps, prepared) = (new List<ScriptStep>(), new List<ScriptStep>());
        if (random.Next(6) == 0)
        {
            steps.Add(new("SET autocommit = 0", 0)); // as Python's drivers begin
        }

        for (var length = random.Next(4, 14); steps.Count < length;)
        {
            var (step, other) = (Expand(rules, random), Expand(rules, random));
            var areSql = ScriptClient.IsSql(step.Text) && ScriptClient.IsSql(other.Text);
            switch (random.Next(10))
            {
                case 0 or 1 when areSql:
                    var both = $"{step.Text}; {(random.Next(4) == 0 ? "DO SLEEP($t); " : "")}{other.Text}";
                    steps.Add(new(both, step.Excuse | other.Excuse | (SetsSomething().IsMatch(both) ? Crash : 0)));
                    break;
                case 2 when areSql && !NotPrepared().IsMatch(step.Text):
                    var mayBeUnconfirmed = steps.Any(earlier => earlier.Excuse != 0) && CountsRows().IsMatch(steps[^1].Text);
                    steps.Add(new($"prepare {prepared.Count}: {step.Text}", mayBeUnconfirmed ? Excuse.Pins : 0));
                    prepared.Add(step with { Text = $"execute {prepared.Count}: {step.Text}" });
                    break;
                case 3 or 4 when prepared.Count > 0:
                    steps.Add(prepared[random.Next(prepared.Count)]);
                    break;
                default:
                    steps.Add(step);
                    break;
            }
        }

        var numbered = steps.Concat(Ending).Select((step, number) => step with { Number = number });
        return new SessionScript(seed, [.. numbered], random.Next(1, steps.Count + 1), random.Next(4) > 0, random.Next(5) == 0);
    }

    /// <summary>One body as a procedure, as one with rows, as one that fails, as a function and as a trigger.</summary>
    private static string[] Code(string name, string body) =>
    [
        $"CREATE PROCEDURE p_{name}(s INT, n INT) BEGIN {body}; END",
        $"CREATE PROCEDURE r_{name}(s INT, n INT) BEGIN {body}; SELECT 1; END",
        $"CREATE PROCEDURE e_{name}(s INT, n INT) BEGIN CALL r_{name}(s, n); SIGNAL SQLSTATE '45000'; END",
        $"CREATE FUNCTION f_{name}(s INT, n INT) RETURNS INT BEGIN {body}; RETURN 1; END",
        $"CREATE TABLE t_{name} LIKE child",
        $"CREATE TRIGGER t_{name} AFTER INSERT ON t_{name} FOR EACH ROW CALL p_{name}(NEW.s, NEW.n)",
    ];

    private static string Reach(string names) =>
        "{CALL {g.|`g`.|}{p|r|r|e}_#($s, $n)|{SELECT|DO|SET sql_notes =} g.F_#($s, $n)|INSERT g.t_# (s, n) VALUES ($s, $n)}"
            .Replace("#", $"{{{names}}}", StringComparison.Ordinal);

    private static ScriptStep Expand(ScriptStep[] rules, Random random)
    {
        var rule = rules[random.Next(rules.Length)];
        var text = rule.Text;
        while (Choice().IsMatch(text))
        {
            text = Choice().Replace(text, choice => random.GetItems(choice.Groups[1].Value.Split('|'), 1)[0]);
        }

        return rule with { Text = text };
    }

    [GeneratedRegex(@"\{([^{}]*)\}")]
    private static partial Regex Choice();

    /// <summary>A given key would be inserted twice, and a statement keeps the types that user variables had at its preparation.</summary>
    [GeneratedRegex(@"-\$s|SELECT @a, @b|gives")]
    private static partial Regex NotPrepared();

    [GeneratedRegex("INSERT|GET DIAGNOSTICS|p_|gives")]
    private static partial Regex CountsRows();

    [GeneratedRegex(@"\b(SET|USE)\b", RegexOptions.IgnoreCase)]
    private static partial Regex SetsSomething();
}
