using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Administration;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha election</c>: leader election for applications, with leases in the leader's mysqld.</summary>
internal static class ElectionCommand
{
    private const string Leases = "100ms to 1d, like 10s";

    private static readonly Argument<string> Service = new("SERVICE")
    {
        Description = "Name of the service, as its candidates use it",
    };

    private static readonly Argument<string> Candidate = new("CANDIDATE")
    {
        Description = "Name under which the candidate campaigns",
    };

    private static readonly Argument<string?> AnyService = new("SERVICE")
    {
        Description = "Show only this service", Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> Lease = new("--lease")
    {
        Description = $"Length of the lease, in which the leader has to renew it: {Leases}",
        DefaultValueFactory = _ => "30s",
        HelpName = "TIME",
    };

    public static Command Build() => new(
        "election",
        "Leader election for your own services: leases in SQL (docs/applications/election.md)")
    {
        One(
            "install",
            "Creates or upgrades the schema mysqlha_election; leases are kept",
            ElectionAccount.Installer,
            InstallAsync,
            []),
        One(
            "uninstall",
            "Removes the schema, with all leases and terms",
            ElectionAccount.Installer,
            UninstallAsync,
            [Confirmation.Yes]),
        One(
            "status",
            "Shows the leader of each service, its term, and how long its lease lasts",
            ElectionAccount.Application,
            StatusAsync,
            [AnyService]),
        One(
            "force",
            "Makes a candidate leader now; the former one may act until its lease ends",
            ElectionAccount.Application,
            ForceAsync,
            [Service, Candidate, Lease]),
        One(
            "reelect",
            "Stops renewals of the lease; when it ends, any candidate can win",
            ElectionAccount.Application,
            ReelectAsync,
            [Service]),
        One(
            "resign",
            "Resigns for a leader that has stopped; another can win at once",
            ElectionAccount.Application,
            ResignAsync,
            [Service, Candidate]),
    };

    private static Command One(
        string name,
        string description,
        string file,
        Func<ParseResult, ElectionSession, Task<int>> run,
        Symbol[] symbols)
    {
        var command = new Command(name, description)
        {
            ElectionAccount.UserFor(file), ElectionAccount.PasswordFile, ClientOptions.Json,
        };
        foreach (var symbol in symbols)
        {
            if (symbol is Argument argument)
            {
                command.Arguments.Add(argument);
            }
            else
            {
                command.Options.Add((Option)symbol);
            }
        }

        command.Validators.Add(result => Validate(result, symbols));
        return command.Client((parse, cluster, cancellation) =>
            RunOnLeaderAsync(parse, cluster, file, run, cancellation));
    }

    private static void Validate(CommandResult result, Symbol[] symbols)
    {
        ElectionAccount.RequireBoth(result);
        if (symbols.Contains(Lease) && result.GetValue(Lease) is { } text && LeaseOf(text) is null)
        {
            result.AddError(
                $"--lease: '{PlainText.OneLine(text)}' is not allowed; allowed: {Leases}");
        }
    }

    /// <summary>Runs a command with a connection to the leader's mysqld.</summary>
    private static async Task<int> RunOnLeaderAsync(
        ParseResult parse,
        ClusterClient cluster,
        string file,
        Func<ParseResult, ElectionSession, Task<int>> run,
        CancellationToken cancellation)
    {
        var view = await cluster.ViewAsync(cancellation);
        if (parse.CommandResult.Command is { Name: not "status" } writing)
        {
            PrimaryOnly.Require(view, CommandTree.WordsOf(writing));
        }

        var leader = ViewText.RequiredLeader(view);
        var account = ElectionAccount.Of(parse, leader, file);
        var trust = await cluster.TrustAsync([leader], cancellation);
        try
        {
            await using var session = await ElectionSession.OpenAsync(
                leader.Address.Host, leader.Address.MysqlPort, account.User, account.Password, trust);
            return await run(parse, session);
        }
        catch (ElectionException e)
        {
            throw new ClientException(e.Unknown ? ExitCodes.Unknown : ExitCodes.Error, e.Message);
        }
    }

    private static async Task<int> InstallAsync(ParseResult parse, ElectionSession session)
    {
        var made = await session.InstallAsync();
        return CommandOutput.Done(parse, made
            ? $"elections are installed, version {ElectionSql.Version}, in {ElectionSql.Schema}; "
                + "candidates need "
                + $"EXECUTE and SELECT there, which the application account has"
            : $"elections are installed already, version {ElectionSql.Version}: "
                + "nothing was changed");
    }

    private static async Task<int> UninstallAsync(ParseResult parse, ElectionSession session)
    {
        const string Warning = "This removes all leases, and resets their terms.";
        if (!Confirmation.IsGiven(parse, "that all leases are removed", [Warning], "the word", "uninstall"))
        {
            return ExitCodes.Refused;
        }

        await session.UninstallAsync();
        return CommandOutput.Done(parse, $"the schema {ElectionSql.Schema} is removed");
    }

    private static async Task<int> StatusAsync(ParseResult parse, ElectionSession session)
    {
        var services = await session.StatusAsync(parse.GetValue(AnyService));
        if (parse.GetValue(ClientOptions.Json))
        {
            var report = new ElectionReport(services);
            var json = JsonSerializer.Serialize(report, ElectionJson.Default.ElectionReport);
            return await PrintAsync(parse, json);
        }

        if (services.Count == 0)
        {
            return await PrintAsync(parse, parse.GetValue(AnyService) is { } name
                ? $"no candidate has campaigned for {PlainText.OneLine(name)}"
                : "no candidate has campaigned");
        }

        var table = new TextTable("SERVICE", "LEADER", "TERM", "LEFT", "OF", "SINCE", "");
        foreach (var one in services)
        {
            var term = one.Term.ToString(CultureInfo.InvariantCulture);
            var left = one.Leader is null ? "-" : Seconds(one.LeftMs);
            var since = one.Leader is null ? "-" : one.ElectedUtc?[..19] + "Z";
            var lease = Seconds(one.LeaseMs);
            table.Add(one.Service, one.Leader ?? "-", term, left, lease, since, Remark(one));
        }

        table.WriteTo(parse.InvocationConfiguration.Output);
        return ExitCodes.Ok;
    }

    private static async Task<int> ForceAsync(ParseResult parse, ElectionSession session)
    {
        var service = parse.GetRequiredValue(Service);
        var candidate = parse.GetRequiredValue(Candidate);
        var lease = LeaseOf(parse.GetRequiredValue(Lease))!.Value;
        var forced = await session.ForceAsync(service, candidate, lease);
        var overlap = forced.Former is null
            ? ""
            : $"; {forced.Former} may act as leader for another {Seconds(forced.FormerLeftMs)}";
        return await PrintAsync(parse, parse.GetValue(ClientOptions.Json)
            ? JsonSerializer.Serialize(forced, ElectionJson.Default.ForcedLeader)
            : $"{forced.Leader} leads {forced.Service} in term {forced.Term}{overlap}");
    }

    private static async Task<int> ReelectAsync(ParseResult parse, ElectionSession session)
    {
        var name = parse.GetRequiredValue(Service);
        await session.ReelectAsync(name);
        var services = await session.StatusAsync(name);
        return CommandOutput.Done(parse, services is [{ Leader: { } leader } one]
            ? $"{leader} leads {name} for {Seconds(one.LeftMs)} at most; "
                + "after that, or once it resigns, anybody may win"
            : $"{name} has no leader: the next candidate to campaign wins");
    }

    private static async Task<int> ResignAsync(ParseResult parse, ElectionSession session)
    {
        var name = parse.GetRequiredValue(Service);
        var candidate = parse.GetRequiredValue(Candidate);
        if (await session.StatusAsync(name) is not [{ } one] || one.Leader != candidate)
        {
            throw new ClientException(
                ExitCodes.Refused,
                $"refused: {candidate} does not lead {name}; nothing was done [not-leader]");
        }

        await session.ResignAsync(name, candidate, one.Term);
        return CommandOutput.Done(
            parse,
            $"{candidate} resigned from {name}; "
            + $"the next candidate to campaign begins term {one.Term + 1}");
    }

    private static string Remark(ServiceLease one) => one switch
    {
        { Anew: true } => "restarts with the next campaign: "
            + "written under another leader of the cluster",
        { Closing: true, Leader: not null } => "re-election requested",
        _ => "",
    };

    private static async Task<int> PrintAsync(ParseResult parse, string text)
    {
        await parse.InvocationConfiguration.Output.WriteLineAsync(text);
        return ExitCodes.Ok;
    }

    private static string Seconds(long milliseconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000.0:0.000} s");

    private static TimeSpan? LeaseOf(string text) =>
        DurationText.TryParse(text, out var time) && IsLease(time) ? time : null;

    private static bool IsLease(TimeSpan time) =>
        time >= TimeSpan.FromMilliseconds(100) && time <= TimeSpan.FromDays(1);
}
