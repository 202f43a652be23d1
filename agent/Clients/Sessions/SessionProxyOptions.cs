using System.Net;
using System.Net.Security;

namespace MySqlHa.Sessions;

/// <summary>The functions are called at each use, so that keys and certificates can change while sessions last.</summary>
public sealed record SessionProxyOptions
{
    public required string Name { get; init; }

    /// <summary>See <see cref="Model.ProxyReport.Node"/>.</summary>
    public string Node { get; init; } = "";

    public required IPEndPoint Listen { get; init; }

    /// <summary>The path of a Unix socket; null: none.</summary>
    public string? Socket { get; init; }

    /// <summary>The first agents to ask. They name the others.</summary>
    public required IReadOnlyList<DnsEndPoint> Agents { get; init; }

    public required Func<AgentAccess> Access { get; init; }

    /// <summary>What clients are shown.</summary>
    public required Func<SslStreamCertificateContext> Certificate { get; init; }

    /// <summary>How long a command waits for a leader.</summary>
    public required TimeSpan Wait { get; init; }

    public required int MostClients { get; init; }

    /// <summary>This proxy's sessions neither wait for the named locks of their job, nor are closed when it loses one.</summary>
    public bool LostLockSparesJob { get; init; }

    public required Action<string> Log { get; init; }

    /// <summary>Beside an application, clients of the same machine need no TLS.</summary>
    public bool TrustsLocalClients => Node.Length == 0;
}
