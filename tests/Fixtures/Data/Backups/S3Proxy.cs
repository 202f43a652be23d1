using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace MySqlHa.Tests.Fixtures.Backups;

/// <summary>A proxy on 127.0.0.1 in front of an object store. Injects network and service faults.</summary>
internal sealed class S3Proxy : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly HttpClient _store;
    private readonly ConcurrentDictionary<string, bool> _stored = new();
    private int _skewed;

    private S3Proxy(WebApplication app, Uri store) => (_app, _store) = (app, new HttpClient { BaseAddress = store });

    public Uri Address => new(_app.Urls.Single());

    /// <summary>Chooses a request's fault from its method and the number of earlier requests with that method.</summary>
    public Func<string, int, Fault> Faults { get; set; } = (_, _) => Fault.None;

    /// <summary>The time that is added to each request.</summary>
    public TimeSpan Latency { get; set; }

    /// <summary>Gets a request's method and path. The store gets the request when this has ended.</summary>
    public Func<string, string, Task> BeforeStore { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>The same after the store has answered. The client gets the answer when this has ended.</summary>
    public Func<string, string, Task> AfterStore { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>The maximum number of keys in one page of a listing.</summary>
    public int? Page { get; set; }

    /// <summary>The id of an access key that is no longer accepted.</summary>
    public string? Expired { get; set; }

    /// <summary>How far the service's clock is ahead of this machine's. Like S3, the proxy refuses a skew of over 15 minutes.</summary>
    public TimeSpan Ahead { get; set; }

    /// <summary>How many requests were refused for clock skew.</summary>
    public int Skewed => _skewed;

    /// <summary>The paths of all objects that the store accepted.</summary>
    public IEnumerable<string> Stored => _stored.Keys;

    public ConcurrentQueue<string> Seen { get; } = new();

    /// <summary>Problems found in request bodies.</summary>
    public ConcurrentQueue<string> BodyErrors { get; } = new();

    public static async Task<S3Proxy> StartAsync(Uri store)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Listen(IPAddress.Loopback, 0);
        });
        var app = builder.Build();
        var proxy = new S3Proxy(app, store);
        app.Run(proxy.AnswerAsync);
        await app.StartAsync();
        return proxy;
    }

    /// <summary>Whether the current request has If-None-Match. Assumes one request at a time.</summary>
    public bool IsConditional { get; private set; }

    public string LastAuthorization { get; private set; } = "";

    /// <summary>Clears the recorded requests and sets the faults for later ones.</summary>
    public void Inject(Func<string, int, Fault> faults)
    {
        Seen.Clear();
        Faults = faults;
    }

    public async ValueTask DisposeAsync()
    {
        using var now = new CancellationTokenSource(TimeSpan.Zero);
        await _app.StopAsync(now.Token);
        await _app.DisposeAsync();
        _store.Dispose();
    }

    private async Task AnswerAsync(HttpContext context)
    {
        await Task.Delay(Latency);
        var (request, method) = (context.Request, context.Request.Method);
        (IsConditional, LastAuthorization) = (request.Headers.IfNoneMatch.Count > 0, request.Headers.Authorization.ToString());
        context.Response.Headers.Date = (DateTimeOffset.UtcNow + Ahead).ToString("R", CultureInfo.InvariantCulture);
        var fault = Refusal(request) ?? Faults(method, Seen.Count(s => s == method));
        Seen.Enqueue(method);
        if (fault.Kind == FaultKind.Silence)
        {
            await Task.Delay(Timeout.Infinite, context.RequestAborted).ContinueWith(_ => { }, TaskScheduler.Default);
            return;
        }

        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body, context.RequestAborted);
        if (method == "PUT")
        {
            Check(request, body.ToArray());
        }

        if (fault.Kind == FaultKind.Answer)
        {
            context.Response.StatusCode = fault.Status;
            context.Response.ContentType = "application/xml";
            await context.Response.WriteAsync(
                method == "HEAD" ? "" : $"<Error><Code>{fault.Code}</Code><Message>{fault.Message}</Message></Error>");
            return;
        }

        await BeforeStore(method, request.Path.ToString());
        using var forwarded = Forward(request, body.ToArray(), fault);
        using var answer = await _store.SendAsync(forwarded, context.RequestAborted);
        var content = await answer.Content.ReadAsByteArrayAsync(context.RequestAborted);
        if (method == "PUT" && answer.IsSuccessStatusCode)
        {
            _stored[request.Path.ToString()] = true;
        }

        await AfterStore(method, request.Path.ToString());
        if (fault.Kind == FaultKind.AnswerLost)
        {
            context.Abort();
            return;
        }

        context.Response.StatusCode = (int)answer.StatusCode;
        var headers = answer.Headers.Concat(answer.Content.Headers);
        foreach (var (name, values) in headers.Where(h => h.Key is not ("Transfer-Encoding" or "Connection" or "Date")))
        {
            context.Response.Headers[name] = values.ToArray();
        }

        if (method != "HEAD" && content.Length > 0)
        {
            var sent = fault.Kind == FaultKind.BodyCut ? content.Length / 2 : content.Length;
            await context.Response.Body.WriteAsync(content.AsMemory(0, sent), context.RequestAborted);
            await context.Response.Body.FlushAsync(context.RequestAborted);
            if (fault.Kind == FaultKind.BodyCut)
            {
                context.Abort();
            }
        }
    }

    private Fault? Refusal(HttpRequest request)
    {
        var signed = DateTimeOffset.ParseExact(
            request.Headers["x-amz-date"].ToString(), "yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
        if ((DateTimeOffset.UtcNow + Ahead - signed).Duration() > TimeSpan.FromMinutes(15))
        {
            _ = Interlocked.Increment(ref _skewed);
            return Fault.Answer(403, "RequestTimeTooSkewed");
        }

        return Expired is { } key && request.Headers.Authorization.ToString().Contains(key, StringComparison.Ordinal)
            ? Fault.Answer(400, "ExpiredToken")
            : null;
    }

    private HttpRequestMessage Forward(HttpRequest request, byte[] body, Fault fault)
    {
        var query = request.QueryString.Value ?? "";
        if (Page is { } page && request.Query.ContainsKey("list-type") && !request.Query.ContainsKey("max-keys"))
        {
            query = QueryHelpers.AddQueryString(query, "max-keys", page.ToString(CultureInfo.InvariantCulture));
        }

        var forwarded = new HttpRequestMessage(new HttpMethod(request.Method), new Uri(request.Path + query, UriKind.Relative))
        {
            Content = new ByteArrayContent(body),
        };
        foreach (var (name, values) in request.Headers.Where(h => fault.Kind != FaultKind.ConditionIgnored || h.Key != "If-None-Match"))
        {
            if (!forwarded.Headers.TryAddWithoutValidation(name, values.ToArray()))
            {
                _ = forwarded.Content.Headers.TryAddWithoutValidation(name, values.ToArray());
            }
        }

        return forwarded;
    }

    /// <summary>Requires one plain body with a matching signature and checksum, because other services refuse chunked uploads.</summary>
    private void Check(HttpRequest request, byte[] body)
    {
        var hash = SHA256.HashData(body);
        var (signed, checksum) = (request.Headers["x-amz-content-sha256"].ToString(), request.Headers["x-amz-checksum-sha256"].ToString());
        if (signed != Convert.ToHexStringLower(hash) || checksum != Convert.ToBase64String(hash) || request.ContentLength != body.Length
            || request.Headers.ContentEncoding.Count > 0 || request.Headers.ContainsKey("x-amz-trailer"))
        {
            BodyErrors.Enqueue(
                $"{request.Path}: signed {signed}, checksum {checksum}, length {request.ContentLength}, {request.Headers.ContentEncoding}");
        }
    }
}

internal enum FaultKind
{
    None,

    /// <summary>The proxy answers without forwarding the request.</summary>
    Answer,

    /// <summary>The store executes the request, but the response is dropped.</summary>
    AnswerLost,

    BodyCut,
    Silence,
    ConditionIgnored,
}

internal readonly record struct Fault(FaultKind Kind, int Status = 0, string Code = "", string Message = "secret words")
{
    public static Fault None => default;

    public static Fault Answer(int status, string code) => new(FaultKind.Answer, status, code);
}
