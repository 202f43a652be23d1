using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>What an application needs besides an address and the password.</summary>
/// <param name="User">The application's account.</param>
/// <param name="Authority">The public certificates of the cluster's CA, in PEM format.</param>
public sealed record ConnectView(string User, string Authority)
{
    /// <summary>
    /// The CA file for clients: also the authorities of members' own certificates, of a link's source, and of the primary or the standbys.
    /// </summary>
    public string? CaFile { get; init; }

    /// <summary>A string for each driver and framework. All verify the servers with the CA file.</summary>
    public ImmutableArray<DriverChoice> Drivers { get => field.IsDefault ? [] : field; init; }

    /// <summary>Why there are no strings although there are servers; null: no such reason.</summary>
    public string? Problem { get; init; }

    public ConnectView WithDrivers(ClusterView view, DateTimeOffset now) =>
        DriverChoice.WhyUnverifiable(view.Members.Where(DriverChoice.Serves), now) is { } why
            ? this with { Problem = why }
            : this with { Drivers = DriverChoice.AllFor(view, User) };
}
