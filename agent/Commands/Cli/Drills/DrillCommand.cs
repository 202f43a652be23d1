using System.CommandLine;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha drill</c>: tests a change of leader, and measures the outage that clients see. It is refused, with all reasons, if a change
/// of leader is not possible now.
/// </summary>
internal static class DrillCommand
{
    public const string Mysqld = "mysqld";
    private const string Switchover = "switchover";
    private const int MostRounds = 100;

    private const string Description =
        "Tests a change of leader while clients write, "
        + "and reports how long writes stopped and whether anything was lost";

    private static readonly Option<string> Kind = new("--kind")
    {
        Description = "mysqld: kill the leader's mysqld, like a crash; "
            + "switchover: make the leader hand over",
        DefaultValueFactory = _ => Mysqld,
    };

    private static readonly Option<string?> User = new("--user")
    {
        Description = "MySQL account to write with; "
            + $"it needs CREATE, DROP, INSERT and SELECT on {DrillClients.Schema}.*, "
            + "a schema that the drill creates and removes. "
            + "Default: the application account that a sandbox or the agent on this machine "
            + "keeps",
        HelpName = "NAME",
    };

    private static readonly Option<bool> Sessions = new("--sessions")
    {
        Description = "Write through port 6450 with 64 connections that never retry, "
            + "and compare every answer with the rows",
    };

    private static readonly Option<int> Repeat = new("--repeat")
    {
        Description = $"Number of changes of leader, 1 to {MostRounds}",
        HelpName = "N",
        DefaultValueFactory = _ => 1,
    };

    static DrillCommand()
    {
        Kind.TakeOneOf(Mysqld, Switchover);
        Repeat.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && !IsRoundCount(text))
            {
                result.AddError(
                    $"--repeat '{PlainText.OneLine(text)}': use a number from 1 to {MostRounds}");
            }
        });
    }

    public static Command Build()
    {
        var command = new Command("drill", Description)
        {
            Kind, Sessions, Repeat, User, ElectionAccount.PasswordFile,
            Confirmation.Yes, ClientOptions.Json,
        };
        command.Validators.Add(result =>
        {
            var hasUser = result.GetValue(User) is not null;
            var hasPassword = result.GetValue(ElectionAccount.PasswordFile) is not null;
            if (hasUser != hasPassword)
            {
                result.AddError("--user and --password-file must be used together");
            }
        });
        return command.Client(RunAsync);
    }

    private static bool IsRoundCount(string text) =>
        int.TryParse(text, out var rounds) && rounds is >= 1 and <= MostRounds;

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient cluster, CancellationToken cancellation)
    {
        var kind = parse.GetRequiredValue(Kind);
        var view = await cluster.ViewAsync(cancellation);
        PrimaryOnly.Require(view, "drill");
        var leader = ViewText.RequiredLeader(view);
        int? sessions = parse.GetValue(Sessions) ? DsnCommand.SessionsPort(view) : null;
        var account = ElectionAccount.Of(parse, User, leader, ElectionAccount.Application);
        var dryRun = DrillRun.Request(kind, view, dryRun: true);
        var check = await cluster.AskAsync(dryRun, cancellation);
        if (check.Outcome != OperatorOutcome.Done)
        {
            return await OperatorCall.PrintAsync(parse, check);
        }

        var trust = await cluster.TrustAsync(view.Members, cancellation);
        if (!Confirmed(parse, kind, leader, check.Reason.Text))
        {
            return ExitCodes.Refused;
        }

        // A driver may block one thread for each server that hangs.
        _ = ThreadPool.SetMinThreads(32, 32);
        var ends = view.Members
            .Where(m => m.Standing is MemberStanding.Voter or MemberStanding.Learner)
            .Select(DrillRun.EndpointOf)
            .ToList();
        await using var clients = sessions is { } port
            ? new SessionDrillClients(ends, port, account.User, account.Password, trust: trust)
            : new DrillClients(ends, account.User, account.Password, trust);
        try
        {
            await clients.PrepareAsync(DrillRun.EndpointOf(leader));
            var run = new DrillRun(cluster, kind, clients, parse.InvocationConfiguration.Error);
            var (report, answer) = await run.RunAsync(view, parse.GetValue(Repeat), cancellation);
            return report is null
                ? await OperatorCall.PrintAsync(parse, answer)
                : await PrintAsync(parse, report);
        }
        catch (DrillClientsException e)
        {
            throw new ClientException(ExitCodes.Error, e.Message);
        }
        finally
        {
            await clients.StopAsync();
            var isRemoved = await clients.RemoveAsync();
            if (!isRemoved)
            {
                parse.InvocationConfiguration.Error.WriteLine(
                    $"mysqlha: the schema {DrillClients.Schema} could not be removed; "
                    + "remove it by hand");
            }
        }
    }

    private static async Task<int> PrintAsync(ParseResult parse, DrillReport report)
    {
        var output = parse.InvocationConfiguration.Output;
        if (parse.GetValue(ClientOptions.Json))
        {
            var json = JsonSerializer.Serialize(report, DrillJson.Default.DrillReport);
            await output.WriteLineAsync(json);
        }
        else
        {
            foreach (var line in report.Lines())
            {
                await output.WriteLineAsync(line);
            }
        }

        return report.Good ? ExitCodes.Ok : ExitCodes.Error;
    }

    private static bool Confirmed(ParseResult parse, string kind, MemberView leader, string what)
    {
        var change = kind == Mysqld
            ? $"This kills mysqld on {DrillRun.Name(leader)}, which leads. "
                + "Its clients lose their connections, and nobody can commit"
                + " until another node leads."
            : $"This makes {DrillRun.Name(leader)} hand over to another node. "
                + "Its clients lose their connections once.";
        List<string> lines = [change, $"Result of a dry run: {what}."];
        if (parse.GetValue(Sessions))
        {
            lines.Add("Clients of the session proxy keep their connections.");
        }

        var rounds = parse.GetValue(Repeat);
        if (rounds > 1)
        {
            lines.Add($"This is done {rounds} times, to each new leader.");
        }

        return Confirmation.IsGiven(
            parse, "whether a drill may begin", lines, "the leader's name", leader.Name);
    }
}
