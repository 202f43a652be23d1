using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>On a leader: keeps scheduled events as users left them.</summary>
internal sealed class EventUpkeep(DeferredLoop loop)
{
    public async Task<string> CheckAsync(LocalServer server, CancellationToken life)
    {
        if (loop.LeaseRuns())
        {
            _ = await server.SettleEventsAsync(life);
        }

        return "";
    }
}
