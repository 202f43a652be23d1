using System.Globalization;
using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// All transactions of a stopped server, by its last binary log: those before it and those in it. The next start of mysqld commits exactly
/// these. mysqld itself cuts off an incomplete transaction at the end, so that does not count.
/// </summary>
/// <param name="Refusal">Why the transactions cannot be read from the log; null: they were read.</param>
public sealed record BinlogHeld(GtidSet Transactions, string ServerUuid, string? Refusal)
{
    /// <summary>Throws <see cref="SupervisionException"/> if a server uses the data.</summary>
    public static BinlogHeld Read(string dataDirectory)
    {
        DataInUse.RequireUnused(dataDirectory);
        if (DataDirectory.ServerUuid(dataDirectory) is not { } uuid)
        {
            return Refuse("the server has no uuid");
        }

        if (BinlogRewind.LastLog(dataDirectory, out var refusal) is not { } path)
        {
            return Refuse(refusal ?? "there is no binary log");
        }

        if (BinlogFile.ReadBefore(path) is not { } before)
        {
            return Refuse($"the header of {Path.GetFileName(path)} cannot be read");
        }

        using var log = BinlogReader.Open(path)!;
        var inside = new GtidCollector();
        var last = new LastTransaction();
        while (log.Next())
        {
            if (!log.InPlace || !log.IsIntact())
            {
                return Damaged(path, log);
            }

            // Transactions do not overlap: each is complete once the next one begins.
            var begins = log.Type is BinlogEvent.Gtid or BinlogEvent.TaggedGtid;
            if (last.Open is { } whole && (begins || last.EndsWith(log)))
            {
                inside.Add(whole.Source, whole.Number);
                last.Open = null;
            }

            if (begins && !last.BeginsWith(log))
            {
                return Refuse(string.Create(
                    CultureInfo.InvariantCulture, $"a GTID in {Path.GetFileName(path)} has an unknown format, at byte {log.Start}"));
            }
        }

        return last.IsUnclear ? Refuse($"it is unclear whether the last transaction in {Path.GetFileName(path)} is complete")
            : log.Torn && !log.EndedWhileWritten() ? Damaged(path, log)
            : new BinlogHeld(before.Union(inside.ToSet()), uuid, null);
    }

    private static BinlogHeld Damaged(string path, BinlogReader log) =>
        Refuse(string.Create(CultureInfo.InvariantCulture, $"{Path.GetFileName(path)} is damaged at byte {log.Start}"));

    private static BinlogHeld Refuse(string why) => new(GtidSet.Empty, "", why);
}
