using MySqlHa.Model;

namespace MySqlHa.Guard;

/// <summary>What the agent has to do about its guard.</summary>
public enum GuardAction
{
    None,
    Start,

    /// <summary>The guard runs but does not answer: kill it, so that another one can be started.</summary>
    Kill,
}

/// <summary>Decides what the agent does about its guard.</summary>
public static class GuardPolicy
{
    /// <param name="silence">How long an order has been without an answer; zero: no order is pending.</param>
    /// <param name="lives">The process that answered last is running.</param>
    /// <param name="own">The agent starts its guard itself; otherwise a service manager does.</param>
    /// <param name="sinceStart">The time since the agent started one.</param>
    public static GuardAction Decide(TimeSpan silence, bool lives, bool own, TimeSpan sinceStart, Timing timing) =>
        lives ? silence > timing.Lease * 1.5 ? GuardAction.Kill : GuardAction.None
        : own && sinceStart > Timeout(timing) ? GuardAction.Start : GuardAction.None;

    /// <summary>Whether the guard counts as missing.</summary>
    public static bool IsMissing(TimeSpan silence, Timing timing) => silence > timing.Unguarded;

    /// <summary>How long a started guard may take to answer before another one is started.</summary>
    private static TimeSpan Timeout(Timing timing) => timing.Lease > TimeSpan.FromSeconds(2) ? timing.Lease : TimeSpan.FromSeconds(2);
}
