using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>The answer of the running mysqld to a status query.</summary>
public sealed record MysqldStatus
{
    public required string ServerUuid { get; init; }
    public string Version { get; init; } = "";
    public bool Writable { get; init; }

    /// <summary>read_only is on without super_read_only, so only administrators can write.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ReadOnlyToClients { get; init; }

    public bool OfflineMode { get; init; }
    public GtidSet Executed { get; init; } = GtidSet.Empty;

    /// <summary>The transactions that were received into the relay log, applied or not, as far as the server remembers.</summary>
    public GtidSet Received { get; init; } = GtidSet.Empty;
    public GtidSet Purged { get; init; } = GtidSet.Empty;
    public bool ReceiverRunning { get; init; }
    public bool ReceiverConnecting { get; init; }
    public string SourceHost { get; init; } = "";
    public int ReceiverErrorNumber { get; init; }
    public string ReceiverError { get; init; } = "";
    public bool ApplierRunning { get; init; }
    public string ApplierError { get; init; } = "";

    /// <summary>MySQL's error number; 0: none.</summary>
    public int ApplierErrorNumber { get; init; }

    /// <summary>The user's table at which the applier stopped; null: unknown. No other node needs to know it.</summary>
    [JsonIgnore]
    public TableName? ApplierTable { get; init; }

    /// <summary>The long statement that the applier runs, like <c>ALTER TABLE shop.orders</c>; null: none.</summary>
    public string? Applying { get; init; }

    /// <summary>How long that still needs if it is as fast as on the leader; null: unknown.</summary>
    public int? ApplyingSecondsLeft { get; init; }

    /// <summary>Why the rest of the relay log cannot be read, and so will never be applied. Empty: it can.</summary>
    public string RelayLogProblem { get => field ?? ""; init; }
    public double? LagSeconds { get; init; }

    /// <summary>All open connections, including those of agents and followers.</summary>
    public int? Connections { get; init; }

    /// <summary>Sessions whose commit waits for an acknowledgement.</summary>
    public int WaitingSessions { get; init; }

    /// <summary>The transactions in this leader's binary log that are not committed yet. Other nodes do not get this property.</summary>
    [JsonIgnore]
    public GtidSet UnderWay { get; init; } = GtidSet.Empty;

    /// <summary>It still reads the pages that it had cached before its start, and would be slow as a leader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LoadsCache { get; init; }

    /// <summary>How many attached receivers acknowledge.</summary>
    public int AttachedAckers { get; init; }

    /// <summary>A commit of an account statement waits for an acknowledgement, and with it every login.</summary>
    public bool LoginsWait { get; init; }
    public bool SemiSyncSource { get; init; }
    public bool SemiSyncReplica { get; init; }

    /// <summary>A checksum of the table of markers, which only agents write to.</summary>
    public string Markers { get => field ?? ""; init; }

    public GtidSet Holds => Executed.Union(Received);

    /// <summary>Facts that decide whether it can be cloned.</summary>
    public CloneFacts? ForClone { get; init; }

    public bool AllApplied => Executed.Contains(Received);

    /// <summary><see cref="Applying"/> with the expected wait, for messages.</summary>
    public string? ApplyingWithWait() => (Applying, ApplyingSecondsLeft) switch
    {
        (null, _) => null,
        (_, null) => Applying,
        (_, < 120) => $"{Applying} (about {ApplyingSecondsLeft} s more)",
        _ => $"{Applying} (about {ApplyingSecondsLeft / 60} min more)",
    };

    /// <summary>The receiver has stopped with an error. Those from 2000 to 2999 are the network's, and do not count.</summary>
    public bool ReceiverHasFailed() =>
        !ReceiverRunning && ReceiverErrorNumber is > 0 and (< 2000 or > 2999);
}
