namespace MySqlHa.Sandbox;

/// <summary>
/// The exit codes of sandbox commands, on which scripts may rely. A command that runs the mysql client ends with the client's own code.
/// </summary>
public enum SandboxExit
{
    Fine = 0,
    Error = 1,

    /// <summary>The command line is not valid.</summary>
    Usage = 2,

    /// <summary>There is no leader, or it is not writable.</summary>
    NoLeader = 3,

    /// <summary>The request was refused, and the reason was printed.</summary>
    Refused = 4,
}

/// <summary>Why a sandbox command failed: one sentence for the user, and an exit code for scripts.</summary>
public sealed class SandboxException(SandboxExit exit, string sentence) : Exception(sentence)
{
    public SandboxExit Exit { get; } = exit;
}
