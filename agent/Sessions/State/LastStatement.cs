using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>
/// What a client can ask about its last statement: warnings, ROW_COUNT() and FOUND_ROWS(). Another server does not know them, and a query
/// of the proxy's own replaces them.
/// </summary>
internal sealed class LastStatement
{
    private bool _hadWarnings;
    private bool _clientAsks;
    private SqlTraits _lost;

    /// <summary>The last read, if it had SQL_CALC_FOUND_ROWS and wrote nothing. Running it again restores FOUND_ROWS().</summary>
    public ClientCommand? CountingRead { get; private set; }

    /// <summary>The client may be about to ask.</summary>
    public bool MayBeAskedFor => _lost == SqlTraits.None && (_hadWarnings || _clientAsks || CountingRead is not null);

    public SqlTraits LostOf(SqlFacts facts) => facts.Traits & _lost;

    public void Lose() => _lost = _hadWarnings ? SqlTraits.ReadsDiagnostics : SqlTraits.ReadsRowCount | SqlTraits.ReadsFoundRows;

    public void Ran(ClientCommand command, bool hadWarnings, bool wrote)
    {
        var facts = command.Facts;
        _clientAsks |= facts.Has(SqlTraits.ReadsRowCount | SqlTraits.ReadsFoundRows);
        (_hadWarnings, _lost) = (hadWarnings, _lost & SqlTraits.ReadsFoundRows);
        if (command.Kind is CommandKind.Read or CommandKind.Compound)
        {
            _lost = SqlTraits.None;
            CountingRead = command.Kind == CommandKind.Read && facts.Has(SqlTraits.CountsFoundRows) && !facts.Has(SqlTraits.NotRepeatable)
                && !wrote && command.Payload.Length <= RepeatableReads.MostCommandBytes ? command.Keep() : null;
        }
        else if (!facts.Has(SqlTraits.ReadsWarnings))
        {
            CountingRead = null;
        }
    }
}
