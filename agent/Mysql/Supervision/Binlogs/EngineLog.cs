using MySqlHa.SqlText;

namespace MySqlHa.Supervision;

/// <summary>A table that was created with InnoDB although another engine was requested.</summary>
/// <param name="Table">The table's name with its schema.</param>
public sealed record ReplacedEngine(string Table, string Engine);

/// <summary>Finds in the binary logs of a running leader the tables for which another engine than InnoDB was requested.</summary>
public sealed class EngineLog(string dataDirectory)
{
    private readonly DefinitionLog _log = new(dataDirectory);

    /// <inheritdoc cref="DefinitionLog.SkipToEnd"/>
    public void SkipToEnd() => _log.SkipToEnd();

    /// <inheritdoc cref="DefinitionLog.ReadNew"/>
    public IReadOnlyList<ReplacedEngine> ReadNew(CancellationToken cancellation) =>
        [.. _log.ReadNew(cancellation).Select(In).OfType<ReplacedEngine>()];

    /// <summary>Null: the statement wants InnoDB.</summary>
    internal static ReplacedEngine? In(TableStatement? statement) =>
        statement?.Engine is { } engine && !engine.Equals("InnoDB", StringComparison.OrdinalIgnoreCase)
            ? new ReplacedEngine($"{statement.Table.Schema}.{statement.Table.Name}", engine)
            : null;
}
