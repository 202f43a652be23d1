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

    /// <summary>Prints each new state, and returns the exit code.</summary>
    public static async Task<int> RunAsync(
        ParseResult parse,
        ClusterClient client,
        Func<ClusterView, WorkState> stateOf,
        CancellationToken cancellation)
    {
        _ = Times.TryParse(parse.GetValue(Timeout), out var limit);
        var messages = CommandOutput.Messages(parse);
        var job = new TimedJob(limit, client.Clock);
        WorkState? shown = null;
        while (true)
        {
            var (state, ofMembers) = await PollAsync(client, stateOf, cancellation);
            if (state.IsDone)
            {
                messages.WriteLine(PlainText.OneLine(state.Text));
                return ExitCodes.Ok;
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
                await CommandOutput.PrintErrorAsync(
                    parse,
                    $"no progress for {limit.TotalSeconds:0} s: {state.Text}; "
                    + "the cluster keeps trying: see 'mysqlha status'");
                return ExitCodes.Unknown;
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
