using MySqlHa.Model;
using MySqlHa.Failover;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>Converts the result of a status query for the core.</summary>
internal static class SeenServer
{
    public static MysqldStatus StatusOf(ServerStatus status) => new()
    {
        ServerUuid = status.ServerUuid,
        Version = status.Version,
        Writable = !status.SuperReadOnly,
        ReadOnlyToClients = status is { ReadOnly: true, SuperReadOnly: false },
        OfflineMode = status.OfflineMode,
        Executed = status.Executed,
        Received = status.Received,
        Purged = status.Purged,
        ReceiverRunning = status.Receiver.State == ReplicationState.On,
        ReceiverConnecting = status.Receiver.State == ReplicationState.Connecting,
        SourceHost = status.Receiver.SourceHost,
        ReceiverErrorNumber = status.Receiver.ErrorNumber,
        ReceiverError = status.Receiver is { ErrorNumber: > 0 and var no, ErrorText: var said } ? $"error {no}: {Quoted.Of(said)}" : "",
        ApplierRunning = status.Applier.State == ReplicationState.On,
        ApplierError = status.Applier.ErrorText,
        ApplierErrorNumber = status.Applier.ErrorNumber,
        ApplierTable = status.Applier.Table,
        Applying = status.Applier.Applying?.What,
        ApplyingSecondsLeft = (int?)status.Applier.Applying?.Left?.TotalSeconds,
        LagSeconds = status.Lag?.TotalSeconds,
        WaitingSessions = status.SemiSync.WaitSessions,
        Connections = status.ThreadsConnected,
        UnderWay = status.UnderWay,
        LoginsWait = status.LoginsWait,
        LoadsCache = status.LoadsCache,
        AttachedAckers = status.SemiSync.SourceClients,
        // Enabled and active: MySQL deactivates it when a wait times out.
        SemiSyncSource = status.SemiSync is { SourceEnabled: true, SourceActive: true },
        SemiSyncReplica = status.SemiSync.ReplicaActive,
        Markers = status.Markers,
        ForClone = FactsOf(status.ForClone),
    };

    private static CloneFacts FactsOf(CloneSettings settings) => new(
        settings.CharacterSet, settings.Collation, settings.PageSize, settings.DataFilePath, settings.LowerCase, settings.MaxAllowedPacket);
}
