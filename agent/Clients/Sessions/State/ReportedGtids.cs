namespace MySqlHa.Sessions;

/// <summary>Reads the value of the server's GTID tracker.</summary>
internal static class ReportedGtids
{
    /// <summary>Null: a GTID has a tag or another origin.</summary>
    /// <param name="gtids">All commits of one statement, such as UUID:11-13:17.</param>
    public static long? LastNumberIn(ReadOnlySpan<byte> gtids)
    {
        var intervals = gtids[(gtids.IndexOf((byte)':') + 1)..];
        var isPlain = !intervals.ContainsAnyExceptInRange((byte)'-', (byte)':');
        if (!isPlain)
        {
            return null;
        }

        var last = intervals[(intervals.LastIndexOfAny(":-"u8) + 1)..];
        return long.TryParse(last, out var number) ? number : null;
    }
}
