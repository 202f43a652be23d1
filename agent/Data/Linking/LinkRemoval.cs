using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Linking;

/// <summary>Removes what a link has left on both sides. It works without the source, which may be gone.</summary>
internal static class LinkRemoval
{
    /// <summary>A source that is gone must leave most of the request's 25 s for the cluster's side.</summary>
    private static readonly TimeSpan SourceTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Call it after the copy, the comparison and the way in have ended.</summary>
    public static async Task RunAsync(LinkSessions both, LinkRecord link)
    {
        var node = both.Node;
        var limit = ServerCalls.Within(SourceTimeout, both.Cancellation);
        await using var brief = new LinkSessions(node, link.Source, node.OnSource, limit);
        var isWayBackRemoved = await TryRemoveWayBackAsync(brief);
        if (!isWayBackRemoved)
        {
            node.ReportEvent(new Reason(
                RequestCodes.Link, $"{link.Source} did not answer, and may still follow the cluster; stop its replication"));
        }

        await CopiedObjects.ForgetAsync(both.Cluster);
        var account = AccountStatements.Account(node.WayBack.User, "%");
        _ = await both.Cluster.RunAsync($"DROP USER IF EXISTS {account}");

        // Only an incomplete copy is dropped, and only if the source cannot replicate that.
        var sourceMayFollow = !isWayBackRemoved && link.Position is not null;
        if (link.Phase == LinkPhase.Copying && !sourceMayFollow)
        {
            await FirstCopy.ClearAsync(both.Cluster);
        }

        if (link.KeepsClusterReadOnly())
        {
            var note = await ScheduledEvents.HoldBackAsync(both.Cluster);
            if (note is not null)
            {
                node.ReportEvent(new Reason(RequestCodes.Link, note));
            }
        }
    }

    private static async Task<bool> TryRemoveWayBackAsync(LinkSessions both)
    {
        var outcome = await LinkRunner.OutcomeAsync(async () =>
        {
            await both.FenceAsync();
            await WayBack.RemoveAsync(both);
            return default(Nothing);
        });
        return outcome is Outcome<Nothing>.Done;
    }
}
