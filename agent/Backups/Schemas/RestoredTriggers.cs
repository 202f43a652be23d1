using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Backups;

/// <summary>
/// The triggers of restored tables. One that may reach into another schema is not created, because it would change live data.
/// </summary>
internal sealed partial class RestoredTriggers(SchemaOrder order)
{
    private readonly List<Trigger> _all = [];
    private List<string> _reaching = [];

    /// <summary>Reads the triggers, and drops them on the temporary server.</summary>
    public async Task TakeAsync(TableReader backup, IReadOnlyList<string> tables)
    {
        var own = Sql.Quoted(order.Schema);
        var schemas = (await backup.RunAsync("SHOW SCHEMAS")).Select(r => r.Text("Database")).Where(Catalog.IsUsers).ToList();
        bool Reaches(string body) => schemas.Exists(schema => SqlNames.Has(body, schema, asSchema: true));

        // A dump removes the own schema's name from a view.
        var others = await backup.RunAsync(
            $"""
            SELECT ROUTINE_NAME AS name, ROUTINE_DEFINITION AS body FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = {own} UNION ALL
            SELECT TABLE_NAME, VIEW_DEFINITION FROM information_schema.VIEWS WHERE TABLE_SCHEMA = {own} AND TABLE_NAME IN
                (SELECT VIEW_NAME FROM information_schema.VIEW_TABLE_USAGE WHERE VIEW_SCHEMA = {own} AND TABLE_SCHEMA <> {own})
            """);
        bool Leads(Row code) => Reaches(code.Text("body")) || _reaching.Exists(name => SqlNames.Has(code.Text("body"), name));
        while (others.Where(Leads).Select(r => r.Text("name")).ToList() is var more && more.Count > _reaching.Count)
        {
            _reaching = more;
        }

        var found = await backup.RunAsync("SELECT TRIGGER_NAME, EVENT_OBJECT_TABLE, ACTION_STATEMENT AS body"
            + $" FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = {own} ORDER BY ACTION_ORDER");
        foreach (var row in found.Where(r => tables.Contains(r.Text("EVENT_OBJECT_TABLE"))))
        {
            var name = new TableName(order.Schema, row.Text("TRIGGER_NAME"));
            var shown = (await backup.RunAsync($"SHOW CREATE TRIGGER {Sql.Name(name)}"))[0];
            _ = await backup.RunAsync($"DROP TRIGGER {Sql.Name(name)}");
            _all.Add(new Trigger(
                name.Name, row.Text("EVENT_OBJECT_TABLE"), order.Tables.IsEmpty && !Leads(row),
                $"SET SESSION sql_mode = '{shown.Text("sql_mode")}', collation_connection = '{shown.Text("collation_connection")}'",
                Definer().Replace(shown.Text("SQL Original Statement"), "")));
        }
    }

    public async Task CreateAsync(TableReader leader)
    {
        foreach (var trigger in _all.Where(t => t.IsRestored))
        {
            _ = await leader.RunAsync($"USE {Sql.Name(order.As)}; {trigger.Settings}");
            _ = await leader.RunAsync(trigger.Create);
        }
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
                .. table.Select(t => $"{t.Settings};\nDELIMITER ;;\n{t.Create}\n;;\nDELIMITER ;"),
            ]);
        }
    }

    [GeneratedRegex("""(?<=\ACREATE) DEFINER=([`"])(?:(?!\1).|\1\1)*\1@\1(?:(?!\1).|\1\1)*\1""")]
    private static partial Regex Definer();

    private sealed record Trigger(string Name, string Table, bool IsRestored, string Settings, string Create);
}
