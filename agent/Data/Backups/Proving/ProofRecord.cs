using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// The result of a proof, 'proof/TIME': a follower's tables at one moment were compared with those that the backups restore.
/// </summary>
internal sealed record ProofRecord
{
    public int Format { get; init; } = 1;

    /// <summary>The node that ran the proof, and whose tables were compared.</summary>
    public required string Node { get; init; }

    public required DateTimeOffset Begun { get; init; }

    public required DateTimeOffset Ended { get; init; }

    /// <summary>The moment as of which the tables were compared.</summary>
    public required DateTimeOffset Moment { get; init; }

    /// <summary>All transactions of the follower at that moment.</summary>
    public required GtidSet Transactions { get; init; }

    /// <summary>See <see cref="ProofStatus.Primary"/>.</summary>
    public string? Primary { get; init; }

    /// <summary>The id of the base copy that was restored; null: none could be restored.</summary>
    public string? Copy { get; init; }

    /// <summary>See <see cref="ProofStatus.Copied"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GtidSet? Copied { get; init; }

    /// <summary>The number of tables that were compared completely.</summary>
    public int Compared { get; init; }

    /// <summary>The size of all tables, in bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>The size of the compared tables, in bytes.</summary>
    public long BytesCompared { get; init; }

    public ImmutableArray<UncomparedTable> NotCompared { get; init; } = [];

    /// <summary>Each names a table, and the differing rows if possible.</summary>
    public ImmutableArray<string> Differences { get; init; } = [];

    /// <summary>Why nothing could be restored; empty: the backups were restored.</summary>
    public string Problem { get; init; } = "";

    /// <summary>The id of a newer base copy than <see cref="Copy"/> that is damaged; null: there is none.</summary>
    public string? Damaged { get; init; }

    /// <summary>True: the newest backups restore exactly what the follower had.</summary>
    [JsonIgnore]
    public bool Holds => Problem.Length == 0 && Differences.IsEmpty && Damaged is null && !ComparedNothing;

    /// <summary>There were tables, and none of them could be compared.</summary>
    [JsonIgnore]
    public bool ComparedNothing => Compared == 0 && !NotCompared.IsEmpty;

    /// <summary>The share of the data that was compared.</summary>
    [JsonIgnore]
    public int Percent =>
        (int)Math.Min(NotCompared.IsEmpty ? 100 : 99, BytesCompared * 100 / Math.Max(1, Bytes));
}

/// <param name="Table">The table's name with its schema.</param>
/// <param name="Why">The reason, for messages.</param>
internal sealed record UncomparedTable(string Table, string Why);
