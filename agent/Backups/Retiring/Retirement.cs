using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Deletes backups that no restore within the retention time needs. The newest base copy that is older than this time is kept, with the log
/// after it. A restore that begins within the retention time has one more day to finish.
/// </summary>
public static class Retirement
{
    private static readonly TimeSpan RestoreGrace = TimeSpan.FromDays(1);

    /// <summary>Returns how many base copies and log objects were deleted.</summary>
    /// <param name="vault">The cluster's backups.</param>
    /// <param name="keep">The retention time: every moment within it can be restored.</param>
    /// <param name="rule">The older base copies that stay too.</param>
    /// <param name="now">The time by this node's clock. It may be ahead, so if the newest log object is older, its time counts.</param>
    /// <param name="cancellation">After a cancellation the next call continues.</param>
    public static async Task<(int Copies, int Logs)> RunAsync(
        BackupVault vault, TimeSpan keep, KeepRule rule, DateTimeOffset now, CancellationToken cancellation)
    {
        var copies = await BaseCopies.ListAsync(vault, cancellation);
        if (FirstNeeded(now) < 0)
        {
            return (0, 0);
        }

        var logs = await LogsAsync(vault, cancellation);
        if (logs.Count > 0)
        {
            if (await vault.ReadAsync(logs[^1].Name, cancellation) is not { } last)
            {
                return (0, 0);
            }

            // If nothing was archived since, the storage's clock shows for how long.
            var copied = logs[^1].Written;
            await foreach (var part in vault.ListAsync(ObjectNames.Copies, "", cancellation))
            {
                copied = part.Written > copied ? part.Written : copied;
            }

            var ends = LogObjectFormat.ReadHead(logs[^1].Name, last).Until + (copied - logs[^1].Written);
            now = ends < now ? ends : now;
        }

        var firstNeeded = FirstNeeded(now);
        if (firstNeeded < 0)
        {
            return (0, 0);
        }

        var retired = copies.Take(firstNeeded).Select(c => c.Id).Except(rule.Of(copies, now - RestoreGrace)).ToList();
        foreach (var id in retired)
        {
            await CopyManifests.DeleteAsync(vault, id, cancellation);
        }

        var held = copies[firstNeeded].Copy.Transactions;
        return (retired.Count, await DeleteLogsAsync(vault, logs.ConvertAll(l => l.Name), held, cancellation));

        int FirstNeeded(DateTimeOffset at) => copies.ToList().FindLastIndex(c => c.Copy.Ended <= at - keep - RestoreGrace);
    }

    private static async Task<List<StoredObject>> LogsAsync(BackupVault vault, CancellationToken cancellation)
    {
        var logs = new List<StoredObject>();
        await foreach (var found in vault.ListAsync(ObjectNames.Logs, "", cancellation))
        {
            logs.Add(found);
        }

        return logs;
    }

    /// <summary>Deletes all log objects whose transactions, and those before them, are in this set.</summary>
    private static async Task<int> DeleteLogsAsync(BackupVault vault, List<string> names, GtidSet held, CancellationToken cancellation)
    {
        // The set before an object only grows, so a binary search finds the first object that is needed. The last object is always kept,
        // because it says where the archive ends.
        var (from, to) = (0, names.Count - 1);
        while (from < to)
        {
            var middle = (from + to) / 2;
            (from, to) = await IsNeededAsync(names[middle]) ? (from, middle) : (middle + 1, to);
        }

        foreach (var name in names.Take(from))
        {
            await vault.DeleteAsync(name, cancellation);
        }

        return Math.Max(0, from);

        async Task<bool> IsNeededAsync(string name) => await vault.ReadAsync(name, cancellation) is not { } content
            || LogObjectFormat.ReadHead(name, content) is var head && !held.Contains(head.Before.Union(head.Holds));
    }
}
