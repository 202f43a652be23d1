using System.Security.Cryptography.X509Certificates;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Transport;

public sealed class MysqldCertificateTests
{
    private static readonly RingKey Key = RingKey.Create("test");
    private static readonly RingKey Next = RingKey.Create("next");
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;
    private static readonly string[] Hosts = ["10.0.0.11", "fd00::11", "DB1.example.", "db1.example", "no name"];

    [Fact]
    public void A_client_verifies_the_certificate_by_its_authority_and_every_name()
    {
        using var shown = Load(MysqldCertificate.Mint(Key, Hosts, Now));
        Assert.True(Verifies(shown, Key, DateTime.Now));
        Assert.False(Verifies(shown, Next, DateTime.Now));
        Assert.All((string[])["10.0.0.11", "fd00::11", "db1.example"], host => Assert.True(shown.MatchesHostname(host), host));
        Assert.All((string[])["10.0.0.12", "db2.example"], host => Assert.False(shown.MatchesHostname(host), host));
    }

    [Fact]
    public void The_validity_allows_weeks_of_clock_skew_and_stays_below_825_days()
    {
        using var shown = Load(MysqldCertificate.Mint(Key, Hosts, Now));
        Assert.True(Verifies(shown, Key, DateTime.Now.AddDays(-60)));
        Assert.True(Verifies(shown, Key, DateTime.Now.AddDays(600)));
        Assert.True((shown.NotAfter - shown.NotBefore).TotalDays < 825);
    }

    /// <summary>Certificates of the ring's authority are valid only for their own purpose.</summary>
    [Fact]
    public void Server_and_member_certificates_are_not_interchangeable()
    {
        using var shown = Load(MysqldCertificate.Mint(Key, Hosts, Now));
        using var identity = new RingIdentity(RingKeys.Of(Key), RingPeer.NewId());
        Assert.Equal(RingRefusal.NotANode, identity.Verify(shown).Refusal);

        using var member = new RingIdentity(RingKeys.Of(Key), RingPeer.NewId());
        Assert.Empty(HostCertificate.NamesOf(member.Certificate.TargetCertificate));
        Assert.All((string[])["10.0.0.11", "localhost"], host => Assert.False(member.Certificate.TargetCertificate.MatchesHostname(host)));

        using var api = ApiCertificate.Mint(Key, Hosts);
        Assert.Null(MysqldCertificate.Parse(api.ExportCertificatePem() + "\n" + api.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()));
    }

    [Fact]
    public void The_certificate_survives_a_round_trip_and_invalid_PEM_is_refused()
    {
        var made = MysqldCertificate.Mint(Key, Hosts, Now);
        Assert.Equal(made.Pem, MysqldCertificate.Parse(made.Pem)?.Pem);
        var other = MysqldCertificate.Mint(Key, Hosts, Now).Pem;
        var mixed = made.Pem[..made.Pem.IndexOf("-----BEGIN PRIVATE", StringComparison.Ordinal)]
            + other[other.IndexOf("-----BEGIN PRIVATE", StringComparison.Ordinal)..];
        Assert.All((string[])["", "x", made.Pem[..300], mixed], text => Assert.Null(MysqldCertificate.Parse(text)));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(300, true)]
    [InlineData(400, false)] // long before it ends
    [InlineData(-30, true)]
    [InlineData(-80, false)] // the clock was set back: clients with a right one would soon refuse it
    public void The_certificate_is_renewed_in_time(int days, bool serves) =>
        Assert.Equal(serves, MysqldCertificate.Mint(Key, Hosts, Now).Serves(Key, Hosts, Now.AddDays(days)));

    [Fact]
    public void The_certificate_is_renewed_for_an_added_name_but_not_for_a_removed_one()
    {
        var made = MysqldCertificate.Mint(Key, Hosts, Now);
        Assert.False(made.Serves(Key, [.. Hosts, "10.0.0.12"], Now));
        Assert.True(made.Serves(Key, ["10.0.0.11", "db1.EXAMPLE"], Now));
        Assert.False(made.Serves(Next, Hosts, Now));
    }

    /// <summary>Clients can install the new authority at any time between the first and the last step of a rotation.</summary>
    [Fact]
    public void The_issuer_stays_the_same_while_the_ring_accepts_its_key()
    {
        var made = MysqldCertificate.Mint(Key, Hosts, Now);
        Assert.Equal(Key, MysqldCertificate.IssuerFor(RingKeys.Of(Key, Next), made));
        Assert.Equal(Key, MysqldCertificate.IssuerFor(RingKeys.Of(Next, Key), made));
        Assert.Equal(Next, MysqldCertificate.IssuerFor(RingKeys.Of(Next), made));
        Assert.Equal(Next, MysqldCertificate.IssuerFor(RingKeys.Of(Next, Key), present: null));
    }

    private static X509Certificate2 Load(MysqldCertificate certificate) => X509Certificate2.CreateFromPem(certificate.Pem);

    /// <summary>Checks the dates, key usage and authority, as drivers do.</summary>
    private static bool Verifies(X509Certificate2 shown, RingKey key, DateTime at)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(key.AuthorityPem);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.VerificationTime = at;
        _ = chain.ChainPolicy.ApplicationPolicy.Add(new System.Security.Cryptography.Oid("1.3.6.1.5.5.7.3.1"));
        return chain.Build(shown);
    }
}
