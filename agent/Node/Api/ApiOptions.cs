using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>Where the API listens.</summary>
/// <param name="Host">An IP address of this machine, or 0.0.0.0 or ::.</param>
/// <param name="Port">0: any free port (for tests); <see cref="ApiServer.Port"/> returns it.</param>
public sealed record ApiOptions(string Host, int Port)
{
    /// <summary>Default: no token is accepted, and there is no TLS.</summary>
    public AccessOptions Access { get; init; } = new();

    public ProxyHandler ServeProxy { get; init; } = (_, _, _) => Task.CompletedTask;

    /// <summary>Returns the points of a period that ends now, oldest first.</summary>
    public Func<TimeSpan, ImmutableArray<Trend>> Trends { get; init; } = _ => [];

    /// <summary>Returns the settings, and the logs of a period that ends now.</summary>
    public Func<TimeSpan, NodeReport> Report { get; init; } = _ => new NodeReport([]);

    public Func<ConnectView> Connect { get; init; } = () => new ConnectView("app", "");

    /// <summary>
    /// An event stream is closed if its client accepts no data for this time. If all stream slots are taken, a new stream replaces
    /// one that is at least this old. Above zero.
    /// </summary>
    public TimeSpan StreamTimeout { get; init; } = TimeSpan.FromSeconds(30);
}
