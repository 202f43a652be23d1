using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// Fetches from each member the slices that this node lacks, also those of third nodes. So every node has the history of all, including
/// that of machines which are gone.
/// </summary>
internal sealed class HistoryCopier(
    HistoryStore store, Func<ClusterView> view, Func<OperatorRequest, CancellationToken, Task<OperatorAnswer>> ask)
{
    public static readonly TimeSpan Every = TimeSpan.FromSeconds(15);

    /// <summary>The characters of one answer. It passes through the loops of both nodes.</summary>
    public const int Room = 64 << 10;

    private const string Silent = "it does not answer";

    /// <summary>Keeps a new node's copy of a week from crowding the ring.</summary>
    private static readonly TimeSpan BetweenAnswers = TimeSpan.FromMilliseconds(50);

    public BackgroundJob Define() =>
        new("history-copies", "copy the history of the other nodes", () => Every, RoundAsync) { FirstDelay = Every };

    /// <summary>Returns the members from which not all could be fetched, each with a clause that says why.</summary>
    /// <param name="upToNow">The members first end the slices that they are recording.</param>
    public async Task<Dictionary<NodeId, string>> CopyAsync(bool upToNow, TimeSpan within, CancellationToken cancellation)
    {
        var known = view();
        var deadline = ServerCalls.Within(within, cancellation);
        var others = known.Members.Where(member => member.IsMember() && member.Id != known.Self).ToList();
        var problems = await Task.WhenAll(others.Select(member =>
            member.Liveness is MemberLiveness.Dead or MemberLiveness.Departed
                ? Task.FromResult(Silent)
                : CopyAsync(member.Id, upToNow, deadline)));
        return others.Zip(problems).Where(pair => pair.Second.Length > 0).ToDictionary(pair => pair.First.Id, pair => pair.Second);
    }

    /// <summary>A member that does not answer is no failure of this node.</summary>
    private async Task RoundAsync(CancellationToken stopping) => _ = await CopyAsync(upToNow: false, Every * 2 / 3, stopping);

    private async Task<string> CopyAsync(NodeId member, bool upToNow, CancellationToken deadline)
    {
        var hasAnswered = false;
        try
        {
            while (true)
            {
                var since = DateTimeOffset.UtcNow - PastLoad.Kept;
                var answer = await ask(new CopyHistoryRequest(0, member, store.Marks(), since, upToNow && !hasAnswered), deadline);
                if (answer.HistoryCopy is not { } copy)
                {
                    return answer.Reason.Is(RequestCodes.UnknownVerb) ? "its agent is too old to keep a history"
                        : answer.Reason.Is(ReasonCodes.NotHeard) ? Silent
                        : answer.Reason.Text;
                }

                hasAnswered = true;
                store.Add(copy.Slices);
                if (!copy.More)
                {
                    return "";
                }

                await Task.Delay(BetweenAnswers, deadline);
            }
        }
        catch (OperationCanceledException)
        {
            return hasAnswered ? "its history is still being copied to the node that was asked" : Silent;
        }
    }
}
