namespace MySqlHa.Backups;

/// <summary>Decides which changes can be reversed. It gets all changes newest first, and remembers those that stay.</summary>
internal sealed class Conflicts
{
    /// <summary>It bounds the memory of an undo.</summary>
    public const int MaxRows = 1_000_000;

    private readonly Dictionary<UInt128, Mark> _marks = [];
    private readonly Dictionary<UInt128, string> _left = [];
    private readonly HashSet<UInt128> _refused = [];

    /// <summary>The rows with a change that is not reversed, the oldest first.</summary>
    public List<string> Rows => [.. _left.Values.Reverse()];

    /// <summary>Notes a change that stays.</summary>
    public void Keep(RowStep step)
    {
        if (step is { KeepsId: true, WrongId: { } id })
        {
            var mark = _marks.GetValueOrDefault(id);
            _marks[id] = mark with { Columns = [.. (mark.Columns ?? []).Union(step.Guarded)] };
        }
        else
        {
            Replace(step.WrongId, 1);
            Replace(step.RightId, -1);
        }

        RequireFew();
    }

    /// <summary>False: a newer change is in the way, so this one stays too.</summary>
    public bool TryReverse(RowStep step)
    {
        var mark = step.WrongId is { } id ? _marks.GetValueOrDefault(id) : default;
        var isOverwritten = mark.IsReplaced || (mark.Columns is [_, ..] later
            && (!step.IsUpdate || step.Table.IsComparedWhole || step.Columns.Intersect(later).Any()));
        var oldKey = step.KeepsId || !step.Table.HasKey ? null : step.RightId;
        if (isOverwritten || (oldKey is { } key && _marks.GetValueOrDefault(key).Added > 0))
        {
            Leave(step);
            Keep(step);
            return false;
        }

        // What happened to other rows under this key does not concern the row that returns.
        if (oldKey is { } returning)
        {
            _ = _marks.Remove(returning);
            if (step.WrongId is { } leaving && _marks.Remove(leaving))
            {
                _marks[returning] = mark;
            }
        }

        return true;
    }

    /// <summary>The server has refused a step that the log allowed. Another row may have its key, so its older changes stay too.</summary>
    public void Refuse(RowStep step)
    {
        Leave(step);
        _refused.UnionWith(step.Table.HasKey && !step.KeepsId ? step.Ids : []);
    }

    public bool FollowsRefused(RowStep step) => _refused.Count > 0 && step.Ids.Any(_refused.Contains);

    private void Leave(RowStep step)
    {
        _ = _left.TryAdd(step.WrongId ?? step.RightId!.Value, step.RowName);
        RequireFew();
    }

    private void Replace(UInt128? id, int added)
    {
        if (id is { } key)
        {
            _marks[key] = new Mark(null, IsReplaced: true, _marks.GetValueOrDefault(key).Added + added);
        }
    }

    private void RequireFew()
    {
        if (Math.Max(_marks.Count, _left.Count) > MaxRows)
        {
            throw new RestoreRefusedException(FormattableString.Invariant(
                $"more than {MaxRows:N0} of the rows have changed since; choose fewer with --table, or use 'mysqlha restore-schema'"));
        }
    }

    /// <summary>What the newer changes that stay did under one key.</summary>
    /// <param name="IsReplaced">A row was inserted or deleted there.</param>
    /// <param name="Added">The inserted rows less the deleted ones.</param>
    private readonly record struct Mark(int[]? Columns, bool IsReplaced, int Added);
}
