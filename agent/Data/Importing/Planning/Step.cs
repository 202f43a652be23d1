namespace MySqlHa.Importing;

/// <summary>Decides what a step waits for, and how its outcome is found after a lost connection.</summary>
internal enum StepKind
{
    /// <summary>It creates or drops an object. A second run changes nothing.</summary>
    Definition,

    /// <summary>It alters a table, whose definition shows whether it has run.</summary>
    Alteration,
    Rows,

    /// <summary>Its effect is unknown, so it is never repeated.</summary>
    Other,
}

/// <summary>One statement for the server.</summary>
internal sealed record Step(
    Place Place, StepKind Kind, ReadOnlyMemory<byte> Sql, DumpSettings Settings)
{
    /// <summary>The only table that it concerns; null: it may concern any.</summary>
    public KnownObject? Table { get; init; }

    /// <summary>The dump's statement; null for one of the import's own.</summary>
    public Tokens? Tokens { get; init; }

    public TableDefinition? Definition { get; init; }

    public RowScanner? Rows { get; init; }

    /// <summary>The functions that a view calls, unless they are known stored ones.</summary>
    public IReadOnlyList<string> Functions { get; init; } = [];

    /// <summary>It leaves something in its session that later statements may use.</summary>
    public bool BindsSession { get; init; }
}
