namespace MySqlHa.Tests.Fixtures.Acceptance;

/// <summary>Clients that write in the background until they are stopped or disposed. A subclass defines their load.</summary>
internal abstract class WriterGroup : IAsyncDisposable
{
    private Task _writing = Task.CompletedTask;
    private volatile bool _isStopped;

    protected bool IsStopped => _isStopped;

    /// <summary>Waits for the writes under way. Throws if a writer has failed.</summary>
    public Task StopAsync()
    {
        _isStopped = true;
        return _writing;
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    /// <param name="write">Gets the writer's number, and writes until <see cref="IsStopped"/>.</param>
    protected void StartWriters(int count, Func<int, Task> write) =>
        _writing = Task.WhenAll(Enumerable.Range(0, count).Select(writer => Task.Run(() => write(writer))));
}
