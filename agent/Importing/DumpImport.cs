using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <param name="Rows">Null: the table does not exist.</param>
/// <param name="InDump">The rows of its INSERT statements with constants.</param>
/// <param name="IsWrong">The two numbers have to be equal, and are not.</param>
internal sealed record TableCount(TableName Name, long? Rows, long InDump, bool IsWrong);

/// <summary>Checks a dump, loads it, and counts the result. Each part throws <see cref="ImportException"/>.</summary>
/// <param name="schema">The schema for a dump that names none.</param>
internal sealed class DumpImport(DumpSource source, string? schema, FindLeader find)
{
    public const int DefaultJobs = 4;
    private const string TrialSchema = "mysqlha_trial_";
    private Plan? _checked;

    public int Jobs { get; init; } = DefaultJobs;

    /// <summary>How long the next leader is waited for. It may have many rows to apply first.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(10);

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
        var plan = new Plan(server.Inventory, schema);
        session.Patience = Patience;
        var existing = server.Inventory.Schemas.Keys.OrderBy(name => name != schema)
            .FirstOrDefault(name => !name.StartsWith(TrialSchema, StringComparison.Ordinal)); // another import may drop that
        var home = existing ?? $"{TrialSchema}{Guid.NewGuid():N}";
        try
        {
            await (existing is null ? session.AskAsync($"CREATE SCHEMA IF NOT EXISTS {home}") : Task.CompletedTask);
            await PassAsync(server, plan, new Trial(session, server.Inventory, home), guard: null, cancellation);
        }
        finally
        {
            using var last = new LeaderSession(find, CancellationToken.None);
            await (existing is null ? last.AskAsync($"DROP SCHEMA IF EXISTS {home}") : Task.CompletedTask);
        }

        foreach (var (name, stated) in source.StatedRows)
        {
            if (plan.Inventory.KnowsRows && plan.Inventory.Find("TABLE", name) is { Kind: "TABLE" } table && table.Rows < stated)
            {
                plan.Obstacles.Add(Whole, $"the dump is cut off: {table} has {table.Rows} of {stated} rows; copy or make it again");
            }
        }

        return _checked = plan;
    }

    /// <summary>Stops at the first obstacle.</summary>
    public async Task LoadAsync(bool mayOverwrite, CancellationToken cancellation)
    {
        LeaderSession Open() => new(find, cancellation) { Patience = Patience };
        using var main = _checked is null ? new LeaderSession(find, cancellation) : Open();

        // Foreign keys of old tables could refuse the new definitions of their parents.
        foreach (var table in mayOverwrite ? _checked?.Replaced ?? [] : [])
        {
            HasWritten = true;
            await new StepRun(ObjectPlanner.Dropping(table, Whole), _checked!).RunAsync(main);
        }

        var server = await ServerContents.ReadAsync(main);
        var plan = Loaded = new Plan(server.Inventory, schema);
        (main.IsBound, main.Patience) = (_checked is { ReadsResults: true }, Patience);
        await using var loader = new Loader(main, Open, plan, Jobs, server.Limit);
        await PassAsync(server, plan, loader, Guard, cancellation);
        await loader.FinishAsync();

        void Guard(Step step)
        {
            var refusal = plan.Obstacles.First
                ?? (!mayOverwrite && plan.Overwrites.First is { } first ? (first.Place, $"{first.Text}; pass --yes to allow that")
                : plan.ReadsResults && _checked is null ? (step.Place, "LAST_INSERT_ID() does not work from a pipe; pass a file")
                : default((Place, string)?));
            HasWritten = refusal is var (place, text) ? throw new ImportException(place, text) : true;
        }
    }

    /// <summary>Counts the rows of the dump's tables on the leader, also after a failure.</summary>
    public async Task<List<TableCount>> CountAsync(CancellationToken cancellation)
    {
        using var session = new LeaderSession(find, cancellation) { Patience = Patience };
        var (plan, now) = ((_checked ?? Loaded)!, (await ServerContents.ReadAsync(session)).Inventory);
        var planned = plan.Inventory.KnowsObjects ? plan.Inventory.All : now.All;
        var counts = new List<TableCount>();
        foreach (var name in planned.Where(o => o.Kind == "TABLE" && plan.Schemas.Contains(o.Name.Schema)).Select(o => o.Name))
        {
            if (plan.Inventory.Find("TABLE", name) is not { IsOld: true, IsChanged: false } and var table)
            {
                long? rows = now.Find("TABLE", name) is null ? null : await session.RetryAsync(Whole, () => session.CountAsync(name));
                var isExact = plan.Inventory.KnowsRows && table is { IsOld: false, MergesRows: false };
                counts.Add(new TableCount(name, rows, table?.Rows ?? 0, isExact && rows != table!.Rows));
            }
        }

        return counts;
    }

    /// <param name="guard">Is called before each step; null: obstacles are collected, and the pass goes on.</param>
    private async Task PassAsync(ServerContents server, Plan plan, IStepTarget target, Action<Step>? guard, CancellationToken cancellation)
    {
        var read = 0L;
        source.Ignored.ForEach(name => plan.Warnings.Add(new Place(name), "it is not loaded, because it is no file that ends with .sql"));
        foreach (var file in source.Files)
        {
            await CollectAsync(() => FileAsync(file));
        }

        if (plan.Schemas.Count == 0 && plan.Obstacles.Count == 0)
        {
            plan.Obstacles.Add(Whole, "it has no table, row or routine; check its name, and the command that wrote it");
        }

        if (guard is not null && plan.Obstacles.First is var (place, text))
        {
            throw new ImportException(place, text);
        }

        async Task FileAsync(DumpFile file)
        {
            var (stream, wasUtf16) = file.Unpack(count => Progress(read += count), cancellation);
            await using var opened = stream;
            var planner = new Planner(plan, file, wasUtf16);
            planner.Finish(await StatementsAsync(planner, file, stream, depth: 0));
        }

        // Returns the end of the file. One that it includes runs in the same session.
        async Task<Place> StatementsAsync(Planner planner, DumpFile file, Stream stream, int depth)
        {
            var reader = new DumpReader(stream, file, server.Limit, server.Version);
            while (plan.Obstacles.Count <= Findings.Limit && reader.Next(planner.Settings.Dialect) is { } statement)
            {
                cancellation.ThrowIfCancellationRequested();
                if (statement.Includes is { } path)
                {
                    var included = source.Include(statement.Place, path, depth);
                    await using var text = included.Unpack(cancellation: cancellation).Text;
                    _ = await StatementsAsync(planner, included, text, depth + 1);
                }
                else
                {
                    await CollectAsync(() => StatementAsync(planner, statement));
                }
            }

            return reader.Place;
        }

        async Task StatementAsync(Planner planner, Statement statement)
        {
            foreach (var planned in planner.Read(statement))
            {
                if (planned.Kind == StepKind.Rows)
                {
                    planned.Table!.Columns ??= await target.ColumnsAsync(planned);
                }

                var step = planned.Kind == StepKind.Rows ? planner.Scan(planned) : planned;
                guard?.Invoke(step);
                await target.TakeAsync(step);
            }
        }

        async Task CollectAsync(Func<Task> work)
        {
            try
            {
                await work();
            }
            catch (ImportException e) when (guard is null && e.Place != LeaderSession.Leader)
            {
                plan.Obstacles.Add(e.Place, e.Text);
            }
        }
    }
}
