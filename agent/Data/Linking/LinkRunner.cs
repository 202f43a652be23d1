using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Linking;

/// <summary>How a step has ended.</summary>
public sealed record LinkResult
{
    /// <summary>The record to log; null: the step is repeated later.</summary>
    public LinkRecord? Link { get; init; }

    public LinkProgress? Progress { get; init; }

    public OperatorAnswer? Answer { get; init; }
}

/// <summary>Carries out the steps of the link, and ends all their work when this node's server stops leading.</summary>
public sealed class LinkRunner(ILinkNode node) : IDisposable
{
    /// <summary>For a step that an operator waits for. Work that can take longer is a <see cref="LongWork{T}"/>.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(25);

    /// <summary>For a regular step. Nobody waits for it, but it keeps all other steps from running.</summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Clients wait meanwhile. The rest of two seconds is for the log entries and for opening a side.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(1.5);

    private readonly Lock _gate = new();
    private CancellationTokenSource _leads = new();
    private LinkSteps? _steps;

    /// <summary>How long a request waits for <see cref="LongWork{T}"/>. The rest of its time is for its other steps.</summary>
    public TimeSpan AnswerAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Cancelled by the next <see cref="Stop"/>.</summary>
    public CancellationToken Leads => _leads.Token;

    /// <summary>The source is not ours, so an answer that cannot be read is a failure like any other.</summary>
    public static async Task<Outcome<T>> OutcomeAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await Outcomes.OfAsync(work, () => "a step of the link");
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            var why = $"unexpected error {Quoted.Of(e.Message)}";
            return new Outcome<T>.Refused(new ServerRefusal(RefusalReason.Unfit, why));
        }
    }

    /// <summary>Call it before a demotion begins.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _ = _leads.CancelAsync();
            _leads = new CancellationTokenSource();
            _steps = null;
        }
    }

    public void Dispose() => Stop();

    /// <param name="leads"><see cref="Leads"/> at the time when the step was ordered.</param>
    public async Task<LinkResult> RunAsync(
        LocalServer server,
        LinkStep step,
        LinkRecord? link,
        LinkRequest? request,
        CancellationToken leads,
        CancellationToken life)
    {
        var drains = step is LinkStep.DrainSource or LinkStep.DrainCluster;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(leads, life);
        var usualTimeout = request is null ? StepTimeout : RequestTimeout;
        limit.CancelAfter(drains ? DrainTimeout : usualTimeout);
        var outcome = await OutcomeAsync(() => StepAsync(StepsOf(server, leads, life), step, link, request, limit.Token));
        if (outcome is Outcome<LinkResult>.Done done)
        {
            return done.Value;
        }

        var tooLate = drains
            ? "writes would have paused for more than 2 s; try again at a quieter moment"
            : "the source or the leader did not answer in time; check that the nodes reach the source, and try again";
        var why = limit.IsCancellationRequested ? tooLate : ServerCalls.Sentence(outcome);
        var refusal = new OperatorAnswer(OperatorOutcome.Refused, new Reason(RequestCodes.Link, why));
        return new LinkResult { Answer = refusal };
    }

    private static async Task<LinkResult> StepAsync(
        LinkSteps steps, LinkStep step, LinkRecord? link, LinkRequest? request, CancellationToken cancellation)
    {
        try
        {
            return step == LinkStep.Enrol
                ? await steps.EnrolAsync(request!, cancellation)
                : await steps.RunAsync(step, link!, request, cancellation);
        }
        catch (UnfinishedException e)
        {
            var why = new Reason(RequestCodes.Link, e.Message);
            return new LinkResult { Answer = new OperatorAnswer(OperatorOutcome.Refused, why) { Job = e.Job } };
        }
    }

    private LinkSteps StepsOf(LocalServer server, CancellationToken leads, CancellationToken life)
    {
        lock (_gate)
        {
            leads.ThrowIfCancellationRequested();
            if (_steps?.Server != server)
            {
                _steps = new LinkSteps(node, server, AnswerAfter, leads, life);
            }

            return _steps;
        }
    }
}
