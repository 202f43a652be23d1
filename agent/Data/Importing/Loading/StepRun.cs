using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Packets;
using static MySqlHa.Importing.ServerErrors;
using RefusedException = MySqlHa.Packets.RefusedException;

namespace MySqlHa.Importing;

/// <summary>
/// Runs one step exactly once, even if the leader changes. A step is unsent, sent, or possibly done: rows are written in a transaction, so
/// they are possibly done only once their COMMIT was sent. The next attempt then asks the data:
/// <list type="bullet">
/// <item>Rows with keys are sent again, and a duplicate shows that they had arrived.</item>
/// <item>Rows without keys are counted.</item>
/// <item>A definition is sent again, and "exists already" is a success. An alteration shows in the table's definition.</item>
/// </list>
/// Other statements, and rows that take AUTO_INCREMENT values, are never sent twice. The import then fails as uncertain rather than guess.
/// </summary>
internal sealed partial class StepRun(Step step, Plan plan)
{
    /// <summary>The errors of a second run: a schema, table, routine, trigger or event exists already, or is gone.</summary>
    private static readonly int[] AlreadyDone = [SchemaExists, SchemaIsGone, TableExists, RoutineExists, TriggerExists, EventExists];

    /// <summary>The warnings with which the server stores another value than it was given.</summary>
    private static readonly int[] Changes =
        [NullNotAllowed, NullBecameDefault, OutOfRange, Truncated, WrongValue, InvalidTimestamp, WrongValueForColumn, DataTooLong];

    private readonly bool _canCount = plan.Inventory.KnowsRows
        && step.Table is { MergesRows: false };
    private bool _wasSent;
    private bool _mayBeDone;
    private string? _definition;

    /// <summary>The empty ENUM values of this attempt whose warnings are still to come.</summary>
    private long _emptyEnums;

    public async Task RunAsync(LeaderSession session)
    {
        _ = await session.RetryAsync(step.Place, async () =>
        {
            if (step.Rows is { } rows)
            {
                await InsertAsync(session, rows, step.Table!);
            }
            else if (step.Kind == StepKind.Other)
            {
                await OtherAsync(session);
            }
            else
            {
                try
                {
                    await DefineAsync(session);
                }
                catch (RefusedException e) when (step.Tokens is null && e.Error.Number == CodeDefiner.IsInUse)
                {
                    // An earlier import has created this definer.
                }
            }

            return true;
        });
        step.Table?.AddLoaded(step.Rows?.Count ?? 0);
    }

    private async Task InsertAsync(LeaderSession session, RowScanner rows, KnownObject table)
    {
        // Rows without keys are loaded one statement at a time, so their number shows whether a commit arrived.
        if (!rows.HasKeys && _canCount)
        {
            table.OldRows ??= table.IsOld ? await session.CountAsync(table.Name) - table.Loaded : 0;
        }

        var isHarmfulTwice = !rows.HasKeys || (rows.Merges && table.HasTriggers);
        if (_mayBeDone && isHarmfulTwice)
        {
            var added = _canCount
                ? await session.CountAsync(table.Name) - table.OldRows - table.Loaded
                : null;
            if (added == rows.Count)
            {
                return;
            }

            if (added != 0)
            {
                throw Remedies.Uncertain(step.Place);
            }

            _mayBeDone = false;
        }

        if (_wasSent && rows.Numbered > 0)
        {
            // The failed attempt may have used numbers up, and later rows of the dump may refer to these.
            throw Remedies.Uncertain(step.Place);
        }

        try
        {
            await TransactAsync(session);
        }
        catch (RefusedException e) when (_mayBeDone && e.Error.Number == Duplicate)
        {
            // These rows had no duplicate before their commit was sent.
            _ = await session.OwnAsync("ROLLBACK");
        }
    }

    private async Task OtherAsync(LeaderSession session)
    {
        if (_wasSent)
        {
            throw Remedies.Uncertain(step.Place);
        }

        if (step.Tokens![0] is "INSERT" or "REPLACE" or "UPDATE" or "DELETE")
        {
            await TransactAsync(session);
            return;
        }

        await session.UseAsync(step.Settings);
        _wasSent = true;
        _ = await session.SendAsync(step.Sql);
    }

    private async Task TransactAsync(LeaderSession session)
    {
        await session.UseAsync(step.Settings);
        _ = await session.OwnAsync("BEGIN");
        _wasSent = true;
        _emptyEnums = step.Rows?.EmptyEnums ?? 0;
        var (listed, counted) = await SendAsync(session, step.Sql);
        var changesAreErrors = step.Rows is { IsStrict: true, Merges: false };
        var areEmptyEnums = counted == step.Rows?.EmptyEnums;
        if (counted > listed && !changesAreErrors && !areEmptyEnums)
        {
            await RepeatInPartsAsync(session, listed);
        }

        _mayBeDone = true;
        _ = await session.OwnAsync("COMMIT");
    }

    /// <summary>MySQL lists only max_error_count warnings of a statement. One of the others could report a changed value.</summary>
    private async Task RepeatInPartsAsync(LeaderSession session, int mostListed)
    {
        // A second attempt would get other AUTO_INCREMENT values.
        if (step.Rows is not { Numbered: 0 } rows)
        {
            throw TooManyWarnings();
        }

        _ = await session.OwnAsync("ROLLBACK");
        _ = await session.OwnAsync("BEGIN");
        _emptyEnums = rows.EmptyEnums;
        var warningsOfRow = (2 * rows.Columns.Length) + 1;
        foreach (var part in rows.Split(step.Sql, Math.Max(1, mostListed / warningsOfRow)))
        {
            var (listed, counted) = await SendAsync(session, part);
            if (counted > listed)
            {
                throw TooManyWarnings();
            }
        }
    }

    private ImportException TooManyWarnings() => new(
        step.Place,
        "the server lists too few of this statement's warnings to rule out changed values;"
        + " run 'mysqlha config set max_error_count=65535', or shorten the statement");

    /// <summary>Checks the warnings that the server lists. Returns their number, and that of all warnings.</summary>
    private async Task<(int Listed, long Counted)> SendAsync(LeaderSession session, ReadOnlyMemory<byte> sql)
    {
        var result = await session.SendAsync(sql);
        if (OkPacket.Read(result.Ok).Warnings == 0)
        {
            return (0, 0);
        }

        var listed = await session.OwnAsync("SHOW WARNINGS");
        var counted = await session.OwnAsync("SHOW COUNT(*) WARNINGS");
        RequireUnchanged(listed);
        return (listed.Rows.Count, long.Parse(counted.Text(0), CultureInfo.InvariantCulture));
    }

    private void RequireUnchanged(Result warnings)
    {
        var columns = step.Rows?.Columns ?? [];
        foreach (var (row, _) in warnings.Rows.Index())
        {
            // MySQL names the column only in the text. Without one, the warning is about an expression.
            var code = int.Parse(warnings.Text(1, row), CultureInfo.InvariantCulture);
            var text = warnings.Text(2, row);
            var namesColumn = text.Contains("column '", StringComparison.OrdinalIgnoreCase);
            var column = Array.Find(
                columns,
                c => text.Contains($"column '{c.Name}'", StringComparison.OrdinalIgnoreCase));
            if (!Changes.Contains(code) || !namesColumn || column is { IsGenerated: true })
            {
                continue;
            }

            var isEmptyEnum = code == Truncated && column is { IsEnum: true } && _emptyEnums > 0;
            if (!isEmptyEnum)
            {
                throw new ImportException(
                    step.Place,
                    $"the server would change a value: {Quoted.Of(text)}; correct it or its column");
            }

            _emptyEnums--;
        }
    }

    private async Task DefineAsync(LeaderSession session)
    {
        if (step.Kind == StepKind.Alteration)
        {
            await session.UseAsync(step.Settings);
            var result = await session.OwnAsync($"SHOW CREATE TABLE {Sql.Name(step.Table!.Name)}");
            var shown = NextNumber().Replace(result.Text(1), ""); // it may differ between nodes
            _definition ??= shown;
            if (shown != _definition)
            {
                return; // an earlier attempt has altered the table
            }
        }

        await session.UseAsync(step.Settings);
        var isRepeated = _mayBeDone;
        _mayBeDone = true;
        try
        {
            _ = await session.SendAsync(step.Sql);
        }
        catch (RefusedException e) when (isRepeated && AlreadyDone.Contains(e.Error.Number))
        {
            // The first run was committed.
        }
        catch (RefusedException e) when (e.Error.Number == NonUniqueParent)
        {
            _ = await session.OwnAsync("SET restrict_fk_on_non_standard_key = OFF");
            _ = await session.SendAsync(step.Sql);
            plan.Adapted.Add(
                step.Place,
                "allowed a foreign key to a key that is not unique, which MySQL has deprecated");
            _ = await session.OwnAsync("SET restrict_fk_on_non_standard_key = DEFAULT");
        }
    }

    [GeneratedRegex(" AUTO_INCREMENT=[0-9]+")]
    private static partial Regex NextNumber();
}
