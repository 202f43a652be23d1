using MySqlHa.Backups;
using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// An element of the output of 'mysqlha backup find --json'. Scripts read it, so properties may be added but never changed.
/// </summary>
/// <param name="Ddl">The statements that are logged as text, each cut after 1,000 characters.</param>
internal sealed record FoundTransaction(
    string Gtid,
    DateTimeOffset Committed,
    IReadOnlyList<FoundTable> Tables,
    IReadOnlyList<string> Ddl)
{
    /// <param name="namesOf">Returns the names of a table's columns; null: they are unknown.</param>
    public static FoundTransaction Of(LoggedTransaction one, TransactionContent content, Func<TableName, IReadOnlyList<string>?> namesOf)
    {
        var targets = content.Statements.Select(s => s.Target).Where(table => table.Name.Length > 0);
        var tables = content.Counts.Keys.Union(targets).Select(table =>
        {
            var columns = (content.ChangedColumns.GetValueOrDefault(table) ?? []).Select(n => namesOf(table)?[n] ?? $"#{n + 1}");
            return FoundTable.Of(table, content.Counts.GetValueOrDefault(table), [.. columns]);
        });
        var ddl = content.Statements.Select(statement => statement.Shown(1000));
        return new(one.Gtid, one.Committed, [.. tables], [.. ddl]);
    }

    public string Summary() => string.Join("; ", Tables.Select(table => table.Summary())
        .Concat(Ddl.Select(text => $"DDL: {(text.Length > 100 ? $"{text[..100]}…" : text)}")));
}

/// <param name="Columns">The columns that its updates changed. One whose name is unknown has its position, like #3.</param>
internal sealed record FoundTable(string Schema, string Table, long Inserted, long Changed, long Deleted, IReadOnlyList<string> Columns)
{
    public static FoundTable Of(TableName name, RowCounts rows, IReadOnlyList<string> columns) =>
        new(name.Schema, name.Name, rows.Inserted, rows.Changed, rows.Deleted, columns);

    public string Summary()
    {
        var changed = Columns.Count == 0 ? "changed" : $"changed ({string.Join(", ", Columns)})";
        (long Rows, string What)[] counts = [(Inserted, "inserted"), (Changed, changed), (Deleted, "deleted")];
        var parts = counts
            .Where(count => count.Rows > 0)
            .Select(count => FormattableString.Invariant($" {count.Rows:N0} {count.What}"));
        return $"{new TableName(Schema, Table)}{string.Join(',', parts)}";
    }
}
