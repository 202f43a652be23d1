using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Cli;

/// <summary>Options that several commands have.</summary>
internal static class ClientOptions
{
    public static Option<string[]> Address { get; } = new("--address", "-a")
    {
        Description = "Node to ask: HOST, HOST:PORT, URL or member. May be repeated; "
            + "the first that answers is used."
            + $" Default: {NodeAddresses.Variable}, "
            + "else the nodes in ./agent.yaml or /etc/mysqlha/agent.yaml, and 127.0.0.1",
        HelpName = "HOST[:9631]",
    };

    public static Option<string?> TokenFile { get; } = new("--token-file")
    {
        Description = "File with the API token in its first line. "
            + $"Default: {Credentials.Variable}, "
            + "else the ring's token, derived from the ring key",
        HelpName = "FILE",
    };

    public static Option<string?> RingKey { get; } = new("--ring-key")
    {
        Description = "Ring key file, which gives the token and verifies the nodes' certificates."
            + " Default: the one in ./agent.yaml or /etc/mysqlha/agent.yaml, "
            + "if this user may read it",
        HelpName = "FILE",
    };

    public static Option<string?> Authority { get; } = new("--ca")
    {
        Description = "PEM file with the CA of the nodes' certificates. "
            + "Default: the ring's CA, and those that this machine trusts",
        HelpName = "FILE",
    };

    public static Option<bool> Plain { get; } = new("--plain")
    {
        Description = "Read without TLS and without a token",
    };

    /// <summary>The options that say how to reach the cluster.</summary>
    public static IReadOnlyList<Option> Connection { get; } =
        [Address, TokenFile, RingKey, Authority, Plain];

    public static Option<bool> Json { get; } = new("--json") { Description = "Print JSON" };

    public static Option<string?> To { get; } = new("--to")
    {
        Description = "The next leader: member number, name, address, or beginning of an id. "
            + "Default: the best follower",
        HelpName = "N",
    };

    /// <summary>The same as <see cref="To"/>, as an argument.</summary>
    public static Argument<string?> Next() =>
        new("N") { Description = "Same as --to", Arity = ArgumentArity.ZeroOrOne };

    /// <summary>Refuses the argument together with <see cref="To"/> if their values differ.</summary>
    public static void NextOrTo(this Command command, Argument<string?> next) =>
        command.Validators.Add(result => RequireSame(result, next));

    private static void RequireSame(CommandResult result, Argument<string?> next)
    {
        if (result.GetValue(next) is { } one && result.GetValue(To) is { } other && one != other)
        {
            result.AddError(
                $"'{PlainText.OneLine(one)}' and --to '{PlainText.OneLine(other)}': "
                + "pass only one of them");
        }
    }

    /// <summary>A command that shows the cluster; with <c>--json</c> it prints the node's own document at <c>/name</c> unchanged.</summary>
    public static Command Reading(
        string name, string description, Action<ClusterView, TextWriter> write) =>
        new Command(name, description) { Json }.Client(async (parse, client, cancellation) =>
        {
            var output = parse.InvocationConfiguration.Output;
            if (parse.GetValue(Json))
            {
                output.WriteLine(await client.ReadAsync(name, cancellation));
            }
            else
            {
                write(await client.ViewAsync(cancellation), output);
            }

            return ExitCodes.Ok;
        });

    /// <summary>
    /// Makes the command a client of the cluster: it gets --address and other common options, and errors become exit codes.
    /// </summary>
    public static Command Client(
        this Command command, Func<ParseResult, ClusterClient, CancellationToken, Task<int>> run)
    {
        command.Options.Add(Address);
        return command.Client((_, given) => NodeAddresses.Of(given), run);
    }

    /// <summary>The same with another way to find the nodes.</summary>
    /// <param name="addressesOf">Returns the nodes to ask; gets the values of --address, if the command has that option.</param>
    public static Command Client(
        this Command command,
        Func<ParseResult, IReadOnlyList<string>, IReadOnlyList<PeerAddress>> addressesOf,
        Func<ParseResult, ClusterClient, CancellationToken, Task<int>> run)
    {
        command.Options.Add(TokenFile);
        command.Options.Add(RingKey);
        command.Options.Add(Authority);
        command.Options.Add(Plain);
        command.SetAction((parse, cancellation) =>
            RunClientAsync(parse, command, addressesOf, run, cancellation));
        return command;
    }

    private static async Task<int> RunClientAsync(
        ParseResult parse,
        Command command,
        Func<ParseResult, IReadOnlyList<string>, IReadOnlyList<PeerAddress>> addressesOf,
        Func<ParseResult, ClusterClient, CancellationToken, Task<int>> run,
        CancellationToken cancellation)
    {
        try
        {
            // They are needed to verify a bucket.
            SystemCertificates.MayBeIgnored &= !BackupSource.IsUsedBy(command);
            SystemCertificates.MayBeIgnored &= command.Name != AwsWatchCommand.Name;
            if (SandboxTarget.Of(parse) is { } sandbox)
            {
                // Its backups may be in a bucket.
                SystemCertificates.MayBeIgnored &= sandbox.Settings?.Access is null;
                using var ofSandbox = await SandboxTarget.ConnectAsync(parse, sandbox, cancellation);
                return await run(parse, ofSandbox, cancellation);
            }

            var given = command.Options.Contains(Address) ? parse.GetValue(Address) ?? [] : [];
            var hosts = await NodeAddresses.OfMembersAsync(
                given, others => ClientOf(parse, others), cancellation);
            using var client = ClientOf(parse, addressesOf(parse, hosts));
            return await run(parse, client, cancellation);
        }
        catch (ClientException e)
        {
            await CommandOutput.PrintErrorAsync(parse, e.Message);
            return e.ExitCode;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            parse.InvocationConfiguration.Error.WriteLine("mysqlha: interrupted");
            return ExitCodes.Error;
        }
    }

    private static ClusterClient ClientOf(ParseResult parse, IReadOnlyList<PeerAddress> addresses)
    {
        var access = Credentials.Find(
            parse.GetValue(TokenFile),
            parse.GetValue(Authority),
            parse.GetValue(RingKey),
            parse.GetValue(Plain),
            addresses);
        return new ClusterClient(addresses, access) { Clock = TimedInvocation.ClockOf(parse) };
    }
}
