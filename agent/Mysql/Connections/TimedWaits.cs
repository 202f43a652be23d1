namespace MySqlHa.Connections;

public static class TimedWaits
{
    /// <summary>Waits for the task's end, but at most this time, and leaves no timer behind. The task's failure is not thrown.</summary>
    public static async Task<bool> EndsWithinAsync(this Task task, TimeSpan time, CancellationToken cancellation = default)
    {
        await task.WaitAsync(time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
