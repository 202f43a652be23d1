using System.Data.Common;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Finds the rows that are no longer as a transaction left them. It only reads.</summary>
internal static class ChangedRows
{
    private const int AtOnce = 100;

    /// <summary>Returns the names of these rows, and the changes of all others.</summary>
    public static async Task<(List<string> Changed, List<RowChange> Others)> FindAsync(
        DbConnection leader, Dictionary<TableName, UndoTable> tables, List<RowChange> changes, bool withGenerated = false)
    {
        var (states, moves) = (new Dictionary<string, State>(), new List<(State, State)>());
        var owners = changes.ConvertAll(change =>
        {
            var (before, after) = (Note(change, change.Before, -1), Note(change, change.After, 1));
            moves.AddRange(before is not null && after is not null && before != after ? [(before, after), (after, before)] : []);
            return before ?? after!;
        });

        var written = changes.Where(c => c.After is not null).Select(c => c.Table.Name).ToHashSet();
        var changed = new List<State>();
        foreach (var same in states.Values.Where(s => s.Count > 0 || s.Table.HasKey).GroupBy(s => (s.Table, s.Count > 0)))
        {
            var table = same.Key.Table;
            foreach (var chunk in Batches.Of(same.Select(s => (State: s, Sql: Condition(s))), c => c.Sql.Length, AtOnce))
            {
                // Without a key, a surplus of one row could hide the lack of another.
                var from = $"FROM {Sql.Name(table.Name)} WHERE {string.Join(" OR ", chunk.Select(c => c.Sql))}";
                if (!table.HasKey || (await leader.RowAsync($"SELECT COUNT(*) AS n {from}")).Number("n") != chunk.Sum(c => c.State.Count))
                {
                    var counts = await leader.RowAsync(
                        $"SELECT {string.Join(", ", chunk.Select((c, n) => $"COUNT(IF({c.Sql}, 1, NULL)) AS c{n}"))} {from}");
                    changed.AddRange(chunk.Select(c => c.State)
                        .Where((s, n) => s.Count > 0 ? counts.Number($"c{n}") < s.Count : counts.Number($"c{n}") > 0));
                }
            }
        }

        // A row whose key was changed is left out with all the keys that it had.
        var (left, next, linked) = (new HashSet<State>(changed), new Stack<State>(changed), moves.ToLookup(m => m.Item1, m => m.Item2));
        while (next.TryPop(out var state))
        {
            linked[state].Where(left.Add).ToList().ForEach(next.Push);
        }

        return (changed.ConvertAll(s => s.Table.Identify(s.Image)), [.. changes.Where((_, index) => !left.Contains(owners[index]))]);

        State? Note(RowChange change, ReadOnlyMemory<byte>? image, int step)
        {
            if (image is not { } row)
            {
                return null;
            }

            var name = tables[change.Table.Name].Identify(row);
            var state = states[name] = states.GetValueOrDefault(name) ?? new State(tables[change.Table.Name]);
            (state.Image, state.Count) = (row, Math.Max(0, state.Count + step));
            return state;
        }

        // If the transaction wrote rows too, one of them may rightly have the unique values of a deleted one.
        string Condition(State s) => s.Count > 0 ? $"({s.Table.Exactly(s.Image, withGenerated ? s.Table.Stored : s.Table.Written)})"
            : written.Contains(s.Table.Name) ? $"({s.Table.Exactly(s.Image, s.Table.Key)})"
            : $"({string.Join(" OR ", s.Table.Unique.Select(index => s.Table.Like(s.Image, index)))})";
    }

    /// <summary>What the transaction left under one key: how many rows, and the last image.</summary>
    private sealed class State(UndoTable table)
    {
        public UndoTable Table => table;

        public ReadOnlyMemory<byte> Image { get; set; }

        public int Count { get; set; }
    }
}
