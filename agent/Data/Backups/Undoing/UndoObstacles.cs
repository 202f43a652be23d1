using MySqlHa.Administration;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>The transactions cannot be reversed exactly. The message says why.</summary>
public sealed class NotReversibleException(string why, IEnumerable<TableName> tables) : Exception(why)
{
    /// <summary>The tables to restore instead. An empty name stands for the whole schema.</summary>
    public IReadOnlyList<TableName> Tables { get; } = [.. tables.Distinct()];

    /// <summary>The GTID of the oldest chosen transaction; null: none was found.</summary>
    public string? Before { get; init; }
}

/// <summary>Finds what keeps reversed rows from restoring exactly what was there before.</summary>
internal static class UndoObstacles
{
    /// <summary>Returns what the log itself shows of a chosen transaction; null: no obstacle.</summary>
    /// <param name="statements">Its chosen DDL.</param>
    public static NotReversibleException? InLog(LoggedTransaction one, TransactionContent content, List<LoggedStatement> statements)
    {
        if (statements is [var statement, ..])
        {
            // If it is unsure which of the names existed before it, the whole schema is restored.
            var isUnsure = statement.Ddl is { Tables.Length: > 1 } ddl && (statement.Tokens.Has("EXISTS") || ddl.NewNames.Length > 1);
            var tables = statement.Ddl?.Tables ?? [statement.Target];
            return new(
                $"{one.Gtid} is DDL, whose rows are in no log: {Quoted.Of(statement.Shown(100))}",
                isUnsure ? tables.Select(table => table with { Name = "" }) : tables.Except(statement.Ddl?.NewNames ?? []));
        }

        const string Settings = "binlog_row_image, binlog_row_value_options";
        return content.IsXa ? new($"{one.Gtid} is a part of an XA transaction", [])
            : content.IsPartial ? new($"the log has only partial images of the rows of {one.Gtid} ({Settings})", [])
            : null;
    }

    /// <summary>Throws <see cref="NotReversibleException"/> for triggers and cascades, of the changes or of their reversal.</summary>
    public static async Task CheckAsync(TableReader leader, UndoTable table)
    {
        var schema = Sql.Quoted(table.Name.Schema);
        var name = Sql.Quoted(table.Name.Name);
        var chosen = table.Chosen;
        var answers = await leader.UseAsync(connection => connection.QueryAllAsync(
            $"""
            SELECT TRIGGER_NAME, EVENT_MANIPULATION FROM information_schema.TRIGGERS
                WHERE EVENT_OBJECT_SCHEMA = {schema} AND EVENT_OBJECT_TABLE = {name};
            SELECT k.TABLE_SCHEMA, k.TABLE_NAME, CONSTRAINT_NAME, COLUMN_NAME, REFERENCED_COLUMN_NAME, UPDATE_RULE, DELETE_RULE
                FROM information_schema.REFERENTIAL_CONSTRAINTS
                  JOIN information_schema.KEY_COLUMN_USAGE k USING (CONSTRAINT_SCHEMA, CONSTRAINT_NAME)
                WHERE k.REFERENCED_TABLE_SCHEMA = {schema} AND k.REFERENCED_TABLE_NAME = {name}
            """));
        if (answers[0].FirstOrDefault(Fires) is { } trigger)
        {
            throw new NotReversibleException($"{table.Name} has the trigger {Quoted.Of(trigger.Text("TRIGGER_NAME"))}", []);
        }

        if (table.IndexesByZone)
        {
            throw new NotReversibleException($"an index of {table.Name} depends on the time zone of its writers", []);
        }

        if (answers[1].Where(HasCascaded).Select(UserSchemas.TableOf).ToList() is [var child, ..] children)
        {
            throw new NotReversibleException(
                $"a foreign key cascades from {table.Name} to {child}, and the log lacks those rows", children);
        }

        table.Cascades =
        [
            .. from row in answers[1]
               where Acts(row["DELETE_RULE"])
               group row by (Child: UserSchemas.TableOf(row), Name: row["CONSTRAINT_NAME"]) into key
               let columns = key.ToDictionary(r => table.IndexOf(r.Text("REFERENCED_COLUMN_NAME")), r => r.Text("COLUMN_NAME"))
               select new UndoTable.Cascade(key.Key.Child, columns),
        ];

        bool Fires(Row trigger) => trigger["EVENT_MANIPULATION"] == "UPDATE" ? chosen.Changed > 0 : chosen.Inserted + chosen.Deleted > 0;

        bool HasCascaded(Row key) => (chosen.Deleted > 0 && Acts(key["DELETE_RULE"]))
            || (Acts(key["UPDATE_RULE"]) && MayChange(table.IndexOf(key.Text("REFERENCED_COLUMN_NAME"))));

        bool MayChange(int column) => table.Written.Contains(column) ? chosen.Columns.Contains(column) : chosen.Changed > 0;
    }

    /// <summary>The rows that the chosen transactions gave to their new parents are reversed before these.</summary>
    public static async Task RequireNoNewChildrenAsync(TableReader leader, UndoScan scan, UndoRecord record)
    {
        foreach (var (table, key) in scan.Tables.Values.Where(t => t.Chosen.Inserted > 0).SelectMany(t => t.Cascades, (t, key) => (t, key)))
        {
            var children = 0L;
            var inserted = new UndoPass(scan, record).Steps().Where(step => step.Table == table && step.Right is null);
            foreach (var conditions in inserted.Select(step => $"({table.ChildrenOf(step.Wrong!, key)})").Chunk(500))
            {
                var query = $"SELECT COUNT(*) AS n FROM {Sql.Name(key.Child)} WHERE {string.Join(" OR ", conditions)}";
                children += (await leader.RowAsync(HiddenValues.In(query))).Number("n");
            }

            var own = scan.Tables.GetValueOrDefault(key.Child)?.Chosen;
            if (children > (own?.Inserted + own?.Changed ?? 0))
            {
                throw new NotReversibleException(
                    $"a foreign key cascades from {table.Name} to {key.Child}, which has newer rows; --skip-changed keeps their parents",
                    [key.Child]);
            }
        }
    }

    /// <summary>Returns the tables that a change of these can reach by foreign keys, also through other tables.</summary>
    public static async Task<HashSet<TableName>> DescendantsAsync(TableReader leader, IReadOnlyCollection<TableName> parents)
    {
        const string Keys = "SELECT CONSTRAINT_SCHEMA AS TABLE_SCHEMA, TABLE_NAME, UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME,"
            + " UPDATE_RULE, DELETE_RULE FROM information_schema.REFERENTIAL_CONSTRAINTS";
        var children = (parents.Count == 0 ? [] : await leader.RunAsync(Keys))
            .Where(key => Acts(key["UPDATE_RULE"]) || Acts(key["DELETE_RULE"]))
            .ToLookup(key => new TableName(key.Text("UNIQUE_CONSTRAINT_SCHEMA"), key.Text("REFERENCED_TABLE_NAME")), UserSchemas.TableOf);
        var found = new HashSet<TableName>();
        var next = new Queue<TableName>(parents);
        while (next.TryDequeue(out var parent))
        {
            foreach (var child in children[parent].Where(found.Add))
            {
                next.Enqueue(child);
            }
        }

        return found;
    }

    private static bool Acts(string? rule) => rule is "CASCADE" or "SET NULL";
}
