using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// The CA file for clients. It verifies every server to which they may be led: the members, a link's source, and the clusters with which
/// this one can change roles. Thread-safe.
/// </summary>
internal sealed class ClientAuthority(KnownPeers peers, Func<ClusterView?> view, Func<LinkRecord?> link)
{
    private volatile string? _ofPartners;

    /// <summary>As PEM.</summary>
    public string Pem()
    {
        // Only a leader reports them, and clients need them most when there is none.
        _ofPartners = view()?.Standby is { } standby ? standby.OtherAuthority ?? _ofPartners : null;
        var ofSource = link() is { Phase: not LinkPhase.Ended } linked ? linked.Source.Authority : null;
        return Authorities.Joined(peers.Authority, ofSource, _ofPartners);
    }
}
