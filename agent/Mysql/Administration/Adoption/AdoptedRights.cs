using System.Data.Common;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Takes from the accounts of adopted data what would let them write past replication or past a fence: SUPER and its parts, and writes to
/// the grant tables. One that can make accounts or pass rights on also loses SYSTEM_USER and what that protects, so it is like the
/// application's account. The agent cannot revoke what it lacks itself, so it changes the grant tables; no account is ever without its
/// other rights.
/// </summary>
internal static class AdoptedRights
{
    public const string Remedy = "use 'mysqlha config set' for settings, and 'mysqlha user add' for tools";

    private const string OwnSchemas = $"Db IN ('mysql', 'mysqlha', '{BootstrapSql.ElectionSchema}')";

    /// <summary>A former leader may have changed the tables, and failed before the servers read them.</summary>
    private const string IsUnfinished =
        "SELECT 1 FROM mysql.user WHERE User = SUBSTRING_INDEX(CURRENT_USER(), '@', 1)"
        + " AND User_attributes->'$.metadata.reducing' IS NOT NULL";

    /// <summary>Privileges, each with its column in mysql.user and mysql.db.</summary>
    private static readonly Dictionary<string, string> Columns = new()
    {
        ["CREATE TEMPORARY TABLES"] = "Create_tmp_table_priv",
        ["REPLICATION SLAVE"] = "Repl_slave_priv",
        ["GRANT OPTION"] = "Grant_priv",
    };

    private static readonly string[] Forbidden = ["SUPER", "RELOAD", "SHUTDOWN", "FILE", "CREATE TABLESPACE"];
    private static readonly string[] Managing = ["CREATE USER", "CREATE ROLE", "DROP ROLE", "GRANT OPTION"];
    private static readonly string[] Acting = ["ROLE_ADMIN", "SET_ANY_DEFINER"];

    /// <summary>MySQL gives them to accounts by itself. They concern components that the cluster does not load.</summary>
    private static readonly string[] Harmless = ["AUDIT_ABORT_EXEMPT", "FIREWALL_EXEMPT"];

    private static readonly string[] Reading = ["SELECT", "EXECUTE", "SHOW VIEW"];

    /// <summary>One sentence for each account that would lose something. It only reads.</summary>
    public static async Task<IEnumerable<string>> NotesAsync(DbConnection connection, string? application) =>
        (await ReadAsync(connection, application)).Select(account => $"the account {account.Name} loses {NewNames.List(account.Losses)}");

    /// <summary>For data that an earlier release has adopted. Returns the notes.</summary>
    public static async Task<List<string>> CatchUpAsync(DbConnection connection, ClusterAccounts accounts)
    {
        var notes = (await NotesAsync(connection, accounts.Application?.User)).ToList();
        if (notes.Count > 0 || await connection.QueryAsync(IsUnfinished) is [_, ..])
        {
            var mark = $"ALTER USER {AccountStatements.Account(accounts.Agent.User, "localhost")} ATTRIBUTE";
            await connection.ExecuteAsync($$"""{{mark}} '{"reducing": true}'""");
            await ReduceAsync(connection, accounts.Application?.User);
            await connection.ExecuteAsync($$"""{{mark}} '{"reducing": null}'""");
        }

        return notes;
    }

    /// <summary>It may be repeated, and SYSTEM_USER goes last. Open sessions keep their global rights.</summary>
    public static async Task ReduceAsync(DbConnection connection, string? application)
    {
        var accounts = await ReadAsync(connection, application);

        // A follower gets only the changed columns, because others may differ there.
        string[] statements =
        [
            "SET SESSION binlog_row_image = MINIMAL", .. accounts.SelectMany(account => account.First), "FLUSH PRIVILEGES",
            .. accounts.SelectMany(account => account.Second), .. accounts.SelectMany(account => account.Last), "FLUSH PRIVILEGES",
            "SET SESSION binlog_row_image = DEFAULT",
        ];
        foreach (var statement in statements)
        {
            await connection.ExecuteAsync(statement);
        }
    }

    private static string ColumnOf(string privilege) => Columns.GetValueOrDefault(privilege) ?? $"{privilege.Replace(' ', '_')}_priv";

    private static async Task<List<Reduction>> ReadAsync(DbConnection connection, string? application)
    {
        var writes = string.Join(", ", Rights.OnData.Except(Reading).Select(ColumnOf));
        var answers = await connection.QueryAllAsync(
            $"""
            SELECT *, User_attributes->>'$.Restrictions' AS restrictions FROM mysql.user
              WHERE User NOT REGEXP '^(mysqlha[_-].*|mysql[.](sys|session|infoschema))$'
                AND (User, Host) <> ({Sql.Quoted(application ?? "")}, '%') AND User_attributes->'$.metadata.mysqlha.for' IS NULL
              ORDER BY User, Host;
            SELECT USER, HOST, PRIV, WITH_GRANT_OPTION FROM mysql.global_grants;
            SELECT FROM_USER AS user, FROM_HOST AS host FROM mysql.role_edges UNION SELECT TO_USER, TO_HOST FROM mysql.role_edges;
            SELECT User, Host, Db, 'Y' IN ({writes}) AS writes FROM mysql.db WHERE {OwnSchemas}
              UNION SELECT User, Host, Db, CONCAT(Table_priv, Column_priv) REGEXP 'Insert|Update|Delete|Create|Drop|Index|Alter|Trigger'
                FROM mysql.tables_priv WHERE {OwnSchemas}
            """);
        var (dynamic, inRoles, inSchemas) = (ByAccount(1), ByAccount(2), ByAccount(3));
        var all = answers[0].Select(row => (Row: row, Name: AccountStatements.Account(row)));
        return [.. all.Select(one => Plan(one.Row, [.. dynamic[one.Name]], inRoles.Contains(one.Name), inSchemas[one.Name]))
            .Where(account => account.Losses.Count > 0)];

        ILookup<string, Row> ByAccount(int answer) => answers[answer].ToLookup(AccountStatements.Account);
    }

    private static Reduction Plan(Row user, List<Row> dynamic, bool isInRoles, IEnumerable<Row> inSchemas)
    {
        var plan = new Reduction(AccountStatements.Account(user));
        var where = $"WHERE User = {Sql.Quoted(user.Text("User"))} AND Host = {Sql.Quoted(user.Text("Host"))}";
        var held = dynamic.ConvertAll(row => row.Text("PRIV"));
        var manages = isInRoles || Managing.Any(Has) || held.Intersect(Acting).Any()
            || dynamic.Exists(row => row["WITH_GRANT_OPTION"] == "Y");

        // The application's account may pass on its rights to read some tables of mysql.
        var isShielded = held.Contains("SYSTEM_USER");
        var schemas = inSchemas.Where(row => row.Flag("writes") || (manages && isShielded))
            .Select(row => row.Text("Db")).Distinct().ToList();
        foreach (var table in schemas.Count > 0 ? ["db", "tables_priv", "columns_priv"] : Array.Empty<string>())
        {
            plan.First.Add($"DELETE FROM mysql.{table} {where} AND Db IN ({string.Join(", ", schemas.Select(Sql.Quoted))})");
        }

        var onData = Rights.OnData.Except(manages ? [] : Reading).Where(Has).ToList();
        var reachesMysql = onData.Except(RestrictedInMysql(user["restrictions"])).Any();
        plan.Second.AddRange(reachesMysql ? Rights.Restrictions(plan.Name, onData) : []);
        plan.Second.AddRange(Has("RELOAD") ? [$"GRANT FLUSH_PRIVILEGES, FLUSH_TABLES ON *.* TO {plan.Name}"] : []);

        var statics = Forbidden.Concat(manages ? ["REPLICATION SLAVE"] : []).Where(Has).ToList();
        var others = held.Except([.. Rights.OfApplications, .. Acting, .. Harmless, .. manages ? [] : (string[])["SYSTEM_USER"]]).ToList();
        var cleared = string.Join(", ", statics.Select(privilege => $"{ColumnOf(privilege)} = 'N'"));
        plan.Last.AddRange(statics.Count > 0 ? [$"UPDATE mysql.user SET {cleared} {where}"] : []);
        plan.Last.Add($"DELETE FROM mysql.proxies_priv {where} AND Proxied_user = ''");
        var listed = string.Join(", ", others.Select(Sql.Quoted));
        plan.Last.AddRange(others.Count > 0 ? [$"DELETE FROM mysql.global_grants {where} AND PRIV IN ({listed})"] : []);
        var inMysql = schemas.Union(reachesMysql ? ["mysql"] : []).Select(schema => $"rights in the schema {schema}");
        plan.Losses.AddRange([.. statics, .. inMysql, .. others]);
        return plan;

        bool Has(string privilege) => user[ColumnOf(privilege)] == "Y";
    }

    private static List<string> RestrictedInMysql(string? restrictions) =>
    [
        .. JsonElement.Parse(restrictions ?? "[]").EnumerateArray()
            .Where(one => one.GetProperty("Database").GetString() == "mysql")
            .SelectMany(one => one.GetProperty("Privileges").EnumerateArray().Select(privilege => privilege.GetString()!)),
    ];

    /// <summary>The statements of three phases, and what they take away.</summary>
    private sealed record Reduction(string Name)
    {
        public List<string> First { get; } = [];

        public List<string> Second { get; } = [];

        public List<string> Last { get; } = [];

        public List<string> Losses { get; } = [];
    }
}
