using System.Text;
using MySqlHa.Installation;

namespace MySqlHa.Tests.Units.Installation;

/// <summary>A fake machine that reports fixed facts and records the scripts that it receives.</summary>
internal sealed class FakeMachine(string host, params string[] facts) : IMachine
{
    private const string Survey = "survey";

    /// <summary>The connection error, or null if the machine is reachable.</summary>
    public string? Refusal { get; init; }

    /// <summary>Ports of other machines that this one cannot reach, like <c>udp 10.0.0.12 9638</c>.</summary>
    public string[] Closed { get; init; } = [];

    /// <summary>The script that fails, and its error message.</summary>
    public (string Script, string Why)? Failure { get; init; }

    /// <summary>Called with the name of each script that changes something.</summary>
    public Action<string>? Ran { get; init; }

    /// <summary>The modifying scripts that ran, in order, by their names in the Scripts folder.</summary>
    public List<string> Changes { get; } = [];

    public Dictionary<string, byte[]> Inputs { get; } = [];

    public Dictionary<string, string> Texts { get; } = [];

    public InstallHost Host { get; } = new(host, null);

    public string? ReachedAt => null;

    /// <summary>Facts of a machine that has nothing yet.</summary>
    public static string[] Fresh(string address) =>
    [
        "system debian 13 Debian GNU/Linux 13 (trixie)", "name debian", "systemd yes", "architecture amd64", $"address {address}/24",
        "free 20000 20000", "lacks mysql", "offered 8.4.7-1debian13",
    ];

    /// <summary>Facts of a node that runs.</summary>
    public static string[] Node(string name, string address, string more = "")
    {
        var yaml = Encoding.UTF8.GetBytes($"name: {name}\nlisten: {address}\nring-key: /etc/mysqlha/ring.key\n{more}");
        return
        [
            .. Fresh(address).Where(f => f[0] is not ('l' or 'o')), "mysqld /usr/sbin/mysqld  Ver 8.4.7 for Linux on x86_64",
            "agent 0.2.0", "key 1234", "data yes", "active yes", $"config {Convert.ToBase64String(yaml)}",
        ];
    }

    public Task<string?> ConnectAsync(bool mayAsk, CancellationToken cancellation) => Task.FromResult(Refusal);

    public Task<ShellAnswer> RunAsync(string script, byte[] input, Action<string>? said, CancellationToken cancellation)
    {
        var name = NameOf(script);
        if (name == Survey)
        {
            return Task.FromResult(new ShellAnswer(0, facts, ""));
        }

        if (name is not "key")
        {
            Changes.Add(name);
            Ran?.Invoke(name);
        }

        (Inputs[name], Texts[name]) = (input, script);
        string[] lines = name switch
        {
            "key" => ["a key", "of theirs"],
            "start" => [Host.Name == "db1" ? "role leader" : "role follower"],
            _ => [],
        };
        lines.ToList().ForEach(line => said?.Invoke(line));
        return Task.FromResult(Failure is var (failing, why) && failing == name
            ? new ShellAnswer(1, lines, $"some log\n{why}\n") : new ShellAnswer(0, lines, ""));
    }

    public Task<IConversation> TalkAsync(string script, CancellationToken cancellation) =>
        Task.FromResult<IConversation>(new Conversation(Closed));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string NameOf(string script) =>
        script.Contains("fact system", StringComparison.Ordinal) ? Survey
        : script.Contains("VERSION=", StringComparison.Ordinal) ? "packages"
        : script.Contains("AGENT_YAML=", StringComparison.Ordinal) ? "node"
        : script.Contains("WAIT=", StringComparison.Ordinal) ? "start"
        : "key";

    private sealed class Conversation(string[] closed) : IConversation
    {
        private readonly Queue<string> _lines = new(["open udp/9638", "ready"]);

        public Task WriteLineAsync(string line, CancellationToken cancellation)
        {
            if (closed.Contains(line))
            {
                _lines.Enqueue($"closed {line}");
            }
            else if (line == "go")
            {
                _lines.Enqueue("done");
            }

            return Task.CompletedTask;
        }

        public Task<string?> NextLineAsync(CancellationToken cancellation) =>
            Task.FromResult(_lines.TryDequeue(out var line) ? line : null);

        public void Dispose()
        {
        }
    }
}
