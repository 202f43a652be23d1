using MySqlHa.Binlogs;
using Xunit;

namespace MySqlHa.Tests.Units.Binlogs;

/// <summary>An error names the event, its offset and the offending value. Each faulty event follows a sound one of 27 bytes.</summary>
public sealed class TransactionContentTests
{
    private static readonly byte[] Sound = Event(BinlogEvent.Xid, new byte[8]);
    private static readonly byte[] TableId = [7, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>s.t, with one column of the type TINYINT.</summary>
    private static readonly byte[] Table = Event(BinlogEvent.TableMap, [.. TableId, 1, (byte)'s', 0, 1, (byte)'t', 0, 1, 1, 0]);

    [Fact]
    public void A_length_that_is_shorter_than_the_header_is_named()
    {
        var faulty = Event(BinlogEvent.Xid, []);
        faulty[EventLayout.LengthAt] = 5;
        Assert.Equal(
            "the event of type 16 at byte 27 of the transaction: its length is 5, and not from 19 to 1073741824", ErrorOf(faulty));
    }

    [Fact]
    public void A_field_that_ends_after_its_event_is_named() => Assert.Equal(
        "the event of type 19 at byte 27 of the transaction: a field of 6 bytes at byte 9 does not fit into 10 bytes",
        ErrorOf(Event(BinlogEvent.TableMap, [.. TableId, 5, (byte)'s'])));

    [Fact]
    public void A_statement_that_is_cut_off_is_named() => Assert.Equal(
        "the event of type 2 at byte 27 of the transaction: its body ends after 3 bytes, before the statement",
        ErrorOf(Event(BinlogEvent.Query, [1, 2, 3])));

    [Fact]
    public void The_unknown_table_of_rows_is_named() => Assert.Equal(
        "the event of type 30 at byte 27 of the transaction: no earlier event describes its table 7",
        ErrorOf(Event(BinlogEvent.WriteRows, TableId)));

    [Fact]
    public void A_row_without_columns_is_named_without_its_values() => Assert.Equal(
        "the event of type 30 at byte 63 of the transaction: a row of s.t has no columns, but 6 bytes follow",
        ErrorOf([.. Table, .. Event(BinlogEvent.WriteRows, [.. TableId, 2, 0, 1, 0, .. "secret"u8])]));

    [Fact]
    public void An_event_in_a_compressed_transaction_is_named_with_both_offsets() => Assert.Equal(
        "the event of type 40 at byte 27 of the transaction: "
        + "the event of type 40 at byte 54 of its unpacked content: it is compressed once more",
        ErrorOf(Compressed([.. Sound, .. Sound, .. Compressed(Sound)])));

    [Fact]
    public void Bytes_that_cannot_be_unpacked_are_counted() => Assert.Equal(
        "the event of type 40 at byte 27 of the transaction: its 12 compressed bytes cannot be unpacked",
        ErrorOf(Event(BinlogEvent.TransactionPayload, [0, .. "no zstd here"u8])));

    [Fact]
    public void A_json_document_that_contains_itself_is_named_by_its_size()
    {
        // An array whose only member is the array at offset 0.
        byte[] document = [2, 1, 0, 7, 0, 2, 0, 0];
        var error = Assert.Throws<InvalidDataException>(() => JsonCell.Of(document));
        Assert.Equal("a JSON document of 8 bytes is nested more than 101 levels deep", error.Message);
    }

    private static byte[] Event(BinlogEvent type, byte[] body) => SourceEvents.Event(type, 0, 0, body, hasChecksum: false);

    private static byte[] Compressed(byte[] events)
    {
        using var compressor = new ZstdSharp.Compressor();
        return Event(BinlogEvent.TransactionPayload, [0, .. compressor.Wrap(events)]);
    }

    /// <summary>Gives the events in small pieces, so that the offset has to count across calls.</summary>
    private static string ErrorOf(byte[] events)
    {
        var content = new TransactionContent(hasChecksums: false);
        var pieces = Sound.Concat(events).Chunk(5).ToList();
        return Assert.Throws<InvalidDataException>(() => pieces.ForEach(piece => content.Add(piece))).Message;
    }
}
