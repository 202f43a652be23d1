using System.Globalization;
using MySqlHa.Binlogs;

namespace MySqlHa.Supervision;

/// <summary>A transaction's place in a binary log.</summary>
/// <param name="Source">'uuid' or 'uuid:tag'.</param>
/// <param name="Number">The transaction's number within that source.</param>
/// <param name="Start">Where its first event begins, in bytes.</param>
/// <param name="End">Where its last event ends.</param>
/// <param name="Committed">
/// In microseconds since 1970, by the clock of the server where a client committed it; null: the log does not say.
/// </param>
public sealed record BinlogTransaction(string Source, long Number, long Start, long End, long? Committed)
{
    public string Gtid => string.Create(CultureInfo.InvariantCulture, $"{Source}:{Number}");

    /// <summary>
    /// Returns the next transaction, and moves the reader past it; null: there is none. The last one of a log that is being written may be
    /// incomplete. Throws <see cref="SupervisionException"/> if a GTID cannot be read.
    /// </summary>
    public static BinlogTransaction? Next(BinlogReader log)
    {
        while (log.Next())
        {
            if (!Begins(log))
            {
                continue;
            }

            var (source, number) = BinlogGtids.Read(log) ?? throw new SupervisionException(
                SupervisionError.ArchiveFailed,
                string.Create(CultureInfo.InvariantCulture, $"a GTID in a binary log has an unknown format, at byte {log.Start}"));
            var start = log.Start;
            var committed = BinlogGtids.ReadCommitTime(log);
            var end = log.End;
            while (log.Next() && !Begins(log) && log.Type is not (BinlogEvent.Rotate or BinlogEvent.Stop))
            {
                end = log.End;
            }

            log.ResumeAt(end);
            return new BinlogTransaction(source, number, start, end, committed);
        }

        return null;
    }

    private static bool Begins(BinlogReader log) => log.Type is BinlogEvent.Gtid or BinlogEvent.TaggedGtid;
}
