using MySqlHa.Consensus;

namespace MySqlHa.Core;

/// <summary>
/// Chooses the messages that are useless when they are late. On a TCP stream one lost packet delays everything after it by 200 ms and more,
/// and five times that is a lease. So these messages are sent as datagrams too, and the copy that arrives first counts; they may be lost,
/// late, duplicated or out of order anyway. Messages that request a change, such as a hand-over or a longer lease, are not among them,
/// because an attacker may send an old datagram again.
/// </summary>
public static class Urgency
{
    /// <summary>How many bytes of log entries fit into one datagram, with everything around them.</summary>
    private const int MaxEntryBytes = 800;

    public static bool Of(PeerMessage message) => message switch
    {
        LeaseRequest or LeaseResponse or ReadIndexRequest or ReadIndexResponse => true,
        RaftFrame { Message: AppendRequest append } => append.Entries.Sum(e => e.Data.Length) <= MaxEntryBytes,
        RaftFrame { Message: AppendResponse or VoteRequest or VoteResponse } => true,
        _ => false,
    };
}
