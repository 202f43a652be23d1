using System.Runtime.CompilerServices;

namespace MySqlHa.Backups;

internal static class PlannedLog
{
    /// <summary>
    /// Fetches the log of a plan. Throws <see cref="BackupDamagedException"/> before any transaction that follows a missing one. A bad
    /// object without needed transactions does no harm.
    /// </summary>
    public static async IAsyncEnumerable<(string Name, LogObject Log)> LogOfAsync(
        this ArchiveReader reader,
        RestorePlan plan,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var left = plan.Replayed;
        BackupDamagedException? bad = null;
        await foreach (var (name, log, damage) in reader.FetchAsync(plan.Log, cancellation))
        {
            bad ??= damage;
            if (log is not { Head: var head })
            {
                continue;
            }

            var continuesBadPart = bad is not null && head.PartAt > 0;
            var followsGap = !head.MayBeOutOfOrder && !head.Before.Common(left).IsEmpty;
            if (continuesBadPart || followsGap)
            {
                throw bad
                    ?? new BackupDamagedException(name, "follows transactions that are in no object");
            }

            left = left.Minus(head.Holds);
            bad = null;
            yield return (name, log);
        }

        if (bad is not null && !left.IsEmpty)
        {
            throw bad;
        }
    }
}
