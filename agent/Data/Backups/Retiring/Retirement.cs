using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Deletes backups that no restore within the retention time needs. The newest base copy that is older than this time is kept, with the log
/// after it. A restore that begins within the retention time has one more day to finish.
/// </summary>
internal static class Retirement
{
    public static readonly TimeSpan RestoreGrace = TimeSpan.FromDays(1);

    /// <summary>Returns how many base copies and log objects were deleted.</summary>
    /// <param name="reader">Reads the cluster's backups.</param>
    /// <param name="keep">The retention time: every moment within it can be restored.</param>
    /// <param name="rule">The older base copies that stay too.</param>
    /// <param name="now">The time by this node's clock. It may be ahead, so if the newest log object is older, its time counts.</param>
    /// <param name="cancellation">After a cancellation the next call continues.</param>
    public static async Task<(int Copies, int Logs)> RunAsync(
        ArchiveReader reader, TimeSpan keep, KeepRule rule, DateTimeOffset now, CancellationToken cancellation)
    {
        var (vault, survey) = (reader.Vault, await ArchiveSurvey.TakeAsync(reader, null, cancellation));
        if (survey.Archive is { Log: [.., var last], Copies: [.., var newest] })
        {
            if (await vault.FindAsync([last.Name], cancellation) is not [var logged]
                || await vault.FindAsync([ObjectNames.Manifest(newest.Id)], cancellation) is not [var copied])
            {
                return (0, 0);
            }

            // If nothing was archived since, the storage's clock shows for how long.
            var ends = last.Head.Until + (copied.Written > logged.Written ? copied.Written - logged.Written : TimeSpan.Zero);
            now = ends < now ? ends : now;
        }

        if (survey.Usable.FindLast(c => c.Copy.Ended <= now - keep - RestoreGrace) is not { } first)
        {
            return (0, 0);
        }

        // A copy that cannot be read here may only need an earlier key, so the rule keeps it, and a usable one beside it.
        var retired = reader.Copies.Ids.TakeWhile(id => id != first.Id).Where(id => BaseCopies.TimeOf(id) is not null)
            .Except(rule.Of(reader.Copies.Ids, now - RestoreGrace)).Except(
                rule.Of(survey.Usable.Select(c => c.Id), now - RestoreGrace)).ToList();
        foreach (var id in retired)
        {
            await CopyManifests.DeleteAsync(vault, id, cancellation);
        }

        var needed = FirstNeeded((await reader.SplitAsync(FirstNeeded, cancellation)).Log)?.Name;
        var older = vault.ListAsync(ObjectNames.Logs, "", cancellation).TakeWhile(o => string.CompareOrdinal(o.Name, needed) < 0);
        return (retired.Count, await vault.DeleteAsync(older, cancellation));

        // The last object is always kept, because it says where the archive ends.
        ArchivedObject? FirstNeeded(ImmutableArray<ArchivedObject> log) =>
            log.ElementAtOrDefault(log.SkipLast(1).ToList().FindLastIndex(IsCopied) + 1);

        // An object with a part of a transaction belongs to that transaction. A run may end with such parts.
        bool IsCopied(ArchivedObject one) =>
            one.Unread is null && first.Copy.Transactions.Contains(one.Head.After.Union(GtidSet.Parse(one.Head.Part ?? "")));
    }
}
