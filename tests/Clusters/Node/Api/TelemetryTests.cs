using System.Collections.Immutable;
using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Telemetry;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Api;

/// <summary>The webhooks and the trace that a real failover produces.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class TelemetryTests(ITestOutputHelper output) : OwnCluster
{
    private const string Secret = "a-secret-of-this-test";
    private static readonly int[] Lasts = [84, 85, 86];
    private readonly Receiver _receiver = new($"{AgentNode.Address(87)}:9700");

    public override async ValueTask InitializeAsync()
    {
        var secret = Path.Combine(Home, "hook.secret");
        await File.WriteAllTextAsync(secret, Secret + "\n");
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        AddNodes(
            Lasts,
            $"webhooks: [{{url: 'http://{_receiver.Host}/hook?token=hidden', events: '*', secret-file: {secret}}}]",
            $"telemetry: {{otlp: 'http://{_receiver.Host}', headers: {{x-key: hidden}}}}");
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _receiver.DisposeAsync();
    }

    /// <summary>The receiver rejects the first requests, and nothing is lost.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failover_reaches_the_webhook_and_the_collector_although_both_fail_at_first(bool isByteCode)
    {
        Nodes.ForEach(node => node.Program = isByteCode ? TestedAgent.ByteCode(AppContext.BaseDirectory) : TestedAgent.Command);
        _receiver.Answer = n => n < 5 ? 503 : 200;
        var leader = await StartAllAsync();
        await _receiver.UntilAsync("the first epoch is reported", _ => Bodies("epoch-established").Any(b => b.Epoch == 1), within: 60);

        var before = DateTimeOffset.UtcNow;
        await leader.KillAsync();
        await _receiver.UntilAsync(
            "the failover is reported", _ => Bodies("phases").Any(b => b.Epoch == 2) && Traces().Count > 0, within: 60);
        var after = DateTimeOffset.UtcNow;

        foreach (var code in new[] { "epoch-closed", "epoch-opened", "epoch-established", "phases" })
        {
            var received = Bodies(code).Where(b => b.Epoch == (code == "epoch-closed" ? 1 : 2)).ToList();
            output.WriteLine($"{code}: {received.Count} times, {received[0].Text}");
            _ = Assert.Single(received.Select(b => b.Id).Distinct());
        }

        Assert.All(_receiver.Requests.Where(r => r.Path == "/hook"), r => Assert.True(WebhookSignature.IsSigned(r, Secret, within: 300)));
        var spans = Traces().First();
        output.WriteLine(string.Join('\n', spans.Select(s => s.ToString())));
        var root = Assert.Single(spans, s => s.Name == "change of leader");
        Assert.Equal("", root.ParentId);
        Assert.Equal(2L, root.Attributes["mysqlha.epoch"]);
        Assert.Equal(leader.Host, root.Attributes["mysqlha.leader.old.address"]);
        Assert.NotEqual(leader.Host, root.Attributes["mysqlha.leader.new.address"]);
        Assert.InRange(root.Start, before.AddMilliseconds(-50), after);
        Assert.InRange(root.End, root.Start, after);
        Assert.Equal(root.SpanId, Assert.Single(spans, s => s.Name == "writable").ParentId);
        Assert.Equal("hidden", _receiver.Requests.First(r => r.Path == "/v1/traces").Headers["x-key"]);
        if (isByteCode)
        {
            Assert.Contains(Nodes, n => n.IsRunning && Loaded(n).Contains("OpenTelemetry", StringComparison.Ordinal));
        }

        Assert.All(Nodes, n => Assert.DoesNotContain("hidden", n.Printed, StringComparison.Ordinal));
        Assert.All(Nodes, n => Assert.DoesNotContain(Secret, n.Printed, StringComparison.Ordinal));
    }

    /// <summary>The library loads with the first trace, so it costs nothing if no trace is sent.</summary>
    [Fact]
    public async Task Opentelemetrys_library_is_not_loaded_before_there_is_a_trace()
    {
        Nodes[0].Program = TestedAgent.ByteCode(AppContext.BaseDirectory); // a native program has no libraries
        Nodes[0].Start();
        await Nodes[0].UntilAsync("it answers", async () => (await Nodes[0].ViewAsync()).ValueKind == JsonValueKind.Object, within: 30);
        Assert.Contains("mysqlha.dll", Loaded(Nodes[0]), StringComparison.Ordinal);
        Assert.DoesNotContain("OpenTelemetry", Loaded(Nodes[0]), StringComparison.Ordinal);
    }

    private static string Loaded(AgentNode node) => File.ReadAllText($"/proc/{node.Pid}/maps");

    private List<(string Id, string Text, long Epoch)> Bodies(string code) =>
    [
        .. from request in _receiver.Requests
           where request.Path == "/hook" && request.Headers["MySqlHa-Event"] == code
           let body = JsonElement.Parse(request.Body)
           select (body.GetProperty("id").GetString()!, body.GetProperty("text").GetString()!, body.GetProperty("epoch").GetInt64()),
    ];

    private List<ImmutableArray<OtlpSpan>> Traces() =>
        [.. _receiver.Requests.Where(r => r.Path == "/v1/traces").Select(r => OtlpTrace.Of(r.Body).Spans)];
}
