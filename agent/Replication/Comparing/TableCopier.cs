using System.Data.Common;
using System.Diagnostics;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// Makes one table of a follower equal to the leader's snapshot. Only rows that differ are written, and the old ones are saved.
/// </summary>
/// <param name="source">The leader, in a snapshot.</param>
/// <param name="local">The follower, whose applier stands at the same moment. Its session writes no binary log.</param>
/// <param name="save">Keeps a statement that restores replaced rows.</param>
internal sealed class TableCopier(TableReader source, TableReader local, TableName name, Func<string, Task> save)
{
    private const int KeysAtOnce = 500;
    private const int StatementLength = 1 << 19;

    public async Task RunAsync()
    {
        var (what, texts) = (SchemaObject.Of(name), await source.HasVersionOfAsync(local));
        var (definition, table) = (await source.DefinitionAsync(what, texts), await source.ShapeAsync(name));
        var old = await ReadableAsync();
        if (old is null || definition != await local.DefinitionAsync(what, texts))
        {
            await (old is null ? Task.CompletedTask : ReadAsync(local, old, "TRUE", save));
            _ = await local.RunAsync($"DROP TABLE IF EXISTS {Sql.Name(name)}");
            if (table is not null)
            {
                var create = (await source.RunAsync($"SHOW CREATE TABLE {Sql.Name(name)}"))[0].Text("Create Table");
                _ = await local.RunAsync($"USE {Sql.Name(name.Schema)}; {create}");
            }
        }

        if (table is null)
        {
            return;
        }

        // The leader's rows already show what its triggers did.
        foreach (var trigger in await TriggersAsync(local))
        {
            _ = await local.RunAsync($"DROP TRIGGER {trigger}");
        }

        await CopyRowsAsync(table);
        await CopyTriggersAsync();
        Require(definition == await local.DefinitionAsync(what, texts), "its definition");
    }

    /// <summary>Passes the rows on as statements, and returns their number.</summary>
    /// <param name="insertInto">Null: the statements replace rows of this table.</param>
    internal static Task<long> ReadAsync(
        TableReader server, TableShape table, string condition, Func<string, Task> take, TableName? insertInto = null) =>
        server.UseAsync(async connection =>
        {
            var (sql, statement, rows) = (new TableSumStatements(table), new StringBuilder(), 0L);
            var head = insertInto is null ? $"REPLACE{sql.Into}" : $"INSERT{new TableSumStatements(table with { Name = insertInto }).Into}";
            await foreach (var row in connection.StreamAsync(sql.Rows(condition)))
            {
                rows++;
                _ = statement.Append(statement.Length == 0 ? head : ", ").Append(JsonLiteral.Expand(
                    row["literals"] ?? throw new RefusedException(
                        RefusalReason.Unfit,
                        $"A row of {table.Name} is too long for a statement; raise max_allowed_packet on both servers.")));
                if (statement.Length >= StatementLength)
                {
                    await take(statement.ToString());
                    _ = statement.Clear();
                }
            }

            await (statement.Length == 0 ? Task.CompletedTask : take(statement.ToString()));
            return rows;
        });

    /// <summary>Null: the follower's table is missing, or has no tablespace.</summary>
    private async Task<TableShape?> ReadableAsync()
    {
        try
        {
            _ = await local.RunAsync($"SELECT 1 FROM {Sql.Name(name)} LIMIT 1");
            return await local.ShapeAsync(name);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) is 1049 or 1146 or 1812 or 1814)
        {
            return null;
        }
    }

    private async Task CopyRowsAsync(TableShape table)
    {
        var (sql, rows) = (new TableSumStatements(table), 1000L);
        await foreach (var range in source.RangesAsync(table, local, null, () => rows))
        {
            var begun = Stopwatch.GetTimestamp();
            var sums = await Task.WhenAll(source.SumAsync(table, range), local.SumAsync(table, range));
            rows = TableReader.NextRows(rows, Stopwatch.GetElapsedTime(begun));
            if (sums[0] == sums[1])
            {
                continue;
            }

            var all = sql.In(range);
            var parts = table.Key.IsEmpty || sums[1].Rows == 0 ? [all]
                : LiveComparer.Unequal(await source.DigestsAsync(table, all), await local.DigestsAsync(table, all)).Chunk(KeysAtOnce)
                    .Select(sql.Among).ToList();

            // All old rows go first, because a new one may have the unique values of another.
            foreach (var part in parts)
            {
                _ = await ReadAsync(local, table, part, save);
                _ = await local.RunAsync($"DELETE FROM {Sql.Name(name)} WHERE {part}");
            }

            foreach (var part in parts)
            {
                _ = await ReadAsync(source, table, part, local.RunAsync);
            }

            Require(sums[0] == await local.SumAsync(table, range), "its rows");
        }
    }

    private async Task CopyTriggersAsync()
    {
        foreach (var trigger in await TriggersAsync(source))
        {
            var shown = (await source.RunAsync($"SHOW CREATE TRIGGER {trigger}"))[0];
            _ = await local.RunAsync($"USE {Sql.Name(name.Schema)}; SET SESSION sql_mode = {Sql.Quoted(shown.Text("sql_mode"))},"
                + $" collation_connection = {Sql.Quoted(shown.Text("collation_connection"))}");
            _ = await local.RunAsync(shown.Text("SQL Original Statement"));
            _ = await local.RunAsync($"SET NAMES utf8mb4, SESSION sql_mode = '{TableReader.SqlMode}'");
        }
    }

    private async Task<IEnumerable<string>> TriggersAsync(TableReader server) => (await server.RunAsync(
        $"SELECT TRIGGER_NAME FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = {Sql.Quoted(name.Schema)}"
        + $" AND EVENT_OBJECT_TABLE = {Sql.Quoted(name.Name)} ORDER BY ACTION_ORDER"))
        .Select(r => Sql.Name(name with { Name = r.Text("TRIGGER_NAME") }));

    private void Require(bool equal, string what)
    {
        if (!equal)
        {
            throw new RefusedException(RefusalReason.NotInForce, $"After the copy, {name} still differs from the leader's in {what}.");
        }
    }
}
