using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// Copies whole schemas into another cluster, in place of their earlier copies. Each is first loaded into a schema beside it, with its code
/// as a trial. When all are complete, the old objects are dropped, one RENAME moves all tables, and the code is created again.
/// </summary>
/// <param name="cluster">The id of the cluster that gets the copies.</param>
public sealed class StagingCopy(IReadOnlyList<SchemaOrder> orders, string cluster, FindLeader find, IProgress<RestoreProgress> progress)
    : SchemaCopy(orders, find, progress)
{
    private bool _isLoaded;
    private bool _isCleared;

    private protected override bool HasReplaced => _isCleared;

    private protected override string RefusalAdvice => ", copy the schemas that it needs too, or drop it in the script of --run";

    private protected override IReadOnlyList<string> Along => [.. Orders.Where(one => one.As == one.Schema).Select(one => one.Schema)];

    /// <summary>Throws <see cref="RestoreRefusedException"/> if the backups are those of the cluster that would get the copies.</summary>
    public void RequireOtherCluster(string source)
    {
        if (source == cluster)
        {
            throw new RestoreRefusedException(
                "these are the backups of the cluster that would get the copy, where nothing is ever replaced; name the staging cluster"
                + " with --address, or the backups with --backups and --cluster, or use 'mysqlha restore-schema'");
        }
    }

    private protected override string PlaceOf(SchemaOrder order) => $"mysqlha_new_{SchemaMark.Hash(order.As)}";

    private protected override async Task RequireFreeAsync(TableReader leader, string? unfinished)
    {
        foreach (var name in Orders.Select(order => order.As))
        {
            if (await SchemaMark.ReadAsync(leader, name) is { } mark && mark != SchemaMark.Staging(cluster, name))
            {
                throw Foreign(name);
            }
        }
    }

    private protected override async Task CopyAsync(Attempt attempt)
    {
        var (_, leader, contents, load, _, _) = attempt;
        if (!await load.IsIntactAsync(leader))
        {
            (_isLoaded, _isCleared) = (false, false);
        }

        if (!_isLoaded)
        {
            await LoadAsync(attempt);
            await load.NoteWrittenAsync(leader);
            _isLoaded = true;
        }

        try
        {
            await ReplaceAsync(attempt);
        }
        catch (Exception e) when (e is DbException error && MysqlDriver.ErrorNumber(error) is LockErrors.Timeout or LockErrors.Deadlock)
        {
            const string Why = "the new copy is complete, but a session keeps the old one locked; end it with 'mysqlha kill-session'";
            throw new RestoreFailedException(Why, e) { IsPassing = true };
        }

        Notes.AddRange(contents.SelectMany(content => content.Triggers.Warnings()));
    }

    private static RestoreRefusedException Foreign(string schema) => new(
        $"the cluster has a schema {Quoted.Of(schema)} that is no staging copy, and is never replaced; drop it, or name another with --as");

    private static List<TableName> TablesAmong(List<SchemaObject> all) => [.. all.Select(what => what.AsTable()).OfType<TableName>()];

    private async Task LoadAsync(Attempt attempt)
    {
        var (backup, leader, contents, load, _, mark) = attempt;
        foreach (var place in Orders.Select(PlaceOf))
        {
            // A run with other data has left it, and has ended, because this one has the lock.
            var found = await SchemaMark.ReadAsync(leader, place);
            var isLeft = found == SchemaMark.Empty || found?.StartsWith(SchemaMark.UnfinishedPrefix, StringComparison.Ordinal) == true;
            if (isLeft && found != mark)
            {
                await leader.DropAsync(new SchemaObject("schema", place, ""));
            }
        }

        var places = contents.Where(content => Along.Contains(content.Order.Schema))
            .SelectMany(content => content.Definitions.Select(one => (Name: one.What.FullName(), Place: PlaceOf(content.Order))))
            .DistinctBy(one => one.Name).ToDictionary();
        await load.RunAsync(
            backup, leader, contents, (content, some) => Task.FromResult(some.Select(one => ForTrial(content, one)).ToList()));
        if (load.Different is [_, ..] different)
        {
            throw new RestoreFailedException(
                $"these tables differ from the backup after they were copied: {SchemaContent.Listed(different)};"
                + " change or drop them in the script of --run");
        }

        // MySQL cannot move a table with triggers.
        foreach (var place in Orders.Select(PlaceOf))
        {
            await SchemaLoad.DropTriggersAsync(leader, place);
        }

        Definition ForTrial(SchemaContent content, Definition original)
        {
            var name = Quoted.Of($"{original.What.FullName()}");
            var detached = Detach(content.Order, original, PlaceOf(content.Order), _ =>
                Notes.Add($"warning: a foreign key of {name} to a schema that is not copied was left out"));
            return detached.What.Kind switch
            {
                "schema" => detached,
                "table" => Redirect(detached, places),
                "view" => Redirect(detached, places).WithDefiner(null),
                _ => detached.WithDefiner(null),
            };
        }
    }

    /// <summary>Lets foreign keys and views name the new objects of other schemas. Other code is resolved only when it runs.</summary>
    private static Definition Redirect(Definition definition, Dictionary<TableName, string> places)
    {
        var t = definition.ToTokens();
        for (var at = 0; at < t.Count; at++)
        {
            var isQualifier = t[at] == "`" && t[at + 1] == "." && t[at - 1] != ".";
            if (isQualifier && places.TryGetValue(new TableName(t.Name(at), t.Name(at + 2)), out var place))
            {
                t.Replace(at, Sql.Name(place));
            }
        }

        return definition with { Create = t.ToString() };
    }

    private async Task ReplaceAsync(Attempt attempt)
    {
        var (_, leader, contents, load, definers, _) = attempt;
        if (!_isCleared)
        {
            await ClearAsync(leader, load);
            await load.NoteWrittenAsync(leader);
            _isCleared = true;
        }

        var moves = new List<string>();
        var present = new HashSet<SchemaObject>();
        var code = new List<Definition>();
        foreach (var content in contents)
        {
            var name = content.Order.As;
            var loaded = TablesAmong(await SchemaMark.ContentsAsync(leader, PlaceOf(content.Order)));
            moves.AddRange(loaded.Select(table => $"{Sql.Name(table)} TO {Sql.Name(table with { Schema = name })}"));
            await SchemaLoad.DropTriggersAsync(leader, name);
            present.UnionWith(await SchemaMark.ContentsAsync(leader, name));
            var originals = content.Definitions.Where(one => one.What.Kind != "table").Concat(content.Triggers.Restored);
            code.AddRange(await definers.NameAsync(originals.Select(one => one with { What = one.What with { Schema = name } })));
        }

        if (moves.Count > 0)
        {
            _ = await leader.RunAsync($"RENAME TABLE {string.Join(", ", moves)}");
        }

        await leader.CreateAllAsync(code, present);
        foreach (var place in Orders.Select(PlaceOf))
        {
            await leader.DropAsync(new SchemaObject("schema", place, ""));
        }
    }

    /// <summary>The tables go first and at once, so the old copy stays whole if a session keeps one locked.</summary>
    private async Task ClearAsync(TableReader leader, SchemaLoad load)
    {
        var old = new List<SchemaObject>();
        foreach (var name in Orders.Select(order => order.As))
        {
            if (!await load.TakeAsync(leader, name, SchemaMark.Staging(cluster, name)))
            {
                throw Foreign(name);
            }

            old.AddRange(await SchemaMark.ContentsAsync(leader, name));
        }

        if (TablesAmong(old) is [_, ..] tables)
        {
            _ = await leader.RunAsync($"DROP TABLE {string.Join(", ", tables.Select(Sql.Name))}");
        }

        foreach (var what in old.Where(what => what.Kind != "table"))
        {
            await leader.DropAsync(what);
        }
    }
}
