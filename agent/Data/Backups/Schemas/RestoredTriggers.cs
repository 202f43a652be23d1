using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// The triggers of restored tables. One that may reach into another schema is not created, because it would change live data.
/// </summary>
internal sealed class RestoredTriggers(SchemaOrder order)
{
    private readonly List<Trigger> _all = [];
    private ILookup<string, Trigger>? _byTable;
    private List<string> _reaching = [];

    public IEnumerable<Definition> All => _all.Select(t => t.Definition);

    public IEnumerable<Definition> Restored =>
        _all.Where(t => t.IsRestored).Select(t => t.Definition);

    public IEnumerable<Trigger> Of(string table) => (_byTable ??= _all.ToLookup(t => t.Table))[table];

    /// <param name="along">Schemas that are copied under their own names, and so are no live ones.</param>
    public async Task FindAsync(TableReader backup, IEnumerable<string> along)
    {
        var listed = await backup.RunAsync("SHOW SCHEMAS");
        var schemas = listed.Select(row => row.Text("Database")).Where(UserSchemas.Include).Except(along).ToList();
        var objects = await backup.UseAsync(c => Catalog.ObjectsAsync(c, order.Schema, null));

        // A view that uses only its own schema is printed without that name.
        var callable = objects.Where(what => what.Kind is "view" or "function" or "procedure");
        var others = await backup.DefinitionsAsync(callable);
        var bodies = others.ConvertAll(code => (code.What.Name, Body: code.ToTokens()));
        for (var before = -1; _reaching.Count > before;)
        {
            before = _reaching.Count;
            _reaching = [.. bodies.Where(code => Reaches(code.Body, 0)).Select(code => code.Name)];
        }

        var found = await backup.UseAsync(c => Catalog.TriggersAsync(c, order.Schema, null));
        var wanted = found.Where(f => order.Wants(f.Table.Name));
        foreach (var (trigger, table) in wanted)
        {
            var definition = (await backup.DefinitionAsync(trigger))!;
            var tokens = definition.ToTokens();
            var isRestored = order.Tables.IsEmpty && !Reaches(tokens, tokens.Find("EACH"));
            _all.Add(new Trigger(definition, table.Name, isRestored));
        }

        bool Reaches(SqlTokens tokens, int from) =>
            Enumerable.Range(from, tokens.Count - from).Any(at => ReachesAt(tokens, at));

        bool ReachesAt(SqlTokens tokens, int at)
        {
            var isQualifier = tokens[at + 1] == ".";
            var outside = isQualifier ? schemas : _reaching;
            if (outside.Contains(tokens.Name(at), StringComparer.OrdinalIgnoreCase))
            {
                return true;
            }

            var mayBeStatement = tokens[at] is "'" or "\"" && tokens.Has("PREPARE");
            return mayBeStatement && Reaches(new SqlTokens(tokens.Name(at)), 0);
        }
    }

    public IEnumerable<string> Warnings()
    {
        foreach (var name in order.Tables.IsEmpty ? _reaching : [])
        {
            yield return $"warning: the routine or view {Quoted.Of(name)} names a live schema,"
                + " and uses its data";
        }

        foreach (var trigger in _all.Where(t => order.Tables.IsEmpty && !t.IsRestored))
        {
            yield return $"warning: the trigger {Quoted.Of(trigger.Name)} was left out,"
                + " because it could change a live schema";
        }
    }

    public sealed record Trigger(Definition Definition, string Table, bool IsRestored)
    {
        public string Name => Definition.What.Name;
    }
}
