using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>What one version of MySQL makes of some data. Two of these show what an upgrade would break.</summary>
/// <param name="Objects">For each table a checksum of its rows, and for each view that it opens; or else MySQL's error.</param>
/// <param name="Plugins">All that the program has, also those that are switched off.</param>
/// <param name="Accounts">The accounts that are not locked, by their plugin.</param>
/// <param name="Names">The names of schemas, tables, columns and routines, in upper case.</param>
internal sealed record ServerContent(
    ImmutableSortedDictionary<string, (string Result, bool Works)> Objects,
    ImmutableHashSet<string> Plugins,
    string PluginFolder,
    ILookup<string, string> Accounts,
    ImmutableHashSet<string> ReservedWords,
    ImmutableHashSet<string> Names)
{
    /// <summary>Views with MD5() or SHA1() are left out, because only the cluster's own servers load these functions.</summary>
    private const string Query =
        $"""
        SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.VIEWS WHERE VIEW_DEFINITION NOT REGEXP {AdoptionNotes.OldHash};
        SELECT PLUGIN_NAME FROM information_schema.PLUGINS;
        SELECT @@plugin_dir;
        SELECT plugin, CONCAT(QUOTE(User), '@', QUOTE(Host)) AS name FROM mysql.user WHERE account_locked = 'N';
        SELECT WORD FROM information_schema.KEYWORDS WHERE RESERVED;
        SELECT TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME AS name FROM information_schema.COLUMNS;
        SELECT ROUTINE_SCHEMA, ROUTINE_NAME AS name FROM information_schema.ROUTINES
        """;

    /// <summary>Reads every row, so use it only on a copy.</summary>
    /// <param name="report">Gets the numbers of tables that are done, and of all.</param>
    public static async Task<ServerContent> ReadAsync(TableReader server, Action<int, int> report)
    {
        var answers = await server.UseAsync(connection => connection.QueryAllAsync(Query));
        var tables = await server.UseAsync(connection => Catalog.ShapesAsync(connection, null));
        var objects =
            ImmutableSortedDictionary.CreateBuilder<string, (string, bool)>(StringComparer.Ordinal);
        foreach (var (done, table) in tables.Index())
        {
            report(done, tables.Length);
            await TryAsync($"table {table.Name}", () => SumAsync(table));
        }

        var views = answers[0].Select(row => new TableName(row.First, row.Text("TABLE_NAME")));
        foreach (var view in views.Where(one => UserSchemas.Include(one.Schema)))
        {
            await TryAsync($"view {view}", () => OpenAsync(view));
        }

        var names = answers[5].Concat(answers[6]).Where(r => UserSchemas.Include(r.First))
            .SelectMany(NamesIn);
        return new ServerContent(
            objects.ToImmutable(),
            Plugins: [.. answers[1].Select(r => r.First)],
            PluginFolder: answers[2][0].First,
            Accounts: answers[3].ToLookup(r => r.First, r => r.Text("name")),
            ReservedWords: [.. answers[4].Select(r => r.First)],
            Names: [.. names.Select(name => name.ToUpperInvariant())]);

        static string[] NamesIn(Row row) =>
            [row.First, row.Text("name"), row.Has("TABLE_NAME") ? row.Text("TABLE_NAME") : ""];

        async Task<string> SumAsync(TableShape table) => $"{await server.SumAsync(table, KeyRange.All)}";

        async Task<string> OpenAsync(TableName view)
        {
            var rows = await server.RunAsync($"SELECT * FROM {Sql.Name(view)} LIMIT 0");
            return $"{rows.Length}";
        }

        async Task TryAsync(string what, Func<Task<string>> read)
        {
            try
            {
                objects[what] = (await read(), true);
            }
            catch (DbException e) when (MysqlSession.IsServersAnswer(e))
            {
                // MySQL looks for an unknown function in the default schema, and reports that there is none.
                var why = e.SqlState == "3D000"
                    ? "it calls a function that is gone, such as MD5()"
                    : Quoted.Of(e.Message);
                objects[what] = (why, false);
            }
        }
    }

    /// <summary>What works here and not on the upgraded copy, each with its remedy.</summary>
    public IEnumerable<string> BrokenIn(ServerContent upgraded)
    {
        foreach (var (what, (result, _)) in Objects.Where(o => o.Value.Works))
        {
            var (after, works) = upgraded.Objects.GetValueOrDefault(what, ("it is not listed", false));
            if (after != result)
            {
                yield return works
                    ? $"{what} has other rows after the upgrade;"
                        + " keep this version, and compare a dump of both"
                    : $"{what} cannot be read after the upgrade ({after}); change or drop it first";
            }
        }

        var gone = Accounts.Where(a => Plugins.Contains(a.Key) && !upgraded.Plugins.Contains(a.Key));
        foreach (var plugin in gone)
        {
            var accounts = NewNames.List([.. plugin]);
            yield return $"these accounts could not log in, because {plugin.Key} is gone: {accounts};"
                + " run ALTER USER … IDENTIFIED WITH caching_sha2_password BY '…'";
        }
    }

    /// <summary>Names in this data that the new version reserves.</summary>
    public List<string> NewlyReservedIn(ServerContent upgraded) =>
        [.. upgraded.ReservedWords.Except(ReservedWords).Intersect(Names).Order(StringComparer.Ordinal)];
}
