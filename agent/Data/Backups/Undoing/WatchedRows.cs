using System.Collections;

namespace MySqlHa.Backups;

/// <summary>
/// Tells which later changes can be in the way of the chosen ones, so that only those are kept. It is a Bloom filter of 16 MiB: it may take
/// a harmless change for one of them, but it misses none.
/// </summary>
internal sealed class WatchedRows
{
    private const int Bits = 1 << 27;
    private const int TheRow = -1, EveryColumn = -2;

    private readonly BitArray _bits = new(Bits);

    public void Watch(RowStep chosen)
    {
        foreach (var id in chosen.Ids)
        {
            Add(id, TheRow);
        }

        if (chosen.WrongId is { } written)
        {
            // A row with a new key takes the later changes of all its columns along to its old key.
            foreach (var column in chosen.KeepsId && !chosen.Table.IsComparedWhole ? chosen.Guarded : [EveryColumn])
            {
                Add(written, column);
            }
        }
    }

    public bool MayConcern(RowStep later) => later is { KeepsId: true, WrongId: { } id }
        ? Has(id, EveryColumn) || later.Columns.Exists(column => Has(id, column))
        : later.Ids.Any(one => Has(one, TheRow));

    private static (int, int) PlacesOf(UInt128 id, int column) => (
        HashCode.Combine((ulong)id, column) & (Bits - 1), HashCode.Combine((ulong)(id >> 64), column) & (Bits - 1));

    private void Add(UInt128 id, int column)
    {
        var (first, second) = PlacesOf(id, column);
        _bits[first] = _bits[second] = true;
    }

    private bool Has(UInt128 id, int column) => PlacesOf(id, column) is var (first, second) && _bits[first] && _bits[second];
}
