using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>What to undo, and how.</summary>
/// <param name="Transactions">Null: all that were committed from <see cref="Since"/> to <see cref="Until"/>.</param>
public sealed record UndoOrder(GtidSet? Transactions)
{
    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    public DateTimeOffset Until { get; init; } = DateTimeOffset.MaxValue;

    public TransactionFilter Filter { get; init; } = TransactionFilter.None;

    /// <summary>Rows that have changed since are left as they are. Otherwise the first such row ends the undo.</summary>
    public bool SkipsChanged { get; init; }

    /// <summary>The number of changes after which it commits; null: all are one transaction.</summary>
    public int? Batch { get; init; }

    internal bool Includes(LoggedTransaction one) =>
        (Transactions?.Contains(one.Source, one.Number) ?? true) && one.Committed >= Since && one.Committed <= Until;
}
