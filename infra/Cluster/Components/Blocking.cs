namespace MySqlHa.Infra.Components;

/// <summary>For constructors, which cannot await.</summary>
internal static class Blocking
{
    /// <summary>Runs the task on the thread pool, so that it cannot deadlock on the blocked caller.</summary>
    public static T Await<T>(Func<Task<T>> task) => Task.Run(task).GetAwaiter().GetResult();
}
