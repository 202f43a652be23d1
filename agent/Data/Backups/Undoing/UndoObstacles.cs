using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>The transaction cannot be reversed exactly. The message says why.</summary>
public sealed class NotReversibleException(string why, IEnumerable<TableName> tables)
    : Exception(why)
{
    /// <summary>The tables to restore instead. An empty name stands for the whole schema.</summary>
    public IReadOnlyList<TableName> Tables { get; } = [.. tables.Distinct()];
}

/// <summary>Finds what keeps the reversed rows of a transaction from restoring exactly what was there before it.</summary>
internal static class UndoObstacles
{
    /// <summary>Throws <see cref="NotReversibleException"/> for what the log itself shows.</summary>
    public static void Check(TransactionContent content)
    {
        if (content.Statements is [var statement, ..])
        {
            var dropsSeveral = statement.Ddl is { Verb: "DROP TABLE", Tables.Length: > 1 };
            var target = dropsSeveral ? statement.Target with { Name = "" } : statement.Target;
            throw new NotReversibleException(
                $"it is DDL, whose rows are in no log: {Quoted.Of(statement.Shown(100))}", [target]);
        }

        if (content.IsXa)
        {
            throw Refusal("it is a part of an XA transaction");
        }

        if (content.IsPartial)
        {
            throw Refusal("the log has only partial images of its rows"
                + " (binlog_row_image, binlog_row_value_options)");
        }

        if (content.Rows is null)
        {
            throw Refusal("its rows are too large for the memory of this command");
        }

        var tables = content.Counts.Keys;
        if (tables.FirstOrDefault(table => !UserSchemas.Include(table.Schema)) is { } own)
        {
            throw Refusal($"it changed the system's table {own}");
        }

        NotReversibleException Refusal(string why) => new(why, content.Counts.Keys);
    }

    /// <summary>Throws <see cref="NotReversibleException"/> for triggers and cascades, of the transaction or of its reversal.</summary>
    public static async Task CheckAsync(
        DbConnection leader, UndoTable table, TransactionContent content)
    {
        var schema = Sql.Quoted(table.Name.Schema);
        var name = Sql.Quoted(table.Name.Name);
        var counts = content.Counts[table.Name];
        var answers = await leader.QueryAllAsync(
            $"""
            SELECT TRIGGER_NAME, EVENT_MANIPULATION FROM information_schema.TRIGGERS
                WHERE EVENT_OBJECT_SCHEMA = {schema} AND EVENT_OBJECT_TABLE = {name};
            SELECT k.TABLE_SCHEMA, k.TABLE_NAME, CONSTRAINT_NAME, COLUMN_NAME, REFERENCED_COLUMN_NAME, UPDATE_RULE, DELETE_RULE
                FROM information_schema.REFERENTIAL_CONSTRAINTS
                  JOIN information_schema.KEY_COLUMN_USAGE k USING (CONSTRAINT_SCHEMA, CONSTRAINT_NAME)
                WHERE k.REFERENCED_TABLE_SCHEMA = {schema} AND k.REFERENCED_TABLE_NAME = {name}
            """);
        if (answers[0].FirstOrDefault(Fires) is { } trigger)
        {
            var why = $"{table.Name} has the trigger {Quoted.Of(trigger.Text("TRIGGER_NAME"))}";
            throw new NotReversibleException(why, content.Counts.Keys);
        }

        if (table.Shown.IndexesByZone)
        {
            var why = $"an index of {table.Name} depends on the time zone of its writers";
            throw new NotReversibleException(why, content.Counts.Keys);
        }

        table.Cascades =
        [
            .. from row in answers[1]
               where Acts(row["DELETE_RULE"])
               group row by (Child: UserSchemas.TableOf(row), Name: row["CONSTRAINT_NAME"]) into key
               let columns = key.ToDictionary(
                   r => table.IndexOf(r.Text("REFERENCED_COLUMN_NAME")), r => r.Text("COLUMN_NAME"))
               select new UndoTable.Cascade(key.Key.Child, columns),
        ];
        await RequireNoNewChildrenAsync(leader, table, content);
        var children = answers[1].Where(HasCascaded)
            .Select(r => new TableName(r.Text("TABLE_SCHEMA"), r.Text("TABLE_NAME"))).ToList();
        if (children.Count > 0)
        {
            throw new NotReversibleException(
                $"a foreign key cascades from {table.Name} to {children[0]},"
                + " and the log lacks those rows",
                content.Counts.Keys.Concat(children));
        }

        static bool Acts(string? rule) => rule is "CASCADE" or "SET NULL";

        bool Fires(Row trigger) => trigger["EVENT_MANIPULATION"] == "UPDATE"
            ? counts.Changed > 0
            : counts.Inserted + counts.Deleted > 0;

        bool HasCascaded(Row key) => (counts.Deleted > 0 && Acts(key["DELETE_RULE"]))
            || (Acts(key["UPDATE_RULE"]) && Changes(key.Text("REFERENCED_COLUMN_NAME")));

        bool Changes(string column) => content.Rows!.Exists(row => row.Table.Name == table.Name
            && row is { Before: { } before, After: { } after }
            && table.Changed(before, after).Contains(table.IndexOf(column)));
    }

    /// <summary>The rows that the transaction itself gave to its new parents are reversed before these.</summary>
    private static async Task RequireNoNewChildrenAsync(
        DbConnection leader, UndoTable table, TransactionContent content)
    {
        var inserted = content.Rows!.Where(r => r.Table.Name == table.Name && r.Before is null);
        foreach (var key in table.Cascades)
        {
            var children = 0L;
            var conditions = inserted.Select(row => $"({table.ChildrenOf(row.After!.Value, key)})");
            foreach (var chunk in conditions.Chunk(500))
            {
                var any = string.Join(" OR ", chunk);
                var query = $"SELECT COUNT(*) AS n FROM {Sql.Name(key.Child)} WHERE {any}";
                children += (await leader.RowAsync(query)).Number("n");
            }

            var own = content.Counts.GetValueOrDefault(key.Child);
            if (children > own.Inserted + own.Changed)
            {
                throw new NotReversibleException(
                    $"a foreign key cascades from {table.Name} to {key.Child}, which has newer rows",
                    [.. content.Counts.Keys, key.Child]);
            }
        }
    }
}
