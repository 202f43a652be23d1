using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// Computes checksums of users' tables, in a session of its own. On a follower everything is read as of one moment while the follower
/// continues. A table that is altered meanwhile can no longer be read, and the change does not wait.
/// </summary>
public sealed class TableSums : IAsyncDisposable
{
    private const string Savepoint = "mysqlha_sums";

    private readonly MysqlSession _session;
    private readonly LocalServerAccess _access;
    private bool _inSnapshot;

    public TableSums(LocalServerAccess access)
    {
        _access = access;
        _session = new MysqlSession(access)
        {
            OnOpen = connection => _inSnapshot
                ? throw new RefusedException(RefusalReason.NotInForce, "The session that held the snapshot of the tables has ended.")
                : connection.ExecuteAsync(
                    "SET SESSION time_zone = '+00:00', lock_wait_timeout = 60, transaction_isolation = 'REPEATABLE-READ'"),
        };
    }

    /// <summary>
    /// On a follower: from now on, tables are read as they are at this moment. The applier pauses briefly, and always continues.
    /// </summary>
    public Task<Outcome<TablesMoment>> SnapshotAsync(CancellationToken cancellation) => ApplierPause.TakeAsync(_access, async control =>
    {
        _ = await _session.UseAsync(async connection =>
        {
            await connection.ExecuteAsync("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
            return default(Nothing);
        }, CancellationToken.None);
        _inSnapshot = true;
        return Shapes(await control.QueryAllAsync(TableSumStatements.Shapes));
    }, cancellation);

    /// <summary>In the order of their names.</summary>
    public Task<Outcome<ImmutableArray<TableShape>>> TablesAsync(CancellationToken cancellation) =>
        LocalServer.RunAsync(_session, async connection => Shapes(await connection.QueryAllAsync(TableSumStatements.Shapes)), cancellation);

    /// <summary>
    /// Approximate sizes in bytes, by table name. It uses another session, because this one would keep the table definitions.
    /// </summary>
    public async Task<Outcome<ImmutableDictionary<string, long>>> SizesAsync(CancellationToken cancellation)
    {
        await using var aside = new MysqlSession(_access);
        return await LocalServer.RunAsync(aside, async connection => (await connection.QueryAsync(TableSumStatements.Sizes))
            .ToImmutableDictionary(r => $"{r.Text("table_schema")}.{r.Text("table_name")}", r => r.Number("bytes")), cancellation);
    }

    /// <summary>The checksum of the next rows of a table, in the order of its key; of all rows, if it has none.</summary>
    /// <param name="table">One at a time, from its beginning to its end.</param>
    /// <param name="isFirst">Begin with the first row.</param>
    /// <param name="rows">The maximum number of rows.</param>
    /// <param name="cancellation">After a cancellation the server still finishes the current run.</param>
    public Task<Outcome<RowsSum>> NextAsync(TableShape table, bool isFirst, long rows, CancellationToken cancellation) =>
        LocalServer.RunAsync(_session, connection => WithoutLocksAsync(connection, async () =>
        {
            var sql = new TableSumStatements(table);
            var end = table.Key.IsEmpty ? null : (await connection.QueryAllAsync(sql.FindEnd(isFirst, rows)))[^1][0];
            var isLast = end?.Flag("found") != true;
            var sum = await connection.RowAsync(sql.Sum(isFirst, isLast));
            if (!isLast)
            {
                await connection.ExecuteAsync(sql.Advance);
            }

            return new RowsSum(sum.Number("n"), sum.Text("sum"), isLast || sql.Number is null ? null : end!.Number("last"), isLast);
        }), cancellation);

    /// <summary>
    /// Problems that MySQL finds in a table and its indexes; empty: none. Never use this on a server with clients, because a damaged table
    /// may stop it.
    /// </summary>
    public Task<Outcome<string>> CheckAsync(
        TableShape table, CancellationToken cancellation) => LocalServer.RunAsync(_session, async connection =>
    {
        var said = await connection.QueryAsync(new TableSumStatements(table).Check);
        return said is [.., var last] && last.Text("Msg_type") == "status" && last.Text("Msg_text") == "OK" ? ""
            : string.Join("; ", said.Select(r => r.Text("Msg_text")));
    }, cancellation);

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    /// <summary>
    /// A transaction locks every table that it has read until its end, and an ALTER TABLE would wait for that; a rollback to a savepoint
    /// releases the locks.
    /// </summary>
    private async Task<T> WithoutLocksAsync<T>(DbConnection connection, Func<Task<T>> read)
    {
        if (!_inSnapshot)
        {
            return await read();
        }

        await connection.ExecuteAsync($"SAVEPOINT {Savepoint}");
        T value;
        try
        {
            value = await read();
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            await connection.ExecuteAsync($"ROLLBACK TO SAVEPOINT {Savepoint}");
            throw;
        }

        await connection.ExecuteAsync($"ROLLBACK TO SAVEPOINT {Savepoint}");
        return value;
    }

    private static ImmutableArray<TableShape> Shapes(ImmutableArray<ImmutableArray<Row>> answers)
    {
        var keys = answers[1].ToLookup(Of);
        return
        [
            .. answers[0].GroupBy(Of).Select(table =>
            {
                var columns = table.Select(r => new TableColumn(r.Text("name"), r.Text("kind"), r.Text("type"), r.Flag("is_virtual")))
                    .ToImmutableArray();
                var isOrdered = keys[table.Key].All(
                    k => k["part"] is null && TableSumStatements.HasOrder(columns.First(c => c.Name == k.Text("name")).Kind));
                return new TableShape(
                    table.Key.Schema, table.Key.Name, columns, isOrdered ? [.. keys[table.Key].Select(k => k.Text("name"))] : []);
            }),
        ];

        static (string Schema, string Name) Of(Row row) => (row.Text("table_schema"), row.Text("table_name"));
    }
}

/// <summary>A follower's tables as of one moment.</summary>
/// <param name="Transactions">The transactions that it held then.</param>
/// <param name="Tables">As they were defined then.</param>
public sealed record TablesMoment(GtidSet Transactions, ImmutableArray<TableShape> Tables);
