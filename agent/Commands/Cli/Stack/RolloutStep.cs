using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>When a node gets a release, and whether it came back. The script installs the release between the two.</summary>
internal static class RolloutStep
{
    /// <summary>How often each peer is asked to take over. An attempt can hold clients up, so there are few.</summary>
    private const int Attempts = 3;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan FollowTimeout = TimeSpan.FromSeconds(10);

    /// <param name="mysqld">The program that the stack wants; null: it names none.</param>
    public static async Task<int> FirstTurnAsync(StackStep step, bool installed, string? mysqld)
    {
        if (!installed)
        {
            await step.AwaitEndOfRollingAsync();
        }

        var hasLeader = (await step.ViewsAsync()).Exists(view => ViewText.Leader(view) is not null);
        if (hasLeader)
        {
            await MysqlStep.UndoUnwantedAsync(step, mysqld);
        }

        if (!installed && await MustHandOverAsync(step))
        {
            step.Say("the leader gets the release last");
            return ExitCodes.Refused;
        }

        return hasLeader ? ExitCodes.Ok : ExitCodes.NoLeader;
    }

    public static async Task<int> LastTurnAsync(StackStep step, bool installed)
    {
        if (installed)
        {
            return ExitCodes.Ok;
        }

        await step.AwaitEndOfRollingAsync();
        if (await MustHandOverAsync(step))
        {
            await HandOverAsync(step);
        }

        return ExitCodes.Ok;
    }

    /// <param name="leaderless">There was no leader, so there is nothing to come back to yet.</param>
    public static async Task<int> RejoinAsync(StackStep step, string release, bool leaderless)
    {
        _ = await step.AwaitViewAsync(_ => true, StartTimeout);
        if (!leaderless)
        {
            // Another node may be missing until a later step replaces it.
            var (ready, why) = await WaitCommand.UntilReadyAsync(
                step.Client, selfOnly: true, step.Patience, step.Say, step.Cancellation);
            if (!ready)
            {
                throw StackStep.Failure(
                    $"the node is not healthy on release {release}, so the rollout stopped: {why}; "
                    + "fix the cause");
            }
        }

        var view = await step.AwaitViewAsync(_ => true);
        var me = view.Member(view.Self);
        var agent = me is { AgentVersion.Length: > 0 } ? $" (agent {me.AgentVersion})" : "";
        var role = ViewText.Leader(view) is null ? "; the cluster has no leader yet"
            : view.SelfLeads() ? " as leader"
            : Follows(view) ? " as follower"
            : "; it does not follow yet";
        step.Say($"running release {release}{agent}{role}");
        return ExitCodes.Ok;
    }

    private static bool Follows(ClusterView view) =>
        !view.SelfLeads() && view.Member(view.Self)?.Role == MemberRole.Follower;

    private static async Task<bool> MustHandOverAsync(StackStep step)
    {
        if (await step.OwnViewAsync() is { } own)
        {
            return own.SelfLeads() && !own.Standalone;
        }

        // An agent that is slow to answer may still lead.
        var views = await step.ViewsAsync();
        return views.Exists(view => view.LeaderServes && ViewText.Leader(view)?.Name == step.Node);
    }

    private static async Task HandOverAsync(StackStep step)
    {
        // A follower that was restarted is a slow leader until it has loaded its cache.
        var view = await step.AwaitViewAsync(seen => !seen.Members.Any(m => m.LoadsCache));
        step.Say("switching over to another leader");
        var reasons = new List<string>();
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            // To a named peer, because other members may be about to be removed.
            var peers = view.Members.Where(m => step.Peers.Any(peer => peer.Host == m.Address.Host));
            foreach (var next in peers)
            {
                var answer = await step.AskAsync(new SwitchoverRequest(view.Epoch, next.Id));
                var isRefused = answer.Outcome == OperatorOutcome.Refused;
                bool IsSettled(ClusterView seen) => Follows(seen) || (isRefused && seen.SelfLeads());
                view = await step.AwaitViewAsync(IsSettled, FollowTimeout);
                if (Follows(view))
                {
                    return;
                }

                var isDone = answer.Outcome == OperatorOutcome.Done;
                reasons.Add(isDone ? $"this node does not follow {next.Name}" : answer.Reason.Text);
            }

            await step.PauseBeforeRetryAsync();
        }

        var why = string.Join("; ", reasons.Distinct().DefaultIfEmpty("no peer is a member"));
        throw StackStep.Failure(
            $"the switchover failed, so the release was not started on the leader: {why}; "
            + "fix the cause");
    }
}
