using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>How much MySQL shows about a session's use of the disk.</summary>
public enum RoomEvidence
{
    None,

    /// <summary>Its statement or transaction has worked for a while. MySQL does not show the files of a sort.</summary>
    Possible,

    /// <summary>It rebuilds a table, has large temporary tables or many changed rows, or writes to files fast.</summary>
    Certain,
}

/// <summary>A client's session that may take room on the disk. Sessions that are committing never count.</summary>
public sealed record RoomUser(ClientSession Session, RoomEvidence Evidence)
{
    /// <summary>It runs a statement that is long enough to be the cause. Ending one of many short ones would not stop the next.</summary>
    public bool HasStatement { get; init; }

    /// <summary>It has temporary tables or a transaction, whose files stay when a statement is ended.</summary>
    public bool KeepsRoom { get; init; }

    public bool RollsBack { get; init; }
}

/// <summary>The free bytes of a disk, and the clients that may use it.</summary>
public sealed record RoomUse(long Free, ImmutableArray<RoomUser> Users);

/// <summary>The clients whose statement, and those whose session is to be ended.</summary>
public sealed record RoomRemedy(ImmutableArray<ClientSession> Statements, ImmutableArray<ClientSession> Sessions)
{
    /// <summary>The agent's reserve is deleted, so that other clients can commit until a rollback has ended.</summary>
    public bool UsesReserve { get; init; }

    public bool IsEmpty => Statements.IsEmpty && Sessions.IsEmpty && !UsesReserve;
}

/// <summary>
/// R27: what is ended when a disk is about to be full. A statement goes before its session, and a certain cause before a guess.
/// </summary>
public static class RoomPolicy
{
    /// <summary>With so many free bytes, the room has returned.</summary>
    private const long Returned = DiskSpace.Enough * 2;

    /// <param name="fills">The free space has fallen again since the last decision.</param>
    /// <param name="ended">For each session that got a remedy: how long ago.</param>
    public static RoomRemedy Decide(RoomUse use, bool fills, IReadOnlyDictionary<long, TimeSpan> ended, Timing timing)
    {
        var open = use.Users.Where(user => !IsEnding(user, ended, timing.Heartbeat)).ToList();
        var suspects = fills ? Suspects(open, ended, timing) : [];
        var interruptible = suspects.Where(user => user.HasStatement && !ended.ContainsKey(user.Session.Id)).ToList();
        var stillHold = open.Where(user => user.KeepsRoom && use.Free < Returned)
            .Where(user => ended.GetValueOrDefault(user.Session.Id) >= timing.Lease);
        var sessions = suspects.Except(interruptible).Union(stillHold);
        var roomWillReturn = use.Users.Any(user => user.Evidence == RoomEvidence.Certain || user.RollsBack);
        return new RoomRemedy([.. interruptible.Select(user => user.Session)], [.. sessions.Select(user => user.Session)])
        {
            UsesReserve = roomWillReturn && use.Free < DiskSpace.MinFree,
        };
    }

    /// <summary>A remedy gets the least time, and then the time that the session needs to clean up.</summary>
    public static bool IsEnding(RoomUser user, IReadOnlyDictionary<long, TimeSpan> ended, TimeSpan least)
    {
        if (!ended.TryGetValue(user.Session.Id, out var ago))
        {
            return user.RollsBack;
        }

        var isSameStatement = user.HasStatement && user.Session.Milliseconds > ago.TotalMilliseconds;
        return user.RollsBack || isSameStatement || ago < least;
    }

    private static List<RoomUser> Suspects(List<RoomUser> users, IReadOnlyDictionary<long, TimeSpan> ended, Timing timing)
    {
        var certain = users.FindAll(user => user.Evidence == RoomEvidence.Certain);
        var lastRemedyMayHelp = ended.Values.Any(ago => ago < timing.Heartbeat);
        return certain.Count > 0 || lastRemedyMayHelp ? certain : users.FindAll(user => user.Evidence == RoomEvidence.Possible);
    }
}
