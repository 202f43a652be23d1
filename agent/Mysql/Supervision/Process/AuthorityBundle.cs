namespace MySqlHa.Supervision;

/// <summary>
/// A receiver without a CA file parses the system's whole bundle of authorities each time it connects, and verifies nothing by it.
/// After a failover the first commit waits for that. OpenSSL finds the same authorities in its hashed directory, when it needs one.
/// </summary>
internal static class AuthorityBundle
{
    private const string SystemDirectory = "/etc/ssl/certs";
    private const string SystemBundle = $"{SystemDirectory}/ca-certificates.crt";

    /// <summary>OpenSSL's default directory on Debian and Ubuntu, and on Red Hat's systems.</summary>
    public static IReadOnlyList<string> HashedDirectories { get; } = ["/usr/lib/ssl/certs", "/etc/pki/tls/certs"];

    /// <summary>Changes the environment of a mysqld, unless it names other authorities, or the bundle is their only source.</summary>
    public static void Skip(Dictionary<string, string> environment, IReadOnlyList<string> hashedDirectories)
    {
        if (environment.GetValueOrDefault("SSL_CERT_FILE") is null or SystemBundle
            && environment.GetValueOrDefault("SSL_CERT_DIR") is null or SystemDirectory
            && hashedDirectories.Any(HasHashes))
        {
            environment["SSL_CERT_FILE"] = "/dev/null";
        }
    }

    private static bool HasHashes(string directory) =>
        Directory.Exists(directory) && Directory.EnumerateFiles(directory, "*.0", new EnumerationOptions()).Any();
}
