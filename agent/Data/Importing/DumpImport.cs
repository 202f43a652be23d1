using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <param name="Rows">Null: the table does not exist.</param>
/// <param name="InDump">The rows of its INSERT statements with constants.</param>
/// <param name="IsWrong">The two numbers have to be equal, and are not.</param>
public sealed record TableCount(TableName Name, long? Rows, long InDump, bool IsWrong);

/// <summary>
/// Imports a dump in three phases, each of which throws <see cref="ImportException"/>:
/// <list type="bullet">
/// <item>The check reads all of it, and lets the leader try its definitions. So most obstacles are found before anything is changed.</item>
/// <item>The load reads it again, because no dump is kept in memory. A pipe can be read only once, so it has no check.</item>
/// <item>The count compares the tables' rows with those of the dump, also after a failure.</item>
/// </list>
/// Nothing that the cluster had is changed without consent. The load checks that before each step, because the cluster may have changed
/// since the check.
/// </summary>
/// <param name="schema">The schema for a dump that names none.</param>
public sealed class DumpImport(DumpSource source, string? schema, FindLeader find)
{
    public const int DefaultJobs = 4;
    private const string TrialSchema = "mysqlha_trial_";
    private Plan? _checked;

    public int Jobs { get; init; } = DefaultJobs;

    /// <summary>See <see cref="Plan.KeepsZeroKeys"/>.</summary>
    public bool KeepsZeroKeys { get; init; }

    /// <summary>The user consents to the <see cref="Plan.Differences"/>.</summary>
    public bool AcceptsDifferences { get; set; }

    /// <inheritdoc cref="LeaderSearch.Patience"/>
    public TimeSpan Patience { get; init; } = LeaderSearch.Patience;

    /// <summary>Gets the number of the source's bytes that the current pass has read.</summary>
    public Action<long> Progress { get; set; } = _ => { };

    /// <summary>What the load has found so far.</summary>
    public Plan? Loaded { get; private set; }

    public bool HasWritten { get; private set; }

    private Place Whole => new(source.Name);

    /// <summary>Reads the whole dump, and changes no data.</summary>
    public async Task<Plan> CheckAsync(CancellationToken cancellation)
    {
        using var session = new LeaderSession(find, cancellation);
        var server = await ServerContents.ReadAsync(session);
        var plan = new Plan(server.Inventory, schema) { KeepsZeroKeys = KeepsZeroKeys, IsTrial = true };
        session.Patience = Patience;

        // Another import may drop its trial schema at any time.
        var existing = server.Inventory.Schemas.Keys
            .OrderBy(name => name != schema)
            .FirstOrDefault(name => !name.StartsWith(TrialSchema, StringComparison.Ordinal));
        var home = existing ?? $"{TrialSchema}{Guid.NewGuid():N}";
        try
        {
            if (existing is null)
            {
                _ = await session.AskAsync($"CREATE SCHEMA IF NOT EXISTS {home}");
            }

            var trial = new Trial(session, server.Inventory, home);
            await new DumpPass(source, server, plan, trial, Progress, cancellation).RunAsync();
        }
        finally
        {
            using var last = new LeaderSession(find, CancellationToken.None);
            if (existing is null)
            {
                _ = await last.AskAsync($"DROP SCHEMA IF EXISTS {home}");
            }
        }

        CheckStatedRows(plan);
        _checked = plan;
        return plan;
    }

    /// <summary>Stops at the first obstacle.</summary>
    public async Task LoadAsync(bool mayOverwrite, CancellationToken cancellation)
    {
        LeaderSession Open() => new(find, cancellation) { Patience = Patience };
        using var main = _checked is null ? new LeaderSession(find, cancellation) : Open();

        if (mayOverwrite && _checked is not null)
        {
            // The load would stop at the obstacle, after the tables that it was to replace are gone.
            RequireNoObstacle(_checked);

            // Foreign keys of old tables could refuse the new definitions of their parents.
            foreach (var table in _checked.Replaced)
            {
                HasWritten = true;
                await new StepRun(ObjectPlanner.Dropping(table, Whole), _checked).RunAsync(main);
            }
        }

        var server = await ServerContents.ReadAsync(main);
        var plan = new Plan(server.Inventory, schema) { KeepsZeroKeys = KeepsZeroKeys };
        Loaded = plan;
        main.IsBound = _checked is { ReadsResults: true };
        main.Patience = Patience;
        await using var loader = new Loader(main, Open, plan, Jobs, server.Limit);
        var pass = new DumpPass(source, server, plan, loader, Progress, cancellation)
        {
            Guard = step => Admit(step, plan, mayOverwrite),
        };
        await pass.RunAsync();
        await loader.FinishAsync();
    }

    /// <summary>Counts the rows of the dump's tables on the leader, also after a failure.</summary>
    public async Task<List<TableCount>> CountAsync(CancellationToken cancellation)
    {
        using var session = new LeaderSession(find, cancellation) { Patience = Patience };
        var plan = (_checked ?? Loaded)!;
        var server = await ServerContents.ReadAsync(session);
        var objects = plan.Inventory.KnowsObjects ? plan.Inventory.All : server.Inventory.All;
        var tables = objects.Where(o => o.Kind == "TABLE" && plan.Schemas.Contains(o.Name.Schema));
        var counts = new List<TableCount>();
        foreach (var name in tables.Select(table => table.Name))
        {
            var table = plan.Inventory.Find("TABLE", name);
            if (table is { IsOld: true, IsChanged: false })
            {
                continue;
            }

            var exists = server.Inventory.Find("TABLE", name) is not null;
            long? rows = exists
                ? await session.RetryAsync(Whole, () => session.CountAsync(name))
                : null;
            var inDump = table?.Rows ?? 0;
            var isExact = plan.Inventory.KnowsRows && table is { IsOld: false, MergesRows: false };
            counts.Add(new TableCount(name, rows, inDump, IsWrong: isExact && rows != inDump));
        }

        return counts;
    }

    /// <summary>After the count: checks the foreign keys that the load did not check, and enables the events.</summary>
    public async Task FinishAsync(CancellationToken cancellation)
    {
        using var session = new LeaderSession(find, cancellation) { Patience = Patience };
        var plan = Loaded!;

        // A script may have dropped or renamed a table without the inventory knowing it.
        var server = await ServerContents.ReadAsync(session);
        foreach (var table in plan.Inventory.All.Where(o => o.OwesKeyChecks == true && server.Inventory.Find("TABLE", o.Name) is not null))
        {
            if (await session.RetryAsync(Whole, () => Orphans.KeyAsync(session, table.Name)) is { } key)
            {
                throw new ImportException(
                    new Place(table.FilledBy!),
                    $"rows of {table} violate the foreign key {Quoted.Of(key)}; correct them, or begin with SET foreign_key_checks = 0");
            }
        }

        await plan.Events.EnableAsync(session, plan);
    }

    private void CheckStatedRows(Plan plan)
    {
        if (!plan.Inventory.KnowsRows)
        {
            return;
        }

        foreach (var (name, stated) in source.StatedRows)
        {
            var table = plan.Inventory.Find("TABLE", name);
            if (table is { Kind: "TABLE" } && table.Rows < stated)
            {
                plan.Obstacles.Add(
                    Whole,
                    $"the dump is cut off: {table} has {table.Rows} of {stated} rows; copy or make it again");
            }
        }
    }

    private void RequireNoObstacle(Plan plan)
    {
        if (plan.Obstacles.First is { } obstacle)
        {
            throw new ImportException(obstacle.Place, obstacle.Text);
        }

        if (!AcceptsDifferences && plan.Differences.First is { } difference)
        {
            throw new ImportException(difference.Place, $"{difference.Text}; pass --yes to accept that");
        }
    }

    /// <summary>Throws unless the step may run.</summary>
    private void Admit(Step step, Plan plan, bool mayOverwrite)
    {
        RequireNoObstacle(plan);
        if (!mayOverwrite && plan.Overwrites.First is { } change)
        {
            throw new ImportException(change.Place, $"{change.Text}; pass --yes to allow that");
        }

        if (plan.ReadsResults && _checked is null)
        {
            throw new ImportException(
                step.Place, "LAST_INSERT_ID() does not work from a pipe; pass a file");
        }

        HasWritten = true;
    }
}
