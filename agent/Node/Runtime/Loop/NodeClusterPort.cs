using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>What the API can do: read the latest view, and send an operator's request to the loop.</summary>
internal sealed class NodeClusterPort(LoopPort loop, KeptEvents events, RingTransport ring, Timing timing) : IClusterPort
{
    public ClusterView View => loop.KnownView;

    public TimeSpan LeaseLeft => loop.LeaseLeft;

    public TimeSpan SinceStep => loop.SinceStep;

    public TimeSpan Lease => timing.Lease;

    public IEventSource Events => events;

    /// <summary>The address of a node that the ring does not know is checked first, because gossip alone would only time out.</summary>
    public async Task<OperatorAnswer> AskAsync(OperatorRequest request, Caller caller, CancellationToken cancellation) =>
        request is AddRequest add && !loop.KnownView.Standalone
        && loop.KnownView.Members.All(m => m.Address.Host != add.Host || m.Address.RingPort != add.Port)
            ? await loop.AskAsync(request, caller, await ring.ProbeAsync(add.Host, add.Port, cancellation), cancellation)
            : await loop.AskAsync(request, caller, refused: null, cancellation);
}
