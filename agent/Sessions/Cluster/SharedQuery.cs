namespace MySqlHa.Sessions;

/// <summary>A query whose answer has to be newer than its question. All who ask during one run share the next. Thread-safe.</summary>
internal sealed class SharedQuery<T>
{
    private readonly Lock _lock = new();
    private Task _last = Task.CompletedTask;
    private Task<T>? _next;

    public Task<T> NextAsync(Func<Task<T>> query)
    {
        lock (_lock)
        {
            var before = _last;
            _last = _next ??= Task.Run(async () =>
            {
                await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                lock (_lock)
                {
                    _next = null;
                }

                return await query();
            });
            return _next;
        }
    }
}
