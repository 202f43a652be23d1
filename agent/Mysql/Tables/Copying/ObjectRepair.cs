using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>Makes objects of a follower equal to the leader's. It writes only what differs, and saves the old rows.</summary>
/// <param name="source">The leader, in a snapshot.</param>
/// <param name="local">The follower, whose applier stands at the same moment. Its session writes no binary log.</param>
/// <param name="save">Keeps a statement that restores replaced rows.</param>
internal sealed class ObjectRepair(TableReader source, TableReader local, Func<string, Task> save)
{
    /// <summary>The schema, the table or its tablespace is missing, or the tablespace is discarded.</summary>
    private static readonly int[] Unreadable = [1049, 1146, 1812, 1814];

    /// <summary>The views, routines, events and schemas that have these names.</summary>
    public static async Task<List<SchemaObject>> OthersAsync(
        TableReader server, IReadOnlySet<TableName> names)
    {
        var all = await server.UseAsync(Catalog.OthersAsync);
        return [.. all.Where(what => names.Contains(what.FullName()))];
    }

    /// <param name="others">The leader's definitions of <see cref="OthersAsync"/> at the snapshot's moment.</param>
    public async Task RunAsync(IReadOnlySet<TableName> names, List<Definition> others)
    {
        var existing = await OthersAsync(local, names);
        foreach (var old in existing.Where(what => what.Kind != "schema"))
        {
            await local.DropAsync(old);
        }

        foreach (var name in names.Where(name => name.Name.Length > 0))
        {
            await RepairTableAsync(name);
        }

        await local.CreateAllAsync(others.Select(definition => definition.ForFollower()));
        var created = await local.DefinitionsAsync(others.Select(definition => definition.What));
        RequireEqual(others, created);
    }

    private static void RequireEqual(List<Definition> wanted, List<Definition> found)
    {
        if (!Definition.AllMatch(wanted, found))
        {
            throw new RefusedException(
                RefusalReason.NotInForce,
                $"After the copy, {wanted[0].What} still differs from the leader's.");
        }
    }

    private async Task RepairTableAsync(TableName name)
    {
        var what = SchemaObject.Of(name);
        var wanted = await source.WithTriggersAsync(what);
        var definition = wanted.FirstOrDefault();
        if (definition is not null && new ShownTable(definition.Create).IndexesByZone)
        {
            throw new RefusedException(
                RefusalReason.Unfit,
                $"An index of {name} depends on the time zone, so only a clone is exact.");
        }

        var old = await ReadableAsync(name);
        var keepsTable = old is not null
            && definition is not null
            && definition.Matches(await local.DefinitionAsync(what));
        if (!keepsTable)
        {
            if (old is not null)
            {
                _ = await TableCopier.ExportAsync(local, old, "TRUE", name, save);
            }

            await local.DropAsync(what);
            await local.CreateAllAsync(wanted.Take(1));
        }

        if (definition is null)
        {
            return;
        }

        // The leader's rows already show what its triggers did.
        var triggers = await local.UseAsync(c => Catalog.TriggersAsync(c, name.Schema, name.Name));
        foreach (var (trigger, _) in triggers)
        {
            await local.DropAsync(trigger);
        }

        var table = await local.ShapeAsync(name);
        var copier = new TableCopier(source, local, table!) { Save = save };
        await copier.EqualiseAsync(definition);
        await local.CreateAllAsync(wanted.Skip(1));
        RequireEqual(wanted, await local.WithTriggersAsync(what));
    }

    /// <summary>Null: the follower's table is missing, or has no tablespace.</summary>
    private async Task<TableShape?> ReadableAsync(TableName name)
    {
        var isReadable = await local.TryAsync(
            $"SELECT 1 FROM {Sql.Name(name)} LIMIT 1", Unreadable);
        return isReadable ? await local.ShapeAsync(name) : null;
    }
}
