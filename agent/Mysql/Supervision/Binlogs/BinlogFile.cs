using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// The transactions before and in a binary or relay log, read only from the events' headers and GTIDs. Null if the file is encrypted or has
/// an unknown format: then it may contain anything.
/// </summary>
/// <param name="Torn">The log ends within an event, or is damaged there. The rest was not read, and may contain anything.</param>
public sealed record BinlogFile(string Path, GtidSet? Before, GtidSet? Inside, bool Torn)
{
    /// <summary>In bytes. No server writes a larger set, so a greater length means damage.</summary>
    public const int LargestSet = 1 << 26;

    public static BinlogFile Read(string path)
    {
        using var log = BinlogReader.Open(path);
        if (log is null)
        {
            return new BinlogFile(path, null, null, Torn: false);
        }

        GtidSet? before = GtidSet.Empty;
        var inside = new GtidCollector();
        var understood = true;
        while (log.Next())
        {
            switch (log.Type)
            {
                case BinlogEvent.PreviousGtids:
                    before = BinlogGtids.ReadSet(log.Body(LargestSet));
                    break;
                case BinlogEvent.Gtid or BinlogEvent.TaggedGtid when BinlogGtids.Read(log) is { } gtid:
                    inside.Add(gtid.Source, gtid.Number);
                    break;
                case BinlogEvent.Gtid or BinlogEvent.TaggedGtid:
                    understood = false;
                    break;
            }
        }

        return new BinlogFile(path, before, understood ? inside.ToSet() : null, log.Torn);
    }

    /// <summary>
    /// Returns the transactions of all earlier logs, reading only this log's header. Null: the header is damaged, or has no checksum.
    /// </summary>
    public static GtidSet? ReadBefore(string path)
    {
        using var log = BinlogReader.Open(path);
        return log is not null && log.Next() && log.Type == BinlogEvent.FormatDescription && log.HasChecksums() && log.IsIntact()
            && log.Next() && log.Type == BinlogEvent.PreviousGtids && log.IsIntact()
            ? BinlogGtids.ReadSet(log.Body(LargestSet))
            : null;
    }

    /// <summary>
    /// Returns the first binary log that holds some of these transactions, using the headers, which list all earlier transactions. Null: no
    /// remaining log has any.
    /// </summary>
    public static string? FirstWith(string dataDirectory, GtidSet missing)
    {
        var logs = BinlogArchive.LogFiles(dataDirectory, "binlog").ToList();
        if (logs.Count == 0 || missing.Minus(ReadBefore(logs[0]) ?? GtidSet.Empty) is not { IsEmpty: false } there)
        {
            return null;
        }

        var next = logs.FindIndex(1, log => ReadBefore(log) is not { } before || !there.Common(before).IsEmpty);
        return next < 0 ? logs[^1] : logs[next - 1];
    }
}
