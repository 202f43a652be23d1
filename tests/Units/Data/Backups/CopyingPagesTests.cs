using System.Buffers.Binary;
using MySqlHa.Backups;
using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

/// <summary>Detection of corrupt pages in InnoDB files.</summary>
public sealed class CopyingPagesTests
{
    private const int Size = 16384;

    [Fact]
    public void Each_changed_byte_of_a_page_is_noticed()
    {
        var file = File(5);
        Assert.Null(new PageCheck(Size).FirstBroken("shop/orders.ibd", 0, file));
        foreach (var place in (int[])[0, 4, 20, 25, 38, 39, 8000, Size - 9, Size - 1])
        {
            file[(3 * Size) + place] ^= 1;
            Assert.Equal(3, new PageCheck(Size).FirstBroken("shop/orders.ibd", 0, file));
            Assert.Equal(103, new PageCheck(Size).FirstBroken("shop/orders.ibd", 100 * Size, file));
            file[(3 * Size) + place] ^= 1;
        }
    }

    [Fact]
    public void Empty_pages_are_valid_and_a_truncated_file_is_not()
    {
        var pages = new PageCheck(Size);
        Assert.Null(pages.FirstBroken("undo_001", 0, new byte[2 * Size]));
        Assert.Equal(2, pages.Checked);
        Assert.Equal(1, pages.FirstBroken("undo_001", 0, new byte[Size + 1]));
    }

    [Fact]
    public void Files_with_other_checksum_formats_are_reported_as_unchecked()
    {
        var pages = new PageCheck(Size);
        var (rows, page, none) = (File(3), File(3), File(3));
        BinaryPrimitives.WriteUInt32BigEndian(rows.AsSpan(54), 4 << 1); // ROW_FORMAT=COMPRESSED
        pages.Begin("shop/rows.ibd", rows.AsSpan(0, 64));
        Assert.Null(pages.FirstBroken("shop/rows.ibd", 0, rows));
        page[Size + 25] = 14; // COMPRESSION='zlib'
        Assert.Null(pages.FirstBroken("shop/page.ibd", 0, page));
        BinaryPrimitives.WriteUInt32BigEndian(none, 0xDEADBEEF); // innodb_checksum_algorithm=none
        Assert.Null(pages.FirstBroken("shop/none.ibd", 0, none));
        Assert.Equal(["shop/none.ibd", "shop/page.ibd", "shop/rows.ibd"], pages.NotChecked);
    }

    [Fact]
    public void Doublewrite_pages_of_servers_before_8_0_20_are_ignored()
    {
        var page = File(1);
        page[100] ^= 1;
        Assert.Null(new PageCheck(Size).FirstBroken("ibdata1", 64 * Size, page));
        Assert.Null(new PageCheck(Size).FirstBroken("ibdata1", 191 * Size, page));
        Assert.Equal(63, new PageCheck(Size).FirstBroken("ibdata1", 63 * Size, page));
        Assert.Equal(192, new PageCheck(Size).FirstBroken("ibdata1", 192 * Size, page));
        Assert.Equal(64, new PageCheck(Size).FirstBroken("shop/orders.ibd", 64 * Size, page));
    }

    [Theory]
    [InlineData("shop/orders.ibd", true, "shop.orders")]
    [InlineData("my@002dshop/t@0024.ibd", true, "my-shop.t$")]
    [InlineData("ibdata1", true, "ibdata1")]
    [InlineData("undo_001", true, "undo_001")]
    [InlineData("more.ibu", true, "more.ibu")]
    [InlineData("undo_shop/old_99.sdi", false, "undo_shop/old_99.sdi")]
    [InlineData("ibdata_shop/old_99.sdi", false, "ibdata_shop/old_99.sdi")]
    [InlineData("#innodb_redo/#ib_redo7", false, "#innodb_redo/#ib_redo7")]
    public void Tablespace_files_are_recognised_and_given_readable_names(string path, bool pages, string name)
    {
        Assert.Equal(pages, PageCheck.HasPages(path));
        Assert.Equal(name, CopiedFiles.NameOf(path));
    }

    private static byte[] File(int pages)
    {
        var file = new byte[pages * Size];
        new Random(7).NextBytes(file);
        for (var i = 0; i < pages; i++)
        {
            var page = file.AsSpan(i * Size, Size);
            page[24..26].Clear();
            page[54..58].Clear();
            page.Slice(20, 4).CopyTo(page[^4..]);
            BinaryPrimitives.WriteUInt32BigEndian(page, Crc(page[4..26]) ^ Crc(page[38..^8]));
        }

        return file;
    }

    /// <summary>CRC-32C, bit by bit.</summary>
    private static uint Crc(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        foreach (var b in bytes)
        {
            crc ^= b;
            for (var bit = 0; bit < 8; bit++)
            {
                crc = (crc >> 1) ^ ((crc & 1) * 0x82F63B78);
            }
        }

        return ~crc;
    }
}
