using System.Globalization;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>A transaction that is too large for one piece, and how far it was taken.</summary>
/// <param name="Transaction">The whole transaction.</param>
/// <param name="Done">The size of the parts that were taken, in bytes.</param>
/// <param name="EventAt">
/// The start of the event in which the next part begins, so that the transaction is not read from its beginning again.
/// </param>
internal sealed record LargeTransaction(BinlogTransaction Transaction, long Done, long EventAt);

/// <summary>Collects transactions of one binary log in a piece that begins with this log's format description event.</summary>
internal sealed class PieceWriter : IDisposable
{
    private readonly BinlogReader _log;
    private readonly string _name;
    private readonly MemoryStream _events = new();
    private readonly GtidCollector _holds = new();
    private readonly long _head;
    private long? _first;
    private long? _last;

    /// <param name="log">A reader at the beginning of the log. The constructor reads the format description event.</param>
    /// <param name="name">The log's name, for messages.</param>
    public PieceWriter(BinlogReader log, string name)
    {
        _log = log;
        _name = name;
        _events.Write(BinlogReader.Magic);
        if (!log.Next() || log.Type != BinlogEvent.FormatDescription)
        {
            throw Damaged();
        }

        log.CopyTo(_events, 0, long.MaxValue);
        // This clears the flag of a log that is still being written. The checksum does not include the flag.
        var flags = BinlogReader.Magic.Length + BinlogReader.FlagsAt;
        _events.GetBuffer()[flags] &= unchecked((byte)~BinlogReader.InUse);
        _head = _events.Length;
    }

    public bool IsEmpty => _events.Length == _head;

    /// <summary>The size of the added transactions, in bytes.</summary>
    public long Length => _events.Length - _head;

    /// <summary>Adds a transaction. Throws <see cref="SupervisionException"/> if the log is damaged there.</summary>
    public void Add(BinlogTransaction transaction)
    {
        _ = Copy(transaction, transaction.Start, 0, long.MaxValue);
        Note(transaction);
    }

    /// <summary>Returns the next part of a large transaction, and the rest; null: this was the last part.</summary>
    public (LogPiece Part, LargeTransaction? Left) Part(LargeTransaction large, long longest)
    {
        var (whole, done, eventAt) = large;
        var length = Math.Min(whole.End - whole.Start - done, longest);
        eventAt = Copy(whole, eventAt, whole.Start + done - eventAt, length);
        var isLast = whole.Start + done + length == whole.End;
        if (isLast)
        {
            Note(whole);
        }

        var part = ToPiece() with { Part = whole.Gtid, PartAt = done };
        var rest = isLast ? null : new LargeTransaction(whole, done + length, eventAt);
        return (part, rest);
    }

    public void Dispose() => _events.Dispose();

    public LogPiece ToPiece() => new(_events.ToArray(), _holds.ToSet(), Time(_first), Time(_last));

    private static DateTimeOffset? Time(long? micros) =>
        micros is { } some ? DateTimeOffset.UnixEpoch.AddTicks(some * TimeSpan.TicksPerMicrosecond) : null;

    private void Note(BinlogTransaction transaction)
    {
        _holds.Add(transaction.Source, transaction.Number);
        _first ??= transaction.Committed;
        _last = transaction.Committed ?? _last;
    }

    /// <summary>Returns the start of the event that contains the next byte.</summary>
    /// <param name="transaction">The transaction to copy from.</param>
    /// <param name="eventAt">The start of one of its events.</param>
    /// <param name="skip">The number of bytes to leave out at the beginning of this event.</param>
    /// <param name="limit">The maximum number of bytes to copy.</param>
    private long Copy(BinlogTransaction transaction, long eventAt, long skip, long limit)
    {
        _log.ResumeAt(eventAt);
        while (_log.End < transaction.End && limit > 0)
        {
            if (!_log.Next())
            {
                throw Damaged();
            }

            // The checksum of each event is verified once, when its first byte is copied.
            if (skip == 0 && !_log.IsIntact())
            {
                throw Damaged();
            }

            _log.CopyTo(_events, skip, limit);
            var left = _log.End - _log.Start - skip;
            eventAt = limit < left ? _log.Start : _log.End;
            skip = 0;
            limit -= Math.Min(left, limit);
        }

        _log.ResumeAt(transaction.End);
        return eventAt;
    }

    private SupervisionException Damaged() => new(
        SupervisionError.ArchiveFailed,
        string.Create(
            CultureInfo.InvariantCulture,
            $"{_name} is damaged at byte {_log.Start}, so this node cannot archive later"
            + $" transactions; switch over to another node"));
}
