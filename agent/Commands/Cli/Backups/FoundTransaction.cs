using MySqlHa.Backups;
using MySqlHa.Binlogs;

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
    public static FoundTransaction Of(LoggedTransaction one, TransactionContent content)
    {
        var targets = content.Statements.Select(s => s.Target).Where(table => table.Name.Length > 0);
        var tables = content.Counts.Keys.Union(targets).Select(table =>
        {
            var rows = content.Counts.GetValueOrDefault(table);
            return new FoundTable(table.Schema, table.Name, rows.Inserted, rows.Changed, rows.Deleted);
        });
        var ddl = content.Statements.Select(statement => statement.Shown(1000));
        return new(one.Gtid, one.Committed, [.. tables], [.. ddl]);
    }

    public string Summary() => string.Join("; ", Tables.Select(table => table.Summary())
        .Concat(Ddl.Select(text => $"DDL: {(text.Length > 100 ? $"{text[..100]}…" : text)}")));
}

internal sealed record FoundTable(
    string Schema, string Table, long Inserted, long Changed, long Deleted)
{
    public string Summary()
    {
        (long Rows, string What)[] counts =
            [(Inserted, "inserted"), (Changed, "changed"), (Deleted, "deleted")];
        var parts = counts
            .Where(count => count.Rows > 0)
            .Select(count => FormattableString.Invariant($" {count.Rows:N0} {count.What}"));
        return $"{new Model.TableName(Schema, Table)}{string.Join(',', parts)}";
    }
}
