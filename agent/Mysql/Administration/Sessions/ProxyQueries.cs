using System.Data.Common;
using System.Net;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>What session proxies need to know from a server, and may not read with their clients' accounts.</summary>
public static class ProxyQueries
{
    private const string AllApplied =
        "SELECT 1 AS applied FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = '' AND SERVICE_STATE = 'ON'"
        + " AND WAIT_FOR_EXECUTED_GTID_SET(RECEIVED_TRANSACTION_SET, 1) = 0";

    /// <summary>Null: this follower's accounts may be outdated.</summary>
    public static async Task<Admission?> AdmitAsLeaderAsync(DbConnection connection, AdmissionQuestion question, bool leads) =>
        !leads && await connection.QueryAsync(AllApplied) is [] ? null : await AdmitAsync(connection, question);

    /// <summary>If the same accounts match both addresses, the server chooses the same one for both.</summary>
    /// <param name="passesCertificate">The server sees whether the client has a certificate, so it can check that itself.</param>
    public static async Task<Admission?> AdmitAsync(DbConnection connection, AdmissionQuestion question, bool passesCertificate = false)
    {
        // The server converts a name from the client's character set, so one that is not ASCII may stand for any other.
        var users = Ascii.IsValid(question.User)
            ? $"User = {Sql.Quoted(question.User)}"
            : "LENGTH(User) <> CHAR_LENGTH(User)";
        var answers = await connection.QueryAllAsync(
            "SELECT @@require_secure_transport AS secure, @@skip_name_resolve AS numeric_only;"
            + $" SELECT Host AS host, ssl_type AS tls FROM mysql.user WHERE User = '' OR {users}");
        if (!IPAddress.TryParse(question.Client, out var client)
            || !IPAddress.TryParse(question.Proxy, out var proxy)
            || !IsPlain(question.User))
        {
            return new Admission(SameAccount: false, NeedsTls: true);
        }

        var server = answers[0][0];
        var candidates = answers[1].Where(MayMatchEither).ToList();
        var isSame = client.Equals(proxy) || candidates.All(TreatsBothAlike);
        var needsTls = server.Flag("secure") || candidates.Any(a => a.Text("tls").Length > 0);
        return new Admission(isSame, needsTls);

        bool? Matches(Row account, IPAddress address) =>
            AccountHost.Matches(account.Text("host"), address, !server.Flag("numeric_only"));

        bool MayMatchEither(Row account) =>
            Matches(account, client) != false || Matches(account, proxy) != false;

        bool TreatsBothAlike(Row account) =>
            Matches(account, client) == true
            && Matches(account, proxy) == true
            && (passesCertificate || account.Text("tls") is "" or "ANY");
    }

    /// <summary>Also returns the hashes of the accounts that use mysql_native_password.</summary>
    public static async Task<(AccountFacts Facts, List<byte[]> Hashes)> AccountsAsync(DbConnection connection, string user)
    {
        var accounts = await connection.QueryAsync(
            "SELECT plugin = 'mysql_native_password' AS is_native, max_questions, authentication_string AS hash,"
            + " max_connections + max_user_connections + @@global.max_user_connections + LENGTH(@@init_connect) = 0 AS is_free,"
            + $" User_attributes ->> '$.additional_password' AS retained FROM mysql.user WHERE User = {Sql.Quoted(user)}");
        var native = accounts.Where(account => account.Flag("is_native")).ToList();
        var hashes = native
            .SelectMany(account => new[] { account.Text("hash"), account.Text("retained") })
            .Where(hash => hash.Length == 41 && hash.Skip(1).All(char.IsAsciiHexDigit))
            .Select(hash => Convert.FromHexString(hash.AsSpan(1)));
        var areNative = native.Count > 0 && native.Count == accounts.Length;
        var limitQueries = accounts.Any(account => account.Number("max_questions") > 0);
        var mayReuseLinks = !accounts.IsEmpty && accounts.All(account => account.Flag("is_free"));
        return (new AccountFacts(areNative, limitQueries, mayReuseLinks), [.. hashes]);
    }

    public static async Task<GtidSet?> ExecutedAsync(DbConnection connection) =>
        await ServerFacts.ExecutedAsync(connection);

    public static async Task<(GtidSet Executed, GtidSet Purged)> TransactionsAsync(DbConnection connection)
    {
        var row = await connection.RowAsync("SELECT @@global.gtid_executed AS executed, @@global.gtid_purged AS purged");
        return (GtidSet.Parse(row.Text("executed")), GtidSet.Parse(row.Text("purged")));
    }

    /// <summary>A view can be replaced, and a trigger goes with its table.</summary>
    public static async Task<CodeStatements?> CodeStatementsAsync(DbConnection connection)
    {
        string[] creating = ["Com_create_procedure", "Com_create_function", "Com_create_trigger", "Com_create_view"];
        string[] removing =
        [
            "Com_drop_procedure", "Com_drop_function", "Com_drop_trigger", "Com_drop_view", "Com_create_view", "Com_drop_table",
            "Com_drop_db", "Com_rename_table",
        ];
        var names = string.Join(", ", creating.Union(removing).Select(name => Sql.Quoted(name)));
        var rows = await connection.QueryAsync($"SHOW GLOBAL STATUS WHERE Variable_name IN ({names})");
        var counts = rows.ToDictionary(row => row.First, row => row.Number("Value"));
        return new CodeStatements(creating.Sum(name => counts[name]), removing.Sum(name => counts[name]));
    }

    /// <summary>Whether each insert leaves an AUTO_INCREMENT column to the server. A trigger that names the column may set it.</summary>
    public static async Task<bool?> GenerateIdsAsync(DbConnection connection, IReadOnlyList<InsertTarget> inserts)
    {
        foreach (var insert in inserts)
        {
            var schema = Sql.Quoted(insert.Schema);
            var table = Sql.Quoted(insert.Table);
            var answers = await connection.QueryAllAsync(
                $"""
                SELECT COLUMN_NAME AS name, EXTRA LIKE '%auto_increment%' AS generates, EXTRA LIKE '%INVISIBLE%' AS hidden,
                  ROW_NUMBER() OVER (PARTITION BY EXTRA LIKE '%INVISIBLE%' ORDER BY ORDINAL_POSITION) AS place
                FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = {schema} AND TABLE_NAME = {table};
                SELECT REGEXP_REPLACE(ACTION_STATEMENT, '[`"[:space:]]', '') AS body FROM information_schema.TRIGGERS
                WHERE EVENT_OBJECT_SCHEMA = {schema} AND EVENT_OBJECT_TABLE = {table}
                  AND ACTION_TIMING = 'BEFORE' AND EVENT_MANIPULATION = 'INSERT'
                """);
            if (answers[0].Where(column => column.Flag("generates")).ToList() is not [var id])
            {
                return false;
            }

            var name = id.Text("name");
            var isGiven = insert.Given.Contains(name, StringComparer.OrdinalIgnoreCase)
                || (!id.Flag("hidden") && insert.Given.Contains($"#{id.Text("place")}"));
            var bodies = answers[1].Select(trigger => trigger.Text("body"));
            var isTriggered = bodies.Any(b => b.Contains($"NEW.{name}", StringComparison.OrdinalIgnoreCase));
            if (isGiven || isTriggered || !Ascii.IsValid(name))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Null: performance_schema does not show it. All engines but InnoDB are disabled, also for temporary tables.</summary>
    public static async Task<HiddenState?> HiddenAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync(
            """
            SELECT @@server_uuid AS uuid FROM performance_schema.setup_instruments
            WHERE NAME = 'wait/lock/metadata/sql/mdl' AND ENABLED = 'YES';
            SELECT t.PROCESSLIST_ID AS id, l.OBJECT_NAME AS name, l.LOCK_STATUS = 'GRANTED' AS is_held,
              l.OBJECT_TYPE = 'USER LEVEL LOCK' AS is_named
            FROM performance_schema.metadata_locks l STRAIGHT_JOIN performance_schema.threads t ON t.THREAD_ID = l.OWNER_THREAD_ID
            WHERE t.PROCESSLIST_ID IS NOT NULL AND (l.OBJECT_TYPE IN ('USER LEVEL LOCK', 'LOCKING SERVICE')
              OR (l.OBJECT_TYPE IN ('GLOBAL', 'BACKUP LOCK') AND l.LOCK_TYPE = 'SHARED'));
            SELECT t.PROCESSLIST_ID AS id, LOWER(v.VARIABLE_NAME) AS name FROM performance_schema.user_variables_by_thread v
            STRAIGHT_JOIN performance_schema.threads t ON t.THREAD_ID = v.THREAD_ID
            WHERE v.VARIABLE_VALUE IS NOT NULL AND t.PROCESSLIST_ID IS NOT NULL;
            SELECT ID AS id FROM information_schema.INNODB_SESSION_TEMP_TABLESPACES WHERE PURPOSE = 'USER'
              AND SPACE IN (SELECT SPACE FROM information_schema.INNODB_TEMP_TABLE_INFO)
            UNION ALL SELECT t.PROCESSLIST_ID FROM performance_schema.prepared_statements_instances p
            STRAIGHT_JOIN performance_schema.threads t ON t.THREAD_ID = p.OWNER_THREAD_ID
            WHERE p.STATEMENT_NAME IS NOT NULL AND t.PROCESSLIST_ID IS NOT NULL
            """);
        if (answers is not [[var server], var locks, var variables, var objects])
        {
            return null;
        }

        var held = locks.Where(row => row.Flag("is_held")).ToList();
        var unnamed = held.Where(row => !row.Flag("is_named"));
        var awaited = locks.Where(row => !row.Flag("is_held"));
        var owners = objects.Concat(unnamed).Select(Id);
        return new HiddenState(server.Text("uuid"), [.. held.Select(Id)], [.. owners], NamesById(variables))
        {
            LockNames = NamesById(held.Where(row => row.Flag("is_named"))),
            AwaitedLocks = [.. awaited.Select(row => row.Text("name"))],
        };
    }

    private static uint Id(Row row) => (uint)row.Number("id");

    private static Dictionary<uint, string[]> NamesById(IEnumerable<Row> rows) => rows
        .GroupBy(Id, row => row.Text("name"))
        .ToDictionary(names => names.Key, names => names.ToArray());

    /// <summary>The server drops quotes around a name and cuts a long one, so these could stand for another account.</summary>
    private static bool IsPlain(string user) => user.Length <= 32 && !user.StartsWith('\'');
}
