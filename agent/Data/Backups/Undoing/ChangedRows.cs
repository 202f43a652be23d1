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
        DbConnection leader,
        Dictionary<TableName, UndoTable> tables,
        List<RowChange> changes,
        bool withGenerated = false)
    {
        var states = new Dictionary<string, State>();
        var moves = new List<(State From, State To)>();
        var owners = new List<State>();
        foreach (var change in changes)
        {
            var before = Note(change, change.Before, -1);
            var after = Note(change, change.After, 1);
            if (before is not null && after is not null && before != after)
            {
                moves.Add((before, after));
                moves.Add((after, before));
            }

            owners.Add(before ?? after!);
        }

        var written = changes.Where(c => c.After is not null).Select(c => c.Table.Name).ToHashSet();
        var changed = new List<State>();
        var checkable = states.Values.Where(state => state.Count > 0 || state.Table.HasKey);
        foreach (var same in checkable.GroupBy(state => (state.Table, state.Count > 0)))
        {
            var checks = same.Select(state => (State: state, Sql: Condition(state)));
            foreach (var chunk in Batches.Of(checks, check => check.Sql.Length, AtOnce))
            {
                changed.AddRange(await ChangedAmongAsync(leader, same.Key.Table, chunk));
            }
        }

        var leftOut = WithOtherKeys(changed, moves);
        var names = changed.ConvertAll(state => state.Table.Identify(state.Image));
        return (names, [.. changes.Where((_, index) => !leftOut.Contains(owners[index]))]);

        State? Note(RowChange change, ReadOnlyMemory<byte>? image, int step)
        {
            if (image is not { } row)
            {
                return null;
            }

            var table = tables[change.Table.Name];
            var name = table.Identify(row);
            var state = states.GetValueOrDefault(name) ?? new State(table);
            states[name] = state;
            state.Image = row;
            state.Count = Math.Max(0, state.Count + step);
            return state;
        }

        string Condition(State state)
        {
            var table = state.Table;
            if (state.Count > 0)
            {
                var columns = withGenerated ? table.Stored : table.Written;
                return $"({table.Exactly(state.Image, columns)})";
            }

            // If the transaction wrote rows too, one of them may rightly have the unique values of a deleted one.
            if (written.Contains(table.Name))
            {
                return $"({table.Exactly(state.Image, table.Key)})";
            }

            var collisions = table.Unique.Select(index => table.Like(state.Image, index));
            return $"({string.Join(" OR ", collisions)})";
        }
    }

    /// <param name="checks">Each condition has to meet as many rows as its state counts.</param>
    private static async Task<IEnumerable<State>> ChangedAmongAsync(
        DbConnection leader, UndoTable table, List<(State State, string Sql)> checks)
    {
        var any = string.Join(" OR ", checks.Select(check => check.Sql));
        var from = $"FROM {Sql.Name(table.Name)} WHERE {any}";

        // Without a key, a surplus of one row could hide the lack of another.
        if (table.HasKey)
        {
            var total = await leader.RowAsync($"SELECT COUNT(*) AS n {from}");
            if (total.Number("n") == checks.Sum(check => check.State.Count))
            {
                return [];
            }
        }

        var columns = checks.Select((check, n) => $"COUNT(IF({check.Sql}, 1, NULL)) AS c{n}");
        var counts = await leader.RowAsync($"SELECT {string.Join(", ", columns)} {from}");
        return checks.Select(check => check.State).Where((state, n) =>
        {
            var found = counts.Number($"c{n}");
            return state.Count > 0 ? found < state.Count : found > 0;
        });
    }

    /// <summary>A row whose key was changed is left out with all the keys that it had.</summary>
    private static HashSet<State> WithOtherKeys(
        List<State> changed, List<(State From, State To)> moves)
    {
        var linked = moves.ToLookup(move => move.From, move => move.To);
        var all = new HashSet<State>(changed);
        var next = new Stack<State>(changed);
        while (next.TryPop(out var state))
        {
            foreach (var other in linked[state])
            {
                var isNew = all.Add(other);
                if (isNew)
                {
                    next.Push(other);
                }
            }
        }

        return all;
    }

    /// <summary>What the transaction left under one key: how many rows, and the last image.</summary>
    private sealed class State(UndoTable table)
    {
        public UndoTable Table => table;

        public ReadOnlyMemory<byte> Image { get; set; }

        public int Count { get; set; }
    }
}
