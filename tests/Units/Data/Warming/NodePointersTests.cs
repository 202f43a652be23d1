using System.Buffers.Binary;
using MySqlHa.Warming;
using Xunit;

namespace MySqlHa.Tests.Units.Warming;

/// <summary>Random upper pages of an index on a nullable string and a byte. WorkingSetTests has the pages of a real server.</summary>
public sealed class NodePointersTests
{
    private static readonly KeyField[] Fields =
    [
        new(new KeyColumn("a", false), IsNullable: true, Size: 0, IsLong: true, bytes => $"{bytes.Length}"),
        new(new KeyColumn("b`", true), IsNullable: false, Size: 1, IsLong: false, bytes => $"{bytes[0]}"),
    ];

    [Fact]
    public void Every_page_reads_as_it_was_written_and_no_damage_throws()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var (page, written) = Page(random);
            Assert.Equal(written, new NodePointers(0, Fields).Read(page).Select(p => $"{string.Join(',', p.Key)}>{p.Page}"));
            for (var damage = 0; damage < 20; damage++)
            {
                page[random.Next(damage % 2 == 0 ? 200 : page.Length)] = (byte)random.Next();
                Assert.InRange(new NodePointers(0, Fields).Read(page).Count, 0, page.Length / 10);
            }
        }
    }

    [Fact]
    public void An_index_with_unreadable_pages_has_no_ranges() =>
        Assert.Empty(new HotRanges(new NodePointers(0, Fields), _ => new byte[16384], _ => true).Below(4));

    [Theory]
    [InlineData("1 OR SLEEP(9)")]
    [InlineData("'1' OR '1'")]
    [InlineData("_binary X'00'\n")]
    public void A_bound_that_is_no_literal_is_refused(string bound) => Assert.Throws<FormatException>(
        () => new HotIndex("s", "t", null, "i", [.. Fields.Select(f => f.Column)], []).Read([new HotRange([bound], [], 1)]));

    private static (byte[] Page, List<string> Written) Page(Random random)
    {
        var page = new byte[16384];
        var written = new List<string>();
        var nullBytes = random.Next(1, 4);
        var top = 120;
        var last = 99;
        void Link(int to) => BinaryPrimitives.WriteInt16BigEndian(page.AsSpan(last - 2), (short)(to - last));
        for (var left = random.Next(5, 30); left > 0; left--)
        {
            var size = random.Next(-50, 400);
            var child = random.Next();
            byte[] length = size < 0 ? [] : size < 128 ? [(byte)size] : [(byte)size, (byte)(0x80 | (size >> 8))];
            length.CopyTo(page, top);
            var record = top + length.Length + nullBytes + 5;
            page[record - 6] = (byte)(size < 0 ? 1 : 0);
            top = record + Math.Max(0, size) + 5;
            page[top - 5] = (byte)left;
            BinaryPrimitives.WriteInt32BigEndian(page.AsSpan(top - 4), child);
            Link(record);
            last = record;
            written.Add($"{(size < 0 ? "NULL" : size)},{left}>{child}");
        }

        Link(112);
        BinaryPrimitives.WriteInt16BigEndian(page.AsSpan(40), (short)top);
        return (page, written);
    }
}
