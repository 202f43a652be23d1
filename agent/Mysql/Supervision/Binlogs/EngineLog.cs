using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Supervision;

/// <summary>A table that was created with InnoDB although another engine was requested.</summary>
public sealed record ReplacedEngine(TableName Table, string Engine)
{
    /// <summary>The engine has a meaning of its own, the statement created the table, and no later one took or gave its name.</summary>
    public bool IsRefused { get; init; }
}

/// <summary>Finds in the binary logs of a running leader the tables for which another engine than InnoDB was requested.</summary>
public sealed class EngineLog(string dataDirectory)
{
    private const int LongestStatement = 1 << 20;
    private readonly DefinitionLog _log = new(dataDirectory);

    /// <inheritdoc cref="DefinitionLog.SkipToEnd"/>
    public void SkipToEnd() => _log.SkipToEnd();

    /// <inheritdoc cref="DefinitionLog.ReadNew"/>
    public IReadOnlyList<ReplacedEngine> ReadNew(CancellationToken cancellation) => Among(_log.ReadLogged(cancellation));

    /// <summary>Reads all of the newest log, for what a former leader may have missed, and goes on after it.</summary>
    public IReadOnlyList<ReplacedEngine> ReadNewest(CancellationToken cancellation)
    {
        SkipToEnd();
        var found = new List<LoggedStatement>();
        using var log = BinlogArchive.LogFiles(dataDirectory, "binlog").LastOrDefault() is { } last ? BinlogReader.Open(last) : null;
        while (!cancellation.IsCancellationRequested && log?.Next() == true)
        {
            if (log.Type == BinlogEvent.Query
                && BinlogQuery.Read(log.Body(LongestStatement), LongestStatement) is { OnlyFrames: false } query
                && query.ToStatement() is { Ddl: not null } statement)
            {
                found.Add(statement);
            }
        }

        return Among(found);
    }

    internal static List<ReplacedEngine> Among(IReadOnlyList<LoggedStatement> statements)
    {
        var found = new List<ReplacedEngine>();
        var namingLater = new List<TableStatement>();
        foreach (var statement in statements.Where(one => !one.KeptExistingTable).Select(one => one.Ddl!).Reverse())
        {
            var creates = statement.Verb == "CREATE TABLE";
            if (In(statement) is { } replaced)
            {
                var isRefused = creates && OwnEngines.Include(replaced.Engine) && !namingLater.Exists(one => one.MayName(replaced.Table));
                found.Add(replaced with { IsRefused = isRefused });
            }

            if (creates || statement.Verb == "DROP TABLE" || !statement.NewNames.IsEmpty)
            {
                namingLater.Add(statement);
            }
        }

        found.Reverse();
        return found;
    }

    /// <summary>Null: the statement wants InnoDB.</summary>
    internal static ReplacedEngine? In(TableStatement? statement) =>
        statement?.Engine is { } engine && !engine.Equals("InnoDB", StringComparison.OrdinalIgnoreCase)
            ? new ReplacedEngine(statement.Table, engine)
            : null;
}
