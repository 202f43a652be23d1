using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using MySqlHa.Model;
using static MySqlHa.Binlogs.EventLayout;

namespace MySqlHa.Binlogs;

/// <summary>Reads the GTIDs in a log's events, with tags (since 8.3) and without.</summary>
public static class BinlogGtids
{
    private const int UuidLength = 16;
    private const int LongestTag = 32;

    // The body of a GTID event without a tag: flags 1, uuid, number 8, kind of logical clock 1, last_committed 8, sequence_number 8, time.
    private const int UuidAt = 1;
    private const int NumberAt = UuidAt + UuidLength;
    private const int LastCommittedAt = NumberAt + 8 + 1;
    private const int SequenceAt = LastCommittedAt + 8;
    private const int TimeAt = SequenceAt + 8;
    private const int TimeLength = 7;
    private const int EndOfTime = TimeAt + TimeLength;

    /// <summary>An upper bound for the bytes of a GTID, including its tag.</summary>
    private const int Longest = 256;

    /// <summary>Reads the event that begins a transaction: "uuid" or "uuid:tag", and the number. Null: unknown format.</summary>
    public static (string Source, long Number)? Read(BinlogReader log) => log.Type switch
    {
        BinlogEvent.Gtid => ReadPlain(WithoutChecksum(log.Body(Longest))),
        BinlogEvent.TaggedGtid => ReadTagged(WithoutChecksum(log.Body(Longest))),
        _ => null,
    };

    /// <summary>
    /// When the transaction was committed, in microseconds since 1970, by the clock of the server where a client committed it. Null: the
    /// event does not say.
    /// </summary>
    public static long? ReadCommitTime(BinlogReader log)
    {
        var body = WithoutChecksum(log.Body(Longest));
        return (log.Type switch
        {
            BinlogEvent.Gtid => ReadPlainTime(body),
            BinlogEvent.TaggedGtid => ReadTaggedTime(body),
            _ => null,
        }) is > 0 and var time ? time : null;
    }

    /// <summary>Whether this GTID event without a tag was written where a client committed. A follower's has two commit times.</summary>
    public static bool IsFirstHand(BinlogReader log) => IsFirstHand(log.Body(EndOfTime));

    /// <summary>The top bit of the commit time says that an original one follows.</summary>
    internal static bool IsFirstHand(ReadOnlySpan<byte> body) =>
        body.Length >= EndOfTime && body[EndOfTime - 1] < 0x80;

    /// <summary>
    /// The number that the event at the beginning of these bytes gives its transaction, from 1 on in each binary log. 0: unknown, because
    /// the GTID has a tag.
    /// </summary>
    public static long SequenceIn(ReadOnlySpan<byte> events)
    {
        const int At = HeaderLength + SequenceAt;
        return events.Length >= At + 8 && TypeOf(events) == BinlogEvent.Gtid
            ? BinaryPrimitives.ReadInt64LittleEndian(events[At..])
            : 0;
    }

    /// <summary>
    /// Returns a copy of the GTID event at the beginning of these bytes with <c>last_committed</c> 0. A parallel applier finishes all
    /// earlier transactions before such an event, and resets its logical clock. Null: the bytes do not begin with a GTID event.
    /// </summary>
    public static byte[]? AsBarrier(ReadOnlySpan<byte> events, bool hasChecksum)
    {
        try
        {
            var copy = events[..checked((int)LengthOf(events))].ToArray();
            var isCleared = ClearDependency(TypeOf(copy), copy.AsSpan(HeaderLength));
            if (!isCleared)
            {
                return null;
            }

            if (hasChecksum)
            {
                var sum = Crc32.HashToUInt32(copy.AsSpan(..^ChecksumLength));
                BinaryPrimitives.WriteUInt32LittleEndian(copy.AsSpan(^ChecksumLength), sum);
            }

            return copy;
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or IndexOutOfRangeException or OverflowException)
        {
            return null;
        }
    }

    private static bool ClearDependency(BinlogEvent type, Span<byte> body)
    {
        switch (type)
        {
            case BinlogEvent.Gtid:
                body.Slice(LastCommittedAt, 8).Clear();
                return true;
            case BinlogEvent.TaggedGtid:
                return ClearTaggedDependency(body);
            default:
                return false;
        }
    }

    /// <summary>Sets field 4 to 0. The number keeps its length, because the event and its transaction state their sizes.</summary>
    private static bool ClearTaggedDependency(Span<byte> body)
    {
        ReadOnlySpan<byte> rest = body;
        for (var i = 0; i < 3 + 2 + 1 + UuidLength + 2 + 1; i++)
        {
            _ = ReadNumber(ref rest); // the three numbers of the header, fields 0 to 2, and the number of field 3
        }

        var tagLength = checked((int)ReadNumber(ref rest));
        rest = rest[tagLength..];
        if (ReadNumber(ref rest) != 4)
        {
            return false;
        }

        var number = body[^rest.Length..];
        _ = ReadNumber(ref rest);
        number = number[..^rest.Length];
        number.Clear();
        number[0] = (byte)((1 << (number.Length - 1)) - 1);
        return true;
    }

    /// <summary>Decodes a GTID set: the number of sources, then each source's intervals [from, to). Null: unknown encoding.</summary>
    public static GtidSet? ReadSet(ReadOnlySpan<byte> body)
    {
        try
        {
            var head = BinaryPrimitives.ReadUInt64LittleEndian(body);
            // The highest byte gives the format: 1 has tags, and the count in the six bytes between.
            var tagged = head >> 56 == 1;
            var sources = tagged ? (head >> 8) & 0xffff_ffff_ffff : head;
            if (sources > 1_000_000)
            {
                return null;
            }

            body = body[8..];
            var set = new SortedDictionary<string, List<GtidInterval>>(StringComparer.Ordinal);
            for (var i = 0UL; i < sources; i++)
            {
                var source = Uuid(body);
                body = body[UuidLength..];
                var length = tagged ? ReadNumber(ref body) : 0;
                if (length > 0)
                {
                    if (length > LongestTag || Tag(body[..(int)length]) is not { } tag)
                    {
                        return null;
                    }

                    source = $"{source}:{tag}";
                    body = body[(int)length..];
                }

                if (!set.TryGetValue(source, out var intervals))
                {
                    intervals = [];
                    set[source] = intervals;
                }

                if (!ReadIntervals(intervals, ref body))
                {
                    return null;
                }
            }

            return GtidSet.Of(set);
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or IndexOutOfRangeException)
        {
            return null; // the set is truncated, or has invalid intervals
        }
    }

    /// <summary>Returns false if an interval is invalid.</summary>
    private static bool ReadIntervals(List<GtidInterval> intervals, ref ReadOnlySpan<byte> body)
    {
        var count = BinaryPrimitives.ReadUInt64LittleEndian(body);
        body = body[8..];
        for (var i = 0UL; i < count; i++)
        {
            var first = BinaryPrimitives.ReadInt64LittleEndian(body);
            var last = unchecked(BinaryPrimitives.ReadInt64LittleEndian(body[8..]) - 1);
            if (!GtidSet.IsInterval(first, last))
            {
                return false;
            }

            intervals.Add(new GtidInterval(first, last));
            body = body[16..];
        }

        return true;
    }

    /// <summary>Drops the last bytes even if there is no checksum: they hold times and versions, which do not matter here.</summary>
    private static ReadOnlySpan<byte> WithoutChecksum(byte[] body) => body.AsSpan(0, Math.Max(0, body.Length - ChecksumLength));

    private static (string, long)? ReadPlain(ReadOnlySpan<byte> body) => body.Length < NumberAt + 8
        ? null
        : Numbered(Uuid(body[UuidAt..]), BinaryPrimitives.ReadInt64LittleEndian(body[NumberAt..]));

    /// <summary>Null if the number is not a valid transaction number.</summary>
    private static (string, long)? Numbered(string source, long number) =>
        number is >= 1 and <= GtidSet.LastNumber ? (source, number) : null;

    /// <summary>Letters, digits and _, no digit first, as MySQL stores tags. Null: the tag is invalid.</summary>
    private static string? Tag(ReadOnlySpan<byte> bytes)
    {
        foreach (var c in bytes)
        {
            if (!char.IsAsciiLetterLower((char)c) && !char.IsAsciiDigit((char)c) && c != '_')
            {
                return null;
            }
        }

        return bytes.Length <= LongestTag && (bytes.IsEmpty || !char.IsAsciiDigit((char)bytes[0])) ? Encoding.ASCII.GetString(bytes) : null;
    }

    /// <summary>
    /// Written as numbers of variable length: version, size, the last field that must be known; then fields, each after its own number:
    /// 0 flags, 1 uuid (byte by byte), 2 number (with a sign in its lowest bit), 3 tag, and others that do not matter here.
    /// </summary>
    private static (string, long)? ReadTagged(ReadOnlySpan<byte> body)
    {
        try
        {
            var version = ReadNumber(ref body);
            _ = ReadNumber(ref body); // the size
            _ = ReadNumber(ref body); // the last field that must be known
            if (version != 1 || ReadNumber(ref body) != 0)
            {
                return null;
            }

            _ = ReadNumber(ref body);
            if (ReadNumber(ref body) != 1)
            {
                return null;
            }

            Span<byte> uuid = stackalloc byte[UuidLength];
            for (var i = 0; i < UuidLength; i++)
            {
                uuid[i] = checked((byte)ReadNumber(ref body));
            }

            if (ReadNumber(ref body) != 2)
            {
                return null;
            }

            var number = ReadNumber(ref body);
            var isNegative = (number & 1) == 1;
            if (isNegative || ReadNumber(ref body) != 3)
            {
                return null;
            }

            var length = ReadNumber(ref body);
            return Tag(body[..checked((int)length)]) is { } tag
                ? Numbered(tag.Length > 0 ? $"{Uuid(uuid)}:{tag}" : Uuid(uuid), (long)(number >> 1))
                : null;
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or IndexOutOfRangeException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>The time of the commit on this server. Its highest bit says that the time on the first server follows.</summary>
    private static long? ReadPlainTime(ReadOnlySpan<byte> body)
    {
        if (IsFirstHand(body))
        {
            return ReadTime(body[TimeAt..]);
        }

        return body.Length < EndOfTime + TimeLength ? null : ReadTime(body[EndOfTime..]);

        static long ReadTime(ReadOnlySpan<byte> from)
        {
            Span<byte> wide = stackalloc byte[8];
            wide.Clear();
            from[..TimeLength].CopyTo(wide);
            return BinaryPrimitives.ReadInt64LittleEndian(wide);
        }
    }

    /// <summary>Field 6 is the time of the commit on this server, 7 the time on the original server, if it differs.</summary>
    private static long? ReadTaggedTime(ReadOnlySpan<byte> body)
    {
        try
        {
            for (var i = 0; i < 4 + 1 + UuidLength + 1; i++)
            {
                _ = ReadNumber(ref body); // version, size, last field to know; field 0 and flags; field 1 and the uuid
            }

            long? time = null;
            while (!body.IsEmpty)
            {
                var field = ReadNumber(ref body);
                var value = ReadNumber(ref body);
                if (field == 3)
                {
                    body = body[checked((int)value)..];
                }

                time = field is 6 or 7 ? checked((long)value) : time;
                if (field >= 7)
                {
                    break;
                }
            }

            return time;
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or IndexOutOfRangeException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>The low 1-bits of the first byte count the bytes that follow; the remaining bits are the number, little-endian.</summary>
    private static ulong ReadNumber(ref ReadOnlySpan<byte> body)
    {
        var more = System.Numerics.BitOperations.TrailingZeroCount(~(uint)body[0]);
        var bytes = Math.Min(more, 8) + 1;
        Span<byte> wide = stackalloc byte[16];
        body[..bytes].CopyTo(wide);
        body = body[bytes..];
        return bytes == 9
            ? BinaryPrimitives.ReadUInt64LittleEndian(wide[1..])
            : BinaryPrimitives.ReadUInt64LittleEndian(wide) >> bytes;
    }

    private static string Uuid(ReadOnlySpan<byte> bytes) => new Guid(bytes[..UuidLength], bigEndian: true).ToString("D");
}
