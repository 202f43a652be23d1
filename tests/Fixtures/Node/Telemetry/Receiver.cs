using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Hosting;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.Telemetry;

/// <summary>A real HTTP or gRPC server that records requests and returns the status that the test chooses.</summary>
internal sealed class Receiver : IAsyncDisposable
{
    /// <summary>The size of gRPC's message prefix: a compression flag and the length.</summary>
    private const int Frame = 5;

    private readonly WebApplication _app;
    private readonly Lock _gate = new();
    private readonly bool _grpc;

    /// <param name="host">An address of this machine, with a port.</param>
    /// <param name="grpc">If true, HTTP/2 without TLS, as on a collector's port 4317; otherwise HTTP/1.1.</param>
    public Receiver(string host, bool grpc = false)
    {
        (Host, _grpc, Answer) = (host, grpc, _ => grpc ? 0 : 200);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(
            IPEndPoint.Parse(host), listen => listen.Protocols = grpc ? HttpProtocols.Http2 : HttpProtocols.Http1));
        _app = builder.Build();
        _app.Run(ReceiveAsync);
        _app.Start();
    }

    /// <param name="Body">For gRPC, the message without its prefix.</param>
    public sealed record Request(string Path, IReadOnlyDictionary<string, string> Headers, byte[] Body);

    public string Host { get; }

    /// <summary>In order of arrival.</summary>
    public ConcurrentQueue<Request> Requests { get; } = new();

    /// <summary>Maps a request's zero-based number to its HTTP or gRPC status.</summary>
    public Func<int, int> Answer { get; set; }

    /// <summary>Responses wait until this task completes.</summary>
    public Task Held { get; set; } = Task.CompletedTask;

    public Task<IReadOnlyList<Request>> UntilAsync(string what, Func<IReadOnlyList<Request>, bool> condition, double within = 20) =>
        Eventually.ReadAsync(
            what,
            () => Task.FromResult<IReadOnlyList<Request>>(Requests.ToArray()),
            condition,
            within,
            every: TimeSpan.FromMilliseconds(20),
            show: all => $"{all.Count} arrived");

    public async ValueTask DisposeAsync()
    {
        using (var now = new CancellationTokenSource(0))
        {
            await _app.StopAsync(now.Token);
        }

        await _app.DisposeAsync();
    }

    private async Task ReceiveAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        var headers = context.Request.Headers.ToDictionary(h => h.Key, h => h.Value.ToString(), StringComparer.OrdinalIgnoreCase);
        var message = body.ToArray();
        int status;
        lock (_gate)
        {
            status = Answer(Requests.Count);
            Requests.Enqueue(new Request(context.Request.Path, headers, _grpc ? message[Frame..] : message));
        }

        await Held.WaitAsync(context.RequestAborted);
        if (!_grpc)
        {
            context.Response.StatusCode = status;
            return;
        }

        context.Response.ContentType = "application/grpc";
        var said = status.ToString(CultureInfo.InvariantCulture);
        if (status != 0)
        {
            // A response without a body carries the status in its headers.
            context.Response.Headers["grpc-status"] = said;
            return;
        }

        await context.Response.Body.WriteAsync(new byte[Frame]);
        context.Response.AppendTrailer("grpc-status", said);
    }
}
