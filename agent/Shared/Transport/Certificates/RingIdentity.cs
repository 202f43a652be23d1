using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>
/// This process's certificate, and the verification of other nodes' certificates. The certificate is issued at each start, and its private
/// key is never on disk. A peer is the node that its certificate names, if the authority of one of this ring's keys issued that
/// certificate. No other root is accepted.
/// </summary>
/// <remarks>
/// Validity dates are not checked. Whoever has the ring key can issue any date, so dates protect nothing, and a machine that boots with a
/// wrong clock must not drop out of the cluster. A key is revoked by a rotation to another one (<see cref="RingRotation"/>). An identity
/// never changes: other keys need a new one.
/// </remarks>
internal sealed class RingIdentity : IDisposable
{
    private static readonly Oid ServerUse = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid ClientUse = new("1.3.6.1.5.5.7.3.2");

    private readonly X509Certificate2 _certificate;

    internal RingIdentity(RingKeys keys, NodeId self)
    {
        Self = self;
        Keys = keys;
        _certificate = Mint(keys.First, self);
        Certificate = SslStreamCertificateContext.Create(_certificate, additionalCertificates: null, offline: true);
    }

    internal NodeId Self { get; }

    internal RingKeys Keys { get; }

    /// <summary>The fingerprint of the key with which this node authenticates itself.</summary>
    internal string Fingerprint => Keys.First.Fingerprint;

    internal SslStreamCertificateContext Certificate { get; }

    /// <summary>Returns the node that the certificate proves, or why the certificate is refused.</summary>
    internal (NodeId Peer, RingRefusal? Refusal) Verify(X509Certificate? presented) => Verify(presented, out _);

    /// <param name="fingerprint">The fingerprint of the key whose authority issued the certificate; empty: none of them.</param>
    internal (NodeId Peer, RingRefusal? Refusal) Verify(X509Certificate? presented, out string fingerprint)
    {
        fingerprint = "";
        if (presented is null)
        {
            return (default, RingRefusal.NoCertificate);
        }

        using var certificate = X509CertificateLoader.LoadCertificate(presented.GetRawCertData());
        if (Keys.VoucherOf(certificate) is not { } key)
        {
            return (default, RingRefusal.OtherKey);
        }

        fingerprint = key.Fingerprint;
        return NodeId.TryParse(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false), out var peer)
            ? (peer, peer == Self ? RingRefusal.OwnId : null)
            : (default, RingRefusal.NotANode);
    }

    public void Dispose() => _certificate.Dispose();

    private static X509Certificate2 Mint(RingKey key, NodeId self)
    {
        using var nodeKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={self.Hex}", nodeKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([ServerUse, ClientUse], false));
        var now = DateTimeOffset.UtcNow;
        using var issued = key.Issue(request, now.AddDays(-1), now.AddYears(10));
        return issued.CopyWithPrivateKey(nodeKey);
    }
}
