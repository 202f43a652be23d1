using System.Globalization;

namespace MySqlHa.Tables;

/// <summary>Finds where a table's next range ends, so that it is short on both servers. An end may lie between two rows.</summary>
internal sealed class RangeEnds(TableReader source, TableReader? copy, TableShape table)
{
    /// <summary>After this many calculated ends, one is read. So a large gap in the keys costs few empty ranges.</summary>
    private const int CalculatedInARow = 15;

    private readonly TableSumStatements _sql = new(table);
    private int _toCalculate;

    /// <summary>Whether both servers have fewer rows than this.</summary>
    public async Task<bool> IsShortAsync(long rows) => await OnBothAsync(_sql.KeyAt(KeyRange.All, rows)) is (null, null);

    /// <summary>Returns <paramref name="last"/> at most.</summary>
    public async Task<string> NextAsync(string? after, string last, long rows)
    {
        // A range of n whole numbers has at most n rows on any server. Reading its end would add a fifth to the time of its checksum.
        if (_toCalculate > 0)
        {
            _toCalculate--;
            var calculated = NumberOf(after) + rows;
            return calculated < NumberOf(last) ? calculated.Value.ToString(CultureInfo.InvariantCulture) : last;
        }

        var end = await ReadAsync(after, last, rows);
        var isDense = NumberOf(end) - NumberOf(after) <= rows * 2;
        _toCalculate = isDense ? CalculatedInARow : 0;
        return end;
    }

    /// <summary>For rows that only the copy has, behind the source's last one. Null: few are left.</summary>
    public async Task<string?> NextInCopyAsync(string? after) =>
        copy is null ? null : await copy.KeyAsync(table, _sql.KeyAt(new KeyRange(after, null), TableReader.MaxRows));

    private async Task<string> ReadAsync(string? after, string last, long rows)
    {
        var (inSource, inCopy) = await OnBothAsync(_sql.KeyAt(new KeyRange(after, last), rows));
        var end = inSource ?? last;
        var isShortInCopy = inCopy is null || inCopy == inSource;
        if (copy is null || isShortInCopy)
        {
            return end;
        }

        return await copy.KeyAsync(table, _sql.KeyAt(new KeyRange(after, end), TableReader.MaxRows * 2)) ?? end;
    }

    private async Task<(string? InSource, string? InCopy)> OnBothAsync(string query)
    {
        var keys = await Task.WhenAll(source.KeyAsync(table, query), copy?.KeyAsync(table, query) ?? Task.FromResult<string?>(null));
        return (keys[0], keys[1]);
    }

    /// <summary>Null: the key is not one ascending whole number.</summary>
    private Int128? NumberOf(string? key)
    {
        var isWholeNumber = table.Key is [{ Descends: false, Column.IsWholeNumber: true }];
        return isWholeNumber && key is not null ? Int128.Parse(key, CultureInfo.InvariantCulture) : null;
    }
}
