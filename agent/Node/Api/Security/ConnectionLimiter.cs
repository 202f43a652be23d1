using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace MySqlHa.Api;

/// <summary>
/// Limits the number of the API's connections. When the limit is reached, a new connection replaces the one whose last request is the
/// oldest. So nobody can block the API, and the health checks of load balancers with it, by holding connections open.
/// </summary>
internal sealed class ConnectionLimiter(int most)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<ConnectionContext> _longestFirst = new();
    private readonly Dictionary<string, LinkedListNode<ConnectionContext>> _byId = [];
    private readonly HashSet<string> _kept = [];

    /// <summary>Counts the connection for as long as it lasts.</summary>
    public async Task HoldAsync(ConnectionContext connection, Func<Task> next)
    {
        ConnectionContext? tooMany;
        lock (_lock)
        {
            var isFull = _byId.Count >= most;
            tooMany = isFull ? _longestFirst.FirstOrDefault(MayBeClosed) : null;
            if (tooMany is not null)
            {
                Forget(tooMany.ConnectionId);
            }

            _byId[connection.ConnectionId] = _longestFirst.AddLast(connection);
        }

        tooMany?.Abort(new ConnectionAbortedException("another connection takes its place"));
        try
        {
            await next();
        }
        finally
        {
            lock (_lock)
            {
                Forget(connection.ConnectionId);
            }
        }
    }

    /// <summary>Marks the request's connection as the most recently used one.</summary>
    public Task MarkUsedAsync(HttpContext context, RequestDelegate next)
    {
        lock (_lock)
        {
            if (_byId.TryGetValue(context.Connection.Id, out var node))
            {
                _longestFirst.Remove(node);
                _longestFirst.AddLast(node);
            }
        }

        return next(context);
    }

    /// <summary>Runs the work, and until it is done never closes the caller's connection to make room for others.</summary>
    public async Task<T> KeepOpenAsync<T>(HttpContext context, Func<Task<T>> work)
    {
        lock (_lock)
        {
            _ = _kept.Add(context.Connection.Id);
        }

        try
        {
            return await work();
        }
        finally
        {
            lock (_lock)
            {
                _ = _kept.Remove(context.Connection.Id);
            }
        }
    }

    /// <summary>Stops counting the caller's connection, which has a limit of its own.</summary>
    public void Exempt(HttpContext context)
    {
        lock (_lock)
        {
            Forget(context.Connection.Id);
        }
    }

    private bool MayBeClosed(ConnectionContext open) => !_kept.Contains(open.ConnectionId);

    private void Forget(string id)
    {
        if (_byId.Remove(id, out var node))
        {
            _longestFirst.Remove(node);
        }
    }
}
