using MySqlHa.Linux;

namespace MySqlHa.Forwarding;

/// <summary>Registers in the poller which events of a session's two sockets are needed.</summary>
internal sealed class SocketInterest(Poller poller)
{
    /// <summary>Updates the registration to what the session can do next.</summary>
    public void Update(Session session)
    {
        var client = session.Client;
        var server = session.Server;
        var ofClient = Wanted(client, server);
        var ofServer = Wanted(server, client);
        Set(
            session,
            session.Early is { HoldsClient: true } ? (ofClient & ~Readiness.Input) | Readiness.PeerEnded : ofClient,
            session.Early is { Listens: false } ? ofServer & ~Readiness.Input : ofServer);
    }

    private static Readiness Wanted(SocketEnd end, SocketEnd other) =>
        (!end.Ended && other.Held.IsEmpty ? Readiness.Input : Readiness.None) | (end.Held.IsEmpty ? Readiness.None : Readiness.Output);

    public void Set(Session session, Readiness ofClient, Readiness ofServer)
    {
        Set(session.Client, ofClient, SessionTable.Token(session, server: false));
        Set(session.Server, ofServer, SessionTable.Token(session, server: true));
    }

    /// <summary>A socket without needed events is removed from the poller, which would otherwise report its end again and again.</summary>
    private void Set(SocketEnd end, Readiness wanted, ulong token)
    {
        if (end.Asked == wanted)
        {
            return;
        }

        if (wanted == Readiness.None)
        {
            poller.Remove(end.Socket);
        }
        else if (end.Asked == Readiness.None)
        {
            poller.Add(end.Socket, wanted, token);
        }
        else
        {
            poller.Change(end.Socket, wanted, token);
        }

        end.Asked = wanted;
    }
}
