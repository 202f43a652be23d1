using MySqlHa.Connections;
using MySqlHa.SqlText;

namespace MySqlHa.Backups;

/// <summary>Steps that one statement carries out: on different rows of one table, of one kind, and for the same columns.</summary>
internal sealed class StepGroup(List<RowStep> steps)
{
    private readonly UndoTable _table = steps[0].Table;

    public int Count => steps.Count;

    /// <summary>
    /// A constraint ends the statement with an error. Otherwise it leaves the row out with a warning, because an exporter can read the text
    /// of an error, which quotes the value.
    /// </summary>
    public bool MayFail { get; init; }

    private string Ignore => MayFail ? "" : " IGNORE";

    private RowStep First => steps[0];

    private string Table => Sql.Name(_table.Name);

    /// <summary>
    /// Groups steps so that those of one row keep their order. Steps of different rows may swap, which gives the same rows if no constraint
    /// refuses it.
    /// </summary>
    public static IEnumerable<StepGroup> Of(IEnumerable<RowStep> steps)
    {
        var rounds = new Dictionary<UInt128, int>();
        return steps
            .Select((step, index) => (Step: step, Round: RoundOf(step), Alone: MustBeAlone(step) ? index : -1))
            .GroupBy(
                one => (one.Round, one.Alone, one.Step.Table, one.Step.Wrong is null, one.Step.Right is null, ColumnsOf(one.Step)),
                one => one.Step)
            .OrderBy(group => group.Key.Round)
            .Select(group => new StepGroup([.. group]));

        int RoundOf(RowStep step)
        {
            var (wrong, right) = (step.WrongId ?? step.RightId!.Value, step.RightId ?? step.WrongId!.Value);
            return rounds[wrong] = rounds[right] = Math.Max(rounds.GetValueOrDefault(wrong), rounds.GetValueOrDefault(right)) + 1;
        }

        static string ColumnsOf(RowStep step) => string.Join(',', step.Columns);

        // Equal rows of a table without a key need a LIMIT. A CASE finds no row whose key is half changed.
        static bool MustBeAlone(RowStep step) =>
            step.Wrong is not null && (!step.Table.HasKey || step.Columns.Count(step.Table.Key.Contains) > 1);
    }

    /// <summary>Adds the statement. It overwrites no value that has changed since, and lets no foreign key cascade.</summary>
    public void Write(RowWriter writer)
    {
        if (First.Wrong is null)
        {
            var head = $"INSERT{Ignore} INTO {Table} ({string.Join(", ", _table.Written.Select(_table.Quoted))}) VALUES";
            steps.ForEach(step => writer.Insert(head, _table.Written.Select(column => _table.CellOf(step.Right!, column))));
        }
        else
        {
            writer.Change(First.Right is null ? _ => Delete() : Update, Count);
        }
    }

    /// <summary>A query that counts the rows which have the right values; null: there is nothing to read back.</summary>
    public string? ReadBack()
    {
        var columns = _table.StoresByZone ? _table.Stored : First.IsUpdate && _table.HasKey ? First.Guarded : _table.Written;
        if (First.Right is null || columns.Count == 0)
        {
            return null;
        }

        // Without a key, a surplus of one row could hide the lack of another.
        var conditions = steps.ConvertAll(step => _table.Exactly(step.Right!, columns));
        var count = _table.HasKey ? "COUNT(*)" : string.Join(" + ", conditions.Select(one => $"IFNULL(MAX({one}), 0)"));
        return $"SELECT {count} AS n FROM {Table} WHERE {AnyOf(conditions)}";
    }

    private static string AnyOf(List<string> conditions) => conditions is [var one] ? one : $"({string.Join(") OR (", conditions)})";

    private string Delete()
    {
        var columns = _table.Written.FindAll(column => !_table.Yields(column));
        var conditions = steps.ConvertAll(step =>
            _table.Exactly(step.Wrong!, columns) + string.Concat(_table.Cascades.Select(key => HasNoChild(step, key))));
        return $"DELETE{Ignore} FROM {Table} WHERE {AnyOf(conditions)}{(Count == 1 ? " LIMIT 1" : "")}";

        string HasNoChild(RowStep step, UndoTable.Cascade key) => " AND NOT EXISTS (SELECT 1 FROM"
            + $" (SELECT 1 FROM {Sql.Name(key.Child)} WHERE {_table.ChildrenOf(step.Wrong!, key)} LIMIT 1 FOR SHARE) child)";
    }

    private string Update(CellWriter writer)
    {
        var keys = Count == 1 ? [] : steps.ConvertAll(step => _table.ByKey(step.Wrong!));
        var guarded = _table.IsComparedWhole ? _table.Written : First.Guarded;

        // MySQL assigns from left to right, and each CASE needs the old key.
        var columns = First.Columns.Union(_table.SetThemselves).OrderBy(_table.Key.Contains);
        var assignments = string.Join(", ", columns.Select(column => $"{_table.Quoted(column)} = {ValueOf(column)}"));

        // A row may take over the unique value of another.
        var order = Count == 1 ? " LIMIT 1" : First.Columns.Exists(_table.Unique.Contains) ? $" ORDER BY {Case((_, n) => $"{n}")}" : "";
        var rows = AnyOf(steps.ConvertAll(step => _table.Exactly(step.Wrong!, guarded)));
        return $"UPDATE{Ignore} {Table} SET {assignments} WHERE {rows}{order}";

        string ValueOf(int column) =>
            !First.Columns.Contains(column) ? _table.Quoted(column)
            : _table.Yields(column) ? Case((step, _) =>
                $"IF({_table.Equal(step.Wrong!, column)}, {_table.Branch(step.Right!, column)}, {_table.Quoted(column)})")
            : Count == 1 ? writer.Write(_table.CellOf(First.Right!, column))
            : Case((step, _) => _table.Branch(step.Right!, column));

        string Case(Func<RowStep, int, string> value) => Count == 1
            ? value(First, 0)
            : $"CASE{string.Concat(steps.Select((step, n) => $" WHEN {keys[n]} THEN {value(step, n)}"))} END";
    }
}
