namespace MySqlHa.Model;

/// <summary>How a mysqld stopped leading. It is sent as a number, and a proxy takes one that it does not know for a crash.</summary>
public enum LeaderEnd
{
    /// <summary>It still leads, or its agent could not tell.</summary>
    Unknown = 0,

    /// <summary>It became read-only for a planned change.</summary>
    SteppedDown = 1,

    /// <summary>Its agent killed it, but not for a full disk.</summary>
    Fenced = 2,
    Crashed = 3,

    /// <summary>The kernel killed it for lack of memory.</summary>
    OutOfMemory = 4,

    /// <summary>It was killed, or ended, while its disk was full.</summary>
    DiskFull = 5,
}

/// <summary>What an agent knows of its mysqld in the last epoch that it led.</summary>
/// <param name="WorkedAgo">The time since it last worked, that is: answered its agent, and had no commits that stood still.</param>
public sealed record LeaderLife(long Epoch, TimeSpan WorkedAgo, LeaderEnd End);
