using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using MySqlHa.Forwarding;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>Creates a test's proxies and servers, and disposes of them afterwards.</summary>
public abstract class ProxyFixture : IAsyncLifetime
{
    private readonly List<IAsyncDisposable> _servers = [];
    private readonly List<ClientProxy> _proxies = [];

    /// <summary>Clients wait longer for a server than they do by default, because a busy machine may hold the test up meanwhile.</summary>
    private protected static ProxyOptions Options { get; } =
        new("127.0.0.1", 0, 0) { Threads = 3, Timeout = TimeSpan.FromSeconds(15) };

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _proxies.ForEach(p => p.Dispose());
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private protected ClientProxy Start(ProxyOptions options)
    {
        var proxy = ClientProxy.Start(options, NullLogger.Instance);
        _proxies.Add(proxy);
        return proxy;
    }

    private protected GreetingServer Server(char name, Func<Socket, CancellationToken, Task>? serve = null, bool greets = true)
    {
        var server = new GreetingServer(name, serve, greets);
        _servers.Add(server);
        return server;
    }

    private protected static ClientRoutes To(GreetingServer leader, long epoch = 1) => new(epoch, leader.Target, [], [leader.Id]);
}
