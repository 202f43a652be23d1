namespace MySqlHa.Sessions;

/// <summary>
/// Ends logins whose clients stall. A host that opens a thousand connections at once is slow with each, so the limit grows with the number
/// of logins under way. Thread-safe.
/// </summary>
internal sealed class LoginPatience(TimeProvider clock)
{
    /// <summary>For each of the first packet, TLS and the password. It is the default of MySQL's connect_timeout.</summary>
    public static readonly TimeSpan Usual = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ForEachOther = TimeSpan.FromMilliseconds(50);

    /// <summary>Limits how long a crowd of silent clients keeps its connections.</summary>
    private static readonly TimeSpan LongestExtension = TimeSpan.FromSeconds(50);

    private int _underWay;

    /// <summary>Counts a login while it waits for something other than its client.</summary>
    public async Task WaitAsync(Task turn)
    {
        _ = Interlocked.Increment(ref _underWay);
        await turn.WithoutThrowing();
        _ = Interlocked.Decrement(ref _underWay);
    }

    /// <param name="abort">Makes the step fail.</param>
    public async Task<T> LimitAsync<T>(Task<T> step, Action abort)
    {
        await WaitAsync(WatchAsync(step, abort));
        return await step;
    }

    private async Task WatchAsync(Task step, Action abort)
    {
        await step.WaitAsync(Usual, clock).WithoutThrowing();
        if (step.IsCompleted)
        {
            return;
        }

        var extension = ForEachOther * Math.Max(0, Volatile.Read(ref _underWay) - 1);
        await step.WaitAsync(extension < LongestExtension ? extension : LongestExtension, clock).WithoutThrowing();
        if (!step.IsCompleted)
        {
            abort();
        }
    }
}
