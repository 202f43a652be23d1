using MySqlHa.ApiClient;
using MySqlHa.Importing;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Takes an import from its check to its result. It prints each part, and adds it to the report.</summary>
internal sealed class ImportRun(
    DumpImport import, DumpSource source, TextWriter output, TextWriter error)
{
    /// <summary>For the count after a failure. It is shorter than the time that an interrupted command has to end.</summary>
    private static readonly TimeSpan CountTimeout = TimeSpan.FromSeconds(15);
    private readonly HashSet<string> _printed = [];

    public bool IsDry { get; init; }

    public bool MayOverwrite { get; set; }

    /// <summary>Asks whether the listed objects may be overwritten.</summary>
    public Func<bool> Confirm { get; init; } = () => false;

    /// <summary>Asks whether the listed differences are accepted.</summary>
    public Func<bool> ConfirmDifferences { get; init; } = () => false;

    public ImportReport Report { get; init; } = new();

    /// <summary>Returns the exit code. Throws <see cref="ImportException"/> only while nothing is changed.</summary>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        var checksFirst = IsDry || !source.IsPipe;
        var exitCode = checksFirst ? await CheckAsync(cancellation) : null;
        return exitCode ?? await LoadAsync(cancellation);
    }

    /// <summary>Returns the exit code; null: the dump is to be loaded.</summary>
    private async Task<int?> CheckAsync(CancellationToken cancellation)
    {
        Announce("checking");
        var plan = await import.CheckAsync(cancellation);
        Print(plan);
        Print(error, "overwrites", plan.Overwrites, Report.Overwrites);
        Print(error, "obstacle", plan.Obstacles, Report.Obstacles);
        if (plan.Obstacles.Count > 0)
        {
            Fail(
                ChangeOutcome.Refused,
                "nothing was changed; remove the obstacles, and import again");
            return ExitCodes.Refused;
        }

        if (IsDry)
        {
            return Succeed(ChangeOutcome.Possible, "No obstacle was found. Nothing was changed.");
        }

        import.AcceptsDifferences = import.AcceptsDifferences || (plan.Differences.Count > 0 && ConfirmDifferences());
        if (plan.Differences.Count > 0 && !import.AcceptsDifferences)
        {
            return Unconfirmed("the differences from the dump's server");
        }

        MayOverwrite = MayOverwrite || (plan.Overwrites.Count > 0 && Confirm());
        return plan.Overwrites.Count > 0 && !MayOverwrite ? Unconfirmed("changes of existing data") : null;
    }

    private int Unconfirmed(string what)
    {
        Report.Outcome = ChangeOutcome.Refused;
        Report.Message = $"{what} were not confirmed; pass --yes";
        return ExitCodes.Refused;
    }

    private async Task<int> LoadAsync(CancellationToken cancellation)
    {
        try
        {
            Announce("loading");
            await import.LoadAsync(MayOverwrite, cancellation);
        }
        catch (Exception e)
            when (e is ImportException or OperationCanceledException && import.HasWritten)
        {
            return await ReportIncompleteAsync(e);
        }
        finally
        {
            Report.Written = import.HasWritten;
        }

        Print(import.Loaded);
        var counts = await CountAsync(cancellation);
        if (counts is null || counts.Exists(table => table.IsWrong))
        {
            var problem = counts is null
                ? "the dump is loaded, but its rows were not counted; see 'mysqlha status'"
                : "the marked tables do not have the dump's number of rows; "
                    + "stop other writers, and import again with --yes";
            Fail(ChangeOutcome.Failed, problem);
            return ExitCodes.Error;
        }

        try
        {
            await import.FinishAsync(cancellation);
        }
        catch (Exception e) when (e is ImportException or OperationCanceledException)
        {
            var cause = e is ImportException ? PlainText.OneLine(e.Message) : "interrupted";
            Fail(ChangeOutcome.Failed, $"{cause}. The rows are loaded, but the dump's events may be disabled; import again with --yes");
            return ExitCodes.Error;
        }

        var rows = counts.Sum(table => table.Rows);
        return Succeed(
            ChangeOutcome.Done,
            $"The dump is imported. Tables: {counts.Count:N0}, rows: {rows:N0}.");
    }

    private async Task<int> ReportIncompleteAsync(Exception failure)
    {
        Print(import.Loaded);
        var isUncertain = failure is ImportException { IsUncertain: true };
        var cause = failure is ImportException ? PlainText.OneLine(failure.Message) : "interrupted";
        Fail(isUncertain ? ChangeOutcome.Unknown : ChangeOutcome.Failed, cause);

        using var timeout = new CancellationTokenSource(CountTimeout);
        _ = await CountAsync(timeout.Token);
        var remedy = import.Loaded is { Appends: true }
            ? "Remove the added tables and rows, and import again"
            : "Import again with --yes, which replaces these tables";
        Report.Message = $"{cause}. {remedy}";
        await error.WriteLineAsync(
            "mysqlha: the import is incomplete. The cluster has the listed rows; "
            + $"later tables, keys, views and routines are missing. {remedy}");
        return isUncertain ? ExitCodes.Unknown : ExitCodes.Error;
    }

    private int Succeed(ChangeOutcome outcome, string message)
    {
        Report.Outcome = outcome;
        Report.Message = message;
        output.WriteLine(message);
        return ExitCodes.Ok;
    }

    private void Fail(ChangeOutcome outcome, string message)
    {
        Report.Outcome = outcome;
        Report.Message = message;
        error.WriteLine($"mysqlha: {message}");
    }

    /// <summary>Prints the rows of each table. Null: the leader did not count them.</summary>
    private async Task<List<TableCount>?> CountAsync(CancellationToken cancellation)
    {
        var text = new TextTable("TABLE", "ROWS", "IN THE DUMP", "");
        List<TableCount>? counts = null;
        try
        {
            counts = await import.CountAsync(cancellation);
            var sorted = counts.OrderBy(table => $"{table.Name}", StringComparer.Ordinal);
            foreach (var (name, rows, inDump, isWrong) in sorted)
            {
                Report.Tables.Add(new ImportedTable(name.Schema, name.Name, rows, inDump, isWrong));
                if (rows is null)
                {
                    text.Add($"{name}", "-", $"{inDump:N0}", "missing");
                }
                else
                {
                    text.Add($"{name}", $"{rows:N0}", $"{inDump:N0}", isWrong ? "differs" : "");
                }
            }
        }
        catch (Exception e) when (e is ImportException or OperationCanceledException)
        {
            var known = import.Loaded?.Inventory.All ?? [];
            foreach (var table in known.Where(o => o.Kind == "TABLE" && (o.IsChanged || !o.IsOld)))
            {
                var name = table.Name;
                Report.Tables.Add(new(name.Schema, name.Name, table.Loaded, null, Differs: false));
                text.Add($"{name}", $"{table.Loaded:N0}", "", "committed by this import, at least");
            }
        }

        text.WriteTo(output);
        return counts;
    }

    private void Announce(string step)
    {
        var text = new RestoreProgressText(output, TimeProvider.System);
        var total = source.Files.Sum(file => file.Length);
        import.Progress = done => text.Print(step, done, total, RestorePlanText.Size);
        import.Progress(0);
    }

    private void Print(Plan? plan)
    {
        if (plan is not null)
        {
            Print(output, "adapted", plan.Adapted, Report.Adapted);
            Print(output, "warning", plan.Warnings, Report.Warnings);
            Print(error, "differs", plan.Differences, Report.Differences);
        }
    }

    private void Print(
        TextWriter writer, string label, Findings findings, List<ImportFinding> reported)
    {
        foreach (var finding in findings.All())
        {
            var isNew = _printed.Add(finding.Text);
            if (isNew)
            {
                writer.WriteLine(PlainText.OneLine($"{label}: {finding}"));
                var lines = finding.Places.ConvertAll(
                    place => new DumpLine(place.File, place.Line > 0 ? place.Line : null));
                reported.Add(new ImportFinding(finding.Text, lines, finding.Count));
            }
        }
    }
}
