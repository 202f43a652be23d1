namespace MySqlHa.Transport;

/// <summary>
/// Runs work that blocks on a socket in a thread of its own. The kernel wakes that thread directly, and work in the thread pool never
/// delays it.
/// </summary>
internal static class OwnThread
{
    internal static Task<T> RunAsync<T>(string name, Func<T> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        })
        { Name = name, IsBackground = true }.Start();
        return done.Task;
    }

    internal static Task RunAsync(string name, Action work) => RunAsync(name, () =>
    {
        work();
        return true;
    });
}
