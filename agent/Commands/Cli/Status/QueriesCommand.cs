using System.CommandLine;
using System.Globalization;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using static MySqlHa.Cli.LoadText;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha queries</c>: what a server is busy with; <c>mysqlha kill-session</c>: ends a session.</summary>
internal static class QueriesCommand
{
    private const int LongestStatement = 300;

    private static readonly Argument<string?> Node = new("NODE")
    {
        Description = "Member to ask; default: the leader, and all with --since, --until or --slow",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> On = new("--node")
    {
        Description = "Member that the session is on; default: the leader",
        HelpName = "NODE",
    };

    private static readonly Option<string> By = new("--by")
    {
        Description = "Sort the statements by total time, mean time, count or rows examined",
        DefaultValueFactory = _ => ServerLoad.Orders[0],
    };

    private static readonly Option<int> Top = new("--top")
    {
        Description = "Number of statements to show", HelpName = "N", DefaultValueFactory = _ => 10,
    };

    private static readonly Option<bool> Slow = new("--slow")
    {
        Description = "Show the newest entries of the slow query log, with their values",
    };

    private static readonly Option<string?> Since = new("--since")
    {
        Description = $"Show the past from this time on, up to a week back: {PastTimes.Allowed}. Default: an hour before --until",
        HelpName = "TIME",
    };

    private static readonly Option<string?> Until = new("--until")
    {
        Description = "Show the past up to this time. Default: now", HelpName = "TIME",
    };

    private static readonly Argument<string> Session = new("SESSION")
    {
        Description = "The session as 'mysqlha queries' shows it, or its number in SHOW PROCESSLIST",
    };

    static QueriesCommand()
    {
        By.TakeOneOf([.. ServerLoad.Orders]);
        Session.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && SessionIn(token.Value) is null)
            {
                result.AddError($"SESSION: '{PlainText.OneLine(token.Value)}' is no session; copy it from 'mysqlha queries'");
            }
        });
        Top.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && !IsStatementCount(token.Value))
            {
                result.AddError(
                    $"--top: '{token.Value}' is not from 1 to {ServerLoad.MaxStatements}");
            }
        });
    }

    public static Command Build()
    {
        var command = new Command(
            "queries",
            "Shows slow and expensive queries, and who waits for a lock, now or in the last week")
        {
            Node, Since, Until, By, Top, Slow, ClientOptions.Json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(Slow) && result.GetResult(By) is { Implicit: false })
            {
                result.AddError("--slow shows the newest entries first: leave --by out");
            }
        });
        return command.Client(RunAsync);
    }

    public static Command BuildKill()
    {
        var command = new Command(
            "kill-session", "Ends a client's session; its open transaction is rolled back")
        {
            Session, On,
        };
        return command.SendsRequest((parse, view) =>
        {
            var (number, stamp) = SessionIn(parse.GetRequiredValue(Session))!.Value;
            return new KillRequest(0, MemberOf(view, parse.GetValue(On)).Id, number) { Stamp = stamp };
        });
    }

    private static string NameOf(SessionView session) =>
        string.Create(CultureInfo.InvariantCulture, $"{session.Id}{(session.Stamp is null ? "" : "/")}{session.Stamp}");

    /// <summary>Reverses <see cref="NameOf"/>. Null: the text is no session.</summary>
    private static (long Number, string? Stamp)? SessionIn(string text)
    {
        var parts = text.Split('/', 2);
        var isNumber = long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return isNumber && parts[^1].Length > 0 ? (number, parts.ElementAtOrDefault(1)) : null;
    }

    private static bool IsStatementCount(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && count is >= 1 and <= ServerLoad.MaxStatements;

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var (since, until) = new PastTimes(DateTimeOffset.UtcNow, TimeZoneInfo.Local).SpanOf(parse.GetValue(Since), parse.GetValue(Until));
        var view = await client.ViewAsync(cancellation);
        var named = parse.GetValue(Node) is { } text ? MemberLookup.Find(view, text) : null;
        var (by, top) = (parse.GetRequiredValue(By), parse.GetValue(Top));
        OperatorAnswer answer;
        if (parse.GetValue(Slow))
        {
            var request = new SlowLogRequest(0, named?.Id ?? default, top) { Since = since, Until = until };
            answer = named is null
                ? await SlowLogs.OfAllAsync(client, view, request, cancellation)
                : await client.AskAsync(request, cancellation);
        }
        else if (since is not null || until is not null)
        {
            using var all = client.WithMembers(view);
            answer = await all.AskAnyAsync(new PastQueriesRequest(0, since, until, named?.Id, by, top), cancellation);
        }
        else
        {
            named ??= MemberOf(view, named: null);
            answer = await client.AskAsync(new QueriesRequest(0, named.Id, by, top), cancellation);
        }

        var output = parse.InvocationConfiguration.Output;
        switch (parse.GetValue(ClientOptions.Json) ? null : answer)
        {
            case { SlowLog: { } log }:
                SlowLogs.Print(output, named?.Name, log);
                return ExitCodes.Ok;
            case { Past: { } past }:
                new PastLoadText(output, past, TimeZoneInfo.Local).Print();
                return ExitCodes.Ok;
            case { Load: { } load } when named is not null:
                Print(output, named.Name, load, CommandTree.ProgramOf(parse));
                return ExitCodes.Ok;
            default:
                return await OperatorCall.PrintAsync(parse, answer);
        }
    }

    private static MemberView MemberOf(ClusterView view, string? named) =>
        named is not null ? MemberLookup.Find(view, named)
        : view.Members.FirstOrDefault(m => m.Id == view.Leader)
            ?? throw new ClientException(ExitCodes.Refused, "there is no leader; name a member");

    private static void Print(TextWriter output, string node, ServerLoad load, string program)
    {
        if (load.Since is not { } since)
        {
            output.WriteLine($"{node} has finished no statements of clients lately");
        }
        else
        {
            var time = TimeText.Of(since);
            output.WriteLine($"{PlainText.OneLine(node)}, statements since {time}");
            var table = new TextTable(
                "SHARE", "TOTAL", "COUNT", "MEAN", "95 %", "ROWS READ", "SENT", "SCHEMA", "STATEMENT")
            {
                Spare = ["SENT", "95 %", "SCHEMA"],
            };
            foreach (var one in load.Statements)
            {
                table.Add(
                    Percent(one.Share),
                    Time(one.TotalMilliseconds),
                    Count(one.Count),
                    Time(one.MeanMilliseconds),
                    Time(one.SlowMilliseconds),
                    Count(one.RowsExamined),
                    Count(one.RowsSent),
                    one.Schema ?? "-",
                    Short(one.Text) + Remarks(one.WithoutIndex, one.Errors));
            }

            table.WriteTo(output);
            PrintShare(
                output, load.OtherShare, "is in other kinds of statements; --top shows more");
            PrintShare(output, load.UnlistedShare,
                "is not itemised: prepared statements that were closed, those outside of your schemas, "
                + "or too many kinds; --since 10m shows the costly ones");
        }

        PrintRunning(output, load);
        foreach (var (waits, blocks, on) in load.Blocked)
        {
            output.WriteLine();
            output.WriteLine(PlainText.OneLine(
                $"session {NameOf(waits)} ({waits.Account}) has waited {Time(waits.Milliseconds)} for "
                + $"{on}: {Short(waits.Doing)}"));
            output.WriteLine("  " + PlainText.OneLine(
                $"session {NameOf(blocks)} ({blocks.Account}) holds it, "
                + $"for {Time(blocks.Milliseconds)}: {Short(blocks.Doing)}"));
        }

        if (load.BlockedCount > load.Blocked.Count)
        {
            output.WriteLine($"\nand {Count(load.BlockedCount - load.Blocked.Count)} more waits");
        }

        if (load.Blocked.Count > 0 || load.RunningCount > 0)
        {
            output.WriteLine(
                $"\n'{program} kill-session SESSION --node {PlainText.OneLine(node)}' ends "
                + "a session");
        }
    }

    private static void PrintShare(TextWriter output, double share, string what)
    {
        if (share > 0)
        {
            var percent = share < 0.01 ? "less than 1" : Count((long)Math.Round(share * 100));
            output.WriteLine($"{percent} % of the time {what}");
        }
    }

    private static void PrintRunning(TextWriter output, ServerLoad load)
    {
        var running = load.Running ?? [];
        var count = load switch
        {
            { RunningCount: 0 } => "nothing",
            _ when load.RunningCount > running.Count =>
                $"{Count(load.RunningCount)}, the oldest {running.Count} of them",
            _ => Count(load.RunningCount),
        };
        output.WriteLine($"\nrunning now: {count}");
        if (running.Count > 0)
        {
            var table = new TextTable("SESSION", "ACCOUNT", "FOR", "STATEMENT");
            foreach (var one in running)
            {
                table.Add(NameOf(one), one.Account, Time(one.Milliseconds), one.Doing);
            }

            table.WriteTo(output);
        }
    }

    private static string Short(string text) =>
        text.Length <= LongestStatement ? text : $"{text[..LongestStatement]}…";
}
