using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Supervision;

/// <summary>A table that was created with InnoDB although another engine was requested.</summary>
public sealed record ReplacedEngine(TableName Table, string Engine)
{
    /// <summary>The engine has a meaning of its own, the statement created the table, and no later one gave its name to another.</summary>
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
    public IReadOnlyList<ReplacedEngine> ReadNew(CancellationToken cancellation) => Among(_log.ReadNew(cancellation));

    /// <summary>Reads all of the newest log, for what a former leader may have missed, and goes on after it.</summary>
    public IReadOnlyList<ReplacedEngine> ReadNewest(CancellationToken cancellation)
    {
        SkipToEnd();
        var found = new List<TableStatement>();
        using var log = BinlogArchive.LogFiles(dataDirectory, "binlog").LastOrDefault() is { } last ? BinlogReader.Open(last) : null;
        while (!cancellation.IsCancellationRequested && log?.Next() == true)
        {
            if (log.Type == BinlogEvent.Query
                && BinlogQuery.Read(log.Body(LongestStatement), LongestStatement) is { OnlyFrames: false } query
                && query.ToStatement().Ddl is { } statement)
            {
                found.Add(statement);
            }
        }

        return Among(found);
    }

    internal static List<ReplacedEngine> Among(IReadOnlyList<TableStatement> statements)
    {
        var found = new List<ReplacedEngine>();
        var namedLater = new HashSet<TableName>();
        foreach (var statement in statements.Reverse())
        {
            var creates = statement.Verb == "CREATE TABLE";
            if (In(statement) is { } replaced)
            {
                var isNew = creates && !namedLater.Contains(statement.Table);
                found.Add(replaced with { IsRefused = isNew && OwnEngines.Include(replaced.Engine) });
            }

            namedLater.UnionWith(creates ? [statement.Table] : statement.NewNames);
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
