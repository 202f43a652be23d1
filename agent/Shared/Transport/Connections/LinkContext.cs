using System.Net;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>What all connections of one transport share.</summary>
/// <param name="Source">The address that outgoing connections come from.</param>
/// <param name="Quiet">How long an outgoing connection is kept while there is nothing to send.</param>
/// <param name="Stall">See <see cref="RingOptions.Stall"/>.</param>
internal sealed record LinkContext(
    IPAddress Source,
    TimeSpan Quiet,
    TimeSpan Stall,
    RingHandshake Handshake,
    IRingReceiver Receiver,
    RingCounters Counters,
    RejectionLog Refusals,
    ILogger Logger,
    Func<NodeId, string> NameOf);
