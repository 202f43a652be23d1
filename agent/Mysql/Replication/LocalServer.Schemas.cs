using MySqlHa.Administration;
using MySqlHa.Connections;
using static MySqlHa.Connections.Outcomes;

namespace MySqlHa.Replication;

// A leader's regular work on users' events and tables.
public sealed partial class LocalServer
{
    /// <summary>Called regularly on a leader: records events that users disabled, and enables those from a follower's dump.</summary>
    public Task<Outcome<int>> SettleEventsAsync(CancellationToken cancellation) =>
        RunAsync(_slow, Events.SettleAsync, cancellation);

    public Task<Outcome<long>> CountDefinitionWarningsAsync(CancellationToken cancellation) =>
        RunAsync(_slow, Events.CountDefinitionWarningsAsync, cancellation);
}
