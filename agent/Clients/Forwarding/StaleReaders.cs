using System.Net;
using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>
/// Decides when the readers of a follower that is too far behind are closed: before their next request, or when they are idle. So the
/// answer to a running statement arrives whole. Which of them are in a snapshot or in a pause of an answer, only the follower knows.
/// </summary>
internal sealed class StaleReaders
{
    /// <summary>The check interval, in milliseconds.</summary>
    public const int Interval = 250;

    /// <summary>After this many milliseconds without traffic, the follower has listed a statement that still runs.</summary>
    private const int IdleAfter = 3_000;

    private Dictionary<NodeId, ILookup<int, OpenRead>> _reads = [];
    private long _next;

    public bool AreAny => _reads.Count > 0;

    public void Follow(ClientRoutes routes) =>
        _reads = routes.Stale.ToDictionary(server => server.Node, server => server.Reads.ToLookup(read => read.Port));

    public bool RefusesRequest(Session session) => IsStale(session, out var read) && read?.Snapshot is null;

    /// <summary>Empty until the next check is due.</summary>
    public IEnumerable<Session> IdleIn(SessionTable sessions, long now)
    {
        if (!AreAny || now < _next)
        {
            return [];
        }

        _next = now + Interval;
        return sessions.All().Where(
            session => session.IsQuiet && now - session.ActiveAt >= IdleAfter && IsStale(session, out var read) && read is null);
    }

    private static bool IsFrom(OpenRead read, IPEndPoint own) => !IPAddress.TryParse(read.Host, out var host) || host.Equals(own.Address);

    private bool IsStale(Session session, out OpenRead? read)
    {
        read = null;
        var isReader = session is { Port: ClientPort.ReadOnly, Stage: SessionStage.Open };
        if (!isReader || !_reads.TryGetValue(session.Target!.Node, out var reads))
        {
            return false;
        }

        if (reads.Count > 0 && SocketCalls.OwnEnd(session.Server.Socket) is { } own)
        {
            read = reads[own.Port].FirstOrDefault(listed => IsFrom(listed, own));
        }

        return true;
    }
}
