using System.Text.Json;
using MySqlHa.Infra.Plan;
using Polly;
using Polly.Retry;
using Polly.Timeout;

namespace MySqlHa.Infra.Census;

/// <summary>
/// Asks the nodes' agents over HTTP. <c>/leader</c> answers 200 on one node only: the one that is writable while its lease runs. The
/// census of a node that is cut off may name a former leader.
/// </summary>
internal sealed class HttpCensus : ICensus
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PerRequest = TimeSpan.FromSeconds(5);
    private readonly int _port;
    private readonly Func<HttpMessageHandler> _newHandler;

    /// <param name="port">The agents' API port.</param>
    public HttpCensus(int port = Ports.Http)
        : this(() => new SocketsHttpHandler { UseProxy = false }, port)
    {
    }

    /// <param name="newHandler">Creates the handler that connects to the nodes.</param>
    internal HttpCensus(Func<HttpMessageHandler> newHandler, int port = Ports.Http) => (_newHandler, _port) = (newHandler, port);

    public async Task<CensusNode> LeaderAsync(IReadOnlyList<CensusNode> nodes, TimeSpan timeout)
    {
        using var client = Client();
        var last = "no answers yet";
        var pipeline = new ResiliencePipelineBuilder<CensusNode?>()
            .AddTimeout(timeout)
            .AddRetry(new RetryStrategyOptions<CensusNode?>
            {
                ShouldHandle = new PredicateBuilder<CensusNode?>().HandleResult(result: null),
                MaxRetryAttempts = int.MaxValue,
                Delay = Pause,
            })
            .Build();
        try
        {
            return (await pipeline.ExecuteAsync(async cancellation =>
            {
                var answers = await Task.WhenAll(nodes.Select(node => AskAsync(client, node, cancellation)));
                last = string.Join("; ", answers.Select(a => $"{a.Node.Name} ({a.Node.Address}): {a.Text}"));
                return answers.Where(a => a.Good).MaxBy(a => a.Epoch)?.Node;
            }))!;
        }
        catch (TimeoutRejectedException)
        {
            throw new NoLeaderException(
                $"No node leads after {timeout.TotalSeconds:0} s. Last answers: {last}. "
                + "Fix these problems and check that this machine is in censusFrom; then run pulumi up again.");
        }
    }

    public async Task<CensusNode?> MemberAsync(IReadOnlyList<CensusNode> nodes)
    {
        using var client = Client();
        var answers = await Task.WhenAll(nodes.Select(node => AskAsync(client, node, CancellationToken.None)));
        return answers.Where(a => a.FromAgent).OrderByDescending(a => a.Good).ThenByDescending(a => a.Epoch).FirstOrDefault()?.Node;
    }

    public async Task<IReadOnlyList<CensusNode>> UnhealthyAsync(IReadOnlyList<CensusNode> nodes)
    {
        using var client = Client();
        var answers = await Task.WhenAll(nodes.Select(node => AskAsync(client, node, CancellationToken.None, "health")));
        return [.. answers.Where(a => !a.Good).Select(a => a.Node)];
    }

    public async Task<IReadOnlyList<PendingReboot>> PendingRebootsAsync(IReadOnlyList<CensusNode> nodes)
    {
        using var client = Client();
        var answers = await Task.WhenAll(nodes.Select(node => AskAsync(client, node, CancellationToken.None, "health")));
        return answers.Any(a => a.FromAgent)
            ? [.. answers.Select(a => a.Reboot).OfType<PendingReboot>()]
            : throw new HttpRequestException($"no agent answers this computer on port {_port}");
    }

    public async Task<Cidr?> JumpHostAddressAsync()
    {
        using var handler = _newHandler();
        return handler is JumpHostHandler jumpHost ? await jumpHost.OwnAddressAsync() : null;
    }

    private HttpClient Client() => new(_newHandler()) { Timeout = PerRequest };

    private async Task<Answer> AskAsync(
        HttpClient client, CensusNode node, CancellationToken cancellation, string path = "leader")
    {
        if (string.IsNullOrEmpty(node.Address))
        {
            return Silent(node, "has no public address: check its machine in AWS");
        }

        try
        {
            using var response = await client.GetAsync(new Uri($"http://{node.Address}:{_port}/{path}"), cancellation);
            using var document = JsonDocument.Parse(await response.Content.ReadAsStringAsync(cancellation));
            var isGood = response.IsSuccessStatusCode || (path == "leader" && LeadsReadOnly(document.RootElement));
            return new Answer(node, isGood, Epoch(document.RootElement), Reasons(document.RootElement), true)
            {
                Reboot = Reboot(node, document.RootElement),
            };
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return Silent(node, $"does not answer within {PerRequest.TotalSeconds:0} s");
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return Silent(node, $"does not answer ({e.InnerException?.Message ?? e.Message})");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return Silent(node, "does not answer like an agent");
        }
    }

    /// <summary>The leader of a standby or of a fenced cluster answers 503, with the cluster's role as the only reason.</summary>
    private static bool LeadsReadOnly(JsonElement answer) =>
        answer.TryGetProperty("reasons", out var reasons) && reasons.GetArrayLength() == 1
        && reasons[0].TryGetProperty("code", out var code) && code.ValueEquals("standby");

    private static Answer Silent(CensusNode node, string why) => new(node, false, 0, why, false);

    private static long Epoch(JsonElement answer) => answer.TryGetProperty("epoch", out var epoch) ? epoch.GetInt64() : 0;

    private static PendingReboot? Reboot(CensusNode node, JsonElement answer) =>
        answer.TryGetProperty("needs_reboot_since", out var since) && since.TryGetDateTimeOffset(out var time)
            ? new PendingReboot(node.Name, time)
            : null;

    private static string Reasons(JsonElement answer) => answer.TryGetProperty("reasons", out var reasons)
        ? string.Join(", ", reasons.EnumerateArray().Select(r => r.GetProperty("text").GetString()))
        : "gives no reason";

    /// <param name="Good">The node leads, or is healthy.</param>
    private sealed record Answer(CensusNode Node, bool Good, long Epoch, string Text, bool FromAgent)
    {
        public PendingReboot? Reboot { get; init; }
    }
}
