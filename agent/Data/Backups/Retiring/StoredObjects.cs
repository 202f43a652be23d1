using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Counts the objects and bytes that a cluster's backups have in their storage, and what they cost.</summary>
internal static class StoredObjects
{
    // List prices of S3 Standard in us-east-1, in US cents, for the order of magnitude.
    private const double GibibyteMonth = 2.3;
    private const double Write = 0.0005;

    /// <param name="vault">The cluster's backups.</param>
    /// <param name="onAws">The prices of other storages are not known.</param>
    /// <param name="now">Daily writes are estimated from the 24 hours before this time.</param>
    /// <param name="cancellation">Ends the counting.</param>
    public static async Task<StoredStatus> CountAsync(
        BackupVault vault, bool onAws, DateTimeOffset now, CancellationToken cancellation)
    {
        var bytes = 0L;
        var objects = 0L;
        var daily = 0L;
        await foreach (var found in vault.ListAsync("", "", cancellation))
        {
            bytes += found.Length;
            objects++;
            if (now - found.Written <= TimeSpan.FromDays(1))
            {
                daily++;
            }
        }

        var old = await vault.OldVersionBytesAsync(cancellation);
        var cents = MonthlyCents(bytes + (old ?? 0), daily);
        return new StoredStatus(now, bytes, objects)
        {
            OldVersionBytes = old,
            MonthlyCents = onAws ? cents : null,
        };
    }

    internal static long MonthlyCents(long bytes, long dailyWrites) =>
        (long)Math.Round((bytes * GibibyteMonth / (1L << 30)) + (dailyWrites * 30 * Write));
}
