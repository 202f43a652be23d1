using System.Security.Cryptography.X509Certificates;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Unit.Transport;

public sealed class MysqldCertificateTests
{
    private static readonly RingKey Key = RingKey.Create("test");
    private static readonly RingKey Next = RingKey.Create("next");
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;
    private static readonly string[] Hosts = ["10.0.0.11", "fd00::11", "DB1.example.", "db1.example", "no name"];

    [Fact]
    public void A_client_verifies_it_by_the_authority_and_by_every_name()
    {
        using var shown = Shown(MysqldCertificate.Mint(Key, Hosts, Now));
        Assert.True(Verifies(shown, Key, DateTime.Now));
        Assert.False(Verifies(shown, Next, DateTime.Now));
        Assert.All((string[])["10.0.0.11", "fd00::11", "db1.example"], host => Assert.True(shown.MatchesHostname(host), host));
        Assert.All((string[])["10.0.0.12", "db2.example"], host => Assert.False(shown.MatchesHostname(host), host));
    }

    [Fact]
    public void Clocks_may_differ_by_weeks_and_no_system_finds_it_valid_for_too_long()
    {
        using var shown = Shown(MysqldCertificate.Mint(Key, Hosts, Now));
        Assert.True(Verifies(shown, Key, DateTime.Now.AddDays(-60)));
        Assert.True(Verifies(shown, Key, DateTime.Now.AddDays(600)));
        Assert.True((shown.NotAfter - shown.NotBefore).TotalDays < 825);
    }

    /// <summary>Certificates of the ring's authority are valid only for their own purpose.</summary>
    [Fact]
    public void It_opens_nothing_on_the_ring_and_no_members_certificate_passes_for_a_server()
    {
        using var shown = Shown(MysqldCertificate.Mint(Key, Hosts, Now));
        using var identity = new RingIdentity(RingKeys.Of(Key), RingPeer.NewId());
        Assert.Equal(RingRefusal.NotANode, identity.Judge(shown).Refusal);

        using var member = new RingIdentity(RingKeys.Of(Key), RingPeer.NewId());
        Assert.Empty(HostCertificate.NamesOf(member.Certificate.TargetCertificate));
        Assert.All((string[])["10.0.0.11", "localhost"], host => Assert.False(member.Certificate.TargetCertificate.MatchesHostname(host)));

        using var api = ApiCertificate.Mint(Key, Hosts);
        Assert.Null(MysqldCertificate.Parse(api.ExportCertificatePem() + "\n" + api.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()));
    }

    [Fact]
    public void It_is_read_again_as_it_was_written_and_nothing_else_is()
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
    public void It_is_renewed_in_time(int days, bool serves) =>
        Assert.Equal(serves, MysqldCertificate.Mint(Key, Hosts, Now).Serves(Key, Hosts, Now.AddDays(days)));

    [Fact]
    public void It_is_renewed_for_another_name_and_not_for_one_that_is_gone()
    {
        var made = MysqldCertificate.Mint(Key, Hosts, Now);
        Assert.False(made.Serves(Key, [.. Hosts, "10.0.0.12"], Now));
        Assert.True(made.Serves(Key, ["10.0.0.11", "db1.EXAMPLE"], Now));
        Assert.False(made.Serves(Next, Hosts, Now));
    }

    /// <summary>Clients can install the new authority at any time between the first and the last step of a rotation.</summary>
    [Fact]
    public void It_stays_with_its_authority_for_as_long_as_the_ring_accepts_that()
    {
        var made = MysqldCertificate.Mint(Key, Hosts, Now);
        Assert.Equal(Key, MysqldCertificate.IssuerFor(RingKeys.Of(Key, Next), made));
        Assert.Equal(Key, MysqldCertificate.IssuerFor(RingKeys.Of(Next, Key), made));
        Assert.Equal(Next, MysqldCertificate.IssuerFor(RingKeys.Of(Next), made));
        Assert.Equal(Next, MysqldCertificate.IssuerFor(RingKeys.Of(Next, Key), present: null));
    }

    private static X509Certificate2 Shown(MysqldCertificate certificate) => X509Certificate2.CreateFromPem(certificate.Pem);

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
