using System.CommandLine;
using System.Globalization;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha queries</c>: what a server is busy with; <c>mysqlha kill-session</c>: ends a session.</summary>
internal static class QueriesCommand
{
    private const int LongestStatement = 300;

    private static readonly Argument<string?> Node = new("NODE")
    {
        Description = "Member to ask; default: the leader",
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
            "Shows slow and expensive queries, what a server runs now, and who waits for a lock")
        {
            Node, By, Top, Slow, ClientOptions.Json,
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
        var member = MemberOf(await client.ViewAsync(cancellation), parse.GetValue(Node));
        OperatorRequest request = parse.GetValue(Slow)
            ? new SlowLogRequest(0, member.Id, parse.GetValue(Top))
            : new QueriesRequest(0, member.Id, parse.GetRequiredValue(By), parse.GetValue(Top));
        var answer = await client.AskAsync(request, cancellation);
        if (!parse.GetValue(ClientOptions.Json) && answer.SlowLog is { } log)
        {
            Print(parse.InvocationConfiguration.Output, member.Name, log);
            return ExitCodes.Ok;
        }

        if (parse.GetValue(ClientOptions.Json) || answer.Load is not { } load)
        {
            return await OperatorCall.PrintAsync(parse, answer);
        }

        Print(parse.InvocationConfiguration.Output, member.Name, load, CommandTree.ProgramOf(parse));
        return ExitCodes.Ok;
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
                    FormattableString.Invariant($"{one.Share * 100:0} %"),
                    Time(one.TotalMilliseconds),
                    Count(one.Count),
                    Time(one.MeanMilliseconds),
                    Time(one.SlowMilliseconds),
                    Count(one.RowsExamined),
                    Count(one.RowsSent),
                    one.Schema ?? "-",
                    Short(one.Text) + Remarks(one));
            }

            table.WriteTo(output);
            PrintShare(
                output, load.OtherShare, "is in other kinds of statements; --top shows more");
            PrintShare(output, load.UnlistedShare,
                "is not itemised: prepared statements, those outside of your schemas, "
                + "or too many kinds; --slow shows all slow ones");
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

    private static void Print(TextWriter output, string node, SlowLog log)
    {
        output.WriteLine(PlainText.OneLine(log.Enabled
            ? $"{node} logs statements that take more than {Time(log.ThresholdSeconds * 1000)}"
                + (log.Entries.Count > 0 ? "; newest first" : log.More ? "" : "; there were none")
            : $"{node} writes no slow log; start it with 'mysqlha config set slow_query_log=ON "
                + "long_query_time=1 log_output=FILE'"));
        foreach (var one in log.Entries)
        {
            var took = $"{Time(one.Milliseconds)} ({Time(one.LockMilliseconds)} for locks)";
            var rows = $"{Count(one.RowsExamined)} rows read, {Count(one.RowsSent)} sent";
            var who = $"session {one.Session} ({one.Account}), schema {one.Schema ?? "-"}";
            var headline = $"{TimeText.Of(one.At)}: {took}, {rows}; {who}";
            output.WriteLine("\n" + PlainText.OneLine(headline));
            output.WriteLine("  " + PlainText.OneLine(one.Text));
        }

        if (log.More)
        {
            output.WriteLine(
                "\n" + PlainText.OneLine(
                    $"There are older entries: raise --top, or read {log.File}* on {node}"));
        }
    }

    private static string Remarks(StatementCost one)
    {
        return Remark(one.WithoutIndex, "without an index") + Remark(one.Errors, "errors");

        static string Remark(long count, string what) =>
            count > 0 ? FormattableString.Invariant($" [{count} {what}]") : "";
    }

    private static string Short(string text) =>
        text.Length <= LongestStatement ? text : $"{text[..LongestStatement]}…";

    private static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string Time(double milliseconds) => milliseconds switch
    {
        < 10 => FormattableString.Invariant($"{milliseconds:0.00} ms"),
        < 1000 => FormattableString.Invariant($"{milliseconds:0} ms"),
        < 600_000 => FormattableString.Invariant($"{milliseconds / 1000:0.0} s"),
        _ => FormattableString.Invariant($"{milliseconds / 60_000:0} min"),
    };
}
