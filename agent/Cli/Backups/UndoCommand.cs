using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha undo</c>: reverses the rows of one transaction.</summary>
internal static class UndoCommand
{
    private static readonly Argument<string> Gtid = new("GTID") { Description = "The transaction, as 'backup find' lists it: UUID:NUMBER" };

    private static readonly Option<bool> Apply = new("--apply") { Description = "Run the SQL on the leader, as one transaction" };

    private static readonly Option<bool> SkipChanged = new("--skip-changed")
    {
        Description = "With --apply: leave rows that have changed since as they are, and reverse the others",
    };

    public static Command Build()
    {
        var command = Bare();
        command.Options.Add(ElectionAccount.User);
        command.Options.Add(ElectionAccount.PasswordFile);
        command.Validators.Add(ElectionAccount.RequireBoth);
        BackupSource.AddTo(command, BackupSource.From);
        return command.Client(RunAsync);
    }

    public static Command BuildForSandbox() => Bare().Client(NodeAddresses.OfSandbox, RunAsync);

    private static Command Bare()
    {
        var command = new Command("undo", "Prints the SQL that reverses the rows of one transaction, or runs it")
        {
            Gtid, Apply, SkipChanged, Confirmation.Yes,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(Gtid) is { Tokens: [{ Value: var text }] } && TransactionOf(text) is null)
            {
                result.AddError($"GTID: '{PlainText.OneLine(text)}' is not one transaction; pass UUID:NUMBER, as 'backup find' lists it");
            }
        });
        return command;
    }

    private static GtidSet? TransactionOf(string text) =>
        RestorePoint.Parse(text, before: false, out _) is RestorePoint.AtTransaction one ? GtidSet.Of(one.Source, one.Number) : null;

    private static async Task<int> RunAsync(ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var (gtid, view, isDone) = (TransactionOf(parse.GetRequiredValue(Gtid))!, await client.ViewAsync(cancellation), false);
        var leader = ViewText.Leader(view) ?? throw new ClientException(ExitCodes.NoLeader, ViewText.Headline(view));
        var code = await BackupSource.RunAsync(parse, "nothing was changed", async () =>
        {
            await using var source = await BackupSource.OpenAsync(parse, view, cancellation);
            var account = ElectionAccount.Of(parse, leader, ElectionAccount.Application);
            await using var connection = MysqlDriver.Remote(leader.Address.Host, leader.Address.MysqlPort, account.User, account.Password);
            await MysqlDriver.OpenAsync(connection);
            try
            {
                isDone = await FinishAsync(parse, await Undo.PrepareAsync(source.Vault, connection, gtid, cancellation), cancellation);
            }
            catch (NotReversibleException e)
            {
                Advise(parse, gtid, e);
            }
        }, cancellation);
        return code == ExitCodes.Ok && !isDone ? ExitCodes.Refused : code;
    }

    /// <summary>False: the user did not confirm.</summary>
    private static async Task<bool> FinishAsync(ParseResult parse, Undo undo, CancellationToken cancellation)
    {
        var (output, error) = (parse.InvocationConfiguration.Output, parse.InvocationConfiguration.Error);
        undo.Changed.ForEach(row => error.WriteLine($"changed since, and left out: {PlainText.OneLine(row)}"));
        foreach (var table in undo.WithoutKey)
        {
            await error.WriteLineAsync(PlainText.OneLine($"warning: {table} has no key, so a second undo would insert its rows again"));
        }

        if (undo.Rows.Count == 0)
        {
            throw new RestoreRefusedException(
                $"{undo.Transaction.Gtid} has no rows that are still as it left them; it may be undone already");
        }

        var what = PlainText.OneLine($"{undo.Transaction}: {FoundTransaction.Of(undo.Transaction, undo.Content).Summary()}");
        if (!parse.GetValue(Apply))
        {
            foreach (var table in undo.ComputedByZone)
            {
                await error.WriteLineAsync(PlainText.OneLine(
                    $"warning: this SQL computes the generated columns of {table} in UTC; use --apply, which checks their values"));
            }

            await output.WriteLineAsync($"-- Reverses {what}\n{Undo.Settings};\nSTART TRANSACTION;");
            foreach (var (sql, _) in undo.Statements())
            {
                await output.WriteLineAsync($"{sql};");
            }

            await output.WriteLineAsync("COMMIT;");
            return true;
        }

        if (undo.Changed.Count > 0 && !parse.GetValue(SkipChanged))
        {
            throw new RestoreRefusedException($"{undo.Changed.Count} rows have changed since; pass --skip-changed to reverse the others");
        }

        if (!Confirmation.IsGiven(parse, "the undo", [$"This reverses {what}"], "the transaction's number", $"{undo.Transaction.Number}"))
        {
            return false;
        }

        await undo.ApplyAsync(cancellation);
        await output.WriteLineAsync(
            FormattableString.Invariant($"{undo.Rows.Count:N0} changes of rows by {undo.Transaction.Gtid} are reversed"));
        return true;
    }

    private static void Advise(ParseResult parse, GtidSet gtid, NotReversibleException refusal)
    {
        var (error, isSandbox) = (parse.InvocationConfiguration.Error, !BackupSource.IsUsedBy(parse.CommandResult.Command));
        error.WriteLine(PlainText.OneLine($"mysqlha: {gtid} cannot be reversed exactly: {refusal.Message}. Nothing was changed"));
        string[] where = isSandbox ? ["--base-ip", parse.GetRequiredValue<string>("--base-ip")]
            : ["--temp", "/var/tmp/mysqlha-restore", .. BackupSource.Given(parse)];
        foreach (var schema in refusal.Tables.Where(t => t.Schema.Length > 0 && UserSchemas.Include(t.Schema)).GroupBy(t => t.Schema))
        {
            error.WriteLine("Restore the data from before it into a new schema:");
            error.WriteLine("  " + PlainText.OneLine(ShellWords.Of(
            [
                isSandbox ? "./sandbox" : "mysqlha", "restore-schema", schema.Key,
                .. schema.Where(t => t.Name.Length > 0).SelectMany(t => new[] { "--table", t.Name }), "--to", $"{gtid}", "--before",
                    .. where,
            ])));
        }
    }
}
