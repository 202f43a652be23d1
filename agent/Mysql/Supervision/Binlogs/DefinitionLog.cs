using MySqlHa.Binlogs;
using MySqlHa.SqlText;

namespace MySqlHa.Supervision;

/// <summary>Reads the DDL statements about tables from the binary logs of a running server.</summary>
public sealed class DefinitionLog(string dataDirectory)
{
    /// <summary>No more of a statement than this is read.</summary>
    private const int LongestStatement = 1 << 20;

    private readonly BinlogPosition _position = new(dataDirectory);

    /// <summary>Skips everything that was written so far.</summary>
    public void SkipToEnd() => _position.SkipToEnd();

    /// <summary>Reads the events since the last call. Throws <see cref="SupervisionException"/> if a log cannot be read.</summary>
    public IReadOnlyList<TableStatement> ReadNew(CancellationToken cancellation) => ReadLogged(cancellation).ConvertAll(one => one.Ddl!);

    /// <summary>The same, with what the log says about each statement.</summary>
    internal List<LoggedStatement> ReadLogged(CancellationToken cancellation)
    {
        var found = new List<LoggedStatement>();
        _position.ReadNew(
            log =>
            {
                // The end of a log that is being written may be within an event.
                var skipped = log.End;
                log.ResumeAt((log.Next() ? log.InPlace : log.EndedWhileWritten()) ? skipped : BinlogReader.Magic.Length);
                while (log.Next())
                {
                    if (log.End > skipped && log.Type == BinlogEvent.Query
                        && BinlogQuery.Read(log.Body(LongestStatement), LongestStatement) is { Text: not "BEGIN" } query
                        && query.ToStatement() is { Ddl: not null } statement)
                    {
                        found.Add(statement);
                    }
                }

                return Math.Max(log.End, skipped);
            },
            cancellation);
        return found;
    }
}
