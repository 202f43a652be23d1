namespace MySqlHa.ApiClient;

/// <summary>A command cannot continue: one sentence for the user, and an exit code for scripts.</summary>
public sealed class ClientException(int exitCode, string message) : Exception(message)
{
    public int ExitCode { get; } = exitCode;
}
