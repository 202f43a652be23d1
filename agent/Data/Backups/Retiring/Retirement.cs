using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Deletes backups that no restore within the retention time needs. The newest base copy that is older than this time is kept, with the log
/// after it. A restore that begins within the retention time has one more day to finish. Named copies stay.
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
        ArchiveReader reader,
        TimeSpan keep,
        KeepRule rule,
        DateTimeOffset now,
        CancellationToken cancellation)
    {
        var vault = reader.Vault;
        var survey = await ArchiveSurvey.TakeAsync(reader, null, cancellation);
        if (await ConfirmedTimeAsync(vault, survey.Archive, now, cancellation) is not { } time)
        {
            return (0, 0);
        }

        // Nothing is deleted until a usable copy is older than every moment that has to stay.
        var oldestMoment = time - keep - RestoreGrace;
        if (survey.Usable.FindLast(stored => stored.Copy.Ended <= oldestMoment) is not { } first)
        {
            return (0, 0);
        }

        // The reader may have seen that copy long ago, and from here on it is the only way to the oldest moments.
        if (!await CopyManifests.ExistsAsync(vault, first.Id, cancellation))
        {
            return (0, 0);
        }

        var expired = ExpiredCopies(reader.Copies.Ids, survey, first, rule, time - RestoreGrace);
        var inventory = await Inventory.ReadAsync(vault, cancellation);
        expired = [.. expired.Except(inventory.NamedAt(time - RestoreGrace))];
        foreach (var id in expired)
        {
            await CopyManifests.DeleteAsync(vault, id, cancellation);
        }

        var logs = await DeleteLogBeforeAsync(reader, first.Copy, cancellation);
        return (expired.Count, logs);
    }

    /// <summary>
    /// The earlier of this node's time and the archive's end. Null: the newest log object or copy has disappeared since the survey.
    /// </summary>
    private static async Task<DateTimeOffset?> ConfirmedTimeAsync(
        BackupVault vault, Archive archive, DateTimeOffset now, CancellationToken cancellation)
    {
        if (archive is not { Log: [.., var last], Copies: [.., var newest] })
        {
            return now;
        }

        if (await vault.FindAsync([last.Name], cancellation) is not [var logged])
        {
            return null;
        }

        var manifest = ObjectNames.Manifest(newest.Id);
        if (await vault.FindAsync([manifest], cancellation) is not [var copied])
        {
            return null;
        }

        // If nothing was archived since, the storage's clock shows for how long.
        var silence = copied.Written - logged.Written;
        var ends = silence > TimeSpan.Zero ? last.Head.Until + silence : last.Head.Until;
        return ends < now ? ends : now;
    }

    /// <param name="ids">Of all copies, also of incomplete and damaged ones; oldest first.</param>
    /// <param name="first">The oldest copy that the retention time needs.</param>
    private static List<string> ExpiredCopies(
        IReadOnlyList<string> ids,
        ArchiveSurvey survey,
        StoredCopy first,
        KeepRule rule,
        DateTimeOffset time)
    {
        var older = ids.TakeWhile(id => id != first.Id).Where(id => BaseCopies.TimeOf(id) is not null);

        // A copy that cannot be read here may only need an earlier key, so the rule keeps it, and a usable one beside it.
        var keptOfAll = rule.Of(ids, time);
        var keptOfUsable = rule.Of(survey.Usable.Select(stored => stored.Id), time);
        return [.. older.Except(keptOfAll).Except(keptOfUsable)];
    }

    /// <summary>Deletes the log objects that no restore from this copy reads, and returns their number.</summary>
    private static async Task<int> DeleteLogBeforeAsync(
        ArchiveReader reader, BaseCopy copy, CancellationToken cancellation)
    {
        var archive = await reader.SplitAsync(log => FirstNeeded(log, copy), cancellation);
        var needed = FirstNeeded(archive.Log, copy)?.Name;
        var older = reader.Vault.ListAsync(ObjectNames.Logs, "", cancellation)
            .TakeWhile(stored => string.CompareOrdinal(stored.Name, needed) < 0);
        return await reader.Vault.DeleteAsync(older, cancellation);
    }

    /// <summary>The last object is always needed, because it says where the archive ends.</summary>
    private static ArchivedObject? FirstNeeded(ImmutableArray<ArchivedObject> log, BaseCopy copy)
    {
        var lastCopied = log.SkipLast(1).ToList().FindLastIndex(one => IsCopied(one, copy));
        return log.ElementAtOrDefault(lastCopied + 1);
    }

    /// <summary>An object with a part of a transaction belongs to that transaction. A run may end with such parts.</summary>
    private static bool IsCopied(ArchivedObject one, BaseCopy copy) =>
        one.Unread is null
        && copy.Transactions.Contains(one.Head.After.Union(GtidSet.Parse(one.Head.Part ?? "")));
}
