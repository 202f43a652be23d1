using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>The status that is known without another query: what the effect has read, and the rest from before.</summary>
internal static class KnownStatus
{
    /// <summary>Null: it has to be queried.</summary>
    public static MysqldStatus? After(MysqldStatus? before, Effect ended, EffectResult result) => (before, ended) switch
    {
        ({ } status, PromoteServer promoted) when result.Ok => status with
        {
            Writable = true,
            ReadOnlyToClients = promoted.ReadOnly,
            OfflineMode = status.OfflineMode || promoted.ClosesWith(result.Set) || result.ClosedToClients,
            Executed = status.Executed.Union(result.Set),
            SemiSyncSource = promoted.AcksNeeded > 0,
        },
        ({ } status, DemoteServer) when result.Ok => status with { Writable = false, Executed = status.Executed.Union(result.Set) },
        ({ } status, AwaitApplied) when result.Ok => status with { Executed = status.Executed.Union(result.Set) },
        _ => null,
    };
}
