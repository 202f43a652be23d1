using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// Copies schemas from a temporary server with restored data into a running cluster, and reads every table back. It goes on through a
/// change of leader, and with what an interrupted run has copied from the same data.
/// </summary>
public abstract class SchemaCopy(IReadOnlyList<SchemaOrder> orders, FindLeader find, IProgress<RestoreProgress> progress)
{
    /// <summary>A session of an earlier attempt may still be ending.</summary>
    private const int LockSeconds = 60;

    private readonly LeaderWork _leader = new(find);

    /// <summary>After the copy: warnings, and SQL for the operator.</summary>
    public List<string> Notes { get; } = [];

    private protected IReadOnlyList<SchemaOrder> Orders => orders;

    /// <summary>The schemas that code and foreign keys of the copies may name.</summary>
    private protected virtual IReadOnlyList<string> Along => [];

    /// <summary>Something that the cluster had is gone.</summary>
    private protected virtual bool HasReplaced => false;

    /// <summary>Continues the remedy of a definition or a row that the cluster refuses.</summary>
    private protected abstract string RefusalAdvice { get; }

    /// <summary>Call this before anything is restored. Throws <see cref="RestoreRefusedException"/> if a name is taken.</summary>
    /// <param name="data">The <see cref="KeptRestore.IdIn"/> of the data that will be copied; null: it is restored anew.</param>
    public Task RequireFreeAsync(string? data, CancellationToken cancellation) =>
        _leader.RunAsync((leader, _) => RequireFreeAsync(leader, data is null ? null : MarkOf(data)), cancellation);

    /// <summary>Throws <see cref="RestoreFailedException"/> if one of these is wanted; see <see cref="RestoreRun.Renumbered"/>.</summary>
    public void RequireSameIds(IEnumerable<TableName> renumbered)
    {
        var wanted = renumbered.Where(table => orders.Any(order => order.Schema == table.Schema && order.Wants(table.Name))).ToList();
        if (wanted.Count > 0)
        {
            throw new RestoreFailedException(
                $"the rows of {SchemaContent.Listed(wanted.Select(table => table.Name))} were numbered after the base copy, and may get"
                + " other ids than in the cluster; restore a moment after the next base copy, leave these tables out, or add"
                + " --accept-new-ids");
        }
    }

    /// <summary>
    /// Returns how many tables were copied. Throws <see cref="RestoreFailedException"/>, after it has dropped what is incomplete. That
    /// stays after a cancellation and a passing failure.
    /// </summary>
    /// <param name="restored">The temporary server.</param>
    /// <param name="data">Its <see cref="KeptRestore.IdIn"/>.</param>
    /// <param name="cancellation">Ends the copying.</param>
    public async Task<int> RunAsync(ServerAccess restored, string data, CancellationToken cancellation)
    {
        var contents = await ReadAsync(restored, cancellation);
        var mark = MarkOf(data);
        var load = new SchemaLoad(PlaceOf, mark, progress);
        try
        {
            await _leader.RunAsync(async (leader, leads) =>
            {
                await using var backup = new TableReader(restored, leads) { LimitsScans = false };
                await LockAsync(leader);
                _ = await backup.RunAsync("SET SESSION wait_timeout = 31536000");
                foreach (var content in contents)
                {
                    await content.RequireNoAddedKeysAsync(backup, leader);
                }

                var definers = new RestoredDefiners(leader, (await leader.RowAsync(CodeDefiner.IsPossible)).Flag("possible"), Notes);
                await CopyAsync(new Attempt(backup, leader, contents, load, definers, mark));
            }, cancellation);
        }
        catch (Exception e) when (e is RefusedException or RestoreRefusedException or DbException
            or RestoreFailedException { IsPassing: false, LeftSomething: false })
        {
            await DropAsync(e, mark, cancellation);
            var why = e is RefusedException ? e.Message + RefusalAdvice : e.Message;
            throw HasReplaced
                ? new RestoreFailedException($"{why}. The old copy is gone, and the new one is incomplete", e) { LeftSomething = true }
                : new RestoreFailedException(why, e);
        }

        // Each attempt adds its notes.
        var seen = new HashSet<string>();
        _ = Notes.RemoveAll(note => !seen.Add(note));
        return contents.Sum(content => content.Tables.Count());
    }

    /// <summary>The schema into which an order's rows are loaded.</summary>
    private protected abstract string PlaceOf(SchemaOrder order);

    /// <param name="unfinished">The mark of schemas with which this run goes on; null: none.</param>
    private protected abstract Task RequireFreeAsync(TableReader leader, string? unfinished);

    private protected abstract Task CopyAsync(Attempt attempt);

    /// <summary>Returns the definition for the new schema. A foreign key to a live table would hold or delete rows of the other.</summary>
    /// <param name="leftOut">Gets the clause of each foreign key that is removed.</param>
    private protected Definition Detach(SchemaOrder order, Definition original, string place, Action<string> leftOut)
    {
        var moved = original with { What = original.What with { Schema = place } };
        if (moved.What.AsTable() is not { } name)
        {
            return moved;
        }

        var table = new ShownTable(original.Create);
        foreach (var index in table.RemoveIndexesByZone())
        {
            Notes.Add($"warning: an index of {Quoted.Of(name.Name)} depends on the time zone, and was left out."
                + " In a session with the application's zone, run:");
            Notes.Add(PlainText.OneLine($"ALTER TABLE {Sql.Name(name with { Schema = order.As })} ADD {index};"));
        }

        if (!order.KeepsForeignKeys)
        {
            table.RemoveOutsideKeys(except: Along).ForEach(leftOut);
        }

        table.RemoveStorage();
        return moved with { Create = table.Tokens.ToString() };
    }

    private string MarkOf(string data) => SchemaMark.Unfinished(
        [data, .. orders.SelectMany(order => (string[])[order.Schema, order.As, $"{order.KeepsForeignKeys}", .. order.Tables])]);

    private async Task<List<SchemaContent>> ReadAsync(ServerAccess restored, CancellationToken cancellation)
    {
        await using var backup = new TableReader(restored, cancellation);
        var all = await backup.UseAsync(c => Catalog.ObjectsAsync(c, null, null));
        var contents = new List<SchemaContent>();
        try
        {
            foreach (var order in orders)
            {
                contents.Add(await SchemaContent.ReadAsync(backup, order, all, Along));
            }
        }
        catch (RefusedException e)
        {
            throw new RestoreFailedException(e.Message + RefusalAdvice, e);
        }

        return contents;
    }

    /// <summary>Two runs must not write the same schema, nor drop what the other one has loaded.</summary>
    private async Task LockAsync(TableReader leader)
    {
        _ = await leader.RunAsync($"{DefinitionWriter.Session}, wait_timeout = 31536000");
        foreach (var name in orders.Select(order => order.As).Order(StringComparer.Ordinal))
        {
            var taken = await leader.RowAsync($"SELECT GET_LOCK('mysqlha-copy-{SchemaMark.Hash(name)}', {LockSeconds})");
            if (taken.First != "1")
            {
                var why = $"another command is writing the schema {Quoted.Of(name)}; wait for its end";
                throw new RestoreFailedException(why) { IsPassing = true };
            }
        }
    }

    private async Task DropAsync(Exception why, string mark, CancellationToken cancellation)
    {
        try
        {
            await _leader.RunAsync(async (leader, leads) =>
            {
                _ = await leader.RunAsync(DefinitionWriter.Session);
                foreach (var place in orders.Select(PlaceOf))
                {
                    if (await SchemaMark.ReadAsync(leader, place) == mark)
                    {
                        await leader.DropAsync(new SchemaObject("schema", place, ""));
                    }
                }
            }, cancellation);
        }
        catch (Exception e) when (e is DbException or RestoreFailedException)
        {
            var sentence = $"{why.Message.TrimEnd('.')}. What was copied into {SchemaContent.Listed(orders.Select(PlaceOf))} is"
                + " incomplete, and could not be dropped: drop it";
            throw new RestoreFailedException(sentence, why) { LeftSomething = true };
        }
    }

    /// <summary>The work on one leader.</summary>
    /// <param name="Mark">That of the schemas which are being loaded.</param>
    private protected sealed record Attempt(
        TableReader Backup, TableReader Leader, List<SchemaContent> Contents, SchemaLoad Load, RestoredDefiners Definers, string Mark);
}
