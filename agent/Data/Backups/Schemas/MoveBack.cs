using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// Writes the SQL that moves restored tables into their former schema. A live table of the same name is kept in another schema, because it
/// has the rows that were written since. MySQL cannot move triggers, and a foreign key follows its parent, so both are created again.
/// </summary>
internal sealed class MoveBack(SchemaContent content, RestoredDefiners definers, MoveBack.Side backup, MoveBack.Side live, string aside)
{
    private const int LongestStem = 48;

    private SchemaOrder Order => content.Order;

    /// <summary>One script for all named tables. Of a whole schema, one for each table with triggers.</summary>
    public static async Task<List<string>> ScriptsAsync(
        TableReader backup, TableReader leader, SchemaContent content, RestoredDefiners definers)
    {
        var tables = content.Tables.Select(table => table.What.FullName()).Where(table => Covers(content, table.Name)).ToList();
        if (tables.Count == 0)
        {
            return [];
        }

        var schema = content.Order.Schema;
        var taken = await leader.ColumnAsync("SHOW SCHEMAS");
        var stem = $"{schema[..Math.Min(schema.Length, LongestStem)]}_replaced";
        var aside = Enumerable.InfiniteSequence(2, 1).Select(n => $"{stem}_{n}").Prepend(stem).First(name => !taken.Contains(name));
        var writer = new MoveBack(content, definers, await Side.ReadAsync(backup, tables), await Side.ReadAsync(leader, tables), aside);
        var groups = tables.Chunk(content.Order.Tables.IsEmpty ? 1 : tables.Count);
        return [.. groups.Select(some => string.Join('\n', writer.Script([.. some])))];
    }

    /// <summary>Whether a script moves this table.</summary>
    public static bool Covers(SchemaContent content, string table) =>
        content.Order.As != content.Order.Schema && (!content.Order.Tables.IsEmpty || content.Triggers.Of(table).Any());

    private IEnumerable<string> Script(HashSet<TableName> tables)
    {
        var replaced = tables.Where(live.Counters.ContainsKey).ToList();
        var kept = replaced.Count > 0 ? $", and keeps what they replace in {Quoted.Of(aside)}" : "";
        var triggers = tables.SelectMany(table => content.Triggers.Of(table.Name)).ToList();
        var liveTriggers = tables.SelectMany(table => live.Triggers[table]).Union(triggers.Select(trigger => trigger.Name));
        var schema = Sql.Name(Order.Schema);
        var collation = content.Definitions.First(definition => definition.What.Kind == "schema").SchemaCollation!;
        return
        [
            $"-- Moves {SchemaContent.Listed(tables.Select(table => table.Name))} back{kept}. Stop their writers first.",
            "SET NAMES utf8mb4, foreign_key_checks = OFF, restrict_fk_on_non_standard_key = OFF;",
            .. live.Exists ? [] : (string[])[$"CREATE SCHEMA IF NOT EXISTS {schema} COLLATE {Sql.Quoted(collation)};"],
            $"USE {schema};",
            .. replaced.Count > 0 ? (string[])[$"CREATE SCHEMA IF NOT EXISTS {Sql.Name(aside)};"] : [],

            // The operator may have dropped it since.
            .. replaced.Select(table => $"CREATE TABLE IF NOT EXISTS {Sql.Name(table)} LIKE {Restored(table)};"),
            .. triggers.Where(one => one.IsRestored).Select(one => $"DROP TRIGGER {Sql.Name(Order.As)}.{Sql.Name(one.Name)};"),
            .. liveTriggers.Select(name => $"DROP TRIGGER IF EXISTS {Sql.Name(name)};"),
            "RENAME TABLE " + string.Join(",\n  ", [
                .. replaced.Select(table => $"{Sql.Name(table)} TO {Aside(table)}"),
                .. tables.Select(table => $"{Restored(table)} TO {Sql.Name(table)}")]) + ";",

            // Live rows may still refer to the ids that were given out since.
            .. replaced.Where(table => live.Counters[table] > backup.Counters[table])
                .Select(table => $"ALTER TABLE {Sql.Name(table)} AUTO_INCREMENT = {live.Counters[table]};"),
            .. tables.SelectMany(table => backup.OfChild[table]).Where(key => !tables.Contains(key.Parent)).SelectMany(ToLiveParent),
            .. from key in replaced.SelectMany(table => live.OfParent[table])
               where !tables.Contains(key.Child)
               select key.Again(Sql.Name(key.Child), Sql.Name(key.Parent)),
            .. triggers.Select(trigger => Creation(trigger.Definition)),

            // Neither the replaced tables nor the other restored ones may hold live rows.
            .. from key in replaced.SelectMany(table => live.OfChild[table])
               where !replaced.Contains(key.Parent)
               select key.Drop(Aside(key.Child)),
            .. from key in tables.SelectMany(table => backup.OfParent[table])
               where key.Child.Schema == Order.Schema && Order.Wants(key.Child.Name) && !tables.Contains(key.Child)
               select key.Again(Restored(key.Child), Restored(key.Parent)),
            "SET NAMES utf8mb4, sql_mode = DEFAULT, time_zone = DEFAULT, foreign_key_checks = ON;",
        ];
    }

    private IEnumerable<string> ToLiveParent(Key key)
    {
        var isRestored = key.Parent.Schema == Order.Schema || Order.KeepsForeignKeys;
        if (isRestored)
        {
            yield return key.Drop(Sql.Name(key.Child));
        }

        yield return live.Tables.Contains(key.Parent)
            ? key.Add(Sql.Name(key.Child), Sql.Name(key.Parent))
            : $"-- The foreign key {Quoted.Of(key.Name)} is left out, because there is no table {Quoted.Of($"{key.Parent}")}.";
    }

    private string Restored(TableName table) => Sql.Name(table with { Schema = Order.As });

    private string Aside(TableName table) => Sql.Name(table with { Schema = aside });

    private string Creation(Definition trigger) =>
        $"{trigger.Session};\nDELIMITER ;;\n{trigger.WithDefiner(definers.For(trigger)?.Account).Create}\n;;\nDELIMITER ;\n"
        + "SET NAMES utf8mb4, sql_mode = DEFAULT;";

    /// <param name="Columns">Quoted, like <paramref name="Referred"/>.</param>
    /// <param name="Rules">What happens on a delete and on an update.</param>
    internal sealed record Key(TableName Child, string Name, string Columns, TableName Parent, string Referred, string Rules)
    {
        public string Drop(string child) => $"ALTER TABLE {child} DROP FOREIGN KEY {Sql.Name(Name)};";

        public string Add(string child, string parent) =>
            $"ALTER TABLE {child} ADD CONSTRAINT {Sql.Name(Name)} FOREIGN KEY ({Columns})\n  REFERENCES {parent} ({Referred}) {Rules};";

        /// <summary>MySQL cannot drop and add a key of the same name in one statement.</summary>
        public string Again(string child, string parent) => $"{Drop(child)}\n{Add(child, parent)}";
    }

    /// <summary>What one server has in and around the schema.</summary>
    /// <param name="Tables">Those of all schemas.</param>
    /// <param name="Counters">The next AUTO_INCREMENT value of each moved table that it has; null: it has none.</param>
    internal sealed record Side(
        bool Exists,
        HashSet<TableName> Tables,
        Dictionary<TableName, decimal?> Counters,
        ILookup<TableName, string> Triggers,
        ILookup<TableName, Key> OfChild,
        ILookup<TableName, Key> OfParent)
    {
        public static async Task<Side> ReadAsync(TableReader server, List<TableName> moved)
        {
            const string BaseTables = "FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE'";
            var schema = moved[0].Schema;
            var name = Sql.Quoted(schema);
            var tables = await server.RunAsync($"SELECT TABLE_SCHEMA, TABLE_NAME {BaseTables}");
            var counters = await server.RunAsync($"SELECT TABLE_SCHEMA, TABLE_NAME, AUTO_INCREMENT {BaseTables} AND TABLE_SCHEMA = {name}"
                + $" AND TABLE_NAME IN ({string.Join(", ", moved.Select(table => Sql.Quoted(table.Name)))})");
            var triggers = await server.UseAsync(c => Catalog.TriggersAsync(c, schema, null));
            var rules = await server.RunAsync(
                "SELECT CONSTRAINT_SCHEMA, CONSTRAINT_NAME, DELETE_RULE, UPDATE_RULE FROM information_schema.REFERENTIAL_CONSTRAINTS"
                + $" WHERE {name} IN (CONSTRAINT_SCHEMA, UNIQUE_CONSTRAINT_SCHEMA)");
            var parts = await server.RunAsync(
                "SELECT TABLE_SCHEMA, TABLE_NAME, CONSTRAINT_NAME, COLUMN_NAME, REFERENCED_TABLE_SCHEMA, REFERENCED_TABLE_NAME,"
                + " REFERENCED_COLUMN_NAME FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME IS NOT NULL"
                + $" AND {name} IN (TABLE_SCHEMA, REFERENCED_TABLE_SCHEMA) ORDER BY ORDINAL_POSITION");
            var keys = rules.GroupJoin(parts, IdOf, IdOf, (rule, columns) => KeyOf(rule, [.. columns])).OfType<Key>().ToList();
            return new Side(
                (await server.ColumnAsync("SHOW SCHEMAS")).Contains(schema),
                [.. tables.Select(UserSchemas.TableOf)],
                counters.ToDictionary(UserSchemas.TableOf, CounterOf),
                triggers.ToLookup(found => found.Table, found => found.Trigger.Name),
                keys.ToLookup(key => key.Child),
                keys.ToLookup(key => key.Parent));

            static (string, string) IdOf(Row row) => (row.First, row.Text("CONSTRAINT_NAME"));

            static decimal? CounterOf(Row row) => row["AUTO_INCREMENT"] is { } next ? decimal.Parse(next, provider: null) : null;
        }

        /// <summary>Null: the key was dropped between the two queries.</summary>
        private static Key? KeyOf(Row rule, List<Row> columns) => columns is not [var first, ..] ? null : new Key(
            UserSchemas.TableOf(first),
            rule.Text("CONSTRAINT_NAME"),
            string.Join(", ", columns.Select(column => Sql.Name(column.Text("COLUMN_NAME")))),
            new TableName(first.Text("REFERENCED_TABLE_SCHEMA"), first.Text("REFERENCED_TABLE_NAME")),
            string.Join(", ", columns.Select(column => Sql.Name(column.Text("REFERENCED_COLUMN_NAME")))),
            $"ON DELETE {rule["DELETE_RULE"]} ON UPDATE {rule["UPDATE_RULE"]}");
    }
}
