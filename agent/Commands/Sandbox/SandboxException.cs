namespace MySqlHa.Sandbox;

/// <summary>Why a sandbox command failed: one sentence for the user, and one of <see cref="ApiClient.ExitCodes"/>.</summary>
public sealed class SandboxException(int exit, string sentence) : Exception(sentence)
{
    public int Exit { get; } = exit;
}
