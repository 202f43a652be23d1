using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MySqlHa.Cloud;

namespace MySqlHa.Tests.Fixtures.Cloud;

/// <summary>Records calls of CloudWatch and EC2, and keeps one secret by the rules of Secrets Manager.</summary>
internal sealed class LoopbackAws : IAsyncDisposable
{
    private const string Current = "AWSCURRENT";
    private readonly Dictionary<string, string> _versions = [];
    private readonly Dictionary<string, string> _stages = [];
    private readonly WebApplication _server;

    public LoopbackAws()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _server = builder.Build();
        _server.Run(context => context.Request.HasFormContentType ? QueryAsync(context) : SecretAsync(context));
    }

    public Uri Address => new(_server.Urls.Single());

    public AwsApi Api => new("eu-central-1", Address, () => new BasicAWSCredentials("a", "b"));

    /// <summary>The last report.</summary>
    public Dictionary<string, string> Metrics { get; private set; } = [];

    public List<string> Modifications { get; } = [];

    /// <summary>The error for an action of CloudWatch or EC2.</summary>
    public Dictionary<string, string> Refusals { get; } = [];

    /// <summary>What happens, once, while a call of Secrets Manager is on its way.</summary>
    public Dictionary<string, Func<Task>> Before { get; } = [];

    public int Versions => _versions.Count;

    public JsonNode? Login => _stages.TryGetValue(Current, out var id) ? JsonNode.Parse(_versions[id]) : null;

    public Task StartAsync() => _server.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task QueryAsync(HttpContext context)
    {
        var form = await context.Request.ReadFormAsync();
        if (form["Action"] == "ModifyVolume")
        {
            Modifications.Add($"{form["VolumeId"]} {form["Size"]}");
        }
        else
        {
            Metrics = form.Where(field => field.Key.EndsWith("MetricName", StringComparison.Ordinal))
                .ToDictionary(field => $"{field.Value}", field => $"{form[Path.ChangeExtension(field.Key, "Value")]}");
        }

        if (Refusals.TryGetValue($"{form["Action"]}", out var code))
        {
            context.Response.StatusCode = 400;
            await context.Response.WriteAsync($"<Response><Errors><Error><Code>{code}</Code></Error></Errors></Response>");
        }
    }

    private async Task SecretAsync(HttpContext context)
    {
        var action = $"{context.Request.Headers["X-Amz-Target"]}".Split('.')[1];
        var request = (await JsonNode.ParseAsync(context.Request.Body))!;
        if (Before.Remove(action, out var meanwhile))
        {
            await meanwhile();
        }

        var answer = action switch
        {
            "DescribeSecret" => new { VersionIdsToStages = _stages.Values.Distinct().ToDictionary(id => id, StagesOf) },
            "PutSecretValue" => Put(request),
            "UpdateSecretVersionStage" => Move(request),
            _ => null,
        };
        context.Response.StatusCode = answer is null ? 400 : 200;
        await context.Response.WriteAsync(answer is null ? """{"__type":"InvalidParameterException"}""" : JsonSerializer.Serialize(answer));
    }

    private string[] StagesOf(string id) => [.. _stages.Where(stage => stage.Value == id).Select(stage => stage.Key)];

    private object? Put(JsonNode request)
    {
        var id = $"{request["ClientRequestToken"]}";
        var text = $"{request["SecretString"]}";
        if (_versions.TryAdd(id, text))
        {
            _stages[(string?)request["VersionStages"]?[0] ?? Current] = id;
            _ = _stages.TryAdd(Current, id);
        }

        return _versions[id] == text && id.Length is >= 32 and <= 64 ? new { VersionStages = StagesOf(id) } : null;
    }

    private object? Move(JsonNode request)
    {
        if (_stages[Current] != (string?)request["RemoveFromVersionId"])
        {
            return null;
        }

        _stages["AWSPREVIOUS"] = _stages[Current];
        _stages[Current] = $"{request["MoveToVersionId"]}";
        return new object();
    }
}
