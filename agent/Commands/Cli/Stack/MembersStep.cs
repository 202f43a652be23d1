using System.Diagnostics;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Removes the members whose machines the stack deletes next, and sets the number of voters.</summary>
internal static class MembersStep
{
    public static async Task<int> RunAsync(StackStep step, IReadOnlyList<string> keep, int voters)
    {
        IEnumerable<MemberView> Surplus(ClusterView seen) =>
            Members(seen).Where(member => !keep.Contains(member.Name));
        bool IsAsPlanned(ClusterView seen) =>
            HasMajority(seen) && !Surplus(seen).Any() && seen.VotersExpected == voters;

        var view = await step.AwaitViewAsync(HasMajority);
        if (!HasMajority(view))
        {
            throw StackStep.Failure(
                "the node reaches no majority, so the members are unknown: check 'mysqlha status'");
        }

        if (!keep.Contains(view.NameOf(view.Self)))
        {
            throw StackStep.Failure(
                $"--keep {string.Join(' ', keep)} lacks this node, {view.NameOf(view.Self)}: "
                + "name all that stay");
        }

        if (!IsAsPlanned(view))
        {
            await step.AwaitEndOfRollingAsync();
        }

        foreach (var member in Surplus(view))
        {
            var request = new RemoveRequest(0, member.Id);
            var what = $"removing {member.Name} from the cluster";
            await InsistAsync(step, what, request, seen => Members(seen).All(m => m.Id != member.Id));
        }

        // Last, or the cluster would choose by itself who loses the vote.
        var target = Target(await step.AwaitViewAsync(HasMajority));
        if (target != voters)
        {
            var request = new VotersRequest(0, voters);
            var what = $"changing the number of voters from {target} to {voters}";
            await InsistAsync(step, what, request, seen => Target(seen) == voters);
        }

        view = await step.AwaitViewAsync(IsAsPlanned);
        var names = string.Join(' ', Members(view).Select(member => member.Name));
        var found = $"the members are: {names}; {view.VotersExpected} vote";
        if (!IsAsPlanned(view))
        {
            var reasons = string.Concat(view.Reasons.Select(reason => $"; {reason.Text}"));
            throw StackStep.Failure(
                $"after {step.Patience.TotalSeconds:0} s {found}{reasons}. "
                + $"Planned are {string.Join(' ', keep)} with"
                + $" {voters} voters, so no machine is deleted: check 'mysqlha status'");
        }

        step.Say(found);
        return ExitCodes.Ok;
    }

    private static bool HasMajority(ClusterView view) =>
        view.Election is ElectionStatus.Running or ElectionStatus.Finished;

    private static int Target(ClusterView view) =>
        view.VotersTarget == 0 ? view.VotersExpected : view.VotersTarget;

    private static IEnumerable<MemberView> Members(ClusterView view) => view.Members
        .Where(member => member.IsMember())
        .OrderBy(member => member.Name, StringComparer.Ordinal);

    /// <summary>The cluster refuses while another change is under way. A request whose answer was lost may have been carried out.</summary>
    private static async Task InsistAsync(
        StackStep step, string what, OperatorRequest request, Func<ClusterView, bool> isDone)
    {
        step.Say(what);
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var answer = await step.AskAsync(request);
            if (answer.Outcome == OperatorOutcome.Done)
            {
                return;
            }

            if (await step.OwnViewAsync() is { } view && isDone(view))
            {
                return;
            }

            if (clock.Elapsed >= step.Patience)
            {
                throw StackStep.Failure(
                    $"{what} failed for {step.Patience.TotalSeconds:0} s, "
                    + $"so no machine is deleted: {answer.Reason.Text}; fix the cause");
            }

            await step.PauseBeforeRetryAsync();
        }
    }
}
