using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using System.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>moto on 127.0.0.1, behind a server that records the calls and gives the answers that moto lacks.</summary>
internal sealed partial class MotoAws : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, byte[]> _alarms = new();
    private readonly Process _moto;
    private readonly HttpClient _client;
    private readonly WebApplication _front;

    private MotoAws(string program, int port)
    {
        _moto = Process.Start("/bin/sh", ["-c", $"exec \"$0\" -H 127.0.0.1 -p {port} >/dev/null 2>&1", program]);
        _client = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}"), Timeout = Timeout.InfiniteTimeSpan };
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _front = builder.Build();
        _front.Run(AnswerAsync);
    }

    public string Address => _front.Urls.Single();

    /// <summary>Like "ec2:DescribeVolumes"; for S3 the method and the first parameter.</summary>
    public ConcurrentQueue<string> Calls { get; } = new();

    /// <summary>The region and the action of each call.</summary>
    public ConcurrentQueue<(string? Region, string Action)> RegionalCalls { get; } = new();

    public static async Task<MotoAws> StartAsync(string program)
    {
        using var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        var port = ((IPEndPoint)free.LocalEndpoint).Port;
        free.Stop();
        var aws = new MotoAws(program, port);
        await aws._front.StartAsync();
        var failure = await Eventually.ReadAsync(
            "moto answers", aws.TryAskAsync, e => e is null || aws._moto.HasExited,
            seconds: double.PositiveInfinity, every: TimeSpan.FromMilliseconds(200));
        return failure is null ? aws : throw new InvalidOperationException("moto ended before it answered", failure);
    }

    private Task<Exception?> TryAskAsync() =>
        Xunit.Record.ExceptionAsync(() => _client.GetAsync(new Uri("/moto-api/", UriKind.Relative))).AsTask();

    /// <summary>Asks moto itself. It takes service and region from the signature, which it does not verify.</summary>
    /// <param name="target">The action of a service that speaks JSON.</param>
    public async Task<string> ReadAsync(string region, string service, string path, string? target = null)
    {
        using var request = new HttpRequestMessage(target is null ? HttpMethod.Get : HttpMethod.Post, path);
        _ = request.Headers.TryAddWithoutValidation(
            "Authorization", $"AWS4-HMAC-SHA256 Credential=a/20260101/{region}/{service}/aws4_request, SignedHeaders=host, Signature=0");
        if (target is not null)
        {
            request.Headers.Add("X-Amz-Target", target);
            request.Content = new StringContent("{}", Encoding.UTF8, "application/x-amz-json-1.1");
        }

        using var answer = await _client.SendAsync(request);
        return await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _front.DisposeAsync();
        _client.Dispose();
        _moto.Kill();
        _moto.Dispose();
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var (request, path) = (context.Request, context.Request.Path.Value!);
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        var service = $"{request.Headers.Authorization}".Split('/').ElementAtOrDefault(3);
        var action = HttpUtility.ParseQueryString(Encoding.UTF8.GetString(body.ToArray()))["Action"]
            ?? ((string?)request.Headers["X-Amz-Target"])?.Split('.')[^1]
            ?? (service == "s3" ? $"{request.Method} {request.Query.Keys.FirstOrDefault()}" : path.Split('/')[^1]);
        Calls.Enqueue($"{(service == "monitoring" ? "cloudwatch" : service)}:{action}");
        RegionalCalls.Enqueue(($"{request.Headers.Authorization}".Split('/').ElementAtOrDefault(2), action));
        if (request.Headers.TryGetValue("smithy-protocol", out var protocol))
        {
            context.Response.Headers["smithy-protocol"] = protocol;
            await context.Response.Body.WriteAsync(Alarm(action, body.ToArray()));
            return;
        }

        var own = (service, action) switch
        {
            ("ssm", "GetParameter") => """{"Parameter": {"Name": "image", "Type": "String", "Value": "ami-12c6146b"}}""",
            ("servicequotas", _) => """{"Quota": {"QuotaArn": "quota", "Value": 64}}""",
            ("s3", _) when path.StartsWith("/v20180820/tags", StringComparison.Ordinal) => "<ListTagsForResourceResult/>",
            _ => null,
        };
        await (own is null ? ForwardAsync(context, body.ToArray()) : context.Response.WriteAsync(own));
    }

    [GeneratedRegex(
        "/(dev|[a-z]+/orders) "
        + "(no-leader|no-failover|defect|backups|standby|disk|member|sessions|link|reboot-stopped|machine|silent(-node[1-9])?)")]
    private static partial Regex AlarmName();

    /// <summary>moto does not speak CBOR, in which the provider sends alarms. Each is described as it was put.</summary>
    private byte[] Alarm(string action, byte[] request)
    {
        var name = AlarmName().Match(Encoding.Latin1.GetString(request)).Value;
        _ = action == "PutMetricAlarm" ? _alarms.TryAdd(name, request) : action == "DeleteAlarms" && _alarms.TryRemove(name, out _);
        return _alarms.TryGetValue(name, out var alarm) ? [0xa1, 0x6c, .. "MetricAlarms"u8, 0x81, .. alarm] : [0xa0];
    }

    private async Task ForwardAsync(HttpContext context, byte[] body)
    {
        using var request =
            new HttpRequestMessage(new HttpMethod(context.Request.Method), context.Request.Path + context.Request.QueryString);
        request.Content = new ByteArrayContent(body);
        foreach (var (name, value) in context.Request.Headers)
        {
            _ = request.Headers.TryAddWithoutValidation(name, $"{value}") || request.Content.Headers.TryAddWithoutValidation(
                name, $"{value}");
        }

        using var answer = await _client.SendAsync(request);
        context.Response.StatusCode = (int)answer.StatusCode;
        foreach (var (name, values) in answer.Headers.Concat(answer.Content.Headers).Where(
            h => h.Key is not ("Connection" or "Content-Length")))
        {
            context.Response.Headers[name] = values.First();
        }

        await (answer.StatusCode == HttpStatusCode.NoContent ? Task.CompletedTask : answer.Content.CopyToAsync(context.Response.Body));
    }
}
