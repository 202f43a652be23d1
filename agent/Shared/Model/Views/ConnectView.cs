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
}
