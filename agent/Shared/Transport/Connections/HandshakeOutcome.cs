using System.Net.Security;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>The outcome of a handshake: a stream to an authenticated peer, or a refusal and the sentence that explains it.</summary>
internal closed record HandshakeOutcome
{
    /// <param name="Peer">The node that the peer's certificate names.</param>
    /// <param name="Stream">The encrypted stream. The receiver of the outcome has to dispose it.</param>
    /// <param name="Keys">The keys with which the two nodes authenticated themselves.</param>
    internal sealed record Proven(NodeId Peer, SslStream Stream, LinkKeys Keys) : HandshakeOutcome;

    internal sealed record Refused(RingRefusal Reason, string Sentence) : HandshakeOutcome;

    /// <summary>The connection ended, and the peer did nothing wrong: it closed the connection, or this node stopped.</summary>
    internal sealed record Ended(string Reason) : HandshakeOutcome;
}
