using System.Net.WebSockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace MySqlHa.Api;

/// <summary>Serves one session proxy until it leaves.</summary>
/// <param name="isAllowed">Whether its token is still valid.</param>
public delegate Task ProxyHandler(WebSocket socket, Func<bool> isAllowed, CancellationToken stopping);

/// <summary><c>/proxy</c>: the WebSocket of session proxies. They can delay a switchover, so a reader's token is not enough.</summary>
internal static class ProxyEndpoint
{
    public const int MostProxies = 2000;

    public static void Map(WebApplication app, ProxyHandler serve, Access access, ConnectionLimiter limiter, CancellationToken stopping)
    {
        _ = app.UseWebSockets();
        _ = app.MapGet("/proxy", async context =>
        {
            if (!await access.IsProxyAsync(context))
            {
                return;
            }

            if (!context.WebSockets.IsWebSocketRequest)
            {
                const string Detail = "this path is a WebSocket: use 'mysqlha proxy'";
                await context.ProblemAsync(400, "bad-request", Detail);
                return;
            }

            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            limiter.Exempt(context);
            await serve(socket, () => access.MayStillRead(context), stopping);
        }).WithMetadata(new NeedOf(Need.CheckedByHandler));
    }
}
