using System.CommandLine;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Prints or applies the reversal of one transaction, and reports the result as text or JSON.</summary>
internal sealed class UndoRun(ParseResult parse, GtidSet gtid, CancellationToken cancellation)
{
    private readonly TextWriter _output = parse.InvocationConfiguration.Output;
    private readonly TextWriter _error = parse.InvocationConfiguration.Error;
    private readonly UndoReport _report = new();

    private bool IsJson => parse.GetValue(ClientOptions.Json);

    /// <summary>Returns the exit code.</summary>
    /// <param name="work">Opens the backups and the leader, and calls <see cref="ReverseAsync"/>.</param>
    public async Task<int> ReportAsync(Func<Task> work)
    {
        var code = await BackupSource.RunAsync(
            parse, "nothing was changed", RecordAsync, cancellation);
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

    public async Task ReverseAsync(BackupVault vault, DbConnection leader)
    {
        try
        {
            var undo = await Undo.PrepareAsync(vault, leader, gtid, cancellation);
            await FinishAsync(undo);
        }
        catch (NotReversibleException e)
        {
            Advise(e);
        }
    }

    private async Task FinishAsync(Undo undo)
    {
        _report.Transaction = FoundTransaction.Of(undo.Transaction, undo.Content);
        _report.Rows = undo.Rows.Count;
        _report.ChangedSince.AddRange(undo.Changed);
        foreach (var row in undo.Changed)
        {
            await _error.WriteLineAsync($"changed since, and left out: {PlainText.OneLine(row)}");
        }

        if (undo.Rows.Count == 0)
        {
            throw new RestoreRefusedException(
                $"{undo.Transaction.Gtid} has no rows that are still as it left them; "
                + "list what changed since with 'mysqlha backup find'");
        }

        var summary = PlainText.OneLine($"{undo.Transaction}: {_report.Transaction.Summary()}");
        if (parse.GetValue(UndoCommand.Apply))
        {
            await ApplyAsync(undo, summary);
        }
        else
        {
            PrintScript(undo, summary);
        }
    }

    private void PrintScript(Undo undo, string summary)
    {
        if (undo.ComputedByZone.FirstOrDefault() is { } table)
        {
            throw new RestoreRefusedException(
                $"printed SQL would compute the generated columns of {table} in UTC; "
                + "use --apply, which checks their values");
        }

        var script = undo.Script();
        _report.Outcome = ChangeOutcome.Possible;
        _report.Message = "nothing was changed; pass --apply to run the statements";
        if (IsJson)
        {
            _report.Statements.AddRange(script);
            return;
        }

        _output.WriteLine($"-- Reverses {summary}");
        foreach (var sql in script)
        {
            _output.WriteLine($"{sql};");
        }
    }

    private async Task ApplyAsync(Undo undo, string summary)
    {
        if (undo.Changed.Count > 0 && !parse.GetValue(UndoCommand.SkipChanged))
        {
            throw new RestoreRefusedException(
                $"{undo.Changed.Count} rows have changed since; "
                + "pass --skip-changed to reverse the others");
        }

        var number = $"{undo.Transaction.Number}";
        var isConfirmed = Confirmation.IsGiven(
            parse, "the undo", [$"This reverses {summary}"], "the transaction's number", number);
        if (!isConfirmed)
        {
            _report.Outcome = ChangeOutcome.Refused;
            _report.Message = "the undo was not confirmed; pass --yes";
            return;
        }

        await undo.ApplyAsync(cancellation);
        _report.Outcome = ChangeOutcome.Done;
        _report.Message = FormattableString.Invariant(
            $"{undo.Rows.Count:N0} changes of rows by {undo.Transaction.Gtid} are reversed");
        if (!IsJson)
        {
            await _output.WriteLineAsync(_report.Message);
        }
    }

    private void Advise(NotReversibleException refusal)
    {
        _report.Outcome = ChangeOutcome.Refused;
        _report.Message = $"{gtid} cannot be reversed exactly: {refusal.Message}";
        _error.WriteLine(PlainText.OneLine($"mysqlha: {_report.Message}. Nothing was changed"));

        var isSandbox = !BackupSource.IsUsedBy(parse.CommandResult.Command);
        var program = isSandbox ? "./sandbox" : "mysqlha";
        string[] where = isSandbox
            ? ["--base-ip", parse.GetRequiredValue<string>("--base-ip")]
            : ["--temp", "/var/tmp/mysqlha-restore", .. BackupSource.Given(parse)];
        var schemas = refusal.Tables
            .Where(table => table.Schema.Length > 0 && UserSchemas.Include(table.Schema))
            .GroupBy(table => table.Schema);
        foreach (var schema in schemas)
        {
            var tables = schema
                .Where(table => table.Name.Length > 0)
                .SelectMany(table => new[] { "--table", table.Name });
            string[] moment = ["--to", $"{gtid}", "--before"];
            var command = ShellWords.Of(
                [program, "restore-schema", schema.Key, .. tables, .. moment, .. where]);
            _report.RestoreCommands.Add(command);
            _error.WriteLine("Restore the data from before it into a new schema:");
            _error.WriteLine("  " + PlainText.OneLine(command));
        }
    }
}
