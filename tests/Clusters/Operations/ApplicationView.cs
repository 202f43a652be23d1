using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlConnector;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.Standbys;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>What an application sees of a server, as lines that can be compared.</summary>
internal static partial class ApplicationView
{
    public const string Schema = "app";

    public const string Clock = "clock";

    /// <summary>The name of each column that is searched.</summary>
    public const string Words = "words";

    /// <summary>Statements by topic. Each topic is a check of its own, so that one difference hides no other.</summary>
    private static readonly Dictionary<string, string[]> Probes = new()
    {
        [Clock] =
        [
            "SELECT TIMESTAMPDIFF(MINUTE, UTC_TIMESTAMP(), NOW())",
            "SELECT CONCAT(FROM_UNIXTIME(1700000000)), UNIX_TIMESTAMP('2025-07-01 12:00:00')",
        ],
        ["character set"] = ["SELECT @@character_set_server, @@collation_server"],
        ["settings of agent.yaml"] =
        [
            "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1500) SELECT COUNT(*) FROM n",
            "SELECT HEX(AES_ENCRYPT('tea', 'key'))",
        ],
        ["settings"] =
        [
            "SELECT DAYNAME('2027-01-03'), CONCAT(1 / 3), WEEK('2027-01-03'), @@transaction_isolation, @@ngram_token_size",
            "SELECT LENGTH(GROUP_CONCAT(REPEAT('x', 3000))), @@lock_wait_timeout",
            "CREATE TEMPORARY TABLE app.probe (word CHAR(2), day DATE)",
            "INSERT app.probe (word) VALUES ('too long')",
            "INSERT app.probe (day) VALUES ('0000-00-00')",
            "SELECT word, CONCAT(day) FROM app.probe ORDER BY 1, 2",
            "SELECT word, COUNT(*) FROM app.probe WHERE FALSE",
            "DROP TEMPORARY TABLE app.probe",
        ],
    };

    /// <summary>The rows and the definitions.</summary>
    public static async Task<List<string>> ContentsAsync(DbConnection connection)
    {
        var lines = await SchemaContents.ReadAsync(connection, Schema);
        foreach (var table in await Region.QueryAsync(connection, $"SHOW TABLES FROM {Schema}"))
        {
            var definition = await Region.QueryAsync(connection, $"SHOW CREATE TABLE {Schema}.{Sql.Name(table)}");
            lines.Add(NextNumber().Replace(definition[0], ""));
        }

        return lines;
    }

    /// <summary>The rows that a full-text search finds, for words that some lists of stop words have.</summary>
    public static async Task<List<string>> SearchesAsync(DbConnection connection)
    {
        var lines = new List<string>();
        var tables = $"SELECT TABLE_NAME FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = '{Schema}' AND COLUMN_NAME = '{Words}'";
        foreach (var table in await Region.QueryAsync(connection, $"{tables} ORDER BY 1"))
        {
            var search = $"SELECT {Words} FROM {Schema}.{table} WHERE MATCH ({Words}) AGAINST ('about teapot saucer' IN BOOLEAN MODE)";
            lines.Add($"{table} finds {string.Join(", ", await Region.QueryAsync(connection, $"{search} ORDER BY id"))}");
        }

        return lines;
    }

    /// <summary>The tables without generated columns.</summary>
    public static Task<List<string>> PlainTablesAsync(DbConnection connection) => Region.QueryAsync(
        connection,
        "SELECT TABLE_NAME FROM information_schema.TABLES JOIN information_schema.COLUMNS USING (TABLE_SCHEMA, TABLE_NAME)"
            + $" WHERE TABLE_SCHEMA = '{Schema}' AND TABLE_TYPE = 'BASE TABLE' GROUP BY 1 HAVING SUM(GENERATION_EXPRESSION <> '') = 0");

    /// <summary>The answers of a new session to statements that depend on the server's settings, by topic.</summary>
    public static async Task<Dictionary<string, List<string>>> BehaviourAsync(DbConnection connection)
    {
        var answers = new Dictionary<string, List<string>> { ["searches"] = await SearchesAsync(connection) };
        foreach (var topic in Probes.Keys)
        {
            answers[topic] = await BehaviourAsync(connection, topic);
        }

        return answers;
    }

    public static async Task<List<string>> BehaviourAsync(DbConnection connection, string topic)
    {
        var lines = new List<string>();
        foreach (var probe in Probes[topic])
        {
            try
            {
                lines.Add($"{probe}: {string.Join(", ", await Region.QueryAsync(connection, probe))}");
            }
            catch (DbException e)
            {
                lines.Add($"{probe}: error {MysqlDriver.ErrorNumber(e)}");
            }
        }

        return lines;
    }

    /// <summary>Whether each account can log in, with TLS and without.</summary>
    public static async Task<List<string>> LoginsAsync(string host, int port, IReadOnlyList<ClientAccount> accounts)
    {
        var lines = new List<string>();
        foreach (var (number, account) in accounts.Index())
        {
            lines.Add($"login {number} of {account.User}: {await LoginAsync(host, port, account, MySqlSslMode.Required)}");
        }

        lines.Add($"without TLS: {await LoginAsync(host, port, Year.Writer, MySqlSslMode.None)}");
        return lines;
    }

    private static async Task<string> LoginAsync(string host, int port, ClientAccount account, MySqlSslMode tls)
    {
        await using var connection = MysqlDriver.Remote(host, port, account.User, account.Password);
        connection.ConnectionString = new MySqlConnectionStringBuilder(connection.ConnectionString) { SslMode = tls }.ConnectionString;
        try
        {
            await connection.OpenAsync();
            return (await Region.QueryAsync(connection, "SELECT CURRENT_USER()"))[0];
        }
        catch (DbException)
        {
            // For an unknown account, MySQL takes the error of a random plugin.
            return "refused";
        }
    }

    /// <summary>A refused insert uses up a number, and the judge gets none of those.</summary>
    [GeneratedRegex(@" AUTO_INCREMENT=\d+")]
    private static partial Regex NextNumber();
}
