using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>The option READ ONLY of schemas. It stops the copy's statements, but not replication, so the copy sets it last.</summary>
internal static class ReadOnlySchemas
{
    /// <summary>MySQL's error for a change in such a schema.</summary>
    public const int Error = 3989;

    private static readonly Version FirstWithOption = new(8, 0, 22);

    public static async Task ReleaseAsync(TableReader cluster)
    {
        foreach (var schema in await ListAsync(cluster))
        {
            _ = await cluster.RunAsync($"ALTER SCHEMA {Sql.Name(schema)} READ ONLY = 0");
        }
    }

    /// <summary>A schema that is newer than the copy gets the option from the source's log.</summary>
    public static async Task CopyAsync(LinkSessions both, ServerProfile source)
    {
        var copied = await both.Cluster.ColumnAsync(Statements.Schemas);
        var (carried, _) = await OfSourceAsync(both.Source, source);
        foreach (var schema in carried.Intersect(copied))
        {
            _ = await both.Cluster.RunAsync($"ALTER SCHEMA {Sql.Name(schema)} READ ONLY = 1");
        }
    }

    /// <summary>A schema with events stays writable, because each new leader has to alter them.</summary>
    public static async Task<(List<string> Carried, List<string> WithEvents)> OfSourceAsync(TableReader server, ServerProfile source)
    {
        var all = source.Version < FirstWithOption ? [] : await ListAsync(server);
        var withEvents = await server.ColumnAsync("SELECT DISTINCT EVENT_SCHEMA FROM information_schema.EVENTS");
        return ([.. all.Except(withEvents)], [.. all.Intersect(withEvents)]);
    }

    private static Task<List<string>> ListAsync(TableReader server) => server.ColumnAsync(
        "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA_EXTENSIONS"
        + $" WHERE OPTIONS LIKE '%READ ONLY=1%' AND {UserSchemas.Condition("SCHEMA_NAME")}");
}
