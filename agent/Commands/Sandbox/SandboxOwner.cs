using MySqlHa.ApiClient;
using MySqlHa.Linux;

namespace MySqlHa.Sandbox;

/// <summary>
/// Ensures that only a sandbox's owner uses it. The owner could not use processes and files that root created in it, and vice versa.
/// </summary>
internal static class SandboxOwner
{
    /// <summary>Throws if a sandbox belongs to another user.</summary>
    public static void RequireOwn(string directory)
    {
        if (FileOwner.Of(directory) is { } owner && owner.User != Libc.geteuid())
        {
            var name = NameOf(owner.User);
            throw new SandboxException(
                ExitCodes.Refused,
                $"the sandbox in {directory} belongs to {name}: run this command as {name}, or take another --base-ip");
        }
    }

    private static string NameOf(uint user) =>
        File.ReadLines("/etc/passwd").Select(line => line.Split(':')).FirstOrDefault(f => f.Length > 2 && f[2] == $"{user}")?[0]
        ?? $"user {user}";
}
