namespace MySqlHa.Model;

/// <summary>R20: what the leader asks of session proxies before a switchover.</summary>
public enum DrainStep
{
    None,

    /// <summary>Log in at the next leader, and report when every session has been between two transactions once.</summary>
    Prepare,

    /// <summary>Begin no transaction, and report when all have ended.</summary>
    Hold,
}

/// <summary>R20: which sessions a step waits for.</summary>
public enum DrainWait
{
    /// <summary>Running commands, and transactions that cannot be read again.</summary>
    Usual,

    /// <summary>All that the switchover could cost an error, because an operator gave --grace.</summary>
    All,

    /// <summary>The last hold. After <see cref="SessionRoute.ShortHold"/> it waits only until the sessions' state is saved.</summary>
    Last,
}

/// <summary>What one agent knows of the leader, for session proxies.</summary>
/// <param name="Epoch">The newest epoch, open or closed.</param>
/// <param name="Writer">Its leader, while that is known to be writable.</param>
public sealed record SessionRoute(string Cluster, long Epoch, bool Closed, bool Established, RouteTarget? Writer)
{
    public static readonly SessionRoute None = new("", 0, false, false, null);

    public static readonly TimeSpan ShortHold = TimeSpan.FromSeconds(0.25);

    /// <summary>Only the leader's agent asks for a step.</summary>
    public DrainStep Step { get; init; }

    public DrainWait Wait { get; init; }

    /// <summary>Numbers the steps, so that a late report does not count for a later one.</summary>
    public long Round { get; init; }

    /// <summary>R23: the agent's machine is about to reboot, so the proxy of that node closes its sessions.</summary>
    public bool Reboots { get; init; }

    /// <summary>The server that takes the writes after the drain; null: unknown, or it allows no login yet.</summary>
    public RouteTarget? Next { get; init; }

    /// <summary>Null: there never was a link.</summary>
    public LinkRoute? Link { get; init; }

    /// <summary>R25: another cluster takes the writes. The leader serves reads, and no session waits for it to become writable.</summary>
    public bool ReadOnly { get; init; }
}

/// <summary>R21, for session proxies.</summary>
/// <param name="SideSince">See <see cref="LinkRecord.SideSince"/>.</param>
/// <param name="Source">Null: the source does not take the writes.</param>
/// <param name="ChangesDirection">A switch or a return is under way, so both sides will have the same rows.</param>
public sealed record LinkRoute(long Revision, long SideSince, RouteTarget? Source, bool ChangesDirection);
