using System.Net.Sockets;

namespace MySqlHa.Infra.Build;

/// <summary>
/// The operator's ssh agent. Pulumi's command provider connects to it before each command, even with a private key, and fails if the agent
/// does not answer.
/// </summary>
internal static class SshAgent
{
    public const string Variable = "SSH_AUTH_SOCK";

    /// <summary>An error message, or null if the agent answers or none is configured. Windows ignores the variable.</summary>
    public static string? Problem()
    {
        var path = Environment.GetEnvironmentVariable(Variable);
        if (OperatingSystem.IsWindows() || string.IsNullOrEmpty(path))
        {
            return null;
        }

        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return null;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return $"{Variable} is '{path}', and no ssh agent answers there: `unset {Variable}`, then run it again";
        }
    }
}
