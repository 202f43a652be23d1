using System.Text;

namespace MySqlHa.Importing;

/// <summary>Reads a dump once, and passes its steps to the trial or the loader.</summary>
/// <param name="progress">Gets the number of the source's bytes that were read.</param>
internal sealed class DumpPass(
    DumpSource source, ServerContents server, Plan plan, IStepTarget target, Action<long> progress,
    CancellationToken cancellation)
{
    private long _bytesRead;

    /// <summary>Is called before each step; null: obstacles are collected, and the pass goes on.</summary>
    public Action<Step>? Guard { get; init; }

    public async Task RunAsync()
    {
        foreach (var name in source.Ignored)
        {
            plan.Warnings.Add(
                new Place(name), "it is not loaded, because it is no file that ends with .sql");
        }

        foreach (var file in source.Files)
        {
            await CollectAsync(() => FileAsync(file));
        }

        foreach (var name in source.LeftOut)
        {
            plan.Obstacles.Add(
                new Place(name),
                "this script would be left out; put it beside the others as .sql, .sql.gz or .sql.zst, or move it out of the dump");
        }

        if (plan.Schemas.Count == 0 && plan.Obstacles.Count == 0)
        {
            plan.Obstacles.Add(
                new Place(source.Name),
                "it has no table, row or routine; check its name, and the command that wrote it");
        }

        if (Guard is not null && plan.Obstacles.First is var (place, text))
        {
            throw new ImportException(place, text);
        }
    }

    private void CountBytes(int count)
    {
        _bytesRead += count;
        progress(_bytesRead);
    }

    private async Task FileAsync(DumpFile file)
    {
        var (stream, wasUtf16) = file.Unpack(CountBytes, cancellation);
        await using var opened = stream;
        var planner = new Planner(plan, file, wasUtf16);
        var end = await StatementsAsync(planner, file, stream, wasUtf16, depth: 0);
        planner.Finish(end);
    }

    /// <summary>Returns the end of the file. One that it includes runs in the same session.</summary>
    private async Task<Place> StatementsAsync(
        Planner planner, DumpFile file, Stream stream, bool wasUtf16, int depth)
    {
        var reader = new DumpReader(stream, file, server.Limit, server.Version);
        while (plan.Obstacles.Count <= Findings.Limit)
        {
            var next = reader.Next(planner.Settings.Dialect);
            if (next is not { } statement)
            {
                break;
            }

            cancellation.ThrowIfCancellationRequested();
            if (statement.Includes is { } path)
            {
                var included = source.Include(statement.Place, path, depth);
                var unpacked = included.Unpack(cancellation: cancellation);
                await using var text = unpacked.Text;
                _ = await StatementsAsync(planner, included, text, unpacked.WasUtf16, depth + 1);
            }
            else
            {
                if (wasUtf16 && !statement.IsComment && !Ascii.IsValid(statement.Text.Span))
                {
                    plan.Differences.Add(
                        statement.Place, "characters outside of ASCII may have been damaged when the dump was saved as UTF-16");
                }

                await CollectAsync(() => StatementAsync(planner, statement));
            }
        }

        return reader.Place;
    }

    private async Task StatementAsync(Planner planner, Statement statement)
    {
        foreach (var planned in planner.Read(statement))
        {
            if (planned.Kind == StepKind.Rows)
            {
                planned.Table!.Columns ??= await target.ColumnsAsync(planned);
            }

            var step = planned.Kind == StepKind.Rows ? planner.Scan(planned) : planned;
            Guard?.Invoke(step);
            await target.TakeAsync(step);
        }
    }

    private async Task CollectAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (ImportException e) when (Guard is null && e.Place != LeaderSession.Leader)
        {
            plan.Obstacles.Add(e.Place, e.Text);
        }
    }
}
