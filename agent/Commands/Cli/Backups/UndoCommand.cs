using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha undo</c>: reverses the rows of one transaction.</summary>
internal static class UndoCommand
{
    private static readonly Argument<string> Gtid = new("GTID")
    {
        Description = "The transaction, as 'backup find' lists it: UUID:NUMBER",
    };

    public static readonly Option<bool> Apply = new("--apply")
    {
        Description = "Run the SQL on the leader, as one transaction",
    };

    public static readonly Option<bool> SkipChanged = new("--skip-changed")
    {
        Description = "With --apply: leave rows that have changed since as they are, "
            + "and reverse the others",
    };

    public static Command Build()
    {
        var command = Bare();
        command.Options.Add(ElectionAccount.User);
        command.Options.Add(ElectionAccount.PasswordFile);
        command.Validators.Add(ElectionAccount.RequireBoth);
        BackupSource.AddTo(command);
        return command.Client(RunAsync);
    }

    public static Command BuildForSandbox() => Bare().Client(RunAsync);

    private static Command Bare()
    {
        var command = new Command(
            "undo", "Prints the SQL that reverses the rows of one transaction, or runs it")
        {
            Gtid, Apply, SkipChanged, Confirmation.Yes, ClientOptions.Json,
        };
        command.Validators.Add(result =>
        {
            var given = result.GetResult(Gtid)?.Tokens;
            if (given is [{ Value: var text }] && TransactionOf(text) is null)
            {
                result.AddError(
                    $"GTID: '{PlainText.OneLine(text)}' is not one transaction; "
                    + "pass UUID:NUMBER, as 'backup find' lists it");
            }
        });
        return command;
    }

    private static GtidSet? TransactionOf(string text)
    {
        var point = RestorePoint.Parse(text, before: false, out _);
        return point is RestorePoint.AtTransaction one ? GtidSet.Of(one.Source, one.Number) : null;
    }

    private static Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var gtid = TransactionOf(parse.GetRequiredValue(Gtid))!;
        var run = new UndoRun(parse, gtid, cancellation);
        return run.ReportAsync(() => ReverseAsync(parse, client, run, cancellation));
    }

    private static async Task ReverseAsync(
        ParseResult parse, ClusterClient client, UndoRun run, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        if (parse.GetValue(Apply))
        {
            PrimaryOnly.Require(view, "undo --apply");
        }

        var leader = ViewText.RequiredLeader(view);
        await using var source = await BackupSource.OpenAsync(parse, view, cancellation);
        var account = ElectionAccount.Of(parse, leader, ElectionAccount.Application);
        await using var connection = MysqlDriver.Remote(
            leader.Address.Host, leader.Address.MysqlPort, account.User, account.Password, await client.TrustAsync([leader], cancellation));
        await MysqlDriver.OpenAsync(connection);
        await run.ReverseAsync(source.Vault, connection);
    }
}
