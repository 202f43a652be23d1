using System.Diagnostics;

namespace MySqlHa.Backups;

/// <summary>Estimates the duration of a restore. The rates of download and disk are sampled; those of the server are assumed.</summary>
public static class RestoreEstimate
{
    private const int Sample = 4;

    /// <summary>Bytes per second that every gp3 volume writes.</summary>
    private const double UsualDiskRate = 125 << 20;

    // Replay rates of a server with two cores, per second: small transactions, and bytes of large ones.
    private const double TransactionRate = 3000;
    private const double LogRate = 10 << 20;

    /// <summary>Small objects that two cores fetch in a second.</summary>
    private const double ObjectRate = 2000;

    private static readonly TimeSpan StartAndEnd = TimeSpan.FromSeconds(10);

    /// <summary>Throws <see cref="BackupStorageException"/> and <see cref="BackupDamagedException"/>.</summary>
    /// <param name="directory">Where the data would go; null: nothing is written, and a gp3 volume is assumed.</param>
    public static async Task<TimeSpan> OfAsync(
        BackupVault vault, RestorePlan plan, string? directory, CancellationToken cancellation)
    {
        var (id, copy, _) = plan.Copy;
        var layout = CopyLayout.Of(copy, $"{vault.Cluster}/{ObjectNames.Manifest(id)}");
        var parts = new PartReader(vault, id, copy);
        var count = Math.Min(Sample, layout.Parts);
        var sampled = Enumerable.Range(0, count).Select(n => n * (layout.Parts / count));
        var clock = Stopwatch.StartNew();
        await Parallel.ForEachAsync(sampled, cancellation, async (number, ending) =>
            await parts.ReadAsync(number, new byte[layout.LengthOf(number)], ending));
        var fetching = clock.Elapsed * layout.Parts / Math.Max(1, count);

        clock.Restart();
        _ = await vault.FindAsync([ObjectNames.Manifest(id)], cancellation);
        var perObject = Math.Max(clock.Elapsed.TotalSeconds / ArchiveReader.Ahead, 1 / ObjectRate);
        var waiting = TimeSpan.FromSeconds(perObject * plan.LogObjects);
        var fetchingLog = waiting + (fetching * plan.LogBytes / Math.Max(1, plan.CopyBytes));
        var diskRate = directory is null ? null : DiskSample.RateOf(directory, plan.CopyBytes);
        return Of(plan, fetching, fetchingLog, diskRate);
    }

    /// <summary>A new cluster of several nodes takes writes only after its first follower is cloned.</summary>
    public static TimeSpan OfFirstClone(RestorePlan plan) =>
        (StartAndEnd * 2) + TimeSpan.FromSeconds(plan.CopyBytes / UsualDiskRate);

    /// <summary>Computes the estimate from the download times of the base copy and the log.</summary>
    /// <param name="diskRate">Bytes per second; null: unknown.</param>
    internal static TimeSpan Of(RestorePlan plan, TimeSpan copy, TimeSpan log, double? diskRate)
    {
        var writing = plan.CopyBytes / (diskRate ?? UsualDiskRate);
        var replaying = Math.Max(plan.Replayed.Count / TransactionRate, plan.LogBytes / LogRate);
        var placing = Math.Max(copy.TotalSeconds, writing);
        return StartAndEnd + log + TimeSpan.FromSeconds(placing + replaying);
    }
}
