using System.Text;
using MySqlHa.Connections;
using MySqlHa.SqlText;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// Carries out steps in the leader's open transaction. It tries many at once. If a row has changed meanwhile, or a constraint refuses
/// one, it takes them back and tries each half, until it has found that row.
/// </summary>
internal sealed class UndoWriter(TableReader leader, NewEntries entries, Conflicts conflicts, long packetLimit, bool skipsChanged)
{
    /// <summary>A unique key, a foreign key or a check refuses a row.</summary>
    private static readonly long[] ConstraintErrors = [1062, 1216, 1217, 1451, 1452, 3819];

    /// <summary>The number of steps that were carried out.</summary>
    public long Reversed { get; private set; }

    /// <summary>Returns the statements, and how many rows each has to meet. Throws <see cref="NotReversibleException"/>.</summary>
    public static Queue<(string Sql, int Rows)> StatementsOf(IEnumerable<StepGroup> groups, long packetLimit)
    {
        var writer = new RowWriter();
        try
        {
            foreach (var group in groups)
            {
                group.Write(writer);
            }
        }
        catch (InvalidDataException e)
        {
            throw new NotReversibleException(e.Message, []);
        }

        writer.Flush();
        return writer.Ready.Any(statement => Encoding.UTF8.GetByteCount(statement.Sql) >= packetLimit - HiddenValues.Length)
            ? throw new NotReversibleException("the statement for one of its rows is longer than max_allowed_packet", [])
            : writer.Ready;
    }

    /// <summary>Locks the rows that the steps will change or delete.</summary>
    public async Task LockAsync(IEnumerable<RowStep> steps)
    {
        var windows = UndoPass.WindowsOf(steps.Where(step => step.Wrong is not null));
        foreach (var ofTable in windows.SelectMany(window => window.GroupBy(step => step.Table)))
        {
            var table = ofTable.Key;
            var rows = string.Join(" OR ", ofTable.Select(step => $"({table.Exactly(step.Wrong!, table.Key)})"));
            _ = await leader.RunAsync(HiddenValues.In($"SELECT COUNT(*) FROM {Sql.Name(table.Name)} WHERE {rows} FOR UPDATE"));
        }
    }

    /// <param name="steps">Newest first.</param>
    public async Task WriteAsync(IEnumerable<RowStep> steps)
    {
        foreach (var window in UndoPass.WindowsOf(steps))
        {
            await WriteWindowAsync(window);
        }
    }

    private async Task WriteWindowAsync(List<RowStep> window)
    {
        var mayTry = !window.Exists(conflicts.FollowsRefused);
        if (mayTry && await TryAsync(window))
        {
            entries.Added(window);
            Reversed += window.Count;
        }
        else if (window is not [var step])
        {
            await WriteWindowAsync(window[..(window.Count / 2)]);
            await WriteWindowAsync(window[(window.Count / 2)..]);
        }
        else
        {
            conflicts.Refuse(step);
            if (!skipsChanged)
            {
                throw new RestoreRefusedException(
                    $"{step.RowName} has changed meanwhile, or newer rows are in its way by a unique key, a foreign key or a check;"
                    + " pass --skip-changed to reverse the others");
            }
        }
    }

    private async Task<bool> TryAsync(List<RowStep> window)
    {
        await UndoRecord.WriteAsync(leader, $"SAVEPOINT steps; {entries.Adding(window)}");
        foreach (var group in StepGroup.Of(window))
        {
            if (!await TryAsync(group) || !await IsExactAsync(group, window))
            {
                _ = await leader.RunAsync("ROLLBACK TO steps");
                return false;
            }
        }

        return true;
    }

    private async Task<bool> TryAsync(StepGroup group)
    {
        foreach (var (sql, rows) in StatementsOf([group], packetLimit))
        {
            var met = await leader.UseAsync(connection => connection.CountAsync(HiddenValues.In(sql)));
            if (met != rows || (await leader.RunAsync("SHOW WARNINGS")).Any(one => ConstraintErrors.Contains(one.Number("Code"))))
            {
                return false;
            }
        }

        return true;
    }

    private async Task<bool> IsExactAsync(StepGroup group, List<RowStep> window)
    {
        var isExact = group.ReadBack() is not { } query || (await leader.RowAsync(HiddenValues.In(query))).Number("n") >= group.Count;
        return isExact || window is not [var step]
            ? isExact
            : throw new NotReversibleException(
                $"{step.RowName} would get other values than it had, as when a generated column depends on the time zone", []);
    }
}
