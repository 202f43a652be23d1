using System.Net;

namespace MySqlHa.Auditing;

/// <summary>
/// Recognises the sessions that the audit leaves out. A name is not enough: the application's account can create one of the same name for
/// its own host, and use it until the leader has dropped it.
/// </summary>
internal static class OwnSessions
{
    public const string Agent = "mysqlha_agent";

    /// <param name="members">The addresses of the cluster's members.</param>
    public static bool Include(string user, string host, IEnumerable<string> members) => user == Agent
        ? host is "localhost" or "127.0.0.1"
        : (user == "mysqlha_clone" || user.StartsWith("mysqlha_r_", StringComparison.Ordinal))
            && (IsLocal(host) || members.Contains(host));

    private static bool IsLocal(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));
}
