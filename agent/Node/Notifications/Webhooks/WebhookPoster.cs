using System.Net.Http.Headers;

namespace MySqlHa.Notifications;

/// <summary>Posts events to one receiver, as JSON.</summary>
internal sealed class WebhookPoster(WebhookTarget target) : IDisposable
{
    private readonly HttpClient _http = SendResult.Client();

    public WebhookTarget Target => target;

    public Post PostOf(WebhookMessage message) => new(message.Id, message.Code, cancellation => TryAsync(message, cancellation));

    public void Dispose() => _http.Dispose();

    private async ValueTask<SendResult> TryAsync(WebhookMessage message, CancellationToken cancellation)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, target.Url) { Content = new ByteArrayContent(message.Json) };
            request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
            foreach (var (name, value) in target.Headers(message))
            {
                _ = request.Headers.TryAddWithoutValidation(name, value);
            }

            using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            return SendResult.Of(answer);
        }
        catch (Exception e) when (SendResult.Of(e, cancellation) is { } failed)
        {
            return failed;
        }
    }
}
