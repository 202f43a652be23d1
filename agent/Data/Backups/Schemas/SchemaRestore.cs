using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>What to restore from a backup, and under which name.</summary>
/// <param name="Schema">The schema's name in the backup.</param>
/// <param name="Tables">The tables to restore; empty: the whole schema, with its views, routines and triggers.</param>
/// <param name="As">The name of the new schema, which the cluster must not have yet.</param>
public sealed record SchemaOrder(string Schema, ImmutableArray<string> Tables, string As)
{
    /// <summary>Foreign keys to other schemas are restored too, although they tie live rows to restored ones.</summary>
    public bool KeepsForeignKeys { get; init; }
}

/// <summary>
/// Copies one schema from a temporary server with restored data into a running cluster. Existing data is never changed, because the copy
/// goes into a new schema. Every table is read back.
/// </summary>
/// <param name="order">What to restore.</param>
/// <param name="cluster">The leader.</param>
/// <param name="progress">Receives how much was copied.</param>
public sealed class SchemaRestore(
    SchemaOrder order, ServerAccess cluster, IProgress<RestoreProgress> progress)
{
    /// <summary>The maximum number of names in a message.</summary>
    private const int Limit = 20;

    /// <summary>After the restore: warnings, and the SQL that moves tables with triggers back.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>
    /// Call this before anything is restored. Throws <see cref="RestoreRefusedException"/> if the cluster has the new schema already.
    /// </summary>
    public async Task RequireFreeAsync(CancellationToken cancellation)
    {
        await using var leader = new TableReader(cluster, cancellation);
        if ((await leader.ColumnAsync(Statements.Schemas)).Contains(order.As))
        {
            throw new RestoreRefusedException(
                $"the cluster has a schema {Quoted.Of(order.As)} already; name another one with --as");
        }
    }

    /// <summary>Throws <see cref="RestoreFailedException"/> if one of these is wanted; see <see cref="RestoreRun.Renumbered"/>.</summary>
    public void RequireSameIds(IEnumerable<TableName> renumbered)
    {
        var names = renumbered.Where(table => table.Schema == order.Schema).Select(table => table.Name);
        if (names.Where(name => order.Tables.IsEmpty || order.Tables.Contains(name)).ToList() is [_, ..] wanted)
        {
            throw new RestoreFailedException(
                $"the rows of {Listed(wanted)} were numbered after the base copy, and may get other ids than in the cluster;"
                + " restore a moment after the next base copy, name other tables with --table, or add --accept-new-ids");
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
        await using var backup = new TableReader(restored, cancellation) { LimitsScans = false };
        await using var leader = new TableReader(cluster, cancellation) { LimitsScans = false };
        var objects = await ObjectsAsync(backup);
        await RequireNoAddedKeysAsync(backup, leader, objects);
        List<string> different;

        // This fails if the schema exists, so only a schema that this restore has created is ever dropped.
        var create = $"CREATE SCHEMA {Sql.Name(order.As)}";
        _ = await leader.RunAsync($"{DefinitionWriter.Session}, wait_timeout = 31536000; {create}");
        try
        {
            var originals = await StopWords.AddToAsync(backup, await backup.DefinitionsAsync(objects));
            var triggers = new RestoredTriggers(order);
            await triggers.FindAsync(backup);
            var definers = new RestoredDefiners(leader, (await leader.RowAsync(CodeDefiner.IsPossible)).Flag("possible"), Notes);
            await leader.CreateAllAsync(await definers.NameAsync(originals.Select(Detach)));
            var tables = originals.FindAll(original => original.What.Kind == "table");
            different = await CopyRowsAsync(backup, leader, tables);
            await leader.CreateAllAsync(await definers.NameAsync(triggers.Restored.Select(Detach)));

            // The SQL that moves a table back names these.
            _ = await definers.NameAsync(triggers.All);
            Notes.AddRange(triggers.Notes(definers));
        }
        catch (RefusedException e)
        {
            await DropAsync(e);
            var why = $"{e.Message}, or restore only tables with --table";
            throw new RestoreFailedException(why, e);
        }
        catch (Exception e) when (e is IOException or DbException or OperationCanceledException)
        {
            await DropAsync(e);
            throw;
        }

        if (different.Count > 0)
        {
            var why = $"the schema {Quoted.Of(order.As)} was restored, but these tables differ from"
                + $" the backup: {Listed(different)}. Compare the rows before you use them";
            throw new RestoreFailedException(why) { LeftSomething = true };
        }

        return objects.Count(what => what.Kind == "table");
    }

    /// <summary>An application's account cannot switch this setting off for its session.</summary>
    private async Task RequireNoAddedKeysAsync(
        TableReader backup, TableReader leader, List<SchemaObject> objects)
    {
        const string Setting = "sql_generate_invisible_primary_key";
        var keyed = await backup.ColumnAsync("SELECT TABLE_NAME FROM information_schema.STATISTICS"
            + $" WHERE TABLE_SCHEMA = {Sql.Quoted(order.Schema)} AND INDEX_NAME = 'PRIMARY'");
        var tables = objects.Where(what => what.Kind == "table").Select(table => table.Name);
        var keyless = tables.Except(keyed).ToList();
        if (keyless.Count == 0)
        {
            return;
        }

        var setting = await leader.RowAsync($"SELECT @@{Setting} AS adds");
        if (setting.Flag("adds"))
        {
            throw new RestoreFailedException(
                $"the cluster would add a primary key to {Listed(keyless)};"
                + $" run 'mysqlha config set {Setting}=OFF' first");
        }
    }

    /// <summary>Returns the definition for the new schema. A foreign key to a live table would hold or delete rows of the other.</summary>
    private Definition Detach(Definition original)
    {
        var moved = original with { What = original.What with { Schema = order.As } };
        if (moved.What.AsTable() is not { } name)
        {
            return moved;
        }

        var table = new ShownTable(original.Create);
        foreach (var index in table.RemoveIndexesByZone())
        {
            Notes.Add($"warning: an index of {Quoted.Of(name.Name)} depends on the time zone, and was left out."
                + " In a session with the application's zone, run:");
            Notes.Add(PlainText.OneLine($"ALTER TABLE {Sql.Name(name)} ADD {index};"));
        }

        var leftOut = order.KeepsForeignKeys ? [] : table.RemoveOutsideKeys();
        foreach (var key in leftOut)
        {
            Notes.Add($"warning: a foreign key of {Quoted.Of(name.Name)} to a live schema was left out."
                + " After moving the table back, run:");
            var live = Sql.Name(original.What.FullName());
            Notes.Add(PlainText.OneLine($"ALTER TABLE {live} ADD {key};"));
        }

        table.RemoveStorage();
        return moved with { Create = table.Tokens.ToString() };
    }

    /// <summary>Returns the tables whose rows differ afterwards.</summary>
    private async Task<List<string>> CopyRowsAsync(
        TableReader backup, TableReader leader, List<Definition> tables)
    {
        var listed = await backup.RunAsync(
            "SELECT TABLE_NAME, IFNULL(DATA_LENGTH, 0) AS bytes, IFNULL(AVG_ROW_LENGTH, 0) AS width"
            + $" FROM information_schema.TABLES WHERE TABLE_SCHEMA = {Sql.Quoted(order.Schema)}");
        var sizes = listed.ToDictionary(row => row.First);
        var total = Math.Max(1, tables.Sum(table => sizes[table.What.Name].Number("bytes")));
        var different = new ConcurrentBag<string>();
        var done = 0L;
        var gate = new Lock();
        var queue = tables.ToAsyncEnumerable();
        await CopySessions.EachAsync(backup, leader, queue, async (table, from, to) =>
        {
            var name = table.What.FullName();
            var copier = new TableCopier(from, to, (await from.ShapeAsync(name))!)
            {
                To = name with { Schema = order.As },
                Report = rows => Report(rows * sizes[name.Name].Number("width")),
            };
            try
            {
                await copier.EqualiseAsync(table);
            }
            catch (InexactCopyException)
            {
                different.Add(name.Name);
            }
        });
        return [.. different];

        void Report(long bytes)
        {
            lock (gate)
            {
                done += bytes;
                progress.Report(new RestoreProgress(RestoreStep.Load, Math.Min(done, total), total));
            }
        }
    }

    /// <summary>Returns the objects to copy. Throws <see cref="RestoreFailedException"/> if the backup lacks a wanted one.</summary>
    private async Task<List<SchemaObject>> ObjectsAsync(TableReader backup)
    {
        var all = await backup.UseAsync(c => Catalog.ObjectsAsync(c, null, null));
        var tables = all.Where(what => what.Kind is "table" or "view")
            .ToLookup(what => what.Schema, what => what.Name);
        if (!tables.Contains(order.Schema))
        {
            throw new RestoreFailedException(
                $"there was no table in a schema {Quoted.Of(order.Schema)} at that moment;"
                + $" there were: {Listed(tables.Select(schema => schema.Key))}");
        }

        if (order.Tables.Except(tables[order.Schema]).FirstOrDefault() is { } missing)
        {
            throw new RestoreFailedException(
                $"{Quoted.Of(order.Schema)} had no table {Quoted.Of(missing)} at that moment;"
                + $" it had: {Listed(tables[order.Schema])}");
        }

        return [.. all.Where(what => what.Schema == order.Schema && IsWanted(what))];

        bool IsWanted(SchemaObject what) => what.Kind switch
        {
            "schema" => true,
            "event" => false,
            "table" or "view" => order.Tables.IsEmpty || order.Tables.Contains(what.Name),
            _ => order.Tables.IsEmpty,
        };
    }

    private async Task DropAsync(Exception why)
    {
        try
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            await using var leader = new TableReader(cluster, timeout.Token);
            await leader.DropAsync(new SchemaObject("schema", order.As, ""));
        }
        catch (Exception e) when (e is DbException or OperationCanceledException)
        {
            var sentence = $"{why.Message}. The schema {Quoted.Of(order.As)} is incomplete,"
                + " and could not be dropped: drop it";
            throw new RestoreFailedException(sentence, why) { LeftSomething = true };
        }
    }

    private static string Listed(IEnumerable<string> names)
    {
        var all = names.Order(StringComparer.Ordinal).ToList();
        if (all.Count == 0)
        {
            return "none";
        }

        var named = string.Join(", ", all.Take(Limit).Select(Quoted.Of));
        return all.Count > Limit ? $"{named} and more" : named;
    }
}
