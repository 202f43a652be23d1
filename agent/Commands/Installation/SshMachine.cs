namespace MySqlHa.Installation;

/// <summary>
/// A machine that the user's own ssh reaches. One connection is kept open, and the others use it, so that ssh asks for a password or a
/// passphrase only once. ssh on Windows cannot do that, and makes a new connection each time.
/// </summary>
/// <param name="sockets">The folder for the shared connection's socket; null: no connection is shared.</param>
internal sealed class SshMachine(InstallHost host, SshSettings settings, string? sockets) : IMachine
{
    /// <summary>The reason if ssh does not know the machine's host key yet.</summary>
    public const string UnknownHost = "its host key is not known here: connect to it once with ssh";

    private const string AsRoot = "bash -s";

    private readonly string? _socket = sockets is null ? null : Path.Combine(sockets, Guid.NewGuid().ToString("N")[..8]);
    private SshProcess? _kept;
    private bool _mayAsk;
    private string _shell = AsRoot;

    /// <summary>For tests.</summary>
    public static string Program { get; set; } = "ssh";

    public InstallHost Host => host;

    public string? ReachedAt { get; private set; }

    public async Task<string?> ConnectAsync(bool mayAsk, CancellationToken cancellation)
    {
        _mayAsk = mayAsk;
        if (_socket is not null)
        {
            _kept?.Dispose();
            // 'cat' returns what it reads, and ends with its input, at the latest when this process ends.
            _kept = Start("cat", "ControlMaster=yes");
            await _kept.WriteLineAsync(":: connected", cancellation);
            var first = await _kept.NextLineAsync(cancellation);
            if (first is null)
            {
                return WhyNot(await _kept.EndAsync(cancellation));
            }
        }

        using var login = Start("sh -s");
        await login.WriteAsync(RemoteScript.Login, [], last: true, cancellation);
        string? refused = null;
        var said = false;
        while (await login.NextLineAsync(cancellation) is { } line)
        {
            said = true;
            switch (line.Split(' ', 2))
            {
                case ["as", "sudo"]:
                    _shell = $"sudo -n {AsRoot}";
                    break;
                case ["refused", var why]:
                    refused ??= why;
                    break;
                case ["ssh", var ends]:
                    // Address and port of the client, then of the server.
                    ReachedAt = ends.Split(' ') is [_, _, var own, _] ? own : null;
                    break;
            }
        }

        var end = await login.EndAsync(cancellation);
        return refused ?? (said && end.Code == 0 ? null : WhyNot(end));
    }

    public async Task<ShellAnswer> RunAsync(string script, byte[] input, Action<string>? said, CancellationToken cancellation)
    {
        using var process = Start(_shell);
        var writing = process.WriteAsync(script, input, last: true, cancellation);
        var lines = new List<string>();
        while (await process.NextLineAsync(cancellation) is { } line)
        {
            lines.Add(line);
            said?.Invoke(line);
        }

        await writing;
        var (code, error) = await process.EndAsync(cancellation);
        return new ShellAnswer(code, lines, error);
    }

    public async Task<IConversation> TalkAsync(string script, CancellationToken cancellation)
    {
        var process = Start(_shell);
        await process.WriteAsync(script, [], last: false, cancellation);
        return process;
    }

    public ValueTask DisposeAsync()
    {
        _kept?.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string WhyNot((int Code, string Error) end) => new ShellAnswer(end.Code, [], end.Error).Reason is var why
        && why.Contains("Host key verification failed", StringComparison.Ordinal)
            ? UnknownHost
            : why;

    private SshProcess Start(string command, string master = "ControlMaster=no")
    {
        var further = new List<string> { $"BatchMode={(_mayAsk ? "no" : "yes")}" };
        if (_socket is not null)
        {
            further.AddRange([master, $"ControlPath={_socket}", "ControlPersist=no"]);
        }

        return new SshProcess(Program, settings.Words(host, further, command));
    }
}
