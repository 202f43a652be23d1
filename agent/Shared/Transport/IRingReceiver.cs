using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>
/// Receives the messages of the ring's members. Socket threads call it, possibly several at once, but one at a time for the frames of each
/// peer. It must not block: while a call runs the peer cannot send, and after two seconds it drops the connection. The receiver owns the
/// memory of the message.
/// </summary>
public interface IRingReceiver
{
    /// <summary>
    /// Receives a datagram that was encrypted with the ring's key by the node that it names. Duplicates are refused before. Datagrams may
    /// be lost, late or out of order.
    /// </summary>
    void OnDatagram(NodeId from, string fromHost, int fromPort, ReadOnlyMemory<byte> payload);

    /// <summary>
    /// Receives a frame of the node that the connection's certificate names. Frames arrive in the order in which they were sent, and some
    /// may be missing.
    /// </summary>
    void OnFrame(NodeId from, ReadOnlyMemory<byte> payload);
}
