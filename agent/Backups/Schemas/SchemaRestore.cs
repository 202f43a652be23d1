using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Backups;

/// <summary>What to restore from a backup, and under which name.</summary>
/// <param name="Schema">The schema's name in the backup.</param>
/// <param name="Tables">The tables to restore; empty: the whole schema, with its views, routines and triggers.</param>
/// <param name="As">The name of the new schema, which the cluster must not have yet.</param>
public sealed record SchemaOrder(string Schema, ImmutableArray<string> Tables, string As);

/// <summary>
/// Copies one schema from a temporary server with restored data into a running cluster. Existing data is never changed, because the copy
/// goes into a new schema. At the end every table is compared.
/// </summary>
/// <param name="dump">The program that reads the data.</param>
/// <param name="order">What to restore.</param>
/// <param name="cluster">The leader.</param>
/// <param name="progress">Receives how much was copied.</param>
public sealed class SchemaRestore(Mysqldump dump, SchemaOrder order, ServerAccess cluster, IProgress<RestoreProgress> progress)
{
    /// <summary>The maximum number of names in a message.</summary>
    private const int Limit = 20;

    /// <summary>After the restore: warnings, and the SQL that moves tables with triggers back.</summary>
    internal List<string> Notes { get; } = [];

    /// <summary>
    /// Call this before anything is restored. Throws <see cref="RestoreRefusedException"/> if the cluster has the new schema already.
    /// </summary>
    public async Task RequireFreeAsync(CancellationToken cancellation)
    {
        var there = await AskAsync(
            cluster, $"SELECT 1 FROM information_schema.SCHEMATA WHERE {Is("SCHEMA_NAME", order.As)}", cancellation);
        if (there.Count > 0)
        {
            throw new RestoreRefusedException($"the cluster has a schema {Quoted.Of(order.As)} already; name another one with --as");
        }
    }

    /// <summary>
    /// Returns how many tables were copied. Throws <see cref="RestoreFailedException"/>, after it has dropped an incomplete schema. A
    /// complete schema with tables that differ from the backup is kept.
    /// </summary>
    /// <param name="restored">The temporary server.</param>
    /// <param name="cancellation">Ends the copying.</param>
    public async Task<int> RunAsync(ServerAccess restored, CancellationToken cancellation)
    {
        var (tables, bytes) = await TablesAsync(restored, cancellation);
        var defaults = await AskAsync(
            restored,
            "SELECT DEFAULT_CHARACTER_SET_NAME, DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA"
                + $" WHERE {Is("SCHEMA_NAME", order.Schema)}",
            cancellation);
        var sums = await SumsAsync(restored, order.Schema, tables, cancellation);
        _ = await AskAsync(
            cluster, $"CREATE SCHEMA {Sql.Name(order.As)} CHARACTER SET {defaults[0][0]} COLLATE {defaults[0][1]}", cancellation);
        try
        {
            string[] what = ["--", order.Schema, .. order.Tables];
            string[] routines = order.Tables.IsEmpty ? ["--routines"] : [];
            await CopyAsync([.. routines, "--no-data", .. what]);
            await using var backup = new TableReader(restored, cancellation);
            await using var leader = new TableReader(cluster, cancellation);
            var triggers = new RestoredTriggers(order);
            await triggers.TakeAsync(backup, tables);
            foreach (var table in tables)
            {
                await LongRows.MoveAsync(backup, new TableName(order.Schema, table), leader, order.As);
                await MoveJsonAsync(backup, new TableName(order.Schema, table), leader);
            }

            await WidenAsync(restored, tables, cancellation);
            await CopyAsync(["--no-create-info", .. what]);
            await using var later = new TableReader(cluster, cancellation); // an idle session may have timed out
            await triggers.CreateAsync(later);
            Notes.AddRange(triggers.Notes());
        }
        catch (Exception e) when (e is RestoreFailedException or IOException or DbException or OperationCanceledException)
        {
            await DropAsync(e);
            throw;
        }

        // An exit code of 0 does not prove that every row was copied.
        var copied = await SumsAsync(cluster, order.As, tables, cancellation);
        var different = tables.Where(t => sums[t] is null || sums[t] != copied[t]).ToList();
        return different.Count == 0 ? tables.Count : throw new RestoreFailedException(
            $"the schema {Quoted.Of(order.As)} was restored, but these tables differ from the backup: {Listed(different)}. "
                + "Compare the rows before you use them")
        {
            LeftSomething = true,
        };

        Task CopyAsync(string[] arguments) => dump.CopyAsync(
            restored, arguments, cluster, order.As,
            done => progress.Report(new RestoreProgress(RestoreStep.Load, Math.Min(done, bytes), bytes)), cancellation);
    }

    /// <summary>Moves the rows to the cluster whose JSON values a dump would change.</summary>
    private async Task MoveJsonAsync(TableReader backup, TableName name, TableReader leader)
    {
        if (await backup.ShapeAsync(name) is { } table
            && string.Join(" OR ", table.Columns.Where(c => c is { Kind: "json", IsGenerated: false }).Select(JsonLiteral.ChangesAsText))
                is { Length: > 0 } changed)
        {
            _ = await leader.RunAsync("SET SESSION foreign_key_checks = OFF");
            _ = await TableCopier.ReadAsync(backup, table, changed, leader.RunAsync, insertInto: name with { Schema = order.As });
            _ = await backup.RunAsync($"SET SESSION foreign_key_checks = OFF; DELETE FROM {Sql.Name(name)} WHERE {changed}");
        }
    }

    /// <summary>
    /// Changes FLOAT columns of the temporary server to DOUBLE, because mysqldump writes only six digits of a FLOAT. The new schema has the
    /// original definitions already, and gets the same values.
    /// </summary>
    private async Task WidenAsync(ServerAccess restored, IReadOnlyList<string> tables, CancellationToken cancellation)
    {
        var columns = await AskAsync(
            restored,
            "SELECT TABLE_NAME, COLUMN_NAME FROM information_schema.COLUMNS"
                + $" WHERE {Is("TABLE_SCHEMA", order.Schema)} AND DATA_TYPE = 'float' AND GENERATION_EXPRESSION = ''",
            cancellation);
        foreach (var table in columns.GroupBy(row => row[0]).Where(group => tables.Contains(group.Key)))
        {
            var changes = string.Join(", ", table.Select(row => $"MODIFY {Sql.Name(row[1])} DOUBLE"));
            _ = await AskAsync(
                restored,
                "SET SESSION sql_mode = '', foreign_key_checks = OFF; "
                    + $"ALTER TABLE {Sql.Name(order.Schema)}.{Sql.Name(table.Key)} {changes}",
                cancellation);
        }
    }

    /// <summary>
    /// Returns the tables to copy, and their size in bytes. Throws <see cref="RestoreFailedException"/> if the backup lacks a wanted one.
    /// </summary>
    private async Task<(IReadOnlyList<string> Tables, long Bytes)> TablesAsync(ServerAccess restored, CancellationToken cancellation)
    {
        var found = await AskAsync(
            restored,
            "SELECT TABLE_NAME, TABLE_TYPE, COALESCE(DATA_LENGTH, 0) FROM information_schema.TABLES"
                + $" WHERE {Is("TABLE_SCHEMA", order.Schema)}",
            cancellation);
        var names = found.Select(row => row[0]).ToList();
        if (found.Count == 0)
        {
            var schemas = await AskAsync(
                restored,
                "SELECT DISTINCT TABLE_SCHEMA FROM information_schema.TABLES"
                    + " WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"
                    + " AND TABLE_SCHEMA NOT LIKE 'mysqlha%'",
                cancellation);
            throw new RestoreFailedException(
                $"there was no table in a schema {Quoted.Of(order.Schema)} at that moment; there were: "
                    + Listed(schemas.Select(row => row[0])));
        }

        if (order.Tables.FirstOrDefault(t => !names.Contains(t)) is { } missing)
        {
            throw new RestoreFailedException(
                $"{Quoted.Of(order.Schema)} had no table {Quoted.Of(missing)} at that moment; it had: {Listed(names)}");
        }

        var wanted = found.Where(row => row[1] == "BASE TABLE" && (order.Tables.IsEmpty || order.Tables.Contains(row[0]))).ToList();
        return ([.. wanted.Select(row => row[0])], Math.Max(1, wanted.Sum(row => long.Parse(row[2], CultureInfo.InvariantCulture))));
    }

    /// <summary>Returns the checksum of each table; null for one that does not exist.</summary>
    private static async Task<Dictionary<string, RowsSum?>> SumsAsync(
        ServerAccess access, string schema, IEnumerable<string> tables, CancellationToken cancellation)
    {
        await using var server = new TableReader(access, cancellation) { LimitsScans = false };
        var sums = new Dictionary<string, RowsSum?>();
        try
        {
            foreach (var table in tables)
            {
                sums[table] = await server.ShapeAsync(new TableName(schema, table)) is { } shape
                    ? await server.SumAsync(shape, KeyRange.All) : null;
            }
        }
        catch (DbException e)
        {
            throw new RestoreFailedException($"the tables of {Quoted.Of(schema)} cannot be compared: {Quoted.Of(e.Message)}", e)
            {
                LeftSomething = true,
            };
        }

        return sums;
    }

    private async Task DropAsync(Exception why)
    {
        try
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            _ = await AskAsync(cluster, $"DROP SCHEMA IF EXISTS {Sql.Name(order.As)}", timeout.Token);
        }
        catch (Exception e) when (e is DbException or OperationCanceledException)
        {
            throw new RestoreFailedException(
                $"{why.Message}. The schema {Quoted.Of(order.As)} is incomplete, and could not be dropped: drop it", why)
            {
                LeftSomething = true,
            };
        }
    }

    private static async Task<List<string[]>> AskAsync(ServerAccess server, string sql, CancellationToken cancellation)
    {
        await using var connection = MysqlDriver.To(server);
        await connection.OpenAsync(cancellation);
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync(cancellation);
        var rows = new List<string[]>();
        do
        {
            while (await reader.ReadAsync(cancellation))
            {
                rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(column => $"{reader[column]}")]);
            }
        }
        while (await reader.NextResultAsync(cancellation));

        return rows;
    }

    /// <summary>Returns a condition that is case-sensitive, and that works whatever the server's sql_mode says about backslashes.</summary>
    private static string Is(string column, string text) =>
        $"CAST({column} AS BINARY) = 0x{Convert.ToHexString(Encoding.UTF8.GetBytes(text))}";

    private static string Listed(IEnumerable<string> names)
    {
        var all = names.Order(StringComparer.Ordinal).ToList();
        return all.Count == 0 ? "none" : string.Join(", ", all.Take(Limit).Select(Quoted.Of)) + (all.Count > Limit ? " and more" : "");
    }
}
