using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>The status that is known without another query: what the effect has read, and the rest from before.</summary>
internal static class KnownStatus
{
    /// <summary>Null: it has to be queried.</summary>
    public static MysqldStatus? After(MysqldStatus? before, Effect ended, EffectResult result) => (before, ended) switch
    {
        ({ } status, PromoteServer promoted) when promoted.ValueIn(result) is { } begun => status with
        {
            Writable = true,
            ReadOnlyToClients = promoted.ReadOnly,
            OfflineMode = status.OfflineMode || promoted.ClosesWith(begun.First) || begun.SetsAside,
            Executed = status.Executed.Union(begun.First),
            SemiSyncSource = promoted.AcksNeeded > 0,
        },
        ({ } status, DemoteServer demote) when demote.ValueIn(result) is { } demoted =>
            status with { Writable = false, Executed = status.Executed.Union(demoted.Final) },
        ({ } status, AwaitApplied wait) when result.Ok =>
            status with { Executed = status.Executed.Union(wait.ValueIn(result) ?? GtidSet.Empty) },
        _ => null,
    };
}
