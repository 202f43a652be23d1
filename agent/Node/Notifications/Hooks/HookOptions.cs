namespace MySqlHa.Notifications;

/// <summary>The folder of the operator's hooks, and their time limit.</summary>
/// <param name="Directory">
/// Absolute path. A missing file, or one that this user may not execute, is not a hook; this is checked each time.
/// </param>
/// <param name="Limit">A hook that runs longer is killed, with all processes that it started. 100 ms to 10 min.</param>
/// <param name="SuitabilityEvery">From the end of one <c>suitability</c> run to the start of the next. 1 s to 1 h.</param>
public sealed record HookOptions(string Directory, TimeSpan Limit, TimeSpan SuitabilityEvery)
{
    /// <summary>The clock of <see cref="Limit"/>.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
