using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// What a client can ask about its last statement: warnings, ROW_COUNT() and FOUND_ROWS(). Another server does not know them, and a
/// statement of the proxy's own replaces them. So each is on the server, replaced (and restored before the next command), or lost until a
/// statement sets it again. A question for a lost one is refused, because the server would give a wrong answer without an error.
/// </summary>
internal sealed class LastStatement
{
    /// <summary>FOUND_ROWS() is restored by counting that many rows.</summary>
    private const long MostFoundRows = 10_000_000;

    private bool _hasWarnings;
    private bool _clientAsks;
    private bool _endedRows;
    private bool _warned;
    private bool _anyResultWarned;
    private bool _lackedRowCount;
    private bool _ranSinceLoss;
    private long _rowCount;
    private long? _foundRows = 0;
    private SqlTraits _replaced;

    /// <summary>The questions that have no answer.</summary>
    public SqlTraits Lost { get; private set; }

    /// <summary>Only FOUND_ROWS() is lost, and other statements have run since the one that it belongs to.</summary>
    public bool LacksOnlyOlderFoundRows => Lost == SqlTraits.ReadsFoundRows && _ranSinceLoss;

    /// <summary>The last read, if it had SQL_CALC_FOUND_ROWS and wrote nothing. Running it again restores FOUND_ROWS().</summary>
    public ClientCommand? CountingRead { get; private set; }

    /// <summary>Statements of the proxy would lose nothing. Only the row counts -1 and 0 can be restored, and no warnings.</summary>
    public bool CanBeRestored => !_hasWarnings && !HasRowCount;

    public bool HasRowCount => _rowCount > 0;

    public bool NeedsRestoring => _replaced != SqlTraits.None;

    /// <summary>The client may be about to ask for something that cannot be restored.</summary>
    public bool MayBeAskedFor => _hasWarnings || (_clientAsks && HasRowCount);

    /// <summary>Call it for each packet that ends a result, also one that the proxy writes.</summary>
    public void Answered(long rowCount, bool warns, bool endsRows = false)
    {
        _rowCount = rowCount;
        _warned = warns;
        _anyResultWarned |= warns;
        _endedRows |= endsRows;
        _lackedRowCount |= Lost.HasFlag(SqlTraits.ReadsRowCount);
        Lost &= ~SqlTraits.ReadsRowCount;
    }

    /// <summary>COM_STMT_PREPARE replaces only the warnings.</summary>
    public void Prepared(bool warns, bool byClient)
    {
        _warned = warns && byClient;
        if (!byClient && (warns || _hasWarnings))
        {
            Lost |= SqlTraits.ReadsWarnings;
        }
    }

    public void Ran(ClientCommand command, bool wrote)
    {
        var showsWarnings = command.Kind != CommandKind.Read
            && command.Has(SqlTraits.ReadsWarnings);
        var keepsWarnings = !command.RunsSql || showsWarnings;
        var leavesWarnings = command.Facts.EndsWithDiagnostics ? _anyResultWarned : _warned;
        _hasWarnings = leavesWarnings || (_hasWarnings && keepsWarnings);
        _clientAsks |= command.Has(SqlTraits.ReadsRowCount);
        if (command.RunsSql)
        {
            _foundRows = null;
            if (command.Facts.GetsDiagnostics)
            {
                _rowCount = long.MaxValue; // unknown: its OK does not show the kept one
            }
        }

        if (!keepsWarnings)
        {
            var selected = _endedRows && command.Kind is CommandKind.Read or CommandKind.Compound;
            Lost &= selected ? SqlTraits.None : SqlTraits.ReadsFoundRows;
            _ranSinceLoss = true;
            CountingRead = !wrote && CanCountAgain(command) ? command.Keep() : null;
        }
        else if (command.Facts.HasSeveralStatements)
        {
            CountingRead = null; // a later statement of the text may have replaced FOUND_ROWS()
        }

        // A procedure that runs no statement of its own leaves the row count as it was, and the new server has 0.
        if (_lackedRowCount && _rowCount == 0 && !_endedRows && command.Has(SqlTraits.CallsRoutine))
        {
            Lost |= SqlTraits.ReadsRowCount;
        }

        _lackedRowCount = false;
        _warned = false;
        _anyResultWarned = false;
        _endedRows = false;
    }

    /// <summary>The proxy has answered a statement in place of the server.</summary>
    public void AnsweredByProxy(bool failed)
    {
        _rowCount = failed ? -1 : 0;
        _hasWarnings = failed;
        _lackedRowCount = false;
        Lost &= SqlTraits.ReadsFoundRows;
        Replace(keepsFoundRows: true);
    }

    /// <summary>COM_RESET_CONNECTION keeps FOUND_ROWS().</summary>
    public void Reset()
    {
        AnsweredByProxy(failed: false);
        _replaced = SqlTraits.None;
        CountingRead = null;
    }

    /// <summary>Gives the server's FOUND_ROWS(), as the first of the proxy's statements saw it.</summary>
    public void SaveFoundRows(long count)
    {
        if (!Lost.HasFlag(SqlTraits.ReadsFoundRows) && count <= MostFoundRows)
        {
            _foundRows ??= count;
        }
    }

    /// <summary>The last read may have written or done harm, so it must not run again.</summary>
    public void ForgetRead() => CountingRead = null;

    public void CountedAgain()
    {
        Lost &= ~SqlTraits.ReadsFoundRows;
        _replaced = SqlTraits.ReadsRowCount;
    }

    /// <summary>The server no longer has the client's values.</summary>
    public void Replace(bool keepsFoundRows = false)
    {
        _replaced |= keepsFoundRows ? SqlTraits.ReadsRowCount : SqlTraits.ReadsDiagnostics;
        if (_hasWarnings)
        {
            Lost |= SqlTraits.ReadsWarnings;
        }

        if (HasRowCount)
        {
            Lost |= SqlTraits.ReadsRowCount;
        }

        if (_foundRows is null && !keepsFoundRows)
        {
            _ranSinceLoss &= Lost.HasFlag(SqlTraits.ReadsFoundRows);
            Lost |= SqlTraits.ReadsFoundRows;
        }

        _endedRows = false;
        _warned = false;
        _anyResultWarned = false;
        _hasWarnings = false;
        _rowCount = Math.Min(_rowCount, 0);
    }

    /// <summary>Adds the commands that restore the values. They also clear the warnings of the proxy's statements.</summary>
    public BackendConnection AddRestoring(BackendConnection link)
    {
        var counts = _replaced.HasFlag(SqlTraits.ReadsFoundRows);
        _replaced = SqlTraits.None;
        if (counts && _foundRows is { } rows && rows != 1)
        {
            link.Add(Counting(rows));
            if (_rowCount == 0)
            {
                link.Add(CommandCode.Ping);
            }

            return link;
        }

        link.Add(counts ? "DO 0" : "SET @@session_track_schema = ON");
        if (_rowCount == -1)
        {
            link.AddOption();
        }

        return link;
    }

    private static bool CanCountAgain(ClientCommand command)
    {
        var counts = command.Kind == CommandKind.Read && command.Has(SqlTraits.CountsFoundRows);
        var canBeKept = command.Payload.Length <= RepeatableReads.MostCommandBytes;
        return counts && canBeKept && !command.Has(SqlTraits.NotRepeatable);
    }

    /// <summary>A query that finds this many rows and returns at most one. It uses no table, so it begins no transaction.</summary>
    private static string Counting(long rows)
    {
        if (rows == 0)
        {
            return "SELECT 0 LIMIT 0";
        }

        var side = string.Join(',', Enumerable.Repeat(0, (int)Math.Sqrt(rows) + 1));
        var table = $"JSON_TABLE(_utf8mb4 '[{side}]', _utf8mb4 '$[*]' COLUMNS (n FOR ORDINALITY))";
        return $"SELECT /*+ {BackendConnection.Unlimited} SET_VAR(sql_big_selects = ON) */ X''"
            + $" FROM {table} a, {table} b LIMIT {rows - 1}, 1";
    }
}
