using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;

namespace MySqlHa.Api;

/// <summary>The API's access rules and certificate. Changed files are read again.</summary>
public sealed record AccessOptions
{
    /// <summary>
    /// Tokens with the role admin that every node of the ring accepts, one for each ring key. <see cref="ApiServer.UseRing"/> replaces
    /// them.
    /// </summary>
    public ImmutableArray<string> RingTokens { get; init; } = [];

    /// <summary>Path of a <see cref="TokenFile"/>; null: only the ring's tokens are accepted.</summary>
    public string? TokensPath { get; init; }

    /// <summary>Whether reading needs a token too, except for health checks of load balancers.</summary>
    public bool ReadNeedsToken { get; init; }

    /// <summary>Whether callers without a token get only the census and the health checks, and those without details.</summary>
    public bool CensusOnly { get; init; }

    /// <summary>Whether requests without TLS are refused, except for health checks of load balancers.</summary>
    public bool TlsRequired { get; init; }

    /// <summary>The ring's certificate with its private key; null: without certificate files there is no TLS.</summary>
    public X509Certificate2? RingCertificate { get; init; }

    /// <summary>
    /// A client that requests this name in the TLS handshake (SNI) always gets <see cref="RingCertificate"/>, whatever the files contain.
    /// </summary>
    public string RingServerName { get; init; } = "";

    /// <summary>A PEM file with the certificate, followed by its chain; null: the ring's certificate is used.</summary>
    public string? CertificatePath { get; init; }

    /// <summary>The private key as a PEM file.</summary>
    public string? KeyPath { get; init; }

    /// <summary>Called with a description of a problem with the files, and with an empty string once it is resolved.</summary>
    public Action<string> OnProblem { get; init; } = _ => { };

    /// <summary>The clock by which the files are checked for changes.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
