using System.Buffers.Binary;
using System.IO.Hashing;
using static MySqlHa.Binlogs.EventLayout;

namespace MySqlHa.Binlogs;

/// <summary>The type of a binary or relay log event; the numbers are MySQL's. Only those that matter here have a name.</summary>
public enum BinlogEvent : byte
{
    Query = 2,
    Stop = 3,
    Rotate = 4,
    FormatDescription = 15,
    Xid = 16,
    TableMap = 19,
    Incident = 26,
    Heartbeat = 27,
    WriteRows = 30,
    UpdateRows = 31,
    DeleteRows = 32,
    Gtid = 33,
    AnonymousGtid = 34,
    PreviousGtids = 35,
    XaPrepare = 38,
    PartialUpdateRows = 39,
    TransactionPayload = 40,
    TaggedGtid = 42,
}

/// <summary>Walks over the events of one binary or relay log by their headers.</summary>
public sealed class BinlogReader : IDisposable
{
    /// <summary>In the format description: the log was not closed cleanly.</summary>
    public const ushort InUse = 1;

    public const int FlagsAt = EventLayout.FlagsAt;

    private const int SectorLength = 512;
    private readonly Stream _file;
    private readonly byte[] _header = new byte[HeaderLength];
    private readonly byte[] _part = new byte[1 << 16];
    private readonly Crc32 _crc = new();
    private int _read;
    private long _size;

    private BinlogReader(Stream file) => _file = file;

    public BinlogEvent Type => TypeOf(_header);

    public ushort Flags => BinaryPrimitives.ReadUInt16LittleEndian(_header.AsSpan(FlagsAt));

    /// <summary>Where the event begins and ends in the file, in bytes.</summary>
    public long Start { get; private set; }

    public long End { get; private set; } = Magic.Length;

    /// <summary>The log ends within an event, or the bytes there are not an event.</summary>
    public bool Torn { get; private set; }

    /// <summary>
    /// The end position in the event's header matches its actual end, so no earlier event is missing. Only for binary logs: the positions
    /// in a relay log refer to the source's log.
    /// </summary>
    public bool InPlace => EndsAt(End);

    public static ReadOnlySpan<byte> Magic => [0xfe, (byte)'b', (byte)'i', (byte)'n'];

    /// <summary>Null: the file is encrypted, or is not a log.</summary>
    public static BinlogReader? Open(string path) =>
        Open(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 1 << 16));

    /// <summary>The same for a log that is not in a file; the reader disposes of the stream.</summary>
    public static BinlogReader? Open(Stream file)
    {
        Span<byte> magic = stackalloc byte[4];
        if (file.ReadAtLeast(magic, 4, throwOnEndOfStream: false) == 4 && magic.SequenceEqual(Magic))
        {
            return new BinlogReader(file);
        }

        file.Dispose();
        return null;
    }

    /// <summary>Resumes where an earlier reader of the same log ended.</summary>
    public void ResumeAt(long end) => End = end;

    /// <summary>The next event; false at the end, torn or not.</summary>
    public bool Next()
    {
        Start = End;
        _file.Position = Start;
        _read = _file.ReadAtLeast(_header, HeaderLength, throwOnEndOfStream: false);
        if (Length < HeaderLength || !Reaches(Start + Length))
        {
            Torn = _read > 0;
            return false;
        }

        End = Start + Length;
        return true;
    }

    /// <summary>
    /// Whether a torn log ends like an interrupted write: with part of a correctly positioned event, or with zeros. Otherwise the log is
    /// damaged, and the rest may contain anything.
    /// </summary>
    public bool EndedWhileWritten() => _read < HeaderLength || HasValidHeader || HasOnlyZerosFrom(Start);

    /// <summary>
    /// Call this at an invalid event. True: it turns into zeros at a sector, like a file whose size reached the disk before its data.
    /// </summary>
    public bool EndsInUnwrittenSectors()
    {
        var end = Start + (HasValidHeader ? Length : HeaderLength);
        var lastSector = (end - 1) / SectorLength * SectorLength;
        var isMoreThanChance = Reaches(lastSector + ChecksumLength);
        return lastSector > Start && isMoreThanChance && HasOnlyZerosFrom(lastSector);
    }

    /// <summary>Returns the bytes after the header, including the checksum, up to a limit, because the length may be damaged.</summary>
    public byte[] Body(int limit)
    {
        var body = new byte[Math.Min(End - Start - HeaderLength, limit)];
        _file.Position = Start + HeaderLength;
        _file.ReadExactly(body);
        return body;
    }

    /// <summary>Copies the raw event, including header and checksum, starting at <paramref name="from"/> and up to a limit.</summary>
    public void CopyTo(Stream to, long from, long limit)
    {
        _file.Position = Start + from;
        var left = Math.Min(End - Start - from, limit);
        while (left > 0)
        {
            var part = _part.AsSpan(0, (int)Math.Min(left, _part.Length));
            _file.ReadExactly(part);
            to.Write(part);
            left -= part.Length;
        }
    }

    /// <summary>Whether the event matches its checksum. Only in logs with checksums (<see cref="HasChecksums"/>).</summary>
    public bool IsIntact()
    {
        var left = End - Start - HeaderLength - ChecksumLength;
        if (left < 0)
        {
            return false;
        }

        Span<byte> header = stackalloc byte[HeaderLength];
        _header.CopyTo(header);
        if (Type == BinlogEvent.FormatDescription)
        {
            header[FlagsAt] &= unchecked((byte)~InUse); // set and cleared in place, so the checksum treats it as cleared
        }

        _crc.Reset();
        _crc.Append(header);
        _file.Position = Start + HeaderLength;
        while (left > 0)
        {
            var part = _part.AsSpan(0, (int)Math.Min(left, _part.Length));
            _file.ReadExactly(part);
            _crc.Append(part);
            left -= part.Length;
        }

        _file.ReadExactly(_part.AsSpan(0, ChecksumLength));
        return _crc.GetCurrentHashAsUInt32() == BinaryPrimitives.ReadUInt32LittleEndian(_part);
    }

    /// <summary>Call this at the format description: the byte before its checksum names the algorithm; 1 is CRC-32.</summary>
    public bool HasChecksums()
    {
        _file.Position = End - ChecksumLength - 1;
        return End - Start > HeaderLength + ChecksumLength && _file.ReadByte() == 1;
    }

    public void Dispose() => _file.Dispose();

    private uint Length => _read == HeaderLength ? LengthOf(_header) : 0;

    private bool HasValidHeader => Length >= HeaderLength && EndsAt(Start + Length);

    private bool HasOnlyZerosFrom(long position)
    {
        _file.Position = position;
        while (_file.Read(_part) is > 0 and var count)
        {
            if (_part.AsSpan(0, count).ContainsAnyExcept((byte)0))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Reads the size again only if it seems too small: that is a system call, and a log has millions of events.</summary>
    private bool Reaches(long end)
    {
        if (end > _size)
        {
            _size = _file.Length;
        }

        return end <= _size;
    }

    /// <summary>The header has only the lower 32 bits of the position.</summary>
    private bool EndsAt(long end) => BinaryPrimitives.ReadUInt32LittleEndian(_header.AsSpan(NextAt)) == unchecked((uint)end);
}
