using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Transport;

public sealed class RingIdentityTests
{
    private static readonly RingKey Key = RingKey.Create("test");
    private static readonly NodeId Peer = RingPeer.NewId();

    [Fact]
    public void A_certificate_of_the_ring_proves_the_node_it_names()
    {
        using var identity = new RingIdentity(RingKeys.Of(Key), RingPeer.NewId());
        using var peer = new RingIdentity(RingKeys.Of(RingKey.Parse(Key.ToFileText())), Peer);
        Assert.Equal((Peer, null), identity.Verify(peer.Certificate.TargetCertificate));
    }

    [Fact]
    public void Any_other_certificate_proves_nothing()
    {
        using var identity = new RingIdentity(RingKeys.Of(Key), RingPeer.NewId());
        Assert.Equal(RingRefusal.NoCertificate, identity.Verify(null).Refusal);
        Assert.Equal(RingRefusal.OwnId, identity.Verify(identity.Certificate.TargetCertificate).Refusal);

        using var otherRing = new RingIdentity(RingKeys.Of(RingKey.Create("test")), Peer);
        Assert.Equal(RingRefusal.OtherKey, identity.Verify(otherRing.Certificate.TargetCertificate).Refusal);

        using var selfSigned = TestCertificates.SelfSigned($"CN={Peer.Hex}");
        Assert.Equal(RingRefusal.OtherKey, identity.Verify(selfSigned).Refusal);

        // A certificate from another authority that has the same name as the ring's.
        using var impostor = TestCertificates.SelfSigned(Key.Authority.Subject, authority: true);
        using var issuedByImpostor = TestCertificates.IssuedBy(impostor, $"CN={Peer.Hex}");
        Assert.Equal(RingRefusal.OtherKey, identity.Verify(issuedByImpostor).Refusal);

        // A member's certificate cannot issue others.
        using var member = TestCertificates.OfRing(Key, $"CN={RingPeer.NewId().Hex}");
        using var issuedByMember = TestCertificates.IssuedBy(member, $"CN={Peer.Hex}");
        Assert.Equal(RingRefusal.OtherKey, identity.Verify(issuedByMember).Refusal);

        // The authority's own certificate does not identify a node.
        Assert.NotNull(identity.Verify(Key.Authority).Refusal);

        using var nameless = TestCertificates.OfRing(Key, "CN=db1");
        Assert.Equal(RingRefusal.NotANode, identity.Verify(nameless).Refusal);
    }
}
