using MySqlHa.Connections;

namespace MySqlHa.Backups;

/// <summary>Writes entries for an <see cref="UndoRecord"/>.</summary>
/// <param name="lastEntry">For each transaction, the number of its newest entry. It is kept up to date.</param>
internal sealed class NewEntries(Dictionary<string, long> lastEntry)
{
    /// <summary>The statement that records these steps. Call <see cref="Added"/> when it is sure to be part of the transaction.</summary>
    /// <param name="steps">Newest first.</param>
    public string Adding(IEnumerable<RowStep> steps) =>
        $"INSERT INTO {UndoRecord.Table} (gtid, entry, first_change, last_change, only_columns, undone_at) VALUES "
        + string.Join(", ", Entries(steps).Select(entry => entry.Values));

    public void Added(IEnumerable<RowStep> steps) => Entries(steps).ForEach(entry => lastEntry[entry.Gtid] = entry.Number);

    private List<Entry> Entries(IEnumerable<RowStep> steps)
    {
        var entries = new List<Entry>();
        foreach (var step in steps)
        {
            var (gtid, change, columns) = (step.Row.Gtid, step.Row.Number, step.Table.Filtered);
            var last = entries is [.., var open] && open.Gtid == gtid ? open : null;
            if (last?.First == change + 1 && last.Columns == columns)
            {
                entries[^1] = last with { First = change };
            }
            else
            {
                entries.Add(new Entry(gtid, (last?.Number ?? lastEntry.GetValueOrDefault(gtid)) + 1, change, change, columns));
            }
        }

        return entries;
    }

    private sealed record Entry(string Gtid, long Number, long First, long Last, List<int>? Columns)
    {
        public string Values => FormattableString.Invariant(
            $"({Sql.Quoted(Gtid)}, {Number}, {First}, {Last}, '{string.Join(',', Columns ?? [])}', UTC_TIMESTAMP(6))");
    }
}
