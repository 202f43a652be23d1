using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>How far the cluster is with work that a command has started.</summary>
/// <param name="IsAdvancing">The work goes on even if the text stays the same.</param>
internal sealed record WorkState(string Text, bool IsDone = false, bool IsAdvancing = false);

/// <summary>
/// Watches the cluster until work is done. The timeout starts again whenever the work makes progress, because a copy can take any time.
/// </summary>
internal static class ProgressWait
{
    /// <summary>How long a node may still show the cluster as it was before a request.</summary>
    public static readonly TimeSpan ViewDelay = TimeSpan.FromSeconds(3);

    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    public static Option<string> Timeout { get; } = WaitCommand.TimeoutOption();

    /// <summary>The controller has stopped waiting for the end of a request, but the work goes on.</summary>
    public static bool IsStillAtWork(OperatorAnswer answer) =>
        answer.Outcome == OperatorOutcome.Unknown && answer.Reason.Is(RequestCodes.TimedOut);

    /// <summary>Prints each new state of the work, and then its result. Returns the exit code.</summary>
    /// <param name="begun">The answer to the request. If the work has not begun, this is the result.</param>
    public static async Task<int> FinishAsync(
        ParseResult parse,
        ClusterClient client,
        OperatorAnswer begun,
        Func<ClusterView, WorkState> stateOf,
        CancellationToken cancellation)
    {
        var result = begun.Outcome == OperatorOutcome.Done
            ? await ResultAsync(parse, client, begun, stateOf, cancellation)
            : begun;
        return await OperatorCall.PrintAsync(parse, result);
    }

    private static async Task<OperatorAnswer> ResultAsync(
        ParseResult parse,
        ClusterClient client,
        OperatorAnswer begun,
        Func<ClusterView, WorkState> stateOf,
        CancellationToken cancellation)
    {
        var limit = Times.OrZero(parse.GetValue(Timeout) ?? WaitCommand.UsualTimeout);
        var messages = CommandOutput.Messages(parse);
        messages.WriteLine(begun.Reason.Text);
        var job = new TimedJob(limit, client.Clock);
        WorkState? shown = null;
        while (true)
        {
            var (state, ofMembers) = await PollAsync(client, stateOf, cancellation);
            if (state.IsDone)
            {
                return begun with { Reason = begun.Reason with { Text = PlainText.OneLine(state.Text) } };
            }

            if (state != shown)
            {
                messages.WriteLine($"  {PlainText.OneLine(state.Text)}");
                shown = state;
            }

            var own = new JobProgress(state.Text) { Busy = state.IsAdvancing };
            var hasStalled = job.HasStalledAfter([own, .. ofMembers]);
            if (hasStalled && !state.IsAdvancing) // with a timeout of 0, all work has stalled
            {
                var why = $"no progress for {limit.TotalSeconds:0} s: {PlainText.OneLine(state.Text)}; the cluster keeps trying";
                return begun with { Outcome = OperatorOutcome.Unknown, Reason = new Reason(RequestCodes.TimedOut, why) };
            }

            await Task.Delay(Pause, client.Clock, cancellation);
        }
    }

    private static async Task<(WorkState State, IReadOnlyList<JobProgress> OfMembers)> PollAsync(
        ClusterClient client, Func<ClusterView, WorkState> stateOf, CancellationToken cancellation)
    {
        try
        {
            var view = await client.ViewAsync(cancellation);
            return (stateOf(view), MemberJobs.OfAll(view));
        }
        catch (ClientException e)
        {
            return (new WorkState(e.Message), []);
        }
    }
}
