using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Sessions;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha proxy</c>: the session proxy, beside an application or on a node.</summary>
internal static class ProxyCommand
{
    private const int LongestSocketPath = 107;

    private static readonly Option<string> Listen = new("--listen")
    {
        Description = "IP address and port for clients",
        HelpName = "IP[:PORT]",
        DefaultValueFactory = _ => $"127.0.0.1:{ProxySettings.SessionsPort}",
    };

    private static readonly Option<string?> Socket = new("--socket")
    {
        Description = "Also listen on this Unix socket", HelpName = "PATH",
    };

    private static readonly Option<string?> Certificate = new("--certificate")
    {
        Description = "PEM file with the certificate for clients and its private key. "
            + "Default: a self-signed one",
        HelpName = "FILE",
    };

    private static readonly Option<string> Wait = new("--leader-timeout")
    {
        Description = "How long a command waits for a leader",
        HelpName = "TIME",
        DefaultValueFactory = _ => $"{ProxySettings.UsualWait.TotalSeconds}s",
    };

    private static readonly Option<string> MostClients = new("--max-connections")
    {
        Description = "The most clients at the same time",
        HelpName = "N",
        DefaultValueFactory = _ => "10000",
    };

    private static readonly Option<string> LostLock = new("--lost-lock")
    {
        Description = "What a lost GET_LOCK closes: all sessions of its job, or only its own. "
            + "Then the others go on without the lock",
        HelpName = "job|session",
        DefaultValueFactory = _ => "job",
    };

    private static readonly Option<bool> Replace = new("--replace")
    {
        Description = "Take new clients in place of the proxy that runs at this address. "
            + "That one exits when its clients have left",
    };

    private static readonly Option<string?> Data = new("--data")
    {
        Description = "Run as the proxy of the node with this data directory (agents do this by "
            + "themselves)",
        HelpName = "DIR",
    };

    public static Command Build()
    {
        var command = new Command(
            "proxy",
            "Runs the proxy of port 6450 beside an application, "
            + "so that connections survive a lost node")
        {
            ClientOptions.Address, ClientOptions.Authority, ClientOptions.TokenFile,
            Listen, Socket, Certificate, Wait, MostClients, LostLock, Replace, Data,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parse, CancellationToken stopping)
    {
        try
        {
            await ServeAsync(parse, stopping);
            return ExitCodes.Ok;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return ExitCodes.Ok;
        }
        catch (Exception e) when (e is ClientException or IOException or CryptographicException)
        {
            await CommandOutput.PrintErrorAsync(parse, e.Message);
            return (e as ClientException)?.ExitCode ?? ExitCodes.Error;
        }
    }

    private static Task ServeAsync(ParseResult parse, CancellationToken stopping)
    {
        if (parse.GetValue(Data) is { } data)
        {
            ProxyProcess.Prepare();
            return NodeProxy.RunAsync(data, text => Log(parse, text), stopping);
        }

        var options = OptionsOf(parse);
        ProxyProcess.Prepare();
        var control = new ProxyControl($"{options.Listen}");
        if (!parse.GetValue(Replace) && control.Identify() is not null)
        {
            throw new IOException(
                $"a proxy runs at {options.Listen} already; "
                + "pass --replace to take its place, or another --listen");
        }

        return ProxyProcess.RunAsync(options, control, options.Name, () => true, stopping);
    }

    private static SessionProxyOptions OptionsOf(ParseResult parse)
    {
        var listen = ListenOf(parse);
        var sandbox = SandboxTarget.Of(parse);
        var addresses = sandbox is null
            ? NodeAddresses.Of(parse.GetValue(ClientOptions.Address) ?? [])
            : SandboxTarget.Addresses(parse, sandbox);
        var certificate = CertificateIn(parse.GetValue(Certificate));
        var options = new SessionProxyOptions
        {
            Name = $"{Environment.MachineName}/{listen}",
            Listen = listen,
            Socket = SocketOf(parse),
            Agents = [.. addresses.Select(a => new DnsEndPoint(a.Host, a.Port))],
            Access = () => AccessOf(parse, sandbox, addresses),
            Certificate = () => certificate,
            Wait = ValueText.TryLag(parse.GetRequiredValue(Wait), out var wait)
                ? wait
                : throw Invalid(parse, Wait, ValueText.Lags),
            MostClients = ValueText.TryClientCount(parse.GetRequiredValue(MostClients), out var most)
                ? most
                : throw Invalid(parse, MostClients, ValueText.ClientCounts),
            LostLockSparesJob = ValueText.TryLostLock(parse.GetRequiredValue(LostLock), out var spares)
                ? spares
                : throw Invalid(parse, LostLock, ValueText.LostLocks),
            Log = text => Log(parse, text),
        };
        _ = options.Access();
        return options;
    }

    private static IPEndPoint ListenOf(ParseResult parse)
    {
        var text = parse.GetRequiredValue(Listen);
        if (PeerAddress.TryParse(text, ProxySettings.SessionsPort, out var at)
            && ValueText.TryHttpAddress(at!.Host, out var ip))
        {
            return new IPEndPoint(IPAddress.Parse(ip), at.Port);
        }

        throw Invalid(
            parse,
            Listen,
            "an IP address of this machine with an optional port, like 127.0.0.1:6450");
    }

    private static string? SocketOf(ParseResult parse)
    {
        if (parse.GetValue(Socket) is not { } socket)
        {
            return null;
        }

        var path = socket.Length > 0 ? Path.GetFullPath(socket) : null;
        if (path is null || Encoding.UTF8.GetByteCount(path) > LongestSocketPath)
        {
            throw Invalid(parse, Socket, $"a path of at most {LongestSocketPath} bytes");
        }

        return path;
    }

    private static AgentAccess AccessOf(
        ParseResult parse, SandboxPlace? sandbox, IReadOnlyList<PeerAddress> addresses)
    {
        var tokenFile = parse.GetValue(ClientOptions.TokenFile);
        var authorityFile = parse.GetValue(ClientOptions.Authority);
        var access = sandbox is null
            ? Credentials.Find(tokenFile, authorityFile, keyFile: null, plain: false, addresses)
            : SandboxTarget.Access(parse, sandbox);
        var token = access.Token ?? throw new ClientException(
            ExitCodes.Usage,
            "a proxy needs a token; "
            + "make one with 'mysqlha token new --role proxy', and pass --token-file");
        return new AgentAccess(token, access.ServerName, access.Tls());
    }

    private static ClientException Invalid<T>(ParseResult parse, Option<T> option, string allowed)
    {
        var given = $"{option.Name} '{parse.GetValue(option)}'";
        return new(ExitCodes.Usage, $"{given} is not valid; allowed: {allowed}");
    }

    private static SslStreamCertificateContext CertificateIn(string? file)
    {
        try
        {
            return file is null
                ? ProxyCertificate.SelfSigned()
                : ProxyCertificate.Of(File.ReadAllText(file));
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new ClientException(
                ExitCodes.Usage,
                $"--certificate '{file}' cannot be used: "
                + $"{e.Message} Pass a PEM file with a certificate and its key");
        }
    }

    private static void Log(ParseResult parse, string text)
    {
        try
        {
            var time = DateTimeOffset.Now.ToString(
                "yyyy-MM-dd'T'HH:mm:ss.fffzzz", CultureInfo.InvariantCulture);
            var line = $"{time} proxy {Environment.ProcessId}: {text}";
            parse.InvocationConfiguration.Output.WriteLine(line);
        }
        catch (IOException)
        {
            // A full disk must not end sessions.
        }
    }
}
