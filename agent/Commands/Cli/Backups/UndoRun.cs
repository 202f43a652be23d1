using System.CommandLine;
using MySqlHa.Administration;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;
using static System.FormattableString;

namespace MySqlHa.Cli;

/// <summary>Prints or applies the reversal of transactions, and reports the result as text or JSON.</summary>
internal sealed class UndoRun(ParseResult parse, CancellationToken cancellation)
{
    private readonly TextWriter _output = parse.InvocationConfiguration.Output;
    private readonly TextWriter _error = parse.InvocationConfiguration.Error;
    private readonly UndoReport _report = new();

    private bool IsJson => parse.GetValue(ClientOptions.Json);

    /// <summary>Returns the exit code.</summary>
    /// <param name="work">Opens the backups, and calls <see cref="ReverseAsync"/>.</param>
    public async Task<int> ReportAsync(Func<Task> work)
    {
        var code = await BackupSource.RunAsync(parse, "nothing was changed", RecordAsync, cancellation);
        if (IsJson)
        {
            await _output.WriteLineAsync(_report.ToJson());
        }

        var isRefused = code == ExitCodes.Ok && _report.Outcome == ChangeOutcome.Refused;
        return isRefused ? ExitCodes.Refused : code;

        async Task RecordAsync()
        {
            try
            {
                await work();
            }
            catch (Exception e)
            {
                _report.Fail(e);
                throw;
            }
        }
    }

    public async Task ReverseAsync(BackupVault vault, FindLeader find, UndoOrder order)
    {
        try
        {
            using var undo = await Undo.PrepareAsync(vault, find, order, cancellation);
            Show(undo.Plan);
            await (parse.GetValue(UndoCommand.Apply) ? ApplyAsync(undo, order) : PrintScriptAsync(undo));
        }
        catch (NotReversibleException e)
        {
            Advise(e, order);
        }
    }

    private static RestoreRefusedException TooLarge() =>
        new("the rows exceed the 1 GiB of one transaction; pass --apply --batch 100000, which commits them in parts");

    private void Show(UndoPlan plan)
    {
        _report.Describe(plan);
        string[] lines = [$"This reverses {UndoPlanText.Subject(plan)}:", .. _report.Tables.Select(table => $"  {table.Summary()}")];
        foreach (var line in plan.Rows == 0 ? [] : lines.Concat(_report.Notes))
        {
            _error.WriteLine(PlainText.OneLine(line));
        }

        ListChanged(plan.Changed);
        if (plan.Rows == 0)
        {
            throw new RestoreRefusedException("all of these rows have changed since; list the later changes with 'mysqlha backup find'");
        }
    }

    private void ListChanged(IEnumerable<string> rows)
    {
        foreach (var row in rows.Except(_report.ChangedSince).ToList())
        {
            _report.ChangedSince.Add(row);
            _error.WriteLine($"changed since, and left out: {PlainText.OneLine(row)}");
        }
    }

    private async Task PrintScriptAsync(Undo undo)
    {
        if (undo.Plan.ComputedByZone is { } table)
        {
            throw new RestoreRefusedException(
                $"printed SQL would compute the generated columns of {table} in UTC; use --apply, which checks their values");
        }

        var script = undo.Plan.NeedsBatches ? throw TooLarge() : await undo.ScriptAsync(cancellation);
        _report.Outcome = ChangeOutcome.Possible;
        _report.Message = "nothing was changed; pass --apply to run the statements";
        if (IsJson)
        {
            _report.Statements.AddRange(script);
            return;
        }

        _output.WriteLine($"-- Reverses {UndoPlanText.Subject(undo.Plan)}");
        foreach (var sql in script)
        {
            _output.WriteLine($"{sql};");
        }
    }

    private async Task ApplyAsync(Undo undo, UndoOrder order)
    {
        var plan = undo.Plan;
        if (plan.Changed.Count > 0 && !order.SkipsChanged)
        {
            throw new RestoreRefusedException($"{plan.Changed.Count} rows have changed since; pass --skip-changed to reverse the others");
        }

        if (plan.NeedsBatches && order.Batch is null)
        {
            throw TooLarge();
        }

        var (whose, number) = plan.First == plan.Last
            ? ("the transaction's number", plan.First.Number)
            : ("the number of transactions", plan.Transactions);
        if (!Confirmation.IsGiven(parse, "the undo", [], whose, $"{number}"))
        {
            _report.Outcome = ChangeOutcome.Refused;
            _report.Message = "the undo was not confirmed; pass --yes";
            return;
        }

        undo.AfterBatch = () => _error.WriteLine(Invariant($"{undo.Reversed:N0} of {plan.Rows:N0} changes are reversed"));
        try
        {
            await undo.ApplyAsync(cancellation);
        }
        catch (Exception e) when (undo.Reversed > 0)
        {
            throw Unfinished(e, undo, order);
        }
        finally
        {
            _report.Rows = undo.Reversed;
            ListChanged(undo.Changed);
        }

        _report.Outcome = ChangeOutcome.Done;
        var by = plan.First == plan.Last ? plan.First.Gtid : Invariant($"{plan.Transactions:N0} transactions");
        _report.Message = Invariant($"{undo.Reversed:N0} changes of rows by {by} are reversed");
        if (!IsJson)
        {
            await _output.WriteLineAsync(_report.Message);
        }
    }

    /// <summary>A time like '10m ago' would choose other transactions in the next run.</summary>
    private static RestoreFailedException Unfinished(Exception e, Undo undo, UndoOrder order)
    {
        var why = e is OperationCanceledException ? "interrupted" : e.Message;
        var times = order.Transactions is null
            ? $" with --since {RestorePoint.TextOf(order.Since)} --until {RestorePoint.TextOf(order.Until)}"
            : "";
        var done = Invariant($"{undo.Reversed:N0} of {undo.Plan.Rows:N0} changes are reversed");
        return new($"{why}. {done}; to continue, run the command again{times}", e) { LeftSomething = true };
    }

    private void Advise(NotReversibleException refusal, UndoOrder order)
    {
        _report.Outcome = ChangeOutcome.Refused;
        _report.Message = $"the rows cannot be reversed exactly: {refusal.Message}";
        _error.WriteLine(PlainText.OneLine($"mysqlha: {_report.Message}. Nothing was changed"));

        var isSandbox = !BackupSource.IsUsedBy(parse.CommandResult.Command);
        var program = isSandbox ? "./sandbox" : "mysqlha";
        string[] where = isSandbox
            ? ["--base-ip", parse.GetRequiredValue<string>("--base-ip")]
            : ["--temp", "/var/tmp/mysqlha-restore", .. UndoCommand.SharedOptions(parse)];
        string[] moment = refusal.Before is { } gtid ? ["--to", gtid, "--before"] : ["--to", RestorePoint.TextOf(order.Since)];
        var schemas = refusal.Tables.Where(table => table.Schema.Length > 0 && UserSchemas.Include(table.Schema));
        foreach (var schema in schemas.GroupBy(table => table.Schema, table => table.Name))
        {
            var tables = schema.Contains("") ? [] : schema.SelectMany(name => new[] { "--table", name });
            var command = ShellWords.Of([program, "restore-schema", schema.Key, .. tables, .. moment, .. where]);
            _report.RestoreCommands.Add(command);
            _error.WriteLine("Restore the data from before it into a new schema:");
            _error.WriteLine("  " + PlainText.OneLine(command));
        }
    }
}
