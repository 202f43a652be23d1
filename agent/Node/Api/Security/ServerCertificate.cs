using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace MySqlHa.Api;

/// <summary>
/// The TLS certificate of the API: the configured one, which is read again when its files change, or the ring's. If the files cannot be
/// used, the last certificate stays in use. Thread-safe.
/// </summary>
internal sealed class ServerCertificate(AccessOptions options)
{
    private const int LongestFile = 256 * 1024;

    private readonly Lock _gate = new();
    private SslStreamCertificateContext? _ring =
        options.RingCertificate is { } own ? OfRing(own) : null;

    private byte[] _read = [];
    private SslStreamCertificateContext? _fromFile;

    /// <summary>What is wrong with the files; empty: nothing.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>Returns the certificate to use; null: there is none, so TLS is not possible.</summary>
    /// <param name="name">The server name that the client requests (SNI).</param>
    public SslStreamCertificateContext? For(string name)
    {
        var ring = Volatile.Read(ref _ring);
        if (name == options.RingServerName && ring is not null)
        {
            return ring;
        }

        return Volatile.Read(ref _fromFile) ?? ring;
    }

    /// <summary>Replaces the ring's certificate.</summary>
    public void UseRing(X509Certificate2 certificate) =>
        Volatile.Write(ref _ring, OfRing(certificate));

    /// <summary>Reads the files again.</summary>
    public void Refresh()
    {
        if (options is not { CertificatePath: { } path, KeyPath: { } keyPath })
        {
            return;
        }

        lock (_gate)
        {
            try
            {
                Load(path, keyPath);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException || IsCertificateError(e))
            {
                Problem = $"the certificate in {path} with the key in {keyPath} cannot be used "
                    + $"({e.Message}); active certificate: {DescribeActive()}";
            }
        }
    }

    /// <summary>Whether the runtime throws this for invalid PEM, or for a certificate that a server cannot use.</summary>
    internal static bool IsCertificateError(Exception e) =>
        e is CryptographicException or ArgumentException
            or NotSupportedException or InvalidOperationException;

    /// <summary>
    /// Throws (see <see cref="IsCertificateError"/>) if the text is not valid PEM, or if key and certificate do not match.
    /// </summary>
    internal static SslStreamCertificateContext Parse(string chain, string key)
    {
        var certificate = X509Certificate2.CreateFromPem(chain, key);
        var more = new X509Certificate2Collection();
        more.ImportFromPem(chain);
        more.RemoveAt(0);
        return SslStreamCertificateContext.Create(certificate, more, offline: true);
    }

    private void Load(string path, string keyPath)
    {
        var chain = FilePiece.Read(path, LongestFile);
        var key = FilePiece.Read(keyPath, LongestFile);
        byte[] both = [.. chain, .. key];
        var isLoaded = both.AsSpan().SequenceEqual(_read) && Problem.Length == 0;
        if (isLoaded)
        {
            return;
        }

        var parsed = Parse(Encoding.ASCII.GetString(chain), Encoding.ASCII.GetString(key));
        Volatile.Write(ref _fromFile, parsed);
        _read = both;
        Problem = "";
    }

    private string DescribeActive()
    {
        if (_fromFile is not null)
        {
            return "the previous one";
        }

        return _ring is not null ? "the ring's own" : "none";
    }

    private static SslStreamCertificateContext OfRing(X509Certificate2 certificate) =>
        SslStreamCertificateContext.Create(certificate, additionalCertificates: null, offline: true);
}
