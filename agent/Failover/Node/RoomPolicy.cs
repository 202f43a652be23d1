using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>How much MySQL shows about a session's use of the disk.</summary>
public enum RoomEvidence
{
    None,

    /// <summary>Its statement or transaction has worked for a while. MySQL does not show the files of a sort.</summary>
    Possible,

    /// <summary>It rebuilds a table, or has large temporary tables or many changed rows.</summary>
    Certain,
}

/// <summary>A client's session that may take room on the disk. Sessions that are committing never count.</summary>
public sealed record RoomUser(ClientSession Session, RoomEvidence Evidence)
{
    public bool HasStatement { get; init; }

    /// <summary>It has temporary tables or a transaction, whose files stay when a statement is ended.</summary>
    public bool KeepsRoom { get; init; }

    public bool RollsBack { get; init; }
}

/// <summary>The free bytes of a disk, and the clients that may use it.</summary>
public sealed record RoomUse(long Free, ImmutableArray<RoomUser> Users);

/// <summary>The clients whose statement, and those whose session is to be ended.</summary>
public sealed record RoomRemedy(ImmutableArray<ClientSession> Statements, ImmutableArray<ClientSession> Sessions);

/// <summary>R27: what is ended when a disk is about to be full. A statement goes before its session, and a certain cause before a guess.</summary>
public static class RoomPolicy
{
    /// <summary>With so many free bytes, the room has returned.</summary>
    private const long Returned = DiskSpace.Enough * 2;

    /// <param name="fills">The free space has fallen again since the last decision.</param>
    /// <param name="ended">For each session that got a remedy: how long ago.</param>
    public static RoomRemedy Decide(RoomUse use, bool fills, IReadOnlyDictionary<long, TimeSpan> ended, Timing timing)
    {
        var open = use.Users.Where(user => !IsEnding(user, ended, timing)).ToList();
        var suspects = fills ? Suspects(open, ended, timing) : [];
        var interruptible = suspects.Where(user => user.HasStatement && !ended.ContainsKey(user.Session.Id)).ToList();
        var stillHold = open.Where(user => ended.ContainsKey(user.Session.Id) && user.KeepsRoom && use.Free < Returned);
        var sessions = suspects.Except(interruptible).Union(stillHold);
        return new RoomRemedy([.. interruptible.Select(user => user.Session)], [.. sessions.Select(user => user.Session)]);
    }

    /// <summary>A remedy gets a lease, and then the time that the session needs to clean up.</summary>
    public static bool IsEnding(RoomUser user, IReadOnlyDictionary<long, TimeSpan> ended, Timing timing)
    {
        if (!ended.TryGetValue(user.Session.Id, out var ago))
        {
            return user.RollsBack;
        }

        var isSameStatement = user.HasStatement && user.Session.Milliseconds > ago.TotalMilliseconds;
        return user.RollsBack || isSameStatement || ago < timing.Lease;
    }

    private static List<RoomUser> Suspects(List<RoomUser> users, IReadOnlyDictionary<long, TimeSpan> ended, Timing timing)
    {
        var certain = users.FindAll(user => user.Evidence == RoomEvidence.Certain);
        var lastRemedyMayHelp = ended.Values.Any(ago => ago < timing.Heartbeat);
        return certain.Count > 0 || lastRemedyMayHelp ? certain : users.FindAll(user => user.Evidence == RoomEvidence.Possible);
    }
}
