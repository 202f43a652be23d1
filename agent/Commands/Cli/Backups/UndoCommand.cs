using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha undo</c>: reverses the rows of transactions.</summary>
internal static class UndoCommand
{
    public static readonly Option<bool> Apply = new("--apply")
    {
        Description = "Reverse the rows on the leader, as one transaction",
    };

    private static readonly Argument<string[]> Gtids = new("GTID")
    {
        Description = "Transactions as 'backup find' lists them: UUID:NUMBER, or a set like UUID:5-9:12. Not needed with --since",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<bool> SkipChanged = new("--skip-changed")
    {
        Description = "With --apply: leave rows that have changed since as they are, and reverse the others",
    };

    private static readonly Option<int?> Batch = new("--batch")
    {
        Description = "With --apply: commit after this many rows. After an interruption, run the command again",
        HelpName = "ROWS",
    };

    public static Command Build()
    {
        var command = Bare();
        AddAccountAndSource(command, writes: true);
        return command.Client(RunAsync);
    }

    public static Command BuildForSandbox() => Bare().Client(RunAsync);

    public static void AddAccountAndSource(Command command, bool writes)
    {
        command.Options.Add(ElectionAccount.User);
        command.Options.Add(ElectionAccount.PasswordFile);
        command.Validators.Add(ElectionAccount.RequireBoth);
        BackupSource.AddTo(command, writes);
    }

    /// <summary>Throws <see cref="ClientException"/>.</summary>
    public static UndoOrder OrderOf(ParseResult parse)
    {
        var (since, until) = TransactionOptions.TimesOf(parse);
        var gtids = parse.GetValue(Gtids) is [_, ..] given ? SetOf(string.Join(',', given.Select(Unquoted))) : null;
        return new UndoOrder(gtids)
        {
            Since = since ?? DateTimeOffset.MinValue,
            Until = until ?? (gtids is null ? DateTimeOffset.UtcNow : DateTimeOffset.MaxValue),
            Filter = TransactionOptions.FilterOf(parse),
            SkipsChanged = parse.GetValue(SkipChanged) && parse.GetValue(Apply),
            Batch = parse.GetValue(Batch),
        };
    }

    /// <summary>The given options for the cluster and its backups, to repeat them in an advised command.</summary>
    public static IEnumerable<string> SharedOptions(ParseResult parse) =>
        from given in parse.CommandResult.Children.OfType<OptionResult>()
        where given.Option.ValueType != typeof(bool) && !TransactionOptions.All.Append(Batch).Contains(given.Option)
        from token in given.Tokens
        from word in (string[])[given.Option.Name, token.Value]
        select word;

    private static Command Bare()
    {
        var command = new Command("undo", "Prints the SQL that reverses the rows of transactions, or runs it") { Gtids };
        TransactionOptions.AddTo(command);
        foreach (var option in (Option[])[Apply, SkipChanged, Batch, Confirmation.Yes, ClientOptions.Json])
        {
            command.Options.Add(option);
        }

        command.Validators.Add(Validate);
        return command;
    }

    private static void Validate(CommandResult result)
    {
        var given = result.GetResult(Gtids)?.Tokens ?? [];
        if (given.FirstOrDefault(token => SetOf(Unquoted(token.Value)) is null) is { } wrong)
        {
            result.AddError($"GTID: '{PlainText.OneLine(wrong.Value)}' is no transaction; pass UUID:NUMBER, as 'backup find' lists it");
        }

        if (given.Count == 0 && result.GetResult(TransactionOptions.Since) is null)
        {
            result.AddError("name the transactions by their GTID, or pass --since");
        }

        if (result.GetResult(Batch)?.Tokens is [{ Value: var text }] && int.TryParse(text, out var rows) && rows < 1)
        {
            result.AddError($"--batch: '{text}' is not allowed; allowed: 1 or more rows");
        }
    }

    private static string Unquoted(string text) => text.Trim().Trim('\'', '"');

    private static GtidSet? SetOf(string text)
    {
        try
        {
            return GtidSet.Parse(text) is { IsEmpty: false } set ? set : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static Task<int> RunAsync(ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var run = new UndoRun(parse, cancellation);
        return run.ReportAsync(() => ReverseAsync(parse, client, run, cancellation));
    }

    private static async Task ReverseAsync(ParseResult parse, ClusterClient client, UndoRun run, CancellationToken cancellation)
    {
        var order = OrderOf(parse);
        var view = await client.ViewAsync(cancellation);
        if (parse.GetValue(Apply))
        {
            PrimaryOnly.Require(view, "undo --apply");
        }

        await using var source = await BackupSource.OpenAsync(parse, view, cancellation);
        using var leader = await ClusterLeader.ForReadingAsync(parse, client, view, cancellation);
        await run.ReverseAsync(source.Vault, leader.FindAsync, order);
    }
}
