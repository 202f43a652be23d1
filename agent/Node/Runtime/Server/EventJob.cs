using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>On a leader: keeps scheduled events as their owners left them, and names those that stay off for another reason.</summary>
internal sealed class EventJob(LoopPort loop)
{
    public async Task<string> CheckAsync(LocalServer server, CancellationToken life)
    {
        var outcome = await server.SettleEventsAsync(life);
        foreach (var note in server.EventReconciler.TakeNotes())
        {
            loop.PostOrWait(new EventRaised(new Reason(EventCodes.EventOff, note)));
        }

        return outcome is Outcome<int>.Refused refused ? refused.Refusal.Sentence : "";
    }
}
