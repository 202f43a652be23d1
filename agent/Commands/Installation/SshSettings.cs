using MySqlHa.Model;

namespace MySqlHa.Installation;

/// <summary>Options for the user's own ssh. Keys, host names and routes to the machines come from its configuration.</summary>
/// <param name="User">Null: as ssh chooses.</param>
/// <param name="Identity">File with a private key; null: as ssh chooses.</param>
/// <param name="Options">Each in the format of <c>ssh -o</c>.</param>
public sealed record SshSettings(string? User, string? Identity, IReadOnlyList<string> Options)
{
    // If an option is given twice, ssh uses the first one.
    private static readonly string[] Own =
    [
        "ConnectTimeout=10", "ServerAliveInterval=15", "ServerAliveCountMax=4", "LogLevel=ERROR", "RemoteCommand=none",
        "ClearAllForwardings=yes", "PermitLocalCommand=no",
    ];

    private IEnumerable<string> Asked =>
    [
        .. User is { } user ? ["-l", user] : Array.Empty<string>(),
        .. Identity is { } identity ? ["-i", identity] : Array.Empty<string>(),
        .. Options.SelectMany(option => new[] { "-o", option }),
    ];

    /// <summary>Returns the arguments for <c>ssh</c>.</summary>
    /// <param name="further">Additional options for this call.</param>
    public IEnumerable<string> Words(InstallHost host, IEnumerable<string> further, string command) =>
        ["-T", "-a", "-x", .. Asked, .. Own.Concat(further).SelectMany(option => new[] { "-o", option }), "--", host.Word, command];

    /// <summary>Returns a command with which the user can run a program on the machine.</summary>
    public string Shown(InstallHost host, string command) => $"ssh -t {ShellWords.Of([.. Asked, host.Word])} {command}";
}
