using System.Data.Common;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Linking;

/// <summary>The statement that creates an object of the source, and the session in which it has the same meaning.</summary>
internal sealed record Definition(SchemaObject What, string Session, string Create)
{
    private static readonly string[] Kept = ["sql_mode", "time_zone", "collation_connection"];

    public static async Task<List<Definition>> ReadAllAsync(TableReader source, IEnumerable<SchemaObject> objects)
    {
        var triggers = (await source.RunAsync("SELECT TRIGGER_SCHEMA, TRIGGER_NAME FROM information_schema.TRIGGERS ORDER BY ACTION_ORDER"))
            .Where(r => Catalog.IsUsers(r.First)).Select(r => new SchemaObject("trigger", r.First, r.Text("TRIGGER_NAME")));
        var all = new List<Definition>();
        foreach (var what in objects.Order(SchemaObject.Order).Concat(triggers))
        {
            var (schema, isSchema) = (Sql.Name(what.Schema), what.Name.Length == 0);
            var shown = await source.RowAsync($"SHOW CREATE {what.Kind} {schema}{(isSchema ? "" : $".{Sql.Name(what.Name)}")}");
            var session = Kept.Where(shown.Has).Select(name => $"; SET SESSION {name} = {Sql.Quoted(shown.Text(name))}");
            all.Add(new Definition(
                what, (isSchema ? "" : $"; USE {schema}") + string.Concat(session),
                shown.Text(isSchema ? "Create Database" : what.Kind == "trigger" ? "SQL Original Statement" : $"Create {what.Kind}")));
        }

        return all;
    }

    /// <summary>A view may use others, so what fails is tried again as long as something succeeds.</summary>
    public static async Task CreateAllAsync(TableReader cluster, List<Definition> all, params string[] kinds)
    {
        var left = kinds.SelectMany(kind => all.Where(d => d.What.Kind == kind)).ToList();
        while (left.Count > 0)
        {
            var failed = new List<(Definition Definition, DbException Error)>();
            foreach (var definition in left)
            {
                try
                {
                    _ = await cluster.RunAsync(FirstCopy.Session + definition.Session);
                    _ = await cluster.RunAsync(definition.Create);
                }
                catch (DbException e) when (MysqlSession.IsServersAnswer(e))
                {
                    failed.Add((definition, e));
                }
            }

            left = failed.Count < left.Count ? failed.ConvertAll(f => f.Definition)
                : throw LinkSessions.Refused("the cluster cannot create "
                + NewNames.List(failed.ConvertAll(f => $"{f.Definition.What} {Quoted.Of(f.Error.Message)}"))
                    + "; change that on the source");
        }

        _ = await cluster.RunAsync(FirstCopy.Session);
    }
}
