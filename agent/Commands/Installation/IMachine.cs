namespace MySqlHa.Installation;

/// <summary>A machine on which scripts run as root.</summary>
public interface IMachine : IAsyncDisposable
{
    InstallHost Host { get; }

    /// <summary>The machine's own address at which it was reached; null: unknown.</summary>
    string? ReachedAt { get; }

    /// <summary>Connects to the machine. Returns null if scripts can run there, otherwise why not.</summary>
    /// <param name="mayAsk">Whether the user at the terminal may be asked for a password or a passphrase.</param>
    Task<string?> ConnectAsync(bool mayAsk, CancellationToken cancellation);

    /// <param name="said">Called with each line as soon as the script prints it.</param>
    Task<ShellAnswer> RunAsync(string script, byte[] input, Action<string>? said, CancellationToken cancellation);

    /// <summary>Starts a script that reads and prints lines until the conversation is disposed.</summary>
    Task<IConversation> TalkAsync(string script, CancellationToken cancellation);
}
