using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace MySqlHa.Api;

/// <summary>
/// The HTTP API of a node: census, health, metrics, operator requests. GET and HEAD change nothing; changes need a token
/// (<see cref="Access"/>). It reads no environment variables, and no files except those of tokens and certificate. It leaves signals to the
/// process.
/// </summary>
public sealed class ApiServer : IAsyncDisposable
{
    private const int MaxConnections = 256;
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(1);
    private readonly WebApplication _app;

    private readonly CancellationTokenSource _stopping;
    private readonly Task _watching;

    private readonly Access _access;

    private ApiServer(WebApplication app, Access access, CancellationTokenSource stopping)
    {
        _app = app;
        _access = access;
        _stopping = stopping;
        _watching = access.WatchAsync(stopping.Token);
        Port = new Uri(app.Urls.First()).Port;
    }

    /// <summary>The port on which it listens.</summary>
    public int Port { get; }

    /// <summary>Number of requests refused by <see cref="Access"/>.</summary>
    public long Refused => _access.Refused;

    internal IEnumerable<RouteEndpoint> Routes =>
        ((IEndpointRouteBuilder)_app).DataSources
            .SelectMany(source => source.Endpoints)
            .OfType<RouteEndpoint>();

    /// <summary>Starts the server. Throws <see cref="ApiListenException"/> if it cannot listen.</summary>
    public static async Task<ApiServer> StartAsync(
        ApiOptions options,
        IClusterPort port,
        ILogger logger,
        CancellationToken cancellation = default)
    {
        var limiter = new ConnectionLimiter(MaxConnections);
        var access = new Access(options.Access, logger);
        access.ReloadFiles();
        var app = Build(options, limiter, access, logger);
        var stopping = new CancellationTokenSource();
        var gateway = new OperatorGateway(port, limiter, access, logger);
        var events = new EventsEndpoint(port, limiter, access, options.StreamTimeout, stopping.Token);
        var v1 = new V1Endpoints(gateway, events, options);
        _ = app.Use(limiter.MarkUsedAsync);
        _ = app.Use(Answers.CompleteAsync);
        _ = app.Use(access.GuardAsync);
        IndexEndpoint.Map(app);
        ViewEndpoints.Map(app, port);
        ExplainEndpoint.Map(app, v1);
        CensusEndpoint.Map(app, port, access);
        ServicesEndpoints.Map(app, port);
        HealthEndpoints.Map(app, port);
        RaftEndpoint.Map(app, port);
        MetricsEndpoint.Map(app, port);
        OperatorEndpoint.Map(app, gateway);
        ProxyEndpoint.Map(app, options.ServeProxy, access, limiter, stopping.Token);
        v1.Map(app);
        try
        {
            await app.StartAsync(cancellation);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            await app.DisposeAsync();
            stopping.Dispose();
            throw new ApiListenException(DescribeListenError(options, e), e);
        }

        var server = new ApiServer(app, access, stopping);
        ApiLog.Listening(logger, options.Host, server.Port);
        return server;
    }

    /// <summary>
    /// Replaces the ring's tokens and certificate. Open connections stay open, but each request is checked against the new tokens.
    /// </summary>
    public void UseRing(IEnumerable<string> tokens, X509Certificate2 certificate)
    {
        _access.Tokens.UseRing(tokens);
        _access.Certificate.UseRing(certificate);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _watching;
        await _app.DisposeAsync();
        _stopping.Dispose();
    }

    private static WebApplication Build(ApiOptions options, ConnectionLimiter limiter, Access access, ILogger logger)
    {
        // Not the slim builder, because that reads appsettings.json and ASPNETCORE_URLS from wherever the agent was started.
        var application = new WebApplicationOptions { ApplicationName = "mysqlha" };
        var builder = WebApplication.CreateEmptyBuilder(application);
        _ = builder.WebHost.UseKestrelCore();
        // Limits what is read ahead from a client that does not read its responses; the default is a megabyte per connection.
        _ = builder.WebHost.UseSockets(sockets => sockets.MaxReadBufferSize = 64 * 1024);
        _ = builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            SetLimits(kestrel.Limits);
            kestrel.Listen(IPAddress.Parse(options.Host), options.Port, listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                _ = listen.Use(limiter.HoldAsync);
                _ = listen.Use(new TlsOrPlain(access.Certificate).DispatchAsync);
            });
        });
        _ = builder.Services.AddRoutingCore();
        _ = builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        _ = builder.Services.AddSingleton<ILoggerProvider>(new OneLogger(logger));
        _ = builder.Logging.SetMinimumLevel(LogLevel.Warning);
        _ = builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = ShutdownTimeout);
        return builder.Build();
    }

    private static void SetLimits(KestrelServerLimits limits)
    {
        limits.MaxRequestBodySize = 16 * 1024;
        limits.MaxRequestHeadersTotalSize = 16 * 1024;
        // Twice as many, because a connection that is closed to make room takes a moment to end.
        limits.MaxConcurrentConnections = 2 * MaxConnections;
        limits.MaxConcurrentUpgradedConnections = ProxyEndpoint.MostProxies;
        limits.RequestHeadersTimeout = TimeSpan.FromSeconds(10);
    }

    private static string DescribeListenError(ApiOptions options, Exception e)
    {
        Exception?[] causes = [e, e.InnerException, e.InnerException?.InnerException];
        var error = e.InnerException is AddressInUseException
            ? SocketError.AddressAlreadyInUse
            : causes.OfType<SocketException>().FirstOrDefault()?.SocketErrorCode;
        var why = error switch
        {
            SocketError.AddressAlreadyInUse => "another process listens there",
            SocketError.AddressNotAvailable => "this machine has no such address",
            SocketError.AccessDenied => "this user may not use the port",
            _ => e.Message,
        };
        return $"the API cannot listen on {options.Host} port {options.Port} (tcp): {why}";
    }

    /// <summary>Signals are handled by the process, not by its HTTP server.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class OneLogger(ILogger logger) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => logger;

        public void Dispose()
        {
            // The caller owns the logger.
        }
    }
}
