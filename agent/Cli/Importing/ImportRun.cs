using MySqlHa.ApiClient;
using MySqlHa.Importing;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Takes an import from its check to its result, and prints each part.</summary>
internal sealed class ImportRun(DumpImport import, DumpSource source, TextWriter output, TextWriter error)
{
    /// <summary>For the count after a failure. It is shorter than the time that an interrupted command has to end.</summary>
    private static readonly TimeSpan CountTimeout = TimeSpan.FromSeconds(15);
    private readonly HashSet<string> _printed = [];

    public bool IsDry { get; init; }

    public bool MayOverwrite { get; set; }

    /// <summary>Asks whether the listed objects may be overwritten.</summary>
    public Func<bool> Confirm { get; init; } = () => false;

    /// <summary>Returns the exit code. Throws <see cref="ImportException"/> only while nothing is changed.</summary>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        if ((IsDry || !source.IsPipe) && await CheckAsync(cancellation) is { } code)
        {
            return code;
        }

        try
        {
            Announce("loading");
            await import.LoadAsync(MayOverwrite, cancellation);
        }
        catch (Exception e) when (e is ImportException or OperationCanceledException && import.HasWritten)
        {
            Print(import.Loaded);
            await error.WriteLineAsync($"mysqlha: {(e is ImportException ? PlainText.OneLine(e.Message) : "interrupted")}");
            using var timeout = new CancellationTokenSource(CountTimeout);
            _ = await CountAsync(timeout.Token);
            await error.WriteLineAsync(
                "mysqlha: the import is incomplete. The cluster has the listed rows; later tables, keys, views and routines are missing. "
                + (import.Loaded is { Appends: true }
                    ? "Remove the added tables and rows, and import again" : "Import again with --yes, which replaces these tables"));
            return e is ImportException { IsUncertain: true } ? ExitCodes.Unknown : ExitCodes.Error;
        }

        Print(import.Loaded);
        var counts = await CountAsync(cancellation);
        if (counts is null || counts.Exists(table => table.IsWrong))
        {
            await error.WriteLineAsync(counts is null ? "mysqlha: the dump is loaded, but its rows were not counted; see 'mysqlha status'"
                : "mysqlha: the marked tables do not have the dump's number of rows; stop other writers, and import again with --yes");
            return ExitCodes.Error;
        }

        await output.WriteLineAsync($"The dump is imported. Tables: {counts.Count:N0}, rows: {counts.Sum(table => table.Rows):N0}.");
        return ExitCodes.Ok;
    }

    /// <summary>Returns the exit code; null: the dump is to be loaded.</summary>
    private async Task<int?> CheckAsync(CancellationToken cancellation)
    {
        Announce("checking");
        var plan = await import.CheckAsync(cancellation);
        Print(plan);
        Print(error, "overwrites", plan.Overwrites);
        Print(error, "obstacle", plan.Obstacles);
        if (plan.Obstacles.Count > 0)
        {
            await error.WriteLineAsync("mysqlha: nothing was changed; remove the obstacles, and import again");
            return ExitCodes.Refused;
        }

        if (IsDry)
        {
            await output.WriteLineAsync("No obstacle was found. Nothing was changed.");
            return ExitCodes.Ok;
        }

        return plan.Overwrites.Count == 0 || (MayOverwrite = MayOverwrite || Confirm()) ? null : ExitCodes.Refused;
    }

    /// <summary>Prints the rows of each table. Null: the leader did not count them.</summary>
    private async Task<List<TableCount>?> CountAsync(CancellationToken cancellation)
    {
        var text = new TextTable("TABLE", "ROWS", "IN THE DUMP", "");
        List<TableCount>? counts = null;
        try
        {
            counts = await import.CountAsync(cancellation);
            foreach (var (name, rows, inDump, isWrong) in counts.OrderBy(table => $"{table.Name}", StringComparer.Ordinal))
            {
                text.Add($"{name}", rows is null ? "-" : $"{rows:N0}", $"{inDump:N0}", rows is null ? "missing" : isWrong ? "differs" : "");
            }
        }
        catch (Exception e) when (e is ImportException or OperationCanceledException)
        {
            foreach (var table in import.Loaded?.Inventory.All.Where(o => o.Kind == "TABLE" && (o.IsChanged || !o.IsOld)) ?? [])
            {
                text.Add($"{table.Name}", $"{table.Loaded:N0}", "", "committed by this import, at least");
            }
        }

        text.WriteTo(output);
        return counts;
    }

    private void Announce(string step)
    {
        var (text, total) = (new RestoreProgressText(output, TimeProvider.System), source.Files.Sum(file => file.Length));
        import.Progress = done => text.Print(step, done, total, RestorePlanText.Size);
        import.Progress(0);
    }

    private void Print(Plan? plan)
    {
        Print(output, "adapted", plan?.Adapted);
        Print(output, "warning", plan?.Warnings);
    }

    private void Print(TextWriter writer, string label, Findings? findings)
    {
        foreach (var (places, text) in findings?.Lines().Where(line => _printed.Add(line.Text)) ?? [])
        {
            writer.WriteLine(PlainText.OneLine($"{label}: {places}: {text}"));
        }
    }
}
