using MySqlHa.Backups;
using MySqlHa.Binlogs;

namespace MySqlHa.Cli;

/// <summary>
/// An element of the output of 'mysqlha backup find --json'. Scripts read it, so properties may be added but never changed.
/// </summary>
/// <param name="Ddl">The statements that are logged as text, each cut after 1,000 characters.</param>
internal sealed record FoundTransaction(string Gtid, DateTimeOffset Committed, IReadOnlyList<FoundTable> Tables, IReadOnlyList<string> Ddl)
{
    public static FoundTransaction Of(LoggedTransaction one, TransactionContent content) => new(
        one.Gtid, one.Committed,
        [
            .. content.Counts.Keys.Union(content.Statements.Select(s => s.Target).Where(table => table.Name.Length > 0))
                .Select(table => (Table: table, Rows: content.Counts.GetValueOrDefault(table)))
                .Select(t => new FoundTable(t.Table.Schema, t.Table.Name, t.Rows.Inserted, t.Rows.Changed, t.Rows.Deleted)),
        ],
        [.. content.Statements.Select(statement => statement.Shown(1000))]);

    public string Summary() => string.Join("; ", Tables.Select(table => table.Summary())
        .Concat(Ddl.Select(text => $"DDL: {(text.Length > 100 ? $"{text[..100]}…" : text)}")));
}

internal sealed record FoundTable(string Schema, string Table, long Inserted, long Changed, long Deleted)
{
    public string Summary()
    {
        (long Rows, string What)[] counts = [(Inserted, "inserted"), (Changed, "changed"), (Deleted, "deleted")];
        var parts = counts.Where(count => count.Rows > 0).Select(count => FormattableString.Invariant($" {count.Rows:N0} {count.What}"));
        return $"{new Model.TableName(Schema, Table)}{string.Join(',', parts)}";
    }
}
