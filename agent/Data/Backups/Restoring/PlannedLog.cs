using System.Runtime.CompilerServices;

namespace MySqlHa.Backups;

internal static class PlannedLog
{
    /// <summary>
    /// Fetches the log of a plan. Throws <see cref="BackupDamagedException"/> before any transaction that follows a missing one. A bad
    /// object without needed transactions does no harm.
    /// </summary>
    public static async IAsyncEnumerable<(string Name, LogObject Log)> LogOfAsync(
        this ArchiveReader reader, RestorePlan plan, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (left, bad) = (plan.Replayed, default(BackupDamagedException));
        await foreach (var (name, log, damage) in reader.FetchAsync(plan.Log, cancellation))
        {
            bad ??= damage;
            if (log is not { Head: var head })
            {
                continue;
            }

            if ((bad is not null && head.PartAt > 0) || (!head.MayBeOutOfOrder && !head.Before.Common(left).IsEmpty))
            {
                throw bad ?? new BackupDamagedException(name, "follows transactions that are in no object");
            }

            (left, bad) = (left.Minus(head.Holds), null);
            yield return (name, log);
        }

        if (bad is not null && !left.IsEmpty)
        {
            throw bad;
        }
    }
}
