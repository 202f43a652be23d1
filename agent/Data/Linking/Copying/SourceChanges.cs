using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Finds in the source's binary log which parts of a copy are out of date.</summary>
internal sealed class SourceChanges(TableReader source, LinkPosition position)
{
    /// <summary>Tables as the list of events prints them.</summary>
    private readonly HashSet<string> _written = [];
    private readonly HashSet<string> _prepared = [];
    private readonly LogCursor _log = new(position);
    private bool _wroteAny;

    /// <summary>The names in DDL that has changed a definition. Its reader empties it.</summary>
    public HashSet<TableName> Redefined { get; } = [];

    /// <summary>The names in all DDL since <see cref="Restart"/>. A snapshot does not keep the rows of these tables.</summary>
    public HashSet<TableName> Altered { get; } = [];

    /// <summary>A schema, view, routine, trigger or event has changed. Its reader resets it.</summary>
    public bool HasNewCode { get; set; } = true;

    /// <summary>An XA transaction has ended whose rows were logged before <see cref="Restart"/>.</summary>
    public bool EndedEarlierXa { get; private set; }

    /// <summary>Since <see cref="Restart"/>, rows were written whose table the log does not name.</summary>
    public bool MayHaveWrittenAny => _wroteAny || EndedEarlierXa;

    public bool HasNewDefinitions => HasNewCode || Redefined.Count > 0;

    /// <param name="end">Null: the present end of the log.</param>
    public async Task AdvanceAsync(LinkPosition? end = null)
    {
        end ??= await SourceLog.EndAsync(source);
        await _log.AdvanceAsync(source, end, See);
    }

    /// <summary>Whether rows may have been written since <see cref="Restart"/>, other than by a cascade.</summary>
    public bool WasWritten(TableName table) =>
        MayHaveWrittenAny || _written.Contains($"({table.Schema}.{table.Name})");

    public void Restart()
    {
        _written.Clear();
        _prepared.Clear();
        Altered.Clear();
        _wroteAny = false;
        EndedEarlierXa = false;
    }

    private void See(Row found)
    {
        switch (found["Event_type"], found.Text("Info").Split(' ', 3))
        {
            case ("Table_map", [_, _, var table]):
                _ = _written.Add(table);
                break;
            case ("XA_prepare", ["XA", "PREPARE", var xid]):
                _ = _prepared.Add(xid);
                break;
            case ("Query", ["XA", "COMMIT" or "ROLLBACK", var xid]):
                var wasSeen = _prepared.Remove(xid);
                EndedEarlierXa |= !wasSeen;
                break;
            default:
                See(SourceLog.StatementIn(found));
                break;
        }
    }

    private void See(LoggedStatement? statement)
    {
        _wroteAny |= statement?.Kind == StatementKind.Rows;
        HasNewCode |= statement?.Kind is StatementKind.Code or StatementKind.Schema;
        if (statement?.Ddl is { } ddl)
        {
            Altered.UnionWith(ddl.Tables);
            if (ddl.Verb != "TRUNCATE TABLE")
            {
                Redefined.UnionWith(ddl.Tables);
            }
        }
    }
}
