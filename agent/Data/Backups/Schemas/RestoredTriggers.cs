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

    public IEnumerable<Definition> Restored => _all.Where(t => t.IsRestored).Select(t => t.Definition);

    public async Task FindAsync(TableReader backup)
    {
        var schemas = (await backup.RunAsync("SHOW SCHEMAS")).Select(r => r.Text("Database")).Where(UserSchemas.Include).ToList();
        var objects = await backup.UseAsync(c => Catalog.ObjectsAsync(c, order.Schema, null));

        // A view that uses only its own schema is printed without that name.
        var others = await backup.DefinitionsAsync(objects.Where(what => what.Kind is "view" or "function" or "procedure"));
        var bodies = others.ConvertAll(code => (code.What.Name, Body: code.ToTokens()));
        for (var before = -1; _reaching.Count > before;)
        {
            before = _reaching.Count;
            _reaching = [.. bodies.Where(code => Reaches(code.Body, 0)).Select(code => code.Name)];
        }

        var found = await backup.UseAsync(c => Catalog.TriggersAsync(c, order.Schema, null));
        foreach (var (trigger, table) in found.Where(f => order.Tables.IsEmpty || order.Tables.Contains(f.Table.Name)))
        {
            var definition = (await backup.DefinitionAsync(trigger))!;
            var tokens = definition.ToTokens();
            _all.Add(new Trigger(definition, table.Name, order.Tables.IsEmpty && !Reaches(tokens, tokens.Find("EACH"))));
        }

        bool Reaches(SqlTokens t, int from) => Enumerable.Range(from, t.Count - from)
            .Any(at => (t[at + 1] == "." ? schemas : _reaching).Contains(t.Name(at), StringComparer.OrdinalIgnoreCase)
                || (t[at] is "'" or "\"" && t.Has("PREPARE") && Reaches(new SqlTokens(t.Name(at)), 0)));
    }

    /// <summary>Returns warnings, and the SQL that moves each table with triggers back. MySQL cannot move a trigger.</summary>
    public IEnumerable<string> Notes()
    {
        foreach (var name in order.Tables.IsEmpty ? _reaching : [])
        {
            yield return $"warning: the routine or view {Quoted.Of(name)} names a live schema, and uses its data";
        }

        foreach (var trigger in _all.Where(t => order.Tables.IsEmpty && !t.IsRestored))
        {
            yield return $"warning: the trigger {Quoted.Of(trigger.Name)} was left out, because it could change a live schema";
        }

        foreach (var table in _all.GroupBy(t => t.Table))
        {
            var (from, name) = (Sql.Name(order.As), Sql.Name(table.Key));
            yield return string.Join('\n', (string[])
            [
                $"-- Moves {Quoted.Of(table.Key)} back with its triggers, after the live table was dropped:",
                $"USE {Sql.Name(order.Schema)};",
                .. table.Where(t => t.IsRestored).Select(t => $"DROP TRIGGER {from}.{Sql.Name(t.Name)};"),
                $"RENAME TABLE {from}.{name} TO {name};",
                .. table.Select(t => $"{t.Definition.Session};\nDELIMITER ;;\n{t.Definition.WithoutDefiner().Create}\n;;\nDELIMITER ;"),
                "SET NAMES utf8mb4, sql_mode = DEFAULT, time_zone = DEFAULT;",
            ]);
        }
    }

    private sealed record Trigger(Definition Definition, string Table, bool IsRestored)
    {
        public string Name => Definition.What.Name;
    }
}
