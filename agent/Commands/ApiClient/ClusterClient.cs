using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Text;
using System.Text.Json;
using MySqlHa.Model;
using MySqlHa.Configuration;
using MySqlHa.Transport;

namespace MySqlHa.ApiClient;

/// <summary>
/// Sends requests to the first node that answers. A read may be repeated on the next node at any time. A change is sent to the next node
/// only if the one before certainly did not receive it, because otherwise it might be carried out twice.
/// </summary>
public sealed class ClusterClient(IReadOnlyList<PeerAddress> addresses, ClientAccess access, int connectSeconds = 5) : IDisposable
{
    public IReadOnlyList<PeerAddress> Addresses => addresses;

    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Times the pauses and limits of a command that asks again and again. A single request always has real time.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Slightly longer than the API's own timeout.</summary>
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(130);

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false, // agents never redirect, and a request must not go to another server
        ConnectTimeout = TimeSpan.FromSeconds(connectSeconds), // with the TLS handshake, on a busy machine too
        SslOptions = access.Tls(),
    })
    {
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = ViewReader.LongestAnswer,
    };

    /// <summary>Returns a new client that also asks the members of a view, in case the named node fails.</summary>
    public ClusterClient WithMembers(ClusterView view)
    {
        var members = view.Members.Select(m => new PeerAddress(m.Address.Host, m.Address.HttpPort));
        return new([.. addresses.Union(members)], access, connectSeconds) { Clock = Clock };
    }

    /// <summary>Returns a new client that asks only this node.</summary>
    public ClusterClient OnlyAt(PeerAddress address, TimeSpan readTimeout) =>
        new([address], access, connectSeconds) { Clock = Clock, ReadTimeout = readTimeout };

    /// <summary>
    /// Returns the authorities of the cluster's servers, as PEM: those of the ring key, or else those that a verified node names. Throws
    /// <see cref="ClientException"/> if there is neither.
    /// </summary>
    public async Task<string> AuthorityAsync(CancellationToken cancellation) =>
        access.Authority ?? (await ConnectViewAsync(cancellation))?.Authority ?? access.NamedAuthorities ?? throw new ClientException(
            ExitCodes.Usage,
            "the cluster's CA is not known, so no server is verified: run this as root on a node, or pass --ca FILE or --ring-key FILE");

    /// <summary>Null: no node tells it by a way that nobody could forge.</summary>
    public async Task<ConnectView?> ConnectViewAsync(CancellationToken cancellation)
    {
        foreach (var address in addresses.Where(access.IsAuthentic))
        {
            var (connect, _) = await TryReadAsync(
                address, "v1/connect", body => JsonSerializer.Deserialize(body, ViewJson.Default.ConnectView)!, cancellation);
            if (connect is { Authority.Length: > 0 })
            {
                return connect;
            }
        }

        return null;
    }

    /// <summary>Returns what verifies these members' servers. What the view says of them counts only if nobody could forge it.</summary>
    public async Task<RemoteCertificateValidationCallback> TrustAsync(IReadOnlyList<MemberView> members, CancellationToken cancellation) =>
        MemberTrust.Of(await AuthorityAsync(cancellation), addresses.All(access.IsAuthentic) ? members : []);

    public void Dispose() => _http.Dispose();

    /// <summary>
    /// Returns the view of one node, within the caller's deadline. Throws <see cref="HttpRequestException"/> and
    /// <see cref="JsonException"/>.
    /// </summary>
    public async Task<ClusterView> ViewOfAsync(PeerAddress address, CancellationToken cancellation)
    {
        using var message = Message(HttpMethod.Get, address, "view");
        using var response = await _http.SendAsync(message, cancellation);
        return ViewReader.View(await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(cancellation));
    }

    /// <summary>Returns the JSON document at this path from the first node that answers with one.</summary>
    public async Task<string> ReadAsync(string path, CancellationToken cancellation)
    {
        var failures = new List<string>();
        foreach (var address in addresses)
        {
            var (text, failure) = await TryReadAsync(address, path, DocumentIn, cancellation);
            if (text is not null)
            {
                return text;
            }

            failures.Add($"{address} {failure}");
        }

        throw NobodyAnswers(failures);
    }

    /// <summary>
    /// Returns the view of the first node that has a majority. If none has, returns the first view, because then the user has to see what
    /// is missing.
    /// </summary>
    public async Task<ClusterView> ViewAsync(CancellationToken cancellation)
    {
        var failures = new List<string>();
        ClusterView? cutOff = null;
        foreach (var address in addresses)
        {
            var (view, failure) = await TryReadAsync(address, "view", body => ViewReader.View(body), cancellation);
            if (view is null)
            {
                failures.Add($"{address} {failure}");
                continue;
            }

            if (view.Election != ElectionStatus.NoQuorum)
            {
                return view;
            }

            cutOff ??= view;
        }

        return cutOff ?? throw NobodyAnswers(failures);
    }

    /// <summary>Sends the request to the cluster through the first node that accepts it.</summary>
    public Task<OperatorAnswer> AskAsync(OperatorRequest request, CancellationToken cancellation) =>
        AskAsync(request, onlyReads: false, cancellation);

    /// <summary>For a request that only reads: also goes on to the next node if one is too old to know it, or gives no answer.</summary>
    public Task<OperatorAnswer> AskAnyAsync(OperatorRequest request, CancellationToken cancellation) =>
        AskAsync(request, onlyReads: true, cancellation);

    private async Task<OperatorAnswer> AskAsync(OperatorRequest request, bool onlyReads, CancellationToken cancellation)
    {
        var failures = new List<string>();
        foreach (var address in addresses)
        {
            using var message = Message(HttpMethod.Post, address, "operator");
            message.Content = new StringContent(
                JsonSerializer.Serialize(request, OperatorJson.Default.OperatorRequest),
                Encoding.UTF8,
                new MediaTypeHeaderValue("application/json"));
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            timeout.CancelAfter(AskTimeout + IInterruptsClients.DelayOf(request));
            try
            {
                using var response = await _http.SendAsync(message, timeout.Token);
                var answer = AnswerIn(await response.Content.ReadAsByteArrayAsync(timeout.Token), address, (int)response.StatusCode);
                var isTooOld = response.StatusCode == HttpStatusCode.BadRequest;
                if (!onlyReads || (!isTooOld && answer.Outcome != OperatorOutcome.Unknown))
                {
                    return answer;
                }

                failures.Add($"{address} {(isTooOld ? "does not know this request: upgrade its agent" : "has no answer in time")}");
            }
            catch (HttpRequestException e) when (WasNotSent(e))
            {
                failures.Add($"{address} {DescribeError(e)}");
            }
            catch (OperationCanceledException e) when (e.InnerException is TimeoutException && !timeout.IsCancellationRequested)
            {
                failures.Add($"{address} did not accept the connection in time"); // ConnectTimeout: nothing was sent
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
            {
                // The node may have received the request.
                var why = e is OperationCanceledException ? "timed out or cancelled" : PlainText.OneLine(e.Message);
                if (!onlyReads || cancellation.IsCancellationRequested)
                {
                    return Unknown($"{address} gave no answer ({why})");
                }

                failures.Add($"{address} gave no answer ({why})");
            }
        }

        throw NobodyAnswers(failures);
    }

    private static bool WasNotSent(HttpRequestException e) => e.HttpRequestError is HttpRequestError.ConnectionError
        or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError;

    private static OperatorAnswer AnswerIn(byte[] body, PeerAddress address, int status)
    {
        try
        {
            if (status is 200 or 409 or 504)
            {
                var answer = ViewReader.Answer(body);
                var said = status switch { 200 => OperatorOutcome.Done, 409 => OperatorOutcome.Refused, _ => OperatorOutcome.Unknown };
                return answer.Outcome == said ? answer : throw new JsonException("the outcome contradicts the HTTP status");
            }

            // An RFC 9457 problem: the request was refused before it reached the cluster. Agents send these only with a client error (4xx).
            var problem = status is >= 400 and < 500 ? ViewReader.Problem(body) : throw new JsonException("unexpected HTTP status");
            return new OperatorAnswer(OperatorOutcome.Refused, problem);
        }
        catch (JsonException)
        {
            return Unknown($"{address} answered with HTTP status {status} and an unreadable body");
        }
    }

    private static OperatorAnswer Unknown(string text) => new(OperatorOutcome.Unknown, new Reason(RequestCodes.NoAnswer, text));

    /// <summary>Returns the document's text unchanged. All documents of an agent are objects or arrays.</summary>
    private static string DocumentIn(byte[] body)
    {
        using var document = JsonDocument.Parse(body);
        return document.RootElement.ValueKind is JsonValueKind.Object or JsonValueKind.Array
            ? Encoding.UTF8.GetString(body)
            : throw new JsonException($"{document.RootElement.ValueKind} is not an object or array");
    }

    private static ClientException NobodyAnswers(List<string> failures) =>
        new(ExitCodes.Error, $"no node answers: {string.Join("; ", failures)}");

    private HttpRequestMessage Message(HttpMethod method, PeerAddress address, string path)
    {
        var message = new HttpRequestMessage(method, access.UrlOf(address, path));
        message.Headers.Host = message.RequestUri!.Scheme == Uri.UriSchemeHttps ? access.ServerName : null;
        if (access.Token is { } token)
        {
            message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        }

        return message;
    }

    private string DescribeError(HttpRequestException e) => e.HttpRequestError switch
    {
        HttpRequestError.ConfigurationLimitExceeded =>
            $"does not answer like a mysqlha agent: with more than {ViewReader.LongestAnswer} bytes",
        HttpRequestError.SecureConnectionError when access.CertificateRejected =>
            "presents a certificate that neither the ring's CA nor a trusted CA issued: pass the right --ring-key or --ca",
        HttpRequestError.SecureConnectionError =>
            $"does not speak TLS ({e.InnerException?.Message ?? e.Message}); --plain connects without TLS, and sends no token",
        _ => e.InnerException?.Message ?? e.Message,
    };

    private async Task<(T? Read, string Failure)> TryReadAsync<T>(
        PeerAddress address, string path, Func<byte[], T> read, CancellationToken cancellation)
        where T : class
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(ReadTimeout);
        try
        {
            using var message = Message(HttpMethod.Get, address, path);
            using var response = await _http.SendAsync(message, timeout.Token);
            var body = await response.Content.ReadAsByteArrayAsync(timeout.Token);
            if (response.IsSuccessStatusCode)
            {
                return (read(body), "");
            }

            return response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
                ? (null, $"refuses: {ViewReader.Problem(body).Text}")
                : (null, $"answers with HTTP status {(int)response.StatusCode}");
        }
        catch (HttpRequestException e)
        {
            return (null, DescribeError(e));
        }
        catch (JsonException e)
        {
            return (null, $"does not answer like a mysqlha agent: {e.Message}");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return (null, $"does not answer within {ReadTimeout.TotalSeconds:0} s");
        }
    }
}
