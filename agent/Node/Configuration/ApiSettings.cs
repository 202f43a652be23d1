namespace MySqlHa.Configuration;

/// <summary>Access rules and certificate of a node's API. Paths are absolute; changed files are read again.</summary>
/// <param name="Tokens">File with the lines that <c>mysqlha token new</c> prints; null: only the ring's own token is accepted.</param>
/// <param name="ReadNeedsToken">Whether even the census needs a token. Default: no.</param>
/// <param name="TlsRequired">Whether requests without TLS are refused. Default: no.</param>
/// <param name="Certificate">
/// PEM file; if this and <paramref name="Key"/> are null, the ring's certificate authority issues the certificate.
/// </param>
public sealed record ApiSettings(
    string? Tokens = null, bool ReadNeedsToken = false, bool TlsRequired = false, string? Certificate = null, string? Key = null)
{
    /// <summary>Whether callers without a token get only the census and the health checks. Default: yes.</summary>
    public bool CensusOnly { get; init; } = true;
}
