using System.Runtime.CompilerServices;

namespace MySqlHa.Sessions;

internal static class TaskWaiting
{
    /// <summary>Waits for the task's end, and ignores its failure, timeout or cancellation.</summary>
    public static ConfiguredTaskAwaitable WithoutThrowing(this Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
