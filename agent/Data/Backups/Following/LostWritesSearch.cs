using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>Reads in a former primary's binary log which of the transactions that its successor lacks are more than markers.</summary>
public static class LostWritesSearch
{
    private const int LongestMarker = 4096;
    private static readonly TableName Markers = new("mysqlha", "marker");

    /// <summary>A transaction that is in no log counts as a lost write.</summary>
    /// <param name="surplus">The transactions of the server that the new primary lacks.</param>
    public static LostWrites Run(
        string dataDirectory, GtidSet executed, GtidSet surplus, CancellationToken cancellation)
    {
        var cutter = new LogCutter(dataDirectory);
        var markers = new GtidCollector();
        var read = executed.Minus(surplus);
        var lost = new LostWrites(surplus);
        while (cutter.Next(read, executed, cancellation) is { } piece)
        {
            read = read.Union(piece.Holds);
            var times = piece.Part is null ? WritesIn(piece, markers) : [piece.Last];
            foreach (var time in times)
            {
                lost = lost with { First = lost.First ?? time, Last = time ?? lost.Last };
            }
        }

        return lost with { Transactions = surplus.Minus(markers.ToSet()) };
    }

    /// <summary>Collects the markers, and returns the commit times of the other transactions.</summary>
    private static List<DateTimeOffset?> WritesIn(LogPiece piece, GtidCollector markers)
    {
        var times = new List<DateTimeOffset?>();
        using var log = BinlogReader.Open(new MemoryStream(piece.Events, writable: false))!;
        var hasChecksums = log.Next() && log.HasChecksums();
        while (BinlogTransaction.Next(log) is { } one)
        {
            if (IsMarker(piece.Events.AsSpan((int)one.Start..(int)one.End), hasChecksums))
            {
                markers.Add(one.Source, one.Number);
            }
            else
            {
                times.Add(LogEvents.TimeOf(one));
            }
        }

        return times;
    }

    private static bool IsMarker(ReadOnlySpan<byte> events, bool hasChecksums)
    {
        if (events.Length > LongestMarker)
        {
            return false;
        }

        var content = new TransactionContent(hasChecksums);
        try
        {
            content.Add(events);
            var hasOnlyRows = content is { IsXa: false, Statements: [] };
            return hasOnlyRows && content.Counts.Keys.All(table => table == Markers);
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
