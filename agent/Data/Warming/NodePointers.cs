using System.Buffers.Binary;
using System.Collections.Immutable;

namespace MySqlHa.Warming;

/// <param name="Key">The lowest key below it, as far as the fields have literals; empty: the first of its level.</param>
internal readonly record struct NodePointer(ImmutableArray<string> Key, uint Page);

/// <summary>
/// Reads the pages above the leaves of an InnoDB index, in the formats COMPACT and DYNAMIC. The server writes them meanwhile, so a page
/// counts only if the sizes of its records add up to what its header says.
/// </summary>
internal sealed class NodePointers(ulong index, IReadOnlyList<KeyField> fields)
{
    // Offsets in a page, with InnoDB's names.
    private const int TypeAt = 24; // FIL_PAGE_TYPE
    private const int HeapTopAt = 40; // PAGE_HEAP_TOP
    private const int GarbageAt = 46; // PAGE_GARBAGE
    private const int LevelAt = 64; // PAGE_LEVEL
    private const int IndexAt = 66; // PAGE_INDEX_ID
    private const int Infimum = 99; // PAGE_NEW_INFIMUM
    private const int Supremum = 112; // PAGE_NEW_SUPREMUM
    private const int Heap = 120; // PAGE_NEW_SUPREMUM_END

    private const int IndexPage = 17855; // FIL_PAGE_INDEX
    private const int RecordHeader = 5; // REC_N_NEW_EXTRA_BYTES
    private const int FirstOfLevel = 0x10; // REC_INFO_MIN_REC_FLAG

    /// <summary>A bit for each of InnoDB's at most 1,023 fields.</summary>
    private const int MaxNullBytes = 128;

    private readonly int _literals = fields.TakeWhile(f => f.Literal is not null).Count();

    /// <summary>It also counts columns outside of the key, as they were before any instant ALTER TABLE. So it is found by trying.</summary>
    private int _nullBytes;

    public static ulong IndexOf(byte[] page) =>
        BinaryPrimitives.ReadUInt64BigEndian(page.AsSpan(IndexAt));

    /// <summary>0: a leaf; null: no page of this index.</summary>
    public int? LevelOf(byte[] page) =>
        Short(page, TypeAt) == IndexPage && IndexOf(page) == index ? Short(page, LevelAt) : null;

    /// <summary>In the order of the keys; empty: the page cannot be read.</summary>
    public List<NodePointer> Read(byte[] page)
    {
        foreach (var nullBytes in Enumerable.Range(0, MaxNullBytes + 1).Prepend(_nullBytes))
        {
            if (TryRead(page, nullBytes) is { } pointers)
            {
                _nullBytes = nullBytes;
                return pointers;
            }
        }

        return [];
    }

    private static int Short(byte[] page, int at) =>
        BinaryPrimitives.ReadUInt16BigEndian(page.AsSpan(at));

    private static int Next(byte[] page, int record) =>
        (record + Short(page, record - 2)) & (page.Length - 1);

    /// <summary>The lengths of a record's fields are stored backwards, before its flags for NULL.</summary>
    private static int ReadSize(byte[] page, KeyField field, ref int lengths)
    {
        if (field.Size > 0)
        {
            return field.Size;
        }

        lengths--;
        var first = page[lengths];
        if (!field.IsLong || first <= 127)
        {
            return first;
        }

        lengths--;
        return ((first & 0x3F) << 8) | page[lengths];
    }

    private List<NodePointer>? TryRead(byte[] page, int nullBytes)
    {
        var pointers = new List<NodePointer>();
        var top = Math.Min(Short(page, HeapTopAt), page.Length);
        var left = top - Heap - Short(page, GarbageAt);
        for (var record = Next(page, Infimum); record != Supremum; record = Next(page, record))
        {
            var lengths = record - RecordHeader - nullBytes;
            var end = record;
            var nulls = 0;
            if (lengths < Heap || record >= top || left <= 0)
            {
                return null;
            }

            var key = ImmutableArray.CreateBuilder<string>(_literals);
            foreach (var field in fields)
            {
                var isNull = false;
                if (field.IsNullable)
                {
                    var flags = page[record - RecordHeader - 1 - (nulls / 8)];
                    isNull = (flags & (1 << (nulls % 8))) != 0;
                    nulls++;
                }

                var size = isNull ? 0 : ReadSize(page, field, ref lengths);
                if (end + size + sizeof(uint) > top || nulls > nullBytes * 8)
                {
                    return null;
                }

                if (key.Count < _literals)
                {
                    key.Add(isNull ? "NULL" : field.Literal!(page[end..(end + size)]));
                }

                end += size;
            }

            var isFirst = (page[record - RecordHeader] & FirstOfLevel) != 0;
            var child = BinaryPrimitives.ReadUInt32BigEndian(page.AsSpan(end));
            pointers.Add(new NodePointer(isFirst ? [] : key.MoveToImmutable(), child));
            left -= end + sizeof(uint) - lengths;
        }

        return left == 0 ? pointers : null;
    }
}
