namespace MySqlHa.Binlogs;

/// <summary>
/// The event after a log's format description that lists the transactions of earlier logs. mysqld opens no relay log without it.
/// </summary>
public static class PreviousGtids
{
    private const ushort Ignorable = 0x80;

    /// <summary>
    /// Returns an event with the empty set, to follow <paramref name="head"/>: a log's magic bytes and format description.
    /// </summary>
    public static byte[] None(ReadOnlySpan<byte> head)
    {
        var hasChecksum = HasChecksums(head);
        var noSources = new byte[sizeof(ulong)];
        var end = head.Length + SourceEvents.LengthOf(noSources.Length, hasChecksum);
        return SourceEvents.Event(BinlogEvent.PreviousGtids, (uint)end, Ignorable, noSources, hasChecksum);
    }

    /// <summary>Whether the events after this format description end with a CRC-32.</summary>
    public static bool HasChecksums(ReadOnlySpan<byte> head) =>
        head[^(EventLayout.ChecksumLength + 1)] == 1;
}
