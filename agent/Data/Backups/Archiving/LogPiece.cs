using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Transactions of a leader's binary log, to be archived as one object.</summary>
/// <param name="Events">See <see cref="LogObject.Events"/>.</param>
/// <param name="Holds">The transactions that end in this piece.</param>
/// <param name="First">When the first of them was committed; null: the log does not say.</param>
/// <param name="Last">When the last of them was committed; null: the log does not say.</param>
internal sealed record LogPiece(
    byte[] Events, GtidSet Holds, DateTimeOffset? First, DateTimeOffset? Last)
{
    /// <summary>See <see cref="LogHead.Part"/>.</summary>
    public string? Part { get; init; }

    /// <summary>See <see cref="LogHead.PartAt"/>.</summary>
    public long PartAt { get; init; }
}
