using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha dsn</c>: prints the connection strings with which applications reach the cluster, in the syntax of each driver.
/// </summary>
internal static class DsnCommand
{
    private const string UsualFile = DriverChoice.UsualFile;

    /// <summary>An agent reports its certificate a lease after its start, and a second after that of mysqld.</summary>
    private static readonly TimeSpan CertificatePatience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(0.25);

    private static readonly Option<string?> Driver = new("--driver")
    {
        Description = "Print only the string for this driver, the settings for this framework, "
            + "or the command for this tool",
        HelpName = "NAME",
    };

    private static readonly Option<bool> ReadOnly = new("--read-only")
    {
        Description = "Use port 6447, which leads to a follower",
    };

    private static readonly Option<bool> Sessions = new("--sessions")
    {
        Description = "Insist on port 6450, the default, which keeps connections open when the leader changes. "
            + "Without this option, a node that runs no session proxy gives port 6446",
    };

    private static readonly Option<bool> ReadWrite = new("--read-write")
    {
        Description = "Use port 6446, which only forwards bytes to the leader, and closes connections when the leader changes",
    };

    private static readonly Option<bool> Binlog = new("--binlog")
    {
        Description = "Use port 6451, for readers of the binary log, "
            + "which never leads to the leader",
    };

    private static readonly Option<string> User = new("--user")
    {
        Description = "MySQL account", DefaultValueFactory = _ => "app", HelpName = "NAME",
    };

    private static readonly Option<string> Schema = new("--database")
    {
        Description = "Schema; default: none", DefaultValueFactory = _ => "", HelpName = "NAME",
    };

    private static readonly Option<string?> WriteAuthority = new("--write-ca")
    {
        Description = "Write the public CA certificate that verifies the servers to this file, "
            + "and name it in the strings",
        HelpName = "FILE",
    };

    private static readonly Option<bool> Unverified = new("--unverified")
    {
        Description = "Print strings that only encrypt, and send the password to whoever answers",
    };

    static DsnCommand() => Driver.MayTakeOneOf(
        [.. DriverChoice.Forms.Select(d => d.Name), .. SchemaChangeTool.All.Select(t => t.Name)]);

    public static Command Build()
    {
        const string Description =
            "Prints connection strings for your application, by default for port 6450\n"
            + "Replace PASSWORD in them with the one in client.cnf, "
            + "in a node's data directory or from './sandbox status --json'.";
        var command = new Command("dsn", Description)
        {
            Sessions, ReadWrite, ReadOnly, Binlog, Driver, User, Schema, WriteAuthority, Unverified, ClientOptions.Json,
        };
        command.Validators.Add(Validate);
        return command.Client(RunAsync);
    }

    /// <summary>The port of the answering node's session proxy. Throws <see cref="ClientException"/> if it runs none.</summary>
    public static int SessionsPort(ClusterView view) =>
        view.Proxy?.Sessions?.Port ?? throw new ClientException(
            ExitCodes.Error,
            $"{view.NameOf(view.Self)} runs no session proxy: "
            + "check 'proxy.sessions' in its agent.yaml and its proxy.log");

    private static void Validate(CommandResult result)
    {
        if (new[] { Sessions, ReadWrite, ReadOnly, Binlog }.Where(result.GetValue).ToList() is { Count: > 1 } ports)
        {
            result.AddError($"{string.Join(" and ", ports.Select(port => port.Name))} each choose a port: pass only one of them");
        }

        if (result.GetValue(Unverified) && result.GetResult(WriteAuthority) is not null)
        {
            result.AddError($"{Unverified.Name} needs no CA file: leave it or {WriteAuthority.Name} out");
        }

        foreach (var option in new[] { User, Schema })
        {
            if (result.GetValue(option) is { } name && !HasOnlyLettersDigitsAnd("_-$.", name))
            {
                result.AddError(
                    $"{option.Name} '{PlainText.OneLine(name)}': letters, digits, _, -, $ and . "
                    + "are allowed");
            }
        }

        // Other characters would need quotes, which differ from driver to driver.
        if (result.GetResult(WriteAuthority)?.Tokens is [{ Value: var path }]
            && (path.Length == 0 || !HasOnlyLettersDigitsAnd("/._-+@~", path)))
        {
            result.AddError(
                $"{WriteAuthority.Name} '{PlainText.OneLine(path)}': letters, digits, /, ., _, -, "
                + "+, @ and ~ are allowed");
        }
    }

    private static bool HasOnlyLettersDigitsAnd(string signs, string text) =>
        text.All(c => char.IsAsciiLetterOrDigit(c) || signs.Contains(c));

    /// <summary>Gives members that have just started the time to report their certificates.</summary>
    private static async Task<ClusterView> ViewWithCertificatesAsync(
        ClusterClient client, CancellationToken cancellation)
    {
        var began = client.Clock.GetTimestamp();
        while (true)
        {
            var view = await client.ViewAsync(cancellation);
            var isAwaited = view.Members.Any(MayReportCertificate);
            if (!isAwaited || client.Clock.GetElapsedTime(began) >= CertificatePatience)
            {
                return view;
            }

            await Task.Delay(Pause, client.Clock, cancellation);
        }
    }

    private static bool MayReportCertificate(MemberView member) =>
        DriverChoice.Serves(member) && member is { Liveness: MemberLiveness.Alive, Certificate: "" };

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var path = parse.GetValue(WriteAuthority);
        var view = path is null
            ? await client.ViewAsync(cancellation)
            : await ViewWithCertificatesAsync(client, cancellation);
        if (view.Proxy is not { } proxy)
        {
            var node = view.NameOf(view.Self);
            throw new ClientException(
                ExitCodes.Error,
                $"{node} runs no proxy: remove 'proxy: false' from its agent.yaml");
        }

        var serving = view.Members.Where(DriverChoice.Serves);
        IReadOnlyList<string> hosts = [.. serving.Select(m => m.Address.Host)];
        if (hosts.Count == 0)
        {
            throw new ClientException(ExitCodes.Error, "there is no cluster yet");
        }

        var only = parse.GetValue(Driver);
        var tool = SchemaChangeTool.All.SingleOrDefault(t => t.Name == only);
        var forms = tool is null ? DriverChoice.Forms : [FormOf(tool, parse, view)];
        var port = ChosenPort(parse, view, proxy);
        var verifies = !parse.GetValue(Unverified);
        if (verifies)
        {
            DsnAuthority.RequireVerifiable(view, serving, leadsToSource: port == proxy.ReadWrite.Port || port == proxy.ReadOnly.Port);
        }

        if (path is not null)
        {
            await DsnAuthority.WriteAsync(path, client, view, parse.InvocationConfiguration.Error, cancellation);
        }

        var authority = !verifies ? null : path is null ? UsualFile : PathInStrings(path);
        var user = parse.GetValue(User)!;
        var wanted = new DriverString.Wanted(hosts, port, user, parse.GetValue(Schema)!, authority);
        var output = parse.InvocationConfiguration.Output;
        if (parse.GetValue(ClientOptions.Json))
        {
            var strings = forms.Where(form => only is null || form.Name == only)
                .Select(form => KeyValuePair.Create(form.Name, (JsonNode?)form.Of(wanted)));
            CommandOutput.PrintIfJson(parse, new JsonObject
            {
                ["hosts"] = CommandOutput.ArrayOf(hosts),
                ["port"] = port,
                ["ca"] = authority,
                ["strings"] = new JsonObject(strings),
                ["notes"] = new JsonObject(forms.Where(form => verifies && form.Note is not null && (only is null || form.Name == only))
                    .Select(form => KeyValuePair.Create(form.Name, (JsonNode?)form.Note))),
            });
            return ExitCodes.Ok;
        }

        if (only is not null)
        {
            output.WriteLine(forms.Single(d => d.Name == only).Of(wanted));
            PrintAdvice(parse, wanted, forms.Where(d => d.Name == only));
            return ExitCodes.Ok;
        }

        var table = new TextTable("DRIVER", "STRING") { NoWrap = true };
        foreach (var driver in DriverString.All)
        {
            table.Add(driver.Name, driver.Of(wanted));
        }

        table.WriteTo(output);
        PrintAdvice(parse, wanted, DriverString.All);
        var further = FrameworkSettings.All.Select(framework => framework.Name).Concat(SchemaChangeTool.All.Select(t => t.Name));
        parse.InvocationConfiguration.Error.WriteLine($"{Driver.Name} also takes: {string.Join(", ", further)}");
        return ExitCodes.Ok;
    }

    // The path is used in source code and in shell commands, so avoid backslashes and spaces from parent directories.
    private static string PathInStrings(string path)
    {
        var full = Path.GetFullPath(path).Replace('\\', '/');
        return full.Contains(' ', StringComparison.Ordinal) ? path : full;
    }

    /// <summary>Standard output has only the strings, because scripts take it as it is.</summary>
    private static void PrintAdvice(ParseResult parse, DriverString.Wanted wanted, IEnumerable<DriverString> printed)
    {
        var error = parse.InvocationConfiguration.Error;
        var dsn = CommandTree.PathOf(parse.CommandResult.Command);
        if (wanted.Authority is not { } authority)
        {
            error.WriteLine("These strings encrypt, but do not verify the servers: whoever answers at their address gets the password");
            return;
        }

        error.WriteLine(parse.GetValue(WriteAuthority) is null
            ? $"The CA file that verifies the servers is {UsualFile}: '{dsn} {WriteAuthority.Name} {UsualFile}' writes it"
            : $"The CA file that verifies the servers is {authority}: copy it to the clients");
        foreach (var form in printed.Where(form => form.Note is not null))
        {
            error.WriteLine($"{form.Name}: {form.Note}");
        }
    }

    private static int ChosenPort(ParseResult parse, ClusterView view, ProxyView proxy) =>
        parse.GetValue(Sessions) ? SessionsPort(view)
        : parse.GetValue(Binlog) ? BinlogPort(view)
        : parse.GetValue(ReadOnly) ? proxy.ReadOnly.Port
        : parse.GetValue(ReadWrite) ? proxy.ReadWrite.Port
        : proxy.Sessions?.Port ?? PortWithoutSessions(parse, view, proxy);

    private static int PortWithoutSessions(ParseResult parse, ClusterView view, ProxyView proxy)
    {
        parse.InvocationConfiguration.Error.WriteLine(
            $"{view.NameOf(view.Self)} runs no session proxy, so this is port {proxy.ReadWrite.Port}, "
            + "which closes connections when the leader changes");
        return proxy.ReadWrite.Port;
    }

    private static int BinlogPort(ClusterView view)
    {
        if (IsSingleNode(view))
        {
            throw new ClientException(
                ExitCodes.Error,
                "this cluster has no followers, so no failover undoes its commits: "
                + "read the binary log without --binlog");
        }

        return view.Proxy?.Binlog?.Port ?? throw new ClientException(
            ExitCodes.Error,
            $"{view.NameOf(view.Self)} has no port for the binary log: "
            + "check 'proxy.binlog' in its agent.yaml and its log");
    }

    private static bool IsSingleNode(ClusterView view) => view.VotersExpected == 1;

    /// <summary>A tool needs a schema, and an account with more rights than the application's, so placeholders stand for them.</summary>
    private static DriverString FormOf(SchemaChangeTool tool, ParseResult parse, ClusterView view)
    {
        if (parse.GetValue(ReadOnly) || parse.GetValue(Binlog))
        {
            throw new ClientException(
                ExitCodes.Usage,
                $"{tool.Name} needs ports of its own choice: leave out --read-only and --binlog");
        }

        var user = parse.GetResult(User) is { Implicit: false } ? parse.GetValue(User)! : "ACCOUNT";
        var schema = parse.GetValue(Schema) is { Length: > 0 } given ? given : "SCHEMA";
        int? binlogPort = IsSingleNode(view) ? null : BinlogPort(view);
        return new DriverString(
            tool.Name, wanted => tool.Of(wanted with { User = user, Schema = schema }, binlogPort));
    }
}
