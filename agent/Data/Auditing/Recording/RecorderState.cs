using System.Text.Json.Serialization;

namespace MySqlHa.Auditing;

/// <summary>What a node's audit knows between two rounds. It has no values, and is kept for the next agent.</summary>
internal sealed class RecorderState
{
    /// <summary>The boot of the machine in which this was written.</summary>
    public string Boot { get; set; } = "";

    /// <summary>The end of the last batch, in Unix milliseconds.</summary>
    public long BatchedUntil { get; set; }

    /// <summary>All of the general log before this time is read.</summary>
    public long ReadUntil { get; set; }

    /// <summary>With <see cref="Number"/>: the last file that was read.</summary>
    public long Life { get; set; }

    public long Number { get; set; }

    /// <summary>The number of the last recorded request of an operator.</summary>
    public long Request { get; set; }

    /// <summary>What the server's global sql_mode has had in this life.</summary>
    public SqlModes ServerModes { get; set; }

    public Dictionary<uint, LoggedSession> Sessions { get; set; } = [];

    /// <summary>They wait one round for the notes of proxies about their sessions.</summary>
    public List<HeldRecord> Held { get; set; } = [];
}

/// <param name="Connection">0: the record belongs to no session.</param>
/// <param name="IsAlwaysKept">It is not left out with the cluster's own sessions.</param>
internal sealed record HeldRecord(uint Connection, AuditRecord Record, bool IsAlwaysKept = false);

/// <summary>One connection to the server, as far as the general log, the server's list and the notes of proxies show it.</summary>
internal sealed class LoggedSession
{
    /// <summary>Null: only a proxy has named the connection yet.</summary>
    public string? User { get; set; }

    /// <summary>The address that the server sees.</summary>
    public string Host { get; set; } = "";

    public string? Schema { get; set; }

    /// <summary>The address that a proxy has named; null: none did.</summary>
    public string? Client { get; set; }

    /// <summary>See <see cref="Model.ProxiedClient.From"/>.</summary>
    public string? From { get; set; }

    public SqlModes Modes { get; set; }

    /// <summary>It is a thread of the server, or its only login was as one of the cluster's accounts from a member.</summary>
    public bool MayBeOwn { get; set; }

    /// <summary>The server logs a login before it decides, and not every refusal. Null: the outcome of the last one is recorded.</summary>
    public DateTimeOffset? LoginAt { get; set; }

    /// <summary>The number of rounds in a row in which the server has not listed it.</summary>
    public int Missed { get; set; }

    /// <summary>How many entries had ended like a login when its own was read; 0: unknown.</summary>
    [JsonIgnore]
    public long Logins { get; set; }

    [JsonIgnore]
    public bool IsOwn => MayBeOwn && Client is null;
}

/// <summary>A session in the server's own list.</summary>
/// <param name="User">Null: it has not logged in yet.</param>
/// <param name="IsReplication">It repeats what the leader's audit has recorded.</param>
internal sealed record ListedSession(string? User, string Host, string? Schema, bool IsReplication);
