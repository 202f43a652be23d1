using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha upgrade</c>: requests an upgrade of MySQL, and prints its steps. The cluster goes on without this command.</summary>
internal static class UpgradeCommand
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a problem, or the silence of all nodes, may last. Agents retry some things by themselves.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly Option<string?> Mysqld = new("--mysqld")
    {
        Description = "The new server program, at the same path on every node", HelpName = "PATH",
    };

    private static readonly Option<bool> Check = new("--check")
    {
        Description = "Only name the obstacles, and rehearse on a copy",
    };

    private static readonly Option<bool> Finish = new("--finish")
    {
        Description = "Also upgrade the node that was kept as the way back",
    };

    private static readonly Option<bool> Back = new("--back")
    {
        Description = "Return all nodes to the old version",
    };

    private static readonly Option<bool> NoRehearsal = new("--no-rehearsal")
    {
        Description = "Do not try the upgrade on a copy first",
    };

    private static readonly Option<bool> Interrupt = new("--interrupt-writes")
    {
        Description = "Upgrade a single node, which takes no writes meanwhile",
    };

    private static readonly WaitOptions Waiting = new("the upgrade has ended or needs you");

    public static Command Build()
    {
        var command = new Command(
            "upgrade",
            "Changes the version of MySQL node by node; without options it shows the last upgrade")
        {
            Mysqld, Check, Finish, Back, NoRehearsal, Interrupt, ClientOptions.Json,
        };
        command.Validators.Add(Validate);
        return Waiting.AddTo(command).Client(RunAsync);
    }

    private static void Validate(CommandResult result)
    {
        var path = result.GetValue(Mysqld);
        var begins = path is not null && !result.GetValue(Finish);
        if (result.GetValue(Back) && (path is not null || result.GetValue(Finish)))
        {
            result.AddError("pass --back without --mysqld and --finish");
        }
        else if (!begins && Array.Exists([Check, NoRehearsal, Interrupt], result.GetValue))
        {
            result.AddError(
                "--check, --no-rehearsal and --interrupt-writes require --mysqld PATH; "
                + "pass them without --finish");
        }
        else if (path is not null && !IsProgramPath(path))
        {
            result.AddError($"--mysqld '{PlainText.OneLine(path)}': name {UpgradeRequest.Paths}");
        }
    }

    private static bool IsProgramPath(string path) =>
        path.Length > 0 && !path.Contains('\0') && UpgradeRequest.IsPath(OnNodes(path));

    private static string OnNodes(string path) =>
        path.StartsWith('/') ? path : Path.GetFullPath(path);

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var request = RequestOf(parse);
        var last = (await client.ViewAsync(cancellation)).Upgrade;
        if (request is null)
        {
            const string None = "there was no upgrade; begin one with --mysqld PATH";
            return End(parse, last ?? throw new ClientException(ExitCodes.Refused, None));
        }

        if (request.Action == UpgradeAction.Finish && parse.GetValue(Mysqld) is { } named)
        {
            if (last?.Mysqld != OnNodes(named))
            {
                throw new ClientException(
                    ExitCodes.Refused,
                    $"no upgrade to {named} is under way; begin it without --finish");
            }

            if (last.Phase == UpgradePhase.Finished)
            {
                return End(parse, last); // within a series no node is kept
            }
        }

        var answer = await client.AskAsync(request, cancellation);
        if (answer.Outcome != OperatorOutcome.Done || !Waiting.Waits(parse))
        {
            return await OperatorCall.PrintAsync(parse, answer);
        }

        var error = parse.InvocationConfiguration.Error;
        return End(parse, await FollowAsync(client, answer, last, error.WriteLine, cancellation));
    }

    /// <summary>Null: the command only shows the last upgrade.</summary>
    private static UpgradeRequest? RequestOf(ParseResult parse)
    {
        if (parse.GetValue(Finish))
        {
            return new UpgradeRequest(0, UpgradeAction.Finish);
        }

        if (parse.GetValue(Back))
        {
            return new UpgradeRequest(0, UpgradeAction.Back);
        }

        if (parse.GetValue(Mysqld) is not { } path)
        {
            return null;
        }

        var action = parse.GetValue(Check) ? UpgradeAction.Check : UpgradeAction.Start;
        return new UpgradeRequest(
            0, action, OnNodes(path), parse.GetValue(NoRehearsal), parse.GetValue(Interrupt));
    }

    /// <summary>Shows the steps of a request that was accepted, until it ends or needs an operator.</summary>
    /// <param name="last">The upgrade as it was before the request.</param>
    internal static async Task<UpgradeView> FollowAsync(
        ClusterClient client,
        OperatorAnswer answer,
        UpgradeView? last,
        Action<string> show,
        CancellationToken cancellation)
    {
        var before = answer.Reason.Is(RequestCodes.Upgrade) ? last?.Revision ?? 0 : 0;
        var shown = "";
        var heard = Stopwatch.StartNew();
        var well = Stopwatch.StartNew();
        for (; heard.Elapsed < Patience; await Task.Delay(Every, cancellation))
        {
            var upgrade = await PollAsync(client, cancellation);
            if (upgrade is null || upgrade.Revision <= before)
            {
                continue;
            }

            heard.Restart();
            if (upgrade.Problem is null)
            {
                well.Restart();
            }

            var isUnderWay = upgrade.Phase is UpgradePhase.Checking or UpgradePhase.Rolling
                or UpgradePhase.Finishing or UpgradePhase.Returning;
            if (!isUnderWay || well.Elapsed > Patience)
            {
                return upgrade;
            }

            if (upgrade.Doing != shown)
            {
                shown = upgrade.Doing;
                show(PlainText.OneLine(shown));
            }
        }

        throw new ClientException(
            ExitCodes.Unknown,
            "no node with a majority answers; "
            + "the upgrade goes on when there is one, and 'mysqlha upgrade' shows it");
    }

    private static async Task<UpgradeView?> PollAsync(
        ClusterClient client, CancellationToken cancellation)
    {
        try
        {
            var view = await client.ViewAsync(cancellation);
            return view.Election == ElectionStatus.NoQuorum ? null : view.Upgrade;
        }
        catch (ClientException)
        {
            return null;
        }
    }

    private static string[] Lines(UpgradeView upgrade) =>
    [
        .. upgrade.Notes.Select(note => $"note: {note}"),
        .. upgrade.Obstacles.Select(obstacle => $"obstacle: {obstacle}"),
        upgrade.Doing,
        .. upgrade.Problem is { } problem ? [$"PROBLEM: {problem}"] : Array.Empty<string>(),
    ];

    private static int End(ParseResult parse, UpgradeView upgrade)
    {
        string[] lines = parse.GetValue(ClientOptions.Json)
            ? [JsonSerializer.Serialize(upgrade, ViewJson.Default.UpgradeView)]
            : [.. Lines(upgrade).Select(PlainText.OneLine)];
        Array.ForEach(lines, parse.InvocationConfiguration.Output.WriteLine);
        return upgrade.Phase switch
        {
            // A check that --back has ended is recorded as refused.
            UpgradePhase.Refused when !parse.GetValue(Back) => ExitCodes.Refused,
            UpgradePhase.Kept when parse.GetValue(Back) => ExitCodes.Refused,
            not UpgradePhase.Finished when parse.GetValue(Finish) => ExitCodes.Error,
            _ => upgrade.Problem is null ? ExitCodes.Ok : ExitCodes.Error,
        };
    }
}
