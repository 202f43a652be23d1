using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using static MySqlHa.Administration.UserSchemas;

namespace MySqlHa.Tables;

/// <summary>Reads users' schemas and their objects from information_schema. SHOW CREATE would print equal objects differently.</summary>
public static class Catalog
{
    private const string BaseTables = "TABLE_TYPE = 'BASE TABLE'";
    private const string Context = "COLLATION_CONNECTION DATABASE_COLLATION";

    /// <summary>The first part of each kind lists the objects.</summary>
    private static readonly Part[] Parts =
    [
        new("schema", "SCHEMATA", "DEFAULT_COLLATION_NAME") { Schema = "SCHEMA_NAME", Name = "''" },
        new("table", "TABLES", "ENGINE TABLE_COLLATION") { Where = BaseTables },
        new(
            "table",
            "COLUMNS JOIN information_schema.TABLES USING (TABLE_SCHEMA, TABLE_NAME)",
            "ORDINAL_POSITION COLUMN_NAME DATA_TYPE IS_NULLABLE COLLATION_NAME",
            "COLUMN_TYPE COLUMN_DEFAULT EXTRA GENERATION_EXPRESSION")
        { Where = BaseTables },
        new(
            "table",
            "STATISTICS",
            "INDEX_NAME SEQ_IN_INDEX COLUMN_NAME NON_UNIQUE COLLATION SUB_PART INDEX_TYPE IS_VISIBLE",
            "EXPRESSION"),
        new("table", "KEY_COLUMN_USAGE",
            "CONSTRAINT_NAME COLUMN_NAME REFERENCED_TABLE_SCHEMA REFERENCED_TABLE_NAME REFERENCED_COLUMN_NAME"),
        new("table", "REFERENTIAL_CONSTRAINTS", "CONSTRAINT_NAME UPDATE_RULE DELETE_RULE")
        {
            Schema = "CONSTRAINT_SCHEMA",
        },
        new(
            "table",
            "TABLE_CONSTRAINTS JOIN information_schema.CHECK_CONSTRAINTS USING (CONSTRAINT_SCHEMA, CONSTRAINT_NAME)",
            "CONSTRAINT_NAME ENFORCED",
            "CHECK_CLAUSE"),
        new(
            "table",
            "PARTITIONS",
            "PARTITION_NAME SUBPARTITION_NAME PARTITION_METHOD",
            "PARTITION_EXPRESSION PARTITION_DESCRIPTION")
        { Where = "PARTITION_NAME IS NOT NULL" },
        new(
            "trigger",
            "TRIGGERS",
            $"EVENT_OBJECT_TABLE EVENT_MANIPULATION ACTION_TIMING ACTION_ORDER DEFINER {Context}",
            Body("ACTION_STATEMENT"))
        { Schema = "TRIGGER_SCHEMA", Name = "TRIGGER_NAME" },
        new("view", "VIEWS", "CHECK_OPTION SECURITY_TYPE DEFINER", "VIEW_DEFINITION"),
        .. Routine("procedure"),
        .. Routine("function"),
        new("event", "EVENTS", "INTERVAL_VALUE INTERVAL_FIELD", Body("EVENT_DEFINITION"))
        { Schema = "EVENT_SCHEMA", Name = "EVENT_NAME" },
    ];

    /// <summary>All objects but triggers, which are compared with their tables.</summary>
    /// <param name="schema">Null: all schemas.</param>
    /// <param name="name">Null: all objects.</param>
    public static Task<ImmutableArray<SchemaObject>> ObjectsAsync(DbConnection connection, string? schema, string? name) =>
        ListAsync(connection, Parts.Where(p => p.Kind != "trigger"), schema, name);

    /// <summary>All schemas, views, routines and events.</summary>
    public static Task<ImmutableArray<SchemaObject>> OthersAsync(DbConnection connection) =>
        ListAsync(connection, Parts.Where(p => p.Kind is not ("trigger" or "table")), null, null);

    /// <summary>The triggers in the order in which they have to be created.</summary>
    public static async Task<List<(SchemaObject Trigger, TableName Table)>> TriggersAsync(
        DbConnection connection, string? schema, string? table)
    {
        var part = Array.Find(Parts, p => p.Kind == "trigger")! with
        {
            Schema = "EVENT_OBJECT_SCHEMA",
            Name = "EVENT_OBJECT_TABLE",
        };
        var rows = await connection.QueryAsync(
            $"{part.Select("TRIGGER_NAME", schema, OneOrAll(table))} ORDER BY ACTION_ORDER, TRIGGER_NAME");
        return
        [
            .. from row in rows
               let owner = ObjectOf(row)
               select (owner with { Name = row.Text("TRIGGER_NAME") }, new TableName(owner.Schema, owner.Name)),
        ];
    }

    /// <param name="kind">Null: all kinds.</param>
    /// <param name="only">Null: all objects.</param>
    public static async Task<ImmutableDictionary<SchemaObject, DefinitionSums>> DefinitionsAsync(
        DbConnection connection, string? kind = null, NamesInSchema? only = null)
    {
        var queries =
            from part in Parts
            where kind is null || kind == part.Kind
            let sums = $"{Hash(part.Facts, Modern)} AS facts, {Hash(part.Texts, Unadorned)} AS texts"
            select part.Select(sums, only?.Schema, only?.Names);
        var answers = await connection.QueryAllAsync(string.Join("; ", queries));
        return answers.SelectMany(rows => rows)
            .GroupBy(ObjectOf)
            .ToImmutableDictionary(
                rows => rows.Key,
                rows => new DefinitionSums(Sum(rows, "facts"), Sum(rows, "texts")));

        static decimal Sum(IEnumerable<Row> rows, string column) =>
            rows.Sum(row => decimal.Parse(row.Text(column), CultureInfo.InvariantCulture));

        static string Hash(string columns, Func<string, string> normal) => TableSumStatements.Hash(
            columns.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(column => $"IFNULL(SHA2({normal(column)}, 256), 'N')"));
    }

    /// <param name="only">Null: all tables.</param>
    public static async Task<ImmutableArray<TableShape>> ShapesAsync(
        DbConnection connection, NamesInSchema? only)
    {
        var filter = Parts[1].Filter(only?.Schema, only?.Names);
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
        var tables = answers[0].GroupBy(TableOf);
        return [.. tables.Select(table => ShapeOf(table.Key, table, indexes[table.Key]))];
    }

    /// <summary>Approximate sizes in bytes, for a session with <see cref="TableReader.Settings"/>.</summary>
    public static async Task<ImmutableDictionary<TableName, long>> SizesAsync(
        DbConnection connection)
    {
        var rows = await connection.QueryAsync(
            "SELECT TABLE_SCHEMA, TABLE_NAME, COALESCE(DATA_LENGTH, 0) AS bytes"
            + " FROM information_schema.TABLES"
            + $" WHERE {BaseTables} AND {Parts[1].Filter(null, null)}");
        return rows.ToImmutableDictionary(TableOf, row => row.Number("bytes"));
    }

    public static async Task<List<ForeignKey>> ForeignKeysAsync(DbConnection connection)
    {
        var rows = await connection.QueryAsync(
            "SELECT CONSTRAINT_SCHEMA AS TABLE_SCHEMA, TABLE_NAME, UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME,"
            + " UPDATE_RULE, DELETE_RULE FROM information_schema.REFERENTIAL_CONSTRAINTS");
        return [.. rows.Select(row => new ForeignKey(TableOf(row), ParentOf(row), Acts(row["UPDATE_RULE"]) || Acts(row["DELETE_RULE"])))];

        static bool Acts(string? rule) => rule is not ("RESTRICT" or "NO ACTION");

        static TableName ParentOf(Row row) =>
            new(row.Text("UNIQUE_CONSTRAINT_SCHEMA"), row.Text("REFERENCED_TABLE_NAME"));
    }

    /// <param name="row">A row of information_schema.COLUMNS.</param>
    public static TableColumn ColumnOf(Row row) => new(
        row.Text("COLUMN_NAME"),
        row.Text("DATA_TYPE"),
        row.Text("COLUMN_TYPE"),
        row["CHARACTER_SET_NAME"],
        row.Text("GENERATION_EXPRESSION").Length > 0);

    private static async Task<ImmutableArray<SchemaObject>> ListAsync(
        DbConnection connection, IEnumerable<Part> parts, string? schema, string? name)
    {
        var lists = parts.DistinctBy(p => p.Kind).Select(p => p.Select("0", schema, OneOrAll(name)));
        var answers = await connection.QueryAllAsync(string.Join("; ", lists));
        return [.. answers.SelectMany(rows => rows).Select(ObjectOf)];
    }

    private static string[]? OneOrAll(string? name) => name is null ? null : [name];

    private static TableShape ShapeOf(
        TableName name, IEnumerable<Row> stored, IEnumerable<Row> indexed)
    {
        var columns = stored.Select(ColumnOf).ToImmutableArray();
        TableColumn? Of(Row part) => columns.FirstOrDefault(c => c.Name == part["COLUMN_NAME"]);

        // MySQL cannot read a SET, or the prefix of a column, in ranges that follow each other.
        bool HasRanges(Row part) => part["SUB_PART"] is null && Of(part) is { Kind: not "set" };

        var unique = indexed.GroupBy(r => r.Text("INDEX_NAME"))
            .Where(parts => parts.All(p => p.Text("NULLABLE").Length == 0))
            .ToList();
        if (unique.Find(parts => parts.All(HasRanges)) is not { } index)
        {
            return new TableShape(name, columns, unique.FirstOrDefault()?.Key ?? "", []);
        }

        var key = index.Select(part => new KeyPart(Of(part)!, Descends: part["COLLATION"] == "D"));
        return new TableShape(name, columns, index.Key, [.. key]);
    }

    private static Part[] Routine(string kind) =>
    [
        new(kind, "ROUTINES", $"SECURITY_TYPE DEFINER {Context}", Body("ROUTINE_DEFINITION"))
        { Schema = "ROUTINE_SCHEMA", Name = "ROUTINE_NAME", Where = $"ROUTINE_TYPE = '{kind.ToUpperInvariant()}'" },
        new(kind, "PARAMETERS", "ORDINAL_POSITION PARAMETER_MODE PARAMETER_NAME DATA_TYPE")
        { Schema = "SPECIFIC_SCHEMA", Name = "SPECIFIC_NAME", Where = $"ROUTINE_TYPE = '{kind.ToUpperInvariant()}'" },
    ];

    /// <summary>Before MySQL 8.0.30, the collations of utf8mb3 have other names.</summary>
    private static string Modern(string column) =>
        column.Contains("COLLATION", StringComparison.Ordinal)
            ? $"REPLACE({column}, 'utf8_', 'utf8mb3_')"
            : column;

    /// <summary>Backticks and the name of UTF-8 depend on the session that created an object.</summary>
    private static string Unadorned(string column) =>
        $"REPLACE(REPLACE(CAST({column} AS BINARY), '`', ''), '_utf8mb3', '_utf8mb4')";

    /// <summary>MySQL may keep the semicolon after a body that was one of several statements in a query.</summary>
    private static string Body(string column) => $"TRIM(TRAILING(';')FROM({column}))";

    private static SchemaObject ObjectOf(Row row) =>
        new(row.Text("kind"), row.Text("in_schema"), row.Text("name"));

    /// <summary>The rows of one view of information_schema that belong to a definition.</summary>
    private sealed record Part(string Kind, string View, string Facts, string Texts = "")
    {
        public string Schema { get; init; } = "TABLE_SCHEMA";

        public string Name { get; init; } = "TABLE_NAME";

        public string Where { get; init; } = "TRUE";

        public string Filter(string? schema, IEnumerable<string>? names) => UserSchemas.Condition(Schema)
            + (schema is null ? "" : $" AND {Schema} = {Sql.Quoted(schema)}")
            + (names is null ? "" : $" AND {Name} IN ({string.Join(", ", names.Select(Sql.Quoted))})");

        public string Select(string columns, string? schema, IEnumerable<string>? names) =>
            $"SELECT '{Kind}' AS kind, {Schema} AS in_schema, {Name} AS name, {columns} FROM information_schema.{View}"
            + $" WHERE {Where} AND {Filter(schema, names)}";
    }
}
