using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Numerics;

namespace MySqlHa.Supervision;

/// <summary>
/// Verifies the checksums of InnoDB's pages, as mysqld does when it reads a page. The checksums of compressed or encrypted pages belong to
/// other content, so these are not verified, and <see cref="NotChecked"/> names their files.
/// </summary>
public sealed class PageCheck(int pageSize)
{
    private const int LsnOffset = 16;
    private const int TypeOffset = 24;
    private const int DataOffset = 38;
    private const int FlagsOffset = 54;
    private const int TrailerLength = 8;
    private const uint NoChecksum = 0xDEADBEEF; // innodb_checksum_algorithm = none

    // Flags of a tablespace, in its first page.
    private const uint CompressedRows = 0b1_1110;
    private const uint Encrypted = 1 << 13;

    private readonly ConcurrentDictionary<string, bool> _notChecked = new(StringComparer.Ordinal);
    private long _checked;

    public long Checked => Volatile.Read(ref _checked);

    public IEnumerable<string> NotChecked => _notChecked.Keys.Order(StringComparer.Ordinal);

    /// <summary>Whether a file of a data directory consists of pages.</summary>
    public static bool HasPages(string path) =>
        path.EndsWith(".ibd", StringComparison.Ordinal) || (!path.Contains('/', StringComparison.Ordinal)
            && (path.EndsWith(".ibu", StringComparison.Ordinal) || path.StartsWith("undo_", StringComparison.Ordinal)
                || path.StartsWith("ibdata", StringComparison.Ordinal)));

    /// <summary>
    /// Reads the flags in a tablespace's first page, which say whether its pages can be checked. Call this before the other pages are
    /// checked.
    /// </summary>
    public void Begin(string path, ReadOnlySpan<byte> firstPage)
    {
        if (firstPage.Length >= FlagsOffset + 4
            && (BinaryPrimitives.ReadUInt32BigEndian(firstPage[FlagsOffset..]) & (CompressedRows | Encrypted)) != 0)
        {
            _ = _notChecked.TryAdd(path, true);
        }
    }

    /// <summary>Returns the number of the first broken page; null: none is broken.</summary>
    /// <param name="path">Relative to the data directory.</param>
    /// <param name="offset">The offset of these pages in the file.</param>
    /// <param name="pages">Whole pages, unless the file ends within a page.</param>
    public long? FirstBroken(string path, long offset, ReadOnlySpan<byte> pages)
    {
        if (_notChecked.ContainsKey(path))
        {
            return null;
        }

        var number = offset / pageSize;
        var good = 0;
        for (; pages.Length > 0; number++)
        {
            if (pages.Length < pageSize)
            {
                return number; // the file is truncated
            }

            var page = pages[..pageSize];
            if (HasOtherChecksum(page))
            {
                _ = _notChecked.TryAdd(path, true);
                break;
            }

            if (!IsGood(page) && !IsOldDoublewrite(path, number))
            {
                return number;
            }

            good++;
            pages = pages[pageSize..];
        }

        _ = Interlocked.Add(ref _checked, good);
        return null;
    }

    /// <summary>
    /// Whether the page has no checksum, or that of other content. With COMPRESSION = 'zlib' and the like it is that of the uncompressed
    /// page.
    /// </summary>
    private static bool HasOtherChecksum(ReadOnlySpan<byte> page) =>
        BinaryPrimitives.ReadUInt16BigEndian(page[TypeOffset..]) is >= 14 and <= 17
        || BinaryPrimitives.ReadUInt32BigEndian(page) == NoChecksum;

    /// <summary>
    /// Whether the page is in the doublewrite buffer of servers before 8.0.20. It has copies of any pages, which are no longer read.
    /// </summary>
    private bool IsOldDoublewrite(string path, long number)
    {
        var extent = Math.Max(64, (1 << 20) / pageSize);
        return path == "ibdata1" && number >= extent && number < 3 * extent;
    }

    private static bool IsGood(ReadOnlySpan<byte> page)
    {
        var stored = BinaryPrimitives.ReadUInt32BigEndian(page);
        if (stored == 0 && !page.ContainsAnyExcept((byte)0))
        {
            return true;
        }

        // The page ends with a copy of the low half of its LSN, which differs if the page is torn.
        return page.Slice(LsnOffset + 4, 4).SequenceEqual(page[^4..])
            && (stored == (Crc(page[4..26]) ^ Crc(page[DataOffset..^TrailerLength])) || stored == LegacyChecksum(page));
    }

    private static uint Crc(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }

        foreach (var b in bytes)
        {
            crc = BitOperations.Crc32C(crc, b);
        }

        return ~crc;
    }

    /// <summary>The checksum of innodb_checksum_algorithm = innodb. Pages that were written with this setting keep it.</summary>
    private static uint LegacyChecksum(ReadOnlySpan<byte> page) => Fold(page[4..26]) + Fold(page[DataOffset..^TrailerLength]);

    private static uint Fold(ReadOnlySpan<byte> bytes)
    {
        var fold = 0u;
        foreach (var b in bytes)
        {
            fold = ((((fold ^ b ^ 1653893711) << 8) + fold) ^ 1463735687) + b;
        }

        return fold;
    }
}
