using System.Collections.Concurrent;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Sandbox;

/// <summary>One node's view of the cluster. If View is null, the node did not answer, and Silence says why.</summary>
public sealed record NodeAnswer(SandboxNode Node, ClusterView? View, string Silence);

/// <summary>Reads the nodes' views of the cluster, and sends operators' requests, with the tokens of the sandbox's ring key.</summary>
public sealed class SandboxCensus : IDisposable
{
    // A request goes to a node that has just answered, so only a busy machine can delay the handshake.
    public const int ConnectSeconds = 15;

    // A frozen or isolated node accepts a connection, but does not answer.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // If no node answers in that time, the machine is probably busy.
    public static readonly TimeSpan FirstAnswerTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, ClusterClient> _readers = new(StringComparer.Ordinal);

    public void Dispose()
    {
        foreach (var reader in _readers.Values)
        {
            reader.Dispose();
        }
    }

    /// <summary>Asks all nodes at the same time. The short timeout begins when one of them has answered.</summary>
    public async Task<IReadOnlyList<NodeAnswer>> AskAsync(IEnumerable<SandboxNode> nodes, CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(FirstAnswerTimeout);
        return await Task.WhenAll(nodes.Select(async node =>
        {
            var answer = await AskAsync(node, timeout, cancellation);
            if (answer.View is not null)
            {
                timeout.CancelAfter(Timeout);
            }

            return answer;
        }));
    }

    public async Task<NodeAnswer> AskAsync(SandboxNode node, CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(Timeout);
        return await AskAsync(node, timeout, cancellation);
    }

    private async Task<NodeAnswer> AskAsync(SandboxNode node, CancellationTokenSource timeout, CancellationToken cancellation)
    {
        try
        {
            return new NodeAnswer(node, await ReaderOf(node).ViewOfAsync(AddressOf(node), timeout.Token), "");
        }
        catch (RingKeyException e)
        {
            return new NodeAnswer(node, null, $"cannot be asked: {e.Message}");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return new NodeAnswer(node, null, "does not answer");
        }
        catch (HttpRequestException e)
        {
            return new NodeAnswer(node, null, e.StatusCode is { } code ? $"answers with HTTP {(int)code}" : "does not answer yet");
        }
        catch (JsonException e)
        {
            return new NodeAnswer(node, null, $"sends an answer that cannot be read: {e.Message}");
        }
    }

    /// <summary>
    /// Views are polled with short timeouts, so over the loopback interface without TLS. That verifies no server, so the admin's token is
    /// not sent, but the proxies', which every agent of a ring knows.
    /// </summary>
    private ClusterClient ReaderOf(SandboxNode node) => _readers.GetOrAdd(node.RingKeyFile, static file =>
        new([], new ClientAccess(null, TokenText.OfProxies(RingKeys.Load(file).First.ApiToken), null, plain: false), ConnectSeconds));

    /// <summary>
    /// Returns the most reliable view: that of a node that reaches a majority, otherwise the newest one; null: no node answers.
    /// </summary>
    public static ClusterView? Best(IEnumerable<NodeAnswer> answers) =>
        ByReliability(answers).FirstOrDefault()?.View;

    /// <summary>Nodes that reach a majority come first, and silent ones last.</summary>
    public static IEnumerable<NodeAnswer> ByReliability(IEnumerable<NodeAnswer> answers) => answers
        .OrderByDescending(a => a.View is { Election: not ElectionStatus.NoQuorum, Controller: not null })
        .ThenByDescending(a => a.View?.Epoch)
        .ThenByDescending(a => a.View?.AppliedIndex)
        .ThenByDescending(a => a.View?.Term);

    /// <summary>
    /// Sends a request to a node, which forwards it to the node that has to act. If the connection breaks, the outcome is unknown.
    /// </summary>
    public async Task<OperatorAnswer> PostAsync(SandboxNode node, OperatorRequest request, CancellationToken cancellation)
    {
        var key = RingKeys.Load(node.RingKeyFile);
        using var client = new ClusterClient([AddressOf(node)], new ClientAccess(key, null, null, plain: false), ConnectSeconds);
        try
        {
            return await client.AskAsync(request, cancellation);
        }
        catch (ClientException e)
        {
            return new OperatorAnswer(
                OperatorOutcome.Unknown, new Reason(RequestCodes.NoAnswer, $"{e.Message}; check the status and try again"));
        }
    }

    public static PeerAddress AddressOf(SandboxNode node) => new(node.Address.Host, node.Address.HttpPort);
}
