namespace MySqlHa.Tables;

/// <summary>Sums ranges of one table on two servers at the same time.</summary>
internal sealed class RangeSums(TableReader leader, TableReader follower, TableShape table)
{
    private bool _hasLongRows;

    /// <summary>Returns the number of rows; null: they may differ, or are too long for fingerprints.</summary>
    public async Task<long?> EqualFingerprintsAsync(KeyRange range) =>
        await FingerprintsAsync(range) is var (theirs, ours) && theirs == ours ? theirs.Rows : null;

    /// <summary>Different sums make the range a suspect, and no more: its rows may be changing.</summary>
    public async Task<(RowsSum Theirs, RowsSum Ours)> OfAsync(KeyRange range)
    {
        if (await FingerprintsAsync(range) is { } fingerprints)
        {
            return fingerprints;
        }

        var sums = await Task.WhenAll(leader.SumAsync(table, range), follower.SumAsync(table, range));
        return (sums[0], sums[1]);
    }

    private async Task<(RowsSum Theirs, RowsSum Ours)?> FingerprintsAsync(KeyRange range)
    {
        if (_hasLongRows)
        {
            return null;
        }

        var fingerprints = await Task.WhenAll(leader.FingerprintAsync(table, range), follower.FingerprintAsync(table, range));
        _hasLongRows = fingerprints.Contains(null);
        return fingerprints is [{ } theirs, { } ours] ? (theirs, ours) : null;
    }
}
