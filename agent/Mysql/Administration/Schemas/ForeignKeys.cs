using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// InnoDB loads the foreign keys of a table at its first use after a start. Other threads can change its rows meanwhile, and then
/// silently skip cascades and checks. So these tables are opened before any applier or client writes. Once is enough: InnoDB never evicts
/// them, and DDL keeps their keys loaded.
/// </summary>
public static class ForeignKeys
{
    private const int MaxConnections = 8;
    private const int NoSuchSchema = 1049;
    private const int NoSuchTable = 1146;
    private const int Interrupted = 1317;

    private const string Keys =
        """
        SELECT UNIQUE_CONSTRAINT_SCHEMA AS parent_schema, REFERENCED_TABLE_NAME AS parent,
            CONSTRAINT_SCHEMA AS child_schema, TABLE_NAME AS child
        FROM information_schema.REFERENTIAL_CONSTRAINTS ORDER BY 1, 2
        """;

    /// <summary>Returns the tables that MySQL cannot open, with the error. Nobody can write to them, so they keep no server down.</summary>
    public static Task<Outcome<ImmutableArray<string>>> LoadAsync(ServerAccess server, CancellationToken cancellation) =>
        Outcomes.OfAsync(() => OpenAllAsync(server, cancellation), () => "opening the tables with foreign keys");

    private static async Task<ImmutableArray<string>> OpenAllAsync(ServerAccess server, CancellationToken cancellation)
    {
        var tables = await TablesAsync(server, cancellation);
        var connections = Math.Min(Environment.ProcessorCount, MaxConnections);
        var shares = tables.Chunk((tables.Count / connections) + 1);
        var opening = shares.Select(share => OpenAsync(server, share, cancellation));
        var broken = await Task.WhenAll(opening);
        return [.. broken.SelectMany(names => names)];
    }

    /// <summary>
    /// Opening a parent loads its children too, unless InnoDB's purge has just begun to do so. So each child follows its parent, while
    /// its definition is still cached.
    /// </summary>
    private static async Task<List<TableName>> TablesAsync(ServerAccess server, CancellationToken cancellation)
    {
        await using var session = new MysqlSession(server);
        var keys = await session.UseAsync(connection => connection.QueryAsync(Keys), cancellation);
        return [.. keys.SelectMany(EndsOf).Distinct()];
    }

    private static TableName[] EndsOf(Row key) =>
    [
        new(key.Text("parent_schema"), key.Text("parent")),
        new(key.Text("child_schema"), key.Text("child")),
    ];

    private static async Task<List<string>> OpenAsync(ServerAccess server, TableName[] tables, CancellationToken cancellation)
    {
        await using var session = new MysqlSession(server);
        var broken = new List<string>();
        foreach (var table in tables)
        {
            try
            {
                var open = $"SELECT 1 FROM {Sql.Name(table)} LIMIT 0";
                _ = await session.UseAsync(connection => connection.CountAsync(open), cancellation);
            }
            catch (DbException e) when (MysqlDriver.ErrorNumber(e) is NoSuchSchema or NoSuchTable)
            {
                // With foreign_key_checks off, a key may name a parent that does not exist.
            }
            catch (DbException e) when (MysqlSession.IsServersAnswer(e) && MysqlDriver.ErrorNumber(e) != Interrupted)
            {
                broken.Add(PlainText.OneLine($"{table} (error {MysqlDriver.ErrorNumber(e)})"));
            }
        }

        return broken;
    }
}
