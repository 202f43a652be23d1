using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// Gives the cluster the source's schemas and tables, and holds the other definitions for the end of the copy. A table of the cluster
/// records from which definition each table was created, so that the next leader can keep their rows.
/// </summary>
/// <param name="report">Gets the present work as a verb, and the number of tables that remain for it.</param>
internal sealed class CopiedObjects(LinkSessions both, Action<string, int> report)
{
    private const string Records = "mysqlha.link_table";

    /// <summary>Tables are read, created and recorded in groups. Larger ones save round trips, and report progress less often.</summary>
    private const int TablesAtOnce = 100;

    private HashSet<TableName> _namesInCode = [];
    private bool _hasTriedCode;

    public Dictionary<TableName, Definition> Tables { get; } = [];

    /// <summary>Views, routines, triggers and events.</summary>
    public List<Definition> Code { get; private set; } = [];

    /// <summary>Afterwards, the next copy keeps no table.</summary>
    public static async Task ForgetAsync(TableReader cluster)
    {
        var tables = await cluster.RunAsync("SHOW TABLES FROM mysqlha LIKE 'link_table'");
        if (!tables.IsEmpty)
        {
            _ = await cluster.RunAsync($"DROP TABLE {Records}");
        }
    }

    /// <summary>Drops the code of an earlier copy.</summary>
    public async Task BeginAsync()
    {
        _ = await both.Cluster.RunAsync($"CREATE TABLE IF NOT EXISTS {Records} (name VARCHAR(300) COLLATE utf8mb4_bin PRIMARY KEY,"
            + " definition CHAR(64) NOT NULL) ENGINE = InnoDB");
        await DropCodeAsync();
    }

    /// <summary>Reads the definitions that are new or have changed, and returns these tables. It can be repeated after an error.</summary>
    public async Task<List<TableName>> RefreshAsync(SourceChanges changes)
    {
        var listed = await ListAsync(both.Source);
        var affectsCode = changes.HasNewCode
            || changes.Redefined.Any(name => SourceLog.TablesMatching(name, _namesInCode).Any());
        if (affectsCode)
        {
            await RefreshCodeAsync(listed);
        }

        // The definition of a child names the table and columns of its parent.
        var names = listed.Select(what => what.AsTable()).OfType<TableName>().ToList();
        var redefined = changes.Redefined.SelectMany(name => SourceLog.TablesMatching(name, names))
            .ToHashSet();
        var keys = await both.Source.UseAsync(Catalog.ForeignKeysAsync);
        var children = keys.Where(key => redefined.Contains(key.Parent)).Select(key => key.Child);
        foreach (var outdated in Tables.Keys.Except(names).Concat(redefined).Concat(children).ToList())
        {
            _ = Tables.Remove(outdated);
        }

        var inCluster = await ListAsync(both.Cluster);
        foreach (var gone in inCluster.Except(listed))
        {
            await both.Cluster.DropAsync(gone);
        }

        var definitions = new List<Definition>();
        foreach (var some in WithProgress("read", names.Except(Tables.Keys)))
        {
            definitions.AddRange(await both.Source.DefinitionsAsync(some.Select(SchemaObject.Of)));
        }

        await CreateAsync(await WithStopWordsAsync(definitions));
        if (!_hasTriedCode)
        {
            await TryCodeAsync();
            _hasTriedCode = true;
        }

        foreach (var table in definitions)
        {
            Tables[table.What.FullName()] = table;
        }

        changes.Redefined.Clear();
        changes.HasNewCode = false;
        return definitions.ConvertAll(table => table.What.FullName());
    }

    private static bool IsCode(SchemaObject what) => what.Kind is not ("schema" or "table");

    private static Task<ImmutableArray<SchemaObject>> ListAsync(TableReader server) =>
        server.UseAsync(c => Catalog.ObjectsAsync(c, null, null));

    private static async Task CreateAndRecordAsync(TableReader cluster, Definition[] tables)
    {
        _ = await cluster.RunAsync(FirstCopy.Session);
        await cluster.CreateAllAsync(tables);
        var rows = tables.Select(table => $"({Sql.Quoted($"{table.What}")}, '{table.Fingerprint()}')");
        _ = await cluster.RunAsync($"REPLACE {Records} VALUES {string.Join(", ", rows)}");
    }

    /// <summary>A list of the user's is left out, because its table has no rows yet. The link's check names such tables.</summary>
    private async Task<List<Definition>> WithStopWordsAsync(List<Definition> tables)
    {
        const int NotAllowed = 1227;
        await using var source = both.Source.OtherSession();
        try
        {
            var found = await StopWords.AddToAsync(source, tables);
            return found.ConvertAll(one => StopWords.ListOf(one.StopWords ?? "") is null ? one : one with { StopWords = null });
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == NotAllowed)
        {
            return tables;
        }
    }

    /// <summary>No trigger may fire while rows are copied.</summary>
    private async Task DropCodeAsync()
    {
        var triggers = await both.Cluster.UseAsync(c => Catalog.TriggersAsync(c, null, null));
        var listed = await ListAsync(both.Cluster);
        foreach (var what in listed.Where(IsCode).Concat(triggers.Select(found => found.Trigger)))
        {
            await both.Cluster.DropAsync(what);
        }
    }

    /// <summary>
    /// Finds code that the cluster refuses before the rows are copied, like a trigger that uses a dropped column. Views need the accounts,
    /// and the check has found invalid ones.
    /// </summary>
    private async Task TryCodeAsync()
    {
        try
        {
            await both.Cluster.CreateAllAsync(Code.Where(one => one.What.Kind != "view").Select(one => one.ForFollower()));
        }
        finally
        {
            await DropCodeAsync();
        }
    }

    private async Task RefreshCodeAsync(ImmutableArray<SchemaObject> listed)
    {
        var schemas = await both.Source.DefinitionsAsync(
            listed.Where(what => what.Kind == "schema"));
        await both.Cluster.CreateAllAsync(schemas);
        var triggers = await both.Source.UseAsync(c => Catalog.TriggersAsync(c, null, null));
        var code = listed.Where(IsCode).Concat(triggers.Select(found => found.Trigger));
        Code = await both.Source.DefinitionsAsync(code);
        var views = listed.Where(what => what.Kind == "view").Select(view => view.FullName());
        _namesInCode = [.. triggers.Select(found => found.Table), .. views];
    }

    /// <summary>All outdated tables go first, because their foreign keys could refuse a new one.</summary>
    private async Task CreateAsync(List<Definition> tables)
    {
        var existing = (await ListAsync(both.Cluster)).ToHashSet();
        var recorded = await both.Cluster.RunAsync($"SELECT * FROM {Records}");
        var records = recorded.ToDictionary(row => row.First, row => row["definition"]);
        var missing = tables.FindAll(table => !existing.Contains(table.What));
        var present = tables.Where(table => existing.Contains(table.What));
        foreach (var some in WithProgress("check", present))
        {
            var found = await both.Cluster.DefinitionsAsync(some.Select(table => table.What));
            foreach (var table in some.Where(table => !IsRecorded(table) || !table.Matches(found.Find(copy => copy.What == table.What))))
            {
                await both.Cluster.DropAsync(table.What);
                missing.Add(table);
            }
        }

        // Creating a foreign key locks its parent, so sessions could deadlock.
        var byForeignKeys = missing.ToLookup(table => new ShownTable(table.Create).HasForeignKeys);
        var independent = WithProgress("create", byForeignKeys[false]).ToAsyncEnumerable();
        await CopySessions.EachAsync(both.Source, both.Cluster, independent, (some, _, cluster) => CreateAndRecordAsync(cluster, some));
        foreach (var some in WithProgress("create", byForeignKeys[true]))
        {
            await CreateAndRecordAsync(both.Cluster, some);
        }

        bool IsRecorded(Definition table) => records.GetValueOrDefault($"{table.What}") == table.Fingerprint();
    }

    private IEnumerable<T[]> WithProgress<T>(string work, IEnumerable<T> tables)
    {
        var all = tables.ToList();
        var remaining = all.Count;
        foreach (var some in all.Chunk(TablesAtOnce))
        {
            report(work, remaining);
            yield return some;
            remaining -= some.Length;
        }

        report(work, 0);
    }
}
