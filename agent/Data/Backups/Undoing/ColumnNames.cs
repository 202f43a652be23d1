using System.Data.Common;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Backups;

/// <summary>The log numbers columns. A server's names are theirs only if the table was not altered since.</summary>
public sealed class ColumnNames(DbConnection server, ArchiveReader reader, DateTimeOffset since)
{
    private readonly Dictionary<TableName, (List<string> Names, DateTimeOffset AlteredAt)> _tables = [];
    private List<(LoggedTransaction By, LoggedStatement Statement)>? _ddl;

    /// <summary>Null: the table had other columns then, or may have had.</summary>
    public async Task<IReadOnlyList<string>?> OfAsync(LoggedTransaction at, LoggedTable table, CancellationToken cancellation)
    {
        if (_ddl is null)
        {
            var archive = new ArchivedTransactions(reader, warn: _ => { });
            var all = (await reader.KnownAsync(cancellation)).Log[^1].Head.After;
            _ddl = await archive.DdlAsync(all.Minus(await archive.BeforeAsync(since, cancellation)), cancellation);
        }

        if (!_tables.TryGetValue(table.Name, out var known))
        {
            var columns = await server.QueryAsync("SELECT COLUMN_NAME FROM information_schema.COLUMNS"
                + $" WHERE TABLE_SCHEMA = {Sql.Quoted(table.Name.Schema)} AND TABLE_NAME = {Sql.Quoted(table.Name.Name)}"
                + " ORDER BY ORDINAL_POSITION");
            var altered = _ddl.Where(one => one.Statement.Alters(table.Name)).Select(one => one.By.Committed).DefaultIfEmpty();
            _tables[table.Name] = known = ([.. columns.Select(column => column.First)], altered.Max());
        }

        return known.AlteredAt < at.Committed && known.Names.Count == table.Columns.Length ? known.Names : null;
    }
}
