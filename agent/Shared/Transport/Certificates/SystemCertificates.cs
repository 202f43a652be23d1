using System.Security.Cryptography.X509Certificates;
using MySqlHa.Linux;

namespace MySqlHa.Transport;

/// <summary>
/// The system's certificate authorities. .NET loads all of them in the first TLS handshake and again after five minutes, whichever CA that
/// handshake trusts. This takes 0.1 s, and nodes never use them to verify each other.
/// </summary>
public static class SystemCertificates
{
    private static readonly string[] Variables = ["SSL_CERT_FILE", "SSL_CERT_DIR"];

    /// <summary>Affects the whole process, so only the entry point sets it. A command that needs the system's CAs resets it.</summary>
    public static bool MayBeIgnored { get; set; }

    /// <summary>
    /// Before the first handshake: makes this process trust none of them. .NET keeps the paths of its first reading, so the variables are
    /// restored afterwards, and child processes inherit what the user set.
    /// </summary>
    public static void Ignore()
    {
        if (!MayBeIgnored || !OperatingSystem.IsLinux())
        {
            return;
        }

        MayBeIgnored = false;
        var before = Array.ConvertAll(Variables, name => (Name: name, Value: Environment.GetEnvironmentVariable(name)));
        Array.ForEach(Variables, name => _ = Libc.setenv(name, "/dev/null", overwrite: 1));
        try
        {
            Refresh();
        }
        finally
        {
            foreach (var (name, value) in before)
            {
                _ = value is null ? Libc.unsetenv(name) : Libc.setenv(name, value, overwrite: 1);
            }
        }
    }

    /// <summary>Reads them again if that is due, so that the next handshake need not. It costs little otherwise.</summary>
    public static void Refresh()
    {
        // The store of intermediate authorities is read together with the roots, and is usually empty.
        using var store = new X509Store(StoreName.CertificateAuthority, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        foreach (var certificate in store.Certificates)
        {
            certificate.Dispose();
        }
    }
}
