using System.Collections.Concurrent;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>Fills marked schemas of the leader from the temporary server. Each call goes on with what the leader has.</summary>
/// <param name="placeOf">The schema that an order is loaded into.</param>
internal sealed class SchemaLoad(Func<SchemaOrder, string> placeOf, string mark, IProgress<RestoreProgress> progress)
{
    private readonly Lock _gate = new();
    private readonly HashSet<string> _created = [];
    private readonly ConcurrentDictionary<TableName, bool> _isExact = [];
    private GtidSet _written = GtidSet.Empty;

    /// <summary>The tables whose rows differ from the backup after they were copied.</summary>
    public List<string> Different => [.. _isExact.Where(table => !table.Value).Select(table => table.Key.Name)];

    /// <summary>False: a failover with a loss of data has taken something that was done, so everything is compared again.</summary>
    public async Task<bool> IsIntactAsync(TableReader leader)
    {
        if ((await leader.ExecutedAsync()).Contains(_written))
        {
            return true;
        }

        _written = GtidSet.Empty;
        _isExact.Clear();
        return false;
    }

    /// <summary>Remembers what the leader has committed, for <see cref="IsIntactAsync"/>.</summary>
    public async Task NoteWrittenAsync(TableReader leader)
    {
        var executed = await leader.ExecutedAsync();
        lock (_gate)
        {
            _written = _written.Union(executed);
        }
    }

    /// <summary>Creates a schema with a mark, unless it has that. False: it is somebody else's.</summary>
    public async Task<bool> TakeAsync(TableReader leader, string schema, string wanted)
    {
        var found = await SchemaMark.ReadAsync(leader, schema);
        var isFree = found is null || (found == SchemaMark.Empty && _created.Contains(schema));
        if (isFree)
        {
            _ = _created.Add(schema);
            await SchemaMark.WriteAsync(leader, schema, wanted, isNew: found is null);
        }

        return isFree || found == wanted;
    }

    /// <summary>Creates the missing objects, and makes all rows equal. Triggers come last, because they would change rows.</summary>
    /// <param name="prepare">Returns the definitions as they are created.</param>
    public async Task RunAsync(
        TableReader backup,
        TableReader leader,
        List<SchemaContent> contents,
        Func<SchemaContent, IEnumerable<Definition>, Task<List<Definition>>> prepare)
    {
        var (definitions, triggers) = (new List<Definition>(), new List<Definition>());
        var present = new HashSet<SchemaObject>();
        foreach (var content in contents)
        {
            var place = placeOf(content.Order);
            if (!await TakeAsync(leader, place, mark))
            {
                throw new RestoreRefusedException($"a schema {Quoted.Of(place)} has appeared in the cluster; name another one with --as");
            }

            await DropTriggersAsync(leader, place);
            present.UnionWith(await SchemaMark.ContentsAsync(leader, place));
            definitions.AddRange(await prepare(content, content.Definitions));
            triggers.AddRange(await prepare(content, content.Triggers.Restored));
        }

        await leader.CreateAllAsync(definitions, present);
        await CopyRowsAsync(backup, leader, contents);
        await leader.CreateAllAsync(triggers);
    }

    public static async Task DropTriggersAsync(TableReader server, string schema)
    {
        foreach (var (trigger, _) in await server.UseAsync(c => Catalog.TriggersAsync(c, schema, null)))
        {
            await server.DropAsync(trigger);
        }
    }

    private async Task CopyRowsAsync(TableReader backup, TableReader leader, List<SchemaContent> contents)
    {
        var schemas = string.Join(", ", contents.Select(content => Sql.Quoted(content.Order.Schema)));
        var listed = await backup.RunAsync(
            "SELECT TABLE_SCHEMA, TABLE_NAME, IFNULL(DATA_LENGTH, 0) AS bytes, IFNULL(AVG_ROW_LENGTH, 0) AS width"
            + $" FROM information_schema.TABLES WHERE TABLE_SCHEMA IN ({schemas})");
        var sizes = listed.ToDictionary(Administration.UserSchemas.TableOf);
        var tables = (
            from content in contents
            from table in content.Tables
            select (Definition: table, Name: table.What.FullName(), Place: placeOf(content.Order))).ToList();
        var total = Math.Max(1, tables.Sum(table => sizes[table.Name].Number("bytes")));
        var done = tables.Where(table => _isExact.ContainsKey(table.Name)).Sum(table => sizes[table.Name].Number("bytes"));
        var queue = tables.FindAll(table => !_isExact.ContainsKey(table.Name)).ToAsyncEnumerable();
        await CopySessions.EachAsync(backup, leader, queue, async (table, from, to) =>
        {
            var copier = new TableCopier(from, to, (await from.ShapeAsync(table.Name))!)
            {
                To = table.Name with { Schema = table.Place },
                Report = rows => Report(rows * sizes[table.Name].Number("width")),
            };
            var isExact = true;
            try
            {
                await copier.EqualiseAsync(table.Definition);
            }
            catch (InexactCopyException)
            {
                isExact = false;
            }

            await NoteWrittenAsync(to);
            _isExact[table.Name] = isExact;
        });

        void Report(long bytes)
        {
            lock (_gate)
            {
                done += bytes;
                progress.Report(new RestoreProgress(RestoreStep.Load, Math.Min(done, total), total));
            }
        }
    }
}
