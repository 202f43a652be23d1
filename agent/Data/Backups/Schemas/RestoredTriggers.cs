using MySqlHa.Administration;
using MySqlHa.Connections;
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
    private List<string> _reaching = [];

    public IEnumerable<Definition> All => _all.Select(t => t.Definition);

    public IEnumerable<Definition> Restored =>
        _all.Where(t => t.IsRestored).Select(t => t.Definition);

    public async Task FindAsync(TableReader backup)
    {
        var listed = await backup.RunAsync("SHOW SCHEMAS");
        var schemas = listed.Select(row => row.Text("Database")).Where(UserSchemas.Include).ToList();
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
        var wanted = found.Where(f => order.Tables.IsEmpty || order.Tables.Contains(f.Table.Name));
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

    /// <summary>Returns warnings, and the SQL that moves each table with triggers back. MySQL cannot move a trigger.</summary>
    public IEnumerable<string> Notes(RestoredDefiners definers)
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

        foreach (var table in _all.GroupBy(t => t.Table))
        {
            var from = Sql.Name(order.As);
            var name = Sql.Name(table.Key);
            var restored = table.Where(trigger => trigger.IsRestored);
            yield return string.Join('\n', (string[])
            [
                $"-- Moves {Quoted.Of(table.Key)} back with its triggers,"
                    + " after the live table was dropped:",
                $"USE {Sql.Name(order.Schema)};",
                .. restored.Select(t => $"DROP TRIGGER {from}.{Sql.Name(t.Name)};"),
                $"RENAME TABLE {from}.{name} TO {name};",
                .. table.Select(t => Creation(t.Definition, definers.For(t.Definition))),
                "SET NAMES utf8mb4, sql_mode = DEFAULT, time_zone = DEFAULT;",
            ]);
        }
    }

    private static string Creation(Definition trigger, CodeDefiner? definer) =>
        $"{trigger.Session};\nDELIMITER ;;\n{trigger.WithDefiner(definer?.Account).Create}\n;;\nDELIMITER ;";

    private sealed record Trigger(Definition Definition, string Table, bool IsRestored)
    {
        public string Name => Definition.What.Name;
    }
}
