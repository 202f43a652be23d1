using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MySqlHa.Configuration;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// Keeps the certificate files of this node's mysqld: they always exist, are issued by a CA that the ring accepts, and are valid for the
/// names of all members. It also issues the API's certificate. Thread-safe.
/// </summary>
/// <param name="members">Known names and addresses of this cluster's members.</param>
internal sealed class NodeCertificate(AgentOptions options, RingKeys keys, Func<IEnumerable<string>> members)
{
    private readonly Lock _gate = new();
    private RingKeys _keys = keys;
    private ImmutableArray<string> _named = [];
    private MysqldCertificate? _present; // as it was read last
    private bool _isClusters;

    public ShownCertificate Files { get; } = new(
        Path.Combine(options.RunDirectory, "tls", "server.pem"), Path.Combine(options.RunDirectory, "tls", "ca.pem"));

    /// <summary>Says what is wrong with the file of additional names; empty: nothing.</summary>
    public string Problem { get; private set; } = "";

    public RingKeys Keys => Volatile.Read(ref _keys);

    /// <summary>The certificate of mysqld, if it is not the cluster's.</summary>
    public OwnersCertificate? Owners { get; private set; }

    /// <summary>The certificate that mysqld shows, with its key; null: not known yet.</summary>
    public string? Shown => Owners?.Pem ?? (_isClusters ? _present?.Pem : null);

    /// <param name="owners">The owner's certificate and key, which mysqld has loaded; null: it has the cluster's.</param>
    public void Loaded(string? owners)
    {
        using var read = owners is null ? null : X509Certificate2.CreateFromPem(owners);
        Owners = read is null ? null : new(owners!, read.GetCertHashString(HashAlgorithmName.SHA256));
        _isClusters = owners is null;
    }

    /// <summary>What verifies the certificate that mysqld has loaded.</summary>
    public ServerIdentity Identity() => Owners is { } owners
        ? MemberTrust.OfOwner(owners.Pem, options.Listen)
        : MemberTrust.OfCluster(_present!.Pem, Keys, options.Listen);

    /// <summary>Sets the present ring keys.</summary>
    public void Use(RingKeys keys) => Volatile.Write(ref _keys, keys);

    /// <summary>Issues a certificate for this node's API, with the additional names as they are now.</summary>
    public X509Certificate2 OfApi()
    {
        lock (_gate)
        {
            return ApiCertificate.Mint(Keys.First, [.. Own(), options.HttpListen, .. Named()]);
        }
    }

    /// <summary>Updates the files, and returns their content. If that changes, mysqld has to read them again.</summary>
    /// <param name="server">The server whose client CA is included.</param>
    public string Refresh(MysqldOptions server)
    {
        lock (_gate)
        {
            var now = DateTimeOffset.UtcNow;
            var ring = Keys;
            string[] hosts = [.. Own(), .. members(), .. Named()];
            var text = DurableFile.Read(Files.CertificateFile) is { } bytes ? Encoding.UTF8.GetString(bytes) : "";
            var current = _present?.Pem == text ? _present : MysqldCertificate.Parse(text);
            var issuer = MysqldCertificate.IssuerFor(ring, current);
            // The CA file is written first. A mysqld that starts before the second file is written finds the old certificate's CA in it
            // too.
            var authorities = ring.AuthorityPem + ShownCertificate.AuthorityOfClients(server);
            _ = Directory.CreateDirectory(
                Path.GetDirectoryName(Files.CertificateFile)!, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            Write(Files.AuthorityFile, authorities);
            if (current?.Serves(issuer, hosts, now) != true)
            {
                current = MysqldCertificate.Mint(issuer, hosts, now);
                Write(Files.CertificateFile, current.Pem);
            }

            var isClusters = _isClusters || !ShownCertificate.IsOwners(server);
            _present = current;
            _isClusters = isClusters;
            return authorities + current.Pem;
        }
    }

    private IEnumerable<string> Own() =>
        [options.Listen, options.Name, Environment.MachineName, "localhost", "127.0.0.1", "::1"];

    /// <summary>If the file cannot be read, the earlier names stay in force.</summary>
    private ImmutableArray<string> Named()
    {
        try
        {
            _named = options.ClientNames is { } path ? Configuration.ClientNames.Read(path) : [];
            Problem = "";
        }
        catch (FormatException e)
        {
            Problem = e.Message;
        }

        return _named;
    }

    /// <summary>Writes a private file if its text differs.</summary>
    public static void Write(string path, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        if (DurableFile.Read(path) is not { } current || !current.AsSpan().SequenceEqual(bytes))
        {
            DurableFile.WriteAtomically(path, bytes, DurableFile.Private);
        }
    }
}

internal sealed record OwnersCertificate(string Pem, string Hash);
