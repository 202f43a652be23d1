using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Holds a session's command back until it may be sent to the leader.</summary>
internal sealed class LeaderWait(SessionProxy proxy, Wire client, Attachment attachment)
{
    private SessionDrain Drain => attachment.Drain;

    /// <summary>Waits until a command may be sent, and returns its connection.</summary>
    /// <param name="command">Null: the first login.</param>
    public ValueTask<BackendConnection> ReadyAsync(ClientCommand? command, Instant deadline)
    {
        if (attachment.Link is { } link && IsReady(link))
        {
            return new(link);
        }

        return new(WaitAsync(command, deadline));
    }

    /// <summary>Whether the server of an ended connection still leads, and lets the session in.</summary>
    public async Task<bool> StillServesAsync(BackendConnection link)
    {
        var gate = proxy.Cluster.Gate;
        if (gate.Term != link.Term || gate.Closing.IsCancellationRequested)
        {
            return false;
        }

        using var probe = await attachment.Login.AttachAsync(gate, state: null);
        return probe is not null;
    }

    private bool IsReady(BackendConnection link)
    {
        var gate = proxy.Cluster.Gate;
        var leaderServes = gate is { Drain: null, IsOpen: true } && gate.Term == link.Term;
        if (!leaderServes || Drain.IsHeld)
        {
            return false;
        }

        return !attachment.AwaitsJob() && !attachment.IsLost(link, gate);
    }

    private async Task<BackendConnection> WaitAsync(ClientCommand? command, Instant deadline)
    {
        while (true)
        {
            while (attachment.AwaitsJob())
            {
                await proxy.Cluster.News.WaitAsync(Attachment.Retry).WithoutThrowing();
            }

            var gate = proxy.Cluster.Gate;
            var link = attachment.Link;
            if (link is not null && !attachment.IsLost(link, gate) && Drain.LetsPass(command))
            {
                return link;
            }

            var hasActed = await attachment.TendAsync(commandWaits: true);
            if (hasActed || gate != proxy.Cluster.Gate)
            {
                continue;
            }

            if (gate.IsOpen && !Drain.IsHeld && link?.Term == gate.Term)
            {
                return link;
            }

            ThrowIfWaitIsOver(deadline);
            if (gate.IsOpen)
            {
                await attachment.AttachOrLoseAsync(gate);
            }
            else
            {
                await client.Wakeup.WaitAsync();
            }
        }
    }

    private void ThrowIfWaitIsOver(Instant deadline)
    {
        if (!client.Has(1) && client.HasEnded)
        {
            throw new WireEndedException(client);
        }

        if (Clock.Now < deadline)
        {
            return;
        }

        if (attachment.Login.NoRoom is { } full)
        {
            throw new SessionClosedException(CloseReasons.Refused, full);
        }

        throw proxy.NoLeader(attachment.Login.Problem);
    }
}
