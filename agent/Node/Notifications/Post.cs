using System.Net;

namespace MySqlHa.Notifications;

/// <param name="Id">Stays the same when the post is sent again.</param>
/// <param name="Code">The code of the event.</param>
/// <param name="TryAsync">Sends it to the receiver once. Throws only if it is cancelled.</param>
internal sealed record Post(string Id, string Code, Func<CancellationToken, ValueTask<SendResult>> TryAsync);

/// <summary>The result of one attempt.</summary>
/// <param name="Why">Why it failed; empty: the receiver accepted it.</param>
/// <param name="IsRefusal">The receiver understood the request, and rejects it.</param>
/// <param name="IsLast">There are no further attempts.</param>
internal sealed record SendResult(string Why, bool IsRefusal = false, bool IsLast = false)
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public bool Taken => Why.Length == 0;

    /// <summary>A client that follows no redirects, and has a timeout of ten seconds.</summary>
    /// <param name="around">A handler through which every request passes; null: none.</param>
    public static HttpClient Client(DelegatingHandler? around = null)
    {
        var inner = new SocketsHttpHandler { AllowAutoRedirect = false, ConnectTimeout = Timeout, UseCookies = false };
        around?.InnerHandler = inner;
        return new HttpClient((HttpMessageHandler?)around ?? inner) { Timeout = Timeout };
    }

    /// <summary>
    /// Makes the result from a response. Client errors count as refusals, except those that ask for a retry later (408, 425, 429).
    /// </summary>
    public static SendResult Of(HttpResponseMessage answer) => answer.IsSuccessStatusCode
        ? new SendResult("")
        : new SendResult($"it answers {(int)answer.StatusCode}", (int)answer.StatusCode is >= 400 and < 500 and not (408 or 425 or 429));

    /// <summary>
    /// Makes the result from the exception of a request without a response; null: it was cancelled, or this is not an error of a request.
    /// </summary>
    public static SendResult? Of(Exception failure, CancellationToken cancellation) => failure switch
    {
        HttpRequestException { HttpRequestError: HttpRequestError.Unknown } => new SendResult("it does not answer"),
        HttpRequestException e => new SendResult($"it does not answer ({e.HttpRequestError})"),
        OperationCanceledException when !cancellation.IsCancellationRequested =>
            new SendResult($"it does not answer within {Timeout.TotalSeconds:0} s"),
        _ => null,
    };
}
