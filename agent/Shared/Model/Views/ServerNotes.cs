using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>What an agent reports about its server for the database's owner. No decision of the cluster depends on it.</summary>
public sealed record ServerNotes(string TimeZones, PasswordRotation? Password = null, TlsRefusals? TlsRefusals = null)
{
    /// <summary><see cref="TimeZones"/>: the server knows named zones.</summary>
    public const string Loaded = "loaded";

    /// <summary><see cref="TimeZones"/>: it does not know them yet, or has not been asked yet.</summary>
    public const string Pending = "pending";

    /// <summary><see cref="TimeZones"/>: the node has tried to load them as the leader, and could not.</summary>
    public const string Unavailable = "unavailable";

    /// <summary>When the rules of zones changed; null: not since mysqld's start. It keeps each zone that it has used.</summary>
    public DateTimeOffset? TimeZonesChangedAt { get; init; }

    /// <summary>Null: the node is not configured for one flush, and uses two.</summary>
    public OneFlushState? OneFlush { get; init; }

    /// <summary>Whom the leader has refused its binary log in the last minute, as user@host; null: nobody, or it does not lead.</summary>
    public ImmutableArray<string>? BinlogReaders { get; init; }

    /// <summary>Null: no table is blocked, or the node does not lead.</summary>
    public BlockedTable? BlockedTable { get; init; }

    /// <summary>A digest of the tools' accounts and passwords. No session has an earlier one. Null: unknown.</summary>
    public string? ToolLogins { get; init; }

    /// <summary>Whether the member's server lacks named time zones that the leader has, or is about to load.</summary>
    public static bool AwaitsTimeZones(ClusterView view, MemberView member)
    {
        var ofLeader = view.Leader is { } leader ? view.Member(leader)?.TimeZones : null;

        // The leader of a standby loads none: it has only those of the primary.
        var willLoad = ofLeader == Pending && view.Standby is not { ReadOnly: true };
        return member.TimeZones == Pending && (ofLeader == Loaded || willLoad);
    }
}

/// <summary>The last rotation of the application's password that a node's server and its client.cnf have.</summary>
/// <param name="Number">Counted from 1.</param>
/// <param name="Finished">False: the old password works too.</param>
public sealed record PasswordRotation(long Number, bool Finished);

/// <summary>Whether a node's commits wait only for the sync of the binary log.</summary>
/// <param name="Reason">Why they wait for that of the redo log too; empty if one flush is in force.</param>
public sealed record OneFlushState(bool InForce, string Reason);

/// <summary>Logins that a node refused because the client used no TLS.</summary>
public sealed record TlsRefusals(long Count, DateTimeOffset LastAt);

/// <summary>A table whose readers or writers have waited for its lock for seconds, usually behind an ALTER that waits too.</summary>
/// <param name="Table">With its schema.</param>
/// <param name="Waiting">How many sessions wait.</param>
/// <param name="Session">The session that has held a lock on it for the longest time.</param>
/// <param name="Account">That session's user@host.</param>
/// <param name="Doing">Its statement without values, or that it is idle.</param>
public sealed record BlockedTable(string Table, long Waiting, long Session, string Account, string Doing)
{
    public string Describe() => $"{Waiting} {(Waiting == 1 ? "session waits" : "sessions wait")} for the table {Table}, which session"
        + $" {Session} of {Account} holds ({Doing}). Let it finish, or run 'mysqlha kill-session {Session}'";
}
