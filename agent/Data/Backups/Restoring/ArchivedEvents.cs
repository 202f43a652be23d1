using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.SqlText;

namespace MySqlHa.Backups;

/// <summary>
/// Gives restored events the states of their last statements, which the leader may not have recorded yet at the restored moment. Such a
/// statement may be part of the base copy, so the archive is read, and not only what was replayed.
/// </summary>
internal static class ArchivedEvents
{
    /// <summary>A leader records a change within a second.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(1);

    public static async Task ApplyAsync(ArchiveReader archive, ReplayServer server, RestorePlan plan, CancellationToken cancellation)
    {
        if (RestoreFailedException.Of(await server.LastEventChangeAsync(cancellation)) is not { } changed)
        {
            return;
        }

        // The time of a change is that of its session, which may be wrong or long before the commit.
        var end = plan.Last?.Committed;
        var found = await BetweenAsync(archive, changed - Margin, end < changed + Margin ? end.Value : changed + Margin, cancellation);
        if (end > changed + Margin)
        {
            found.AddRange(await BetweenAsync(archive, end.Value - Margin, end.Value, cancellation));
        }

        var restored = found.DistinctBy(one => one.Transaction).Where(one => plan.Transactions.Contains(one.Transaction)).ToList();
        _ = RestoreFailedException.Of(await server.ApplyEventsAsync(restored, cancellation));
    }

    private static async Task<List<(GtidSet Transaction, EventStatement Said)>> BetweenAsync(
        ArchiveReader archive, DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation)
    {
        var found = new List<(GtidSet, EventStatement)>();
        try
        {
            // The end is widened, because commit times are not strictly in the order of the log.
            var log = new ArchivedTransactions(archive, warn: _ => { }).BetweenAsync(from, to.AddSeconds(1), cancellation);
            await foreach (var (transaction, content) in log)
            {
                var said = content.Statements.Select(Events.ChangeBy).OfType<EventStatement>();
                found.AddRange(said.Select(one => (GtidSet.Of(transaction.Source, transaction.Number), one)));
            }
        }
        catch (Exception e) when (e is RestoreRefusedException or BackupDamagedException)
        {
            // A base copy can be restored without a log. Then its list decides.
            return [];
        }

        return found;
    }
}
