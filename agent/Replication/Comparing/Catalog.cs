using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>Reads users' schemas and their objects from information_schema. SHOW CREATE would print equal objects differently.</summary>
internal static class Catalog
{
    private const string BaseTables = "TABLE_TYPE = 'BASE TABLE'";
    private const int SchemaDenied = 1044, TableDenied = 1142, UnknownSchema = 1049;

    /// <summary>
    /// The schemas of the system and of the cluster have rows that each server keeps for itself, or that a restore changes.
    /// </summary>
    private static readonly string[] OwnSchemas =
        ["mysql", "sys", "information_schema", "performance_schema", "mysqlha", BootstrapSql.ElectionSchema];

    /// <summary>The first part of each kind lists the objects.</summary>
    private static readonly Part[] Parts =
    [
        new("schema", "SCHEMATA", "DEFAULT_COLLATION_NAME") { Schema = "SCHEMA_NAME", Name = "''" },
        new("table", "TABLES", "ENGINE TABLE_COLLATION") { Where = BaseTables },
        new("table", "COLUMNS JOIN information_schema.TABLES USING (TABLE_SCHEMA, TABLE_NAME)",
            "ORDINAL_POSITION COLUMN_NAME DATA_TYPE IS_NULLABLE COLLATION_NAME", "COLUMN_TYPE COLUMN_DEFAULT EXTRA GENERATION_EXPRESSION")
        { Where = BaseTables },
        new("table", "STATISTICS", "INDEX_NAME SEQ_IN_INDEX COLUMN_NAME NON_UNIQUE COLLATION SUB_PART INDEX_TYPE IS_VISIBLE", "EXPRESSION"),
        new("table", "KEY_COLUMN_USAGE",
            "CONSTRAINT_NAME COLUMN_NAME REFERENCED_TABLE_SCHEMA REFERENCED_TABLE_NAME REFERENCED_COLUMN_NAME"),
        new("table", "REFERENTIAL_CONSTRAINTS", "CONSTRAINT_NAME UPDATE_RULE DELETE_RULE") { Schema = "CONSTRAINT_SCHEMA" },
        new("table", "TABLE_CONSTRAINTS JOIN information_schema.CHECK_CONSTRAINTS USING (CONSTRAINT_SCHEMA, CONSTRAINT_NAME)",
            "CONSTRAINT_NAME ENFORCED", "CHECK_CLAUSE"),
        new("table", "PARTITIONS", "PARTITION_NAME SUBPARTITION_NAME PARTITION_METHOD", "PARTITION_EXPRESSION PARTITION_DESCRIPTION")
        { Where = "PARTITION_NAME IS NOT NULL" },
        new("table", "TRIGGERS", "TRIGGER_NAME EVENT_MANIPULATION ACTION_TIMING ACTION_ORDER DEFINER", Body("ACTION_STATEMENT"))
        { Schema = "EVENT_OBJECT_SCHEMA", Name = "EVENT_OBJECT_TABLE" },
        new("view", "VIEWS", "CHECK_OPTION SECURITY_TYPE DEFINER", "VIEW_DEFINITION"),
        .. Routine("procedure"),
        .. Routine("function"),
        new("event", "EVENTS", "INTERVAL_VALUE INTERVAL_FIELD", Body("EVENT_DEFINITION"))
        { Schema = "EVENT_SCHEMA", Name = "EVENT_NAME" },
    ];

    public static bool IsUsers(string schema) => !OwnSchemas.Contains(schema);

    /// <summary>
    /// Whether this session sees all tables and events. It has the global privileges that its account had at the login, so the account's
    /// grants do not tell. Only global privileges apply to a schema that does not exist.
    /// </summary>
    public static async Task<bool> SeesAllAsync(DbConnection connection) =>
        await IsAllowedAsync(connection, "SHOW EVENTS FROM mysqlha_no_such_schema")
        && await IsAllowedAsync(connection, "SELECT 1 FROM mysqlha_no_such_schema.t");

    /// <param name="schema">Null: all schemas.</param>
    /// <param name="name">Null: all objects.</param>
    public static async Task<ImmutableArray<SchemaObject>> ObjectsAsync(DbConnection connection, string? schema, string? name)
    {
        var lists = Parts.DistinctBy(p => p.Kind).Select(p => p.Select("0", schema, name));
        return [.. (await connection.QueryAllAsync(string.Join("; ", lists))).SelectMany(rows => rows).Select(ObjectOf)];
    }

    /// <summary>A checksum of each object's definition.</summary>
    /// <param name="only">Null: all objects.</param>
    /// <param name="texts">Includes expressions and statements, which another version of MySQL may print differently.</param>
    public static async Task<ImmutableDictionary<SchemaObject,
        string>> DefinitionsAsync(DbConnection connection, SchemaObject? only, bool texts)
    {
        var queries =
            from part in Parts
            where only is null || only.Kind == part.Kind
            let columns = $"{part.Facts} {(texts ? part.Texts : "")}".Split(' ', StringSplitOptions.RemoveEmptyEntries)
            select part.Select(
                TableSumStatements.Hash(columns.Select(c => $"IFNULL(SHA2({Modern(c)}, 256), 'N')")), only?.Schema, only?.Name);
        return (await connection.QueryAllAsync(string.Join("; ", queries))).SelectMany(rows => rows).GroupBy(
            ObjectOf).ToImmutableDictionary(
            rows => rows.Key,
            rows => rows.Sum(r => decimal.Parse(r.Text("digest"), CultureInfo.InvariantCulture)).ToString(CultureInfo.InvariantCulture));
    }

    /// <param name="only">Null: all tables.</param>
    public static async Task<ImmutableArray<TableShape>> ShapesAsync(DbConnection connection, TableName? only)
    {
        var filter = Parts[1].Filter(only?.Schema, only?.Name);
        var answers = await connection.QueryAllAsync(
            $"""
            SELECT TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME, DATA_TYPE, COLUMN_TYPE, CHARACTER_SET_NAME, GENERATION_EXPRESSION
            FROM information_schema.COLUMNS JOIN information_schema.TABLES USING (TABLE_SCHEMA, TABLE_NAME)
            WHERE {BaseTables} AND {filter} AND COALESCE(EXTRA, '') NOT LIKE '%VIRTUAL GENERATED%'
            ORDER BY TABLE_SCHEMA, TABLE_NAME, ORDINAL_POSITION;
            SELECT TABLE_SCHEMA, TABLE_NAME, INDEX_NAME, COLUMN_NAME, SUB_PART, NULLABLE, COLLATION FROM information_schema.STATISTICS
            WHERE NON_UNIQUE = 0 AND IS_VISIBLE = 'YES' AND {filter} ORDER BY INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX
            """);
        var indexes = answers[1].ToLookup(TableOf);
        return [.. answers[0].GroupBy(TableOf).Select(table => ShapeOf(table.Key, table, indexes[table.Key]))];
    }

    /// <summary>Approximate sizes in bytes.</summary>
    public static async Task<ImmutableDictionary<TableName, long>> SizesAsync(DbConnection connection) => (await connection.QueryAsync(
        "SELECT TABLE_SCHEMA, TABLE_NAME, COALESCE(DATA_LENGTH, 0) AS bytes FROM information_schema.TABLES"
        + $" WHERE {BaseTables} AND {Parts[1].Filter(null, null)}")).ToImmutableDictionary(TableOf, r => r.Number("bytes"));

    /// <summary>Tables in which no unique index on columns that are NOT NULL identifies a row.</summary>
    public static async Task<ImmutableArray<TableName>> WithoutKeyAsync(DbConnection connection)
    {
        var filter = Parts[1].Filter(null, null);
        var answers = await connection.QueryAllAsync(
            $"""
            SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES WHERE {BaseTables} AND {filter} ORDER BY 1, 2;
            SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS WHERE NON_UNIQUE = 0 AND {filter}
            GROUP BY TABLE_SCHEMA, TABLE_NAME, INDEX_NAME HAVING MAX(NULLABLE) = ''
            """);
        return [.. answers[0].Select(TableOf).Except(answers[1].Select(TableOf))];
    }

    public static async Task<IEnumerable<(TableName Child, TableName Parent)>> ForeignKeysAsync(DbConnection connection) =>
        (await connection.QueryAsync("SELECT CONSTRAINT_SCHEMA AS TABLE_SCHEMA, TABLE_NAME, UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME"
            + " FROM information_schema.REFERENTIAL_CONSTRAINTS"))
        .Select(r => (TableOf(r), new TableName(r.Text("UNIQUE_CONSTRAINT_SCHEMA"), r.Text("REFERENCED_TABLE_NAME"))));

    /// <param name="row">A row of information_schema.COLUMNS.</param>
    public static TableColumn ColumnOf(Row row) => new(
        row.Text("COLUMN_NAME"), row.Text("DATA_TYPE"), row.Text("COLUMN_TYPE"), row["CHARACTER_SET_NAME"],
        row.Text("GENERATION_EXPRESSION").Length > 0);

    private static async Task<bool> IsAllowedAsync(DbConnection connection, string query)
    {
        try
        {
            _ = await connection.QueryAsync(query);
            return true;
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) is SchemaDenied or TableDenied or UnknownSchema)
        {
            return MysqlDriver.ErrorNumber(e) == UnknownSchema;
        }
    }

    private static TableShape ShapeOf(TableName name, IEnumerable<Row> stored, IEnumerable<Row> indexed)
    {
        var columns = stored.Select(ColumnOf).ToImmutableArray();
        TableColumn? Of(Row part) => columns.FirstOrDefault(c => c.Name == part["COLUMN_NAME"]);

        // MySQL cannot read a SET, or the prefix of a column, in ranges that follow each other.
        var unique = indexed.GroupBy(r => r.Text("INDEX_NAME")).Where(parts => parts.All(p => p.Text("NULLABLE").Length == 0)).ToList();
        return unique.Find(parts => parts.All(p => p["SUB_PART"] is null && Of(p) is { Kind: not "set" })) is { } key
            ? new TableShape(name, columns, key.Key, [.. key.Select(p => new KeyPart(Of(p)!, p["COLLATION"] == "D"))])
            : new TableShape(name, columns, unique.FirstOrDefault()?.Key ?? "", []);
    }

    private static Part[] Routine(string kind) =>
    [
        new(kind, "ROUTINES", "SECURITY_TYPE DEFINER", Body("ROUTINE_DEFINITION"))
        { Schema = "ROUTINE_SCHEMA", Name = "ROUTINE_NAME", Where = $"ROUTINE_TYPE = '{kind.ToUpperInvariant()}'" },
        new(kind, "PARAMETERS", "ORDINAL_POSITION PARAMETER_MODE PARAMETER_NAME DATA_TYPE")
        { Schema = "SPECIFIC_SCHEMA", Name = "SPECIFIC_NAME", Where = $"ROUTINE_TYPE = '{kind.ToUpperInvariant()}'" },
    ];

    /// <summary>Before MySQL 8.0.30, the collations of utf8mb3 have other names.</summary>
    private static string Modern(string column) =>
        column.Contains("COLLATION", StringComparison.Ordinal) ? $"REPLACE({column}, 'utf8_', 'utf8mb3_')" : column;

    /// <summary>MySQL may keep the semicolon after a body that was one of several statements in a query.</summary>
    private static string Body(string column) => $"TRIM(TRAILING(';')FROM({column}))";

    private static TableName TableOf(Row row) => new(row.Text("TABLE_SCHEMA"), row.Text("TABLE_NAME"));

    private static SchemaObject ObjectOf(Row row) => new(row.Text("kind"), row.Text("in_schema"), row.Text("name"));

    /// <summary>The rows of one view of information_schema that belong to a definition.</summary>
    private sealed record Part(string Kind, string View, string Facts, string Texts = "")
    {
        public string Schema { get; init; } = "TABLE_SCHEMA";

        public string Name { get; init; } = "TABLE_NAME";

        public string Where { get; init; } = "TRUE";

        public string Filter(string? schema, string? name) => $"{Schema} NOT IN ({string.Join(", ", OwnSchemas.Select(Sql.Quoted))})"
            + (schema is null ? "" : $" AND {Schema} = {Sql.Quoted(schema)}") + (name is null ? "" : $" AND {Name} = {Sql.Quoted(name)}");

        public string Select(string digest, string? schema, string? name) =>
            $"SELECT '{Kind}' AS kind, {Schema} AS in_schema, {Name} AS name, {digest} AS digest FROM information_schema.{View}"
            + $" WHERE {Where} AND {Filter(schema, name)}";
    }
}
