namespace MySqlHa.Forwarding;

/// <summary>
/// Finds sessions with a peer that vanished before it acknowledged the last bytes. The kernel sends no keepalive probes then, and would
/// give up only after a quarter of an hour. A client that merely pauses acknowledges what is sent.
/// </summary>
internal sealed class LostPeers
{
    /// <summary>The check interval, in milliseconds.</summary>
    public const int Interval = 10_000;

    private long _next;

    /// <summary>Empty until the next check is due.</summary>
    public IEnumerable<Session> In(SessionTable sessions, long now)
    {
        if (now < _next)
        {
            return [];
        }

        _next = now + Interval;
        return sessions.All().Where(session => IsLost(session.Client) || IsLost(session.Server));
    }

    private static bool IsLost(SocketEnd end) => end.Socket >= 0 && SocketCalls.IsLost(end.Socket);
}
