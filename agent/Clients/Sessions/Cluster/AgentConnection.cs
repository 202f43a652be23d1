using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.WebSockets;
using System.Security.Authentication;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>How a proxy authenticates to agents, and verifies them.</summary>
/// <param name="ServerName">The name to request in the TLS handshake; null: that of the address.</param>
public sealed record AgentAccess(
    string Token, string? ServerName, SslClientAuthenticationOptions Tls);

/// <summary>
/// The connection to one agent, which is opened again whenever it ends. Nothing outlasts a connection: its end clears the notice and
/// answers all open questions with null, so a dead agent cannot keep a hold in force.
/// </summary>
internal sealed class AgentConnection(
    DnsEndPoint address, SessionProxyOptions options, Action<AgentConnection> changed)
{
    /// <summary>Three heartbeats, the silence after which the connection is given up anyway.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Short, because a drain waits only for the proxies that are connected.</summary>
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(0.2);

    /// <summary>Longer, because a refusal lasts until somebody changes a token, a certificate or the agent.</summary>
    private static readonly TimeSpan RetryRefused = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<long, TaskCompletionSource<AgentMessage?>> _calls = new();
    private volatile MessageSocket<AgentMessage, ProxyMessage>? _socket;
    private long _lastCall;

    /// <summary>Null: not connected.</summary>
    public AgentNotice? Notice { get; private set; }

    /// <summary>Why the agent does not accept this proxy, or the reverse; null: nothing is known against it.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The last step of this agent's drains that is done.</summary>
    public long Round { get; set; }

    /// <summary>The node has left the cluster.</summary>
    public bool IsDismissed { get; set; }

    public void Report(ProxyReport report) =>
        _socket?.Send(new ProxyMessage { Report = report with { Round = Round } });

    public void Tell(ProxiedClients clients) => _socket?.Send(new ProxyMessage { Clients = clients });

    /// <summary>Null: no answer came.</summary>
    public async Task<AgentMessage?> AskAsync(
        ProxyMessage question, TimeSpan? timeout = null, CancellationToken cancellation = default)
    {
        var call = Interlocked.Increment(ref _lastCall);
        var answer = new TaskCompletionSource<AgentMessage?>(
            TaskCreationOptions.RunContinuationsAsynchronously);
        _calls[call] = answer;
        try
        {
            if (_socket is not { } socket)
            {
                return null;
            }

            socket.Send(question with { Call = call });
            return await answer.Task.WaitAsync(timeout ?? AnswerTimeout, cancellation);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            return null;
        }
        finally
        {
            _ = _calls.TryRemove(call, out _);
        }
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        var logged = "";
        while (!stopping.IsCancellationRequested && !IsDismissed)
        {
            using var socket = new ClientWebSocket();
            try
            {
                await ConnectAsync(socket, stopping);
                Refusal = null;
                Round = 0;
                logged = "";
                _socket = new(socket, ProxyJson.Default.AgentMessage, ProxyJson.Default.ProxyMessage);
                await _socket.RunAsync(Receive, stopping);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                var agent = $"the agent at {address.Host}:{address.Port}";
                Refusal = RefusalIn(e, socket.HttpStatusCode) is { } why ? $"{agent} {why}" : null;
                var problem = Refusal ?? $"{agent} does not answer: {CauseOf(e)}";
                if (problem != logged && !stopping.IsCancellationRequested)
                {
                    logged = problem;
                    options.Log(problem);
                }
            }

            Disconnected();
            await Task.Delay(Refusal is null ? Retry : RetryRefused, stopping).WithoutThrowing();
        }
    }

    private void Disconnected()
    {
        _socket = null;
        Notice = null;
        foreach (var call in _calls.Values)
        {
            _ = call.TrySetResult(null);
        }

        changed(this);
    }

    private static string CauseOf(Exception e) => e is OperationCanceledException
        ? "timed out"
        : PlainText.OneLine(e.GetBaseException().Message);

    private static string? RefusalIn(Exception e, HttpStatusCode status) => status switch
    {
        HttpStatusCode.Unauthorized =>
            "does not know the token; add its line to the api.tokens file",
        HttpStatusCode.Forbidden =>
            "refuses the token's role; make a token with 'mysqlha token new --role proxy'",
        _ => e.InnerException?.InnerException is AuthenticationException
            ? "shows a certificate that cannot be verified; pass the cluster's CA with --ca, and the node's own address with --address"
            : null,
    };

    private async Task ConnectAsync(ClientWebSocket socket, CancellationToken stopping)
    {
        var access = options.Access();
        var handler = new SocketsHttpHandler
        {
            SslOptions = access.Tls,
            UseProxy = false,
            AllowAutoRedirect = false,
        };
        using var http = new HttpMessageInvoker(handler);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        timeout.CancelAfter(AnswerTimeout);
        socket.Options.CollectHttpResponseDetails = true;
        socket.Options.SetRequestHeader("Authorization", $"Bearer {access.Token}");
        if (access.ServerName is { } name)
        {
            socket.Options.SetRequestHeader("Host", name);
        }

        var uri = new UriBuilder("wss", address.Host, address.Port, "proxy").Uri;
        await socket.ConnectAsync(uri, http, timeout.Token);
    }

    private void Receive(AgentMessage message)
    {
        if (message.Notice is { } notice)
        {
            Notice = notice;
            changed(this);
        }
        else
        {
            _ = _calls.GetValueOrDefault(message.Call)?.TrySetResult(message);
        }
    }
}
