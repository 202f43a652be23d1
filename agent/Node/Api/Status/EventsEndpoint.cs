using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// <c>/v1/events</c>: the stored events as JSON, or a continuous stream for clients that accept <c>text/event-stream</c>. The stream has a
/// comment every ten seconds, which shows the client that the node is alive, and lets the node notice that the client is gone.
/// </summary>
/// <param name="timeout">See <see cref="ApiOptions.StreamTimeout"/>.</param>
internal sealed class EventsEndpoint(
    IClusterPort port, ConnectionLimiter limiter, Access access, TimeSpan timeout,
    CancellationToken stopping)
{
    public const string Stream = "text/event-stream";

    /// <summary>How many of the API's connections may be streams.</summary>
    internal const int MaxStreams = 64;

    /// <summary>Number of characters per write. The timeout applies to each such piece, not to all stored events together.</summary>
    private const int Piece = 16 * 1024;

    private const string Resume = "Last-Event-ID";
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(10);
    private readonly StreamSlots _places = new(MaxStreams, timeout, TimeProvider.System);

    public Task AnswerAsync(HttpContext context)
    {
        context.Response.Headers.Vary = "Accept";
        var streams = context.Request.Accepts(Stream);
        var (place, given) = LastSeen(context.Request, streams);
        if (IdIn(given) is not { } after)
        {
            var shown = PlainText.OneLine(given.ToString());
            var detail = $"{place}: '{shown}' is not allowed; allowed: the id of an event, once";
            return context.ProblemAsync(400, "bad-query", detail);
        }

        if (!streams)
        {
            ClusterEvent[] stored = [.. port.Events.After(after)];
            return context.JsonAsync(stored, ViewJson.Default.ClusterEventArray);
        }

        return HttpMethods.IsHead(context.Request.Method)
            ? context.BytesAsync([], Stream)
            : BoundedAsync(context, after);
    }

    /// <summary>Where the client names its last event: in the query, or else, for a stream, in a header.</summary>
    private static (string Place, StringValues Given) LastSeen(HttpRequest request, bool streams)
    {
        var query = request.Query["after"];
        return query.Count == 0 && streams ? (Resume, request.Headers[Resume]) : ("after", query);
    }

    /// <summary>0: none is given. Null: it is no id, or there are several.</summary>
    private static long? IdIn(StringValues given)
    {
        if (given.Count != 1)
        {
            return given.Count == 0 ? 0 : null;
        }

        var isId = long.TryParse(given[0], NumberStyles.None, CultureInfo.InvariantCulture, out var id);
        return isId ? id : null;
    }

    private async Task BoundedAsync(HttpContext context, long after)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        var hasPlace = _places.Take(end);
        if (!hasPlace)
        {
            var detail = $"all {MaxStreams} event streams are in use, "
                + $"and none is {timeout.TotalSeconds:0} s old yet; try again later";
            await context.ProblemAsync(503, "too-many-streams", detail);
            return;
        }

        try
        {
            _ = await limiter.KeepOpenAsync(context, async () =>
            {
                await StreamAsync(context, after, end.Token);
                return true;
            });
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The client is gone or accepts no data, another stream replaced this one, or the API is stopping.
        }
        finally
        {
            _places.Leave(end);
        }
    }

    private async Task StreamAsync(HttpContext context, long after, CancellationToken end)
    {
        var response = context.Response;
        response.ContentType = Stream;
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        await WriteAsync(context, "retry: 1000\n\n", end);
        while (true)
        {
            var learned = await NextAsync(after, end);
            // Checked after the wait: a client whose token was removed meanwhile must not get the new events, and a write to a stream
            // that was replaced meanwhile would reset its connection.
            if (end.IsCancellationRequested || !access.MayStillRead(context))
            {
                return;
            }

            var text = new StringBuilder(learned.Count == 0 ? ": still here\n\n" : "");
            foreach (var one in learned)
            {
                if (text.Length >= Piece)
                {
                    await WriteAsync(context, text.ToString(), end);
                    _ = text.Clear();
                }

                after = one.Id;
                _ = text.Append(MessageOf(one, context));
            }

            await WriteAsync(context, text.ToString(), end);
        }
    }

    private static string MessageOf(ClusterEvent one, HttpContext context)
    {
        var json = JsonSerializer.Serialize(one, context.Fit(ViewJson.Default.ClusterEvent));
        return FormattableString.Invariant($"id: {one.Id}\nevent: {one.Code}\ndata: {json}\n\n");
    }

    /// <summary>Returns an empty list if nothing happened until the next heartbeat is due.</summary>
    private async Task<IReadOnlyList<ClusterEvent>> NextAsync(long after, CancellationToken end)
    {
        using var heartbeat = CancellationTokenSource.CreateLinkedTokenSource(end);
        heartbeat.CancelAfter(Heartbeat);
        try
        {
            return await port.Events.WaitAsync(after, heartbeat.Token);
        }
        catch (OperationCanceledException) when (!end.IsCancellationRequested)
        {
            return [];
        }
    }

    /// <summary>Closes the connection if it accepts no data within the timeout, because nothing else would end the pending write.</summary>
    private async Task WriteAsync(HttpContext context, string text, CancellationToken end)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(end);
        late.CancelAfter(timeout);
        try
        {
            await context.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(text), late.Token);
            await context.Response.Body.FlushAsync(late.Token);
        }
        catch (OperationCanceledException)
        {
            context.Abort();
            throw;
        }
    }
}
