using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>Creates objects from their definitions, and reads them back.</summary>
public static class DefinitionWriter
{
    /// <summary>Lets an ordinary account create and fill tables in any order.</summary>
    public const string Session =
        "SET SESSION foreign_key_checks = OFF, restrict_fk_on_non_standard_key = OFF, explicit_defaults_for_timestamp = ON";

    /// <summary>The agent's account can also create tables that the server's settings would change or refuse.</summary>
    public const string AgentSession =
        $"{Session}, sql_generate_invisible_primary_key = OFF, innodb_strict_mode = OFF";

    private const int CheckedAtOnce = 100;
    private const string Reset =
        $"SET NAMES utf8mb4, SESSION sql_mode = '{TableReader.SqlMode}', time_zone = '+00:00'";
    private static readonly string[] Order =
        ["schema", "table", "function", "procedure", "view", "trigger", "event"];

    public static Task DropAsync(this TableReader server, SchemaObject what)
    {
        var name = what.Kind == "schema" ? Sql.Name(what.Schema) : Sql.Name(what.FullName());
        return server.RunAsync($"DROP {what.Kind} IF EXISTS {name}");
    }

    /// <param name="present">These were created by an earlier attempt, and are only read back.</param>
    public static async Task CreateAllAsync(
        this TableReader server, IEnumerable<Definition> all, IReadOnlySet<SchemaObject>? present = null)
    {
        var ordered = all.OrderBy(definition => Array.IndexOf(Order, definition.What.Kind)).ToList();
        await CreateInRoundsAsync(server, ordered.FindAll(definition => present?.Contains(definition.What) != true));

        // An event may expire at once, and MySQL rewrites a view's text. Comparisons of both servers cover them.
        var checkable = ordered.Where(definition => definition.What.Kind is not ("schema" or "event" or "view"));
        foreach (var some in checkable.Chunk(CheckedAtOnce))
        {
            await RequireTextsAsync(server, some);
        }
    }

    /// <summary>A view may use others, so what fails is tried again as long as something succeeds.</summary>
    private static async Task CreateInRoundsAsync(TableReader server, List<Definition> left)
    {
        while (left.Count > 0)
        {
            var failed = new List<(Definition Definition, string Why)>();
            foreach (var definition in left)
            {
                try
                {
                    await CreateAsync(server, definition);
                }
                catch (DbException e) when (MysqlSession.IsServersAnswer(e))
                {
                    failed.Add((definition, $"{definition.What} {Quoted.Of(e.Message)}"));
                }
            }

            if (failed.Count == left.Count)
            {
                var errors = NewNames.List(failed.ConvertAll(f => f.Why));
                throw new RefusedException(
                    RefusalReason.Unfit,
                    $"the cluster cannot create {errors}; correct the original");
            }

            left = failed.ConvertAll(f => f.Definition);
        }
    }

    private static async Task CreateAsync(TableReader server, Definition definition)
    {
        var what = definition.What;
        var schema = Sql.Name(definition.What.Schema);
        if (what.Kind == "schema")
        {
            var collation = Sql.Quoted(definition.SchemaCollation!);
            _ = await server.RunAsync($"CREATE SCHEMA IF NOT EXISTS {schema} COLLATE {collation}");
            _ = await EnterAsync(server, schema, definition.SchemaCollation);
            return;
        }

        var usual = await EnterAsync(server, schema, definition.SchemaCollation);
        try
        {
            var choice = definition.StopWords is { } words ? $"{StopWords.Choice(words)}; " : "";
            _ = await server.RunAsync(choice + definition.Session);
            _ = await server.RunAsync(definition.Create);
        }
        finally
        {
            _ = await server.RunAsync(definition.StopWords is null ? Reset : $"{Reset}; {StopWords.UsualChoice}");
            _ = await EnterAsync(server, schema, usual);
        }
    }

    private static async Task RequireTextsAsync(TableReader server, Definition[] wanted)
    {
        var created = await server.DefinitionsAsync(wanted.Select(definition => definition.What));
        var inexact = wanted.FirstOrDefault(
            definition => !created.Exists(found => found.What == definition.What && definition.HasTextOf(found)));
        if (inexact is not null)
        {
            throw new RefusedException(
                RefusalReason.Unfit,
                $"MySQL does not create {inexact.What} as it prints it; create the original again from SHOW CREATE");
        }
    }

    /// <summary>Makes a schema the current one, gives it a collation, and returns the one that it had.</summary>
    private static async Task<string> EnterAsync(
        TableReader server, string schema, string? collation)
    {
        var before = (await server.RowAsync($"USE {schema}; SELECT @@collation_database")).First;
        if (collation is not null && collation != before)
        {
            _ = await server.RunAsync($"ALTER SCHEMA {schema} COLLATE {Sql.Quoted(collation)}");
        }

        return before;
    }
}
