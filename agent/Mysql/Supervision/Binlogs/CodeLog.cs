using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Supervision;

/// <summary>
/// Follows the binary logs of one life of a server, to tell whether stored code has come and gone between two readings of the catalog.
/// Thread-safe.
/// </summary>
/// <param name="traitsOf">What the code that a statement defines may do to a session.</param>
/// <param name="defined">Gets each change of a definition with the time of its commit, also old ones. It may not wait.</param>
public sealed class CodeLog(
    string dataDirectory, Func<StoredDefinition, SqlTraits> traitsOf, Action<DateTimeOffset, LoggedStatement>? defined = null)
{
    private const int LongestStatement = 1 << 20;
    private const int MostChanges = 4096;

    /// <summary>Each start of a server begins a new log, so reading begins with the log that lies this many bytes before the end.</summary>
    private const long LookBack = 16 << 20;

    private readonly Lock _lock = new();
    private readonly Queue<Change> _changes = [];
    private BinlogPosition _position = new(dataDirectory);
    private long _gtidAt;

    /// <summary>The transactions that may have created code which <see cref="_changes"/> lacks. Null: any may.</summary>
    private GtidSet? _unknown;

    /// <summary>Reads what was written since the last call, so that little is left when sessions wait for an answer.</summary>
    public void Follow()
    {
        lock (_lock)
        {
            try
            {
                var (path, at) = _position.Place;
                if (_unknown is null || !File.Exists(path) || new FileInfo(path).Length < at)
                {
                    Begin();
                }

                _position.ReadNew(Read, CancellationToken.None);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or SupervisionException)
            {
                _unknown = null;
            }
        }
    }

    /// <summary>
    /// What the code may do that was created after these transactions. Null: the catalog still shows all such code as it was created.
    /// </summary>
    /// <param name="purged">The server's transactions that are in none of its logs.</param>
    public SqlTraits? PassedSince(GtidSet known, GtidSet purged)
    {
        lock (_lock)
        {
            Follow();
            if (_unknown is null || !known.Contains(_unknown) || !known.Contains(purged))
            {
                return SqlTraits.OfUnknownCode;
            }

            var changes = _changes.Where(change => !known.Contains(change.Gtid)).SkipWhile(change => change.Creates is null).ToList();
            return changes.Skip(1).Any(change => change.Removes)
                ? changes.Aggregate(SqlTraits.None, (all, change) => all | (change.Creates ?? SqlTraits.None))
                : null;
        }
    }

    private void Begin()
    {
        _changes.Clear();
        _unknown = null;
        _position = new BinlogPosition(dataDirectory);
        var bytes = 0L;
        foreach (var path in BinlogArchive.LogFiles(dataDirectory, "binlog").Reverse().TakeWhile(_ => bytes < LookBack))
        {
            bytes += new FileInfo(path).Length;
            _position.Set(path, 0);
        }

        using var first = _position.IsSet ? BinlogPosition.Open(_position.Place.Path) : null;
        if (first is not null && first.Next() && first.Next() && first.Type == BinlogEvent.PreviousGtids)
        {
            _unknown = BinlogGtids.ReadSet(first.Body(LongestStatement));
        }
    }

    private long Read(BinlogReader log)
    {
        while (log.Next())
        {
            if (!log.InPlace)
            {
                throw new IOException("The binary log was replaced.");
            }

            if (log.Type is BinlogEvent.Gtid or BinlogEvent.TaggedGtid)
            {
                _gtidAt = log.Start;
            }
            else if (log.Type == BinlogEvent.Query
                && BinlogQuery.Read(log.Body(LongestStatement), LongestStatement) is { OnlyFrames: false } query)
            {
                Note(query, log);
            }
        }

        return log.End;
    }

    /// <summary>A renamed table or view gives its code a new name, and takes the old one away.</summary>
    private void Note(BinlogQuery query, BinlogReader log)
    {
        var statement = query.ToStatement();
        var words = statement.Tokens;
        if (statement.Kind is StatementKind.NoData or StatementKind.Rows)
        {
            return;
        }

        if (defined is not null && AtGtid(log, BinlogGtids.ReadCommitTime) is { } micros)
        {
            defined(DateTimeOffset.UnixEpoch.AddTicks(micros * TimeSpan.TicksPerMicrosecond), statement);
        }

        if (statement.AboutEvent is not null)
        {
            return;
        }

        var renames = statement.Ddl is { NewNames.IsEmpty: false };
        var defines = statement.Kind == StatementKind.Code && words[0] != "DROP";
        var removes = renames || words[0] == "DROP" || (defines && (words[0] == "ALTER" || words[1] == "OR"));
        if (!defines && !removes)
        {
            return;
        }

        var isCutOff = log.End - log.Start >= LongestStatement;
        SqlTraits? creates = defines
            ? (isCutOff ? SqlTraits.OfUnknownCode : traitsOf(DefinitionIn(query)))
            : (renames ? SqlTraits.None : null);
        _changes.Enqueue(new Change(GtidOf(log), creates, removes));
        if (_changes.Count > MostChanges)
        {
            var oldest = _changes.Dequeue();
            _unknown = _unknown?.Union(oldest.Creates is null ? GtidSet.Empty : oldest.Gtid);
        }
    }

    /// <summary>Its name and kind do not matter for its effects.</summary>
    private static StoredDefinition DefinitionIn(BinlogQuery query)
    {
        var mode = $"{(query.Dialect.AnsiQuotes ? "ANSI_QUOTES" : "")},{(query.Dialect.NoBackslashEscapes ? "NO_BACKSLASH_ESCAPES" : "")}";
        return new StoredDefinition(query.Schema, "", StoredKind.Procedure, mode, query.Text);
    }

    private GtidSet GtidOf(BinlogReader log) =>
        AtGtid(log, BinlogGtids.Read) is var (source, number)
            ? GtidSet.Of(source, number)
            : throw new IOException("A statement has no GTID.");

    /// <summary>Goes back for the GTID's event, because few transactions need theirs decoded.</summary>
    private T? AtGtid<T>(BinlogReader log, Func<BinlogReader, T?> read)
        where T : struct
    {
        var end = log.End;
        log.ResumeAt(_gtidAt);
        var value = log.Next() ? read(log) : null;
        log.ResumeAt(end);
        return value;
    }

    /// <param name="Creates">Null: it creates no code.</param>
    /// <param name="Removes">It may take code out of the catalog.</param>
    private sealed record Change(GtidSet Gtid, SqlTraits? Creates, bool Removes);
}
