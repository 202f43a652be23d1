namespace MySqlHa.Sessions;

/// <summary>A query whose answer has to be newer than its question. All who ask during one run share the next. Thread-safe.</summary>
public sealed class SharedQuery<T>
{
    private readonly Lock _lock = new();
    private Task _last = Task.CompletedTask;
    private Task<T>? _next;

    public Task<T> NextAsync(Func<Task<T>> query)
    {
        lock (_lock)
        {
            var before = _last;
            _next ??= Task.Run(() => RunAfterAsync(before, query));
            _last = _next;
            return _next;
        }
    }

    private async Task<T> RunAfterAsync(Task before, Func<Task<T>> query)
    {
        await before.WithoutThrowing();
        lock (_lock)
        {
            _next = null;
        }

        return await query();
    }
}
