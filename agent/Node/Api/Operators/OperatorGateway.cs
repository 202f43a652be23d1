using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// Handles all requests to the cluster, whatever their path: checks the caller, sends the request to the node that must act, and returns
/// the outcome: done (200), refused (409) or unknown (504: check before you repeat the request).
/// </summary>
internal sealed class OperatorGateway(
    IClusterPort port, ConnectionLimiter limiter, Access access, ILogger logger)
{
    /// <summary>Longer than any request takes unless it hangs. The node itself gives up earlier.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public IClusterPort Port => port;

    /// <param name="read">
    /// Reads the request from the body; throws <see cref="FormatException"/>. Null: it was refused, and the response was sent.
    /// </param>
    /// <param name="changes">
    /// True: the request changes something, whatever the body says. False: it may turn out to be only a check.
    /// </param>
    public async Task HandleAsync(
        HttpContext context,
        Func<ReadOnlyMemory<byte>, Task<OperatorRequest?>> read,
        bool changes = false)
    {
        // Callers without access are refused before any of the body is read.
        var caller = await access.CallerAsync(context, changes);
        if (caller is null)
        {
            return;
        }

        var request = await ReadAsync(context, read);
        if (request is null)
        {
            return;
        }

        if (!RequestText.IsDryRun(request))
        {
            var admin = await access.CallerAsync(context, changes: true);
            if (admin is null)
            {
                return;
            }
        }

        var answer = await limiter.KeepOpenAsync(
            context, () => AskAsync(request, caller, context.RequestAborted));
        var who = caller.Name.Length > 0 ? caller.Name : "somebody";
        var asked = PlainText.OneLine(RequestText.Of(request, port.View.NameOf));
        var outcome = answer.Outcome.ToString();
        ApiLog.Answered(logger, who, caller.From, asked, outcome, answer.Reason.Text);
        await context.OutcomeAsync(answer);
    }

    /// <summary>Null: it was refused, and the response was sent.</summary>
    private static async Task<OperatorRequest?> ReadAsync(
        HttpContext context, Func<ReadOnlyMemory<byte>, Task<OperatorRequest?>> read)
    {
        var hasBody = context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == true;
        if (hasBody && !IsJson(context.Request))
        {
            var given = context.Request.ContentType is { } type ? $"'{RequestBody.Shown(type)}'" : "missing";
            var detail = $"the content type has to be application/json; the header Content-Type is {given}";
            await context.ProblemAsync(415, "not-json", detail);
            return null;
        }

        try
        {
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body, context.RequestAborted);
            return await read(body.ToArray());
        }
        catch (FormatException e)
        {
            var detail = $"The body is not a valid operator request: {e.Message}";
            await context.ProblemAsync(400, "bad-request", detail);
            return null;
        }
    }

    private static bool IsJson(HttpRequest request)
    {
        var type = request.GetTypedHeaders().ContentType?.MediaType;
        return type?.Equals("application/json", StringComparison.OrdinalIgnoreCase) == true;
    }

    private async Task<OperatorAnswer> AskAsync(
        OperatorRequest request, Caller caller, CancellationToken aborted)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        var limit = Timeout + IInterruptsClients.DelayOf(request);
        timeout.CancelAfter(limit);
        try
        {
            return await port.AskAsync(request, caller, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            var text = $"no answer within {limit.TotalSeconds:0} s; the request may still be carried out";
            return new OperatorAnswer(OperatorOutcome.Unknown, new Reason(RequestCodes.NoAnswer, text));
        }
    }
}
