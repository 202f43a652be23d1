namespace MySqlHa.Forwarding;

/// <summary>Passes on a packet that may complete the login to a leader that is not writable yet.</summary>
internal static class LoginRelay
{
    // A server that refuses a login closes the connection at once. If it closes it later than this, in milliseconds, the last packet was no
    // refusal.
    private const int RefusalWithin = 20;

    /// <summary>False: a connection is broken.</summary>
    public static bool PassAnswer(Relay relay, Session session, EarlyLogin early, long now)
    {
        var client = session.Client;
        var server = session.Server;
        var good = relay.Take(server, client, out var said);
        if (!said.IsEmpty)
        {
            session.Asking = false;
            session.Heard = now;
            if (good)
            {
                good = relay.Give(client, early.OnServerData(said).Span);
            }
        }

        if (!good || !server.Ended)
        {
            return good;
        }

        var refusal = early.TakeRefusal(now - session.Heard <= RefusalWithin);
        return relay.Give(client, refusal.Span);
    }
}
