using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>The backups of a cluster, as they are in their storage.</summary>
/// <param name="Place">The location, for display: 's3://BUCKET/PREFIX/CLUSTER', or a folder.</param>
/// <param name="Key">Id of the key that encrypts new objects.</param>
/// <param name="From">The beginning of the newest period that can be restored; null: there is no usable base copy.</param>
/// <param name="Until">The end of that period; null: nothing is archived.</param>
/// <param name="Copies">Usable base copies, newest first.</param>
public sealed record BackupsView(string Place, string Key, DateTimeOffset? From, DateTimeOffset? Until, ImmutableArray<BaseCopyView> Copies)
{
    /// <summary>A challenge to prove that the key is also kept outside the cluster; null: that was already proven.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public KeyQuestion? Question { get; init; }

    /// <summary>The newest verification; null: there was none yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ProofView? Proof { get; init; }

    /// <summary>The newest verification that could not be made since then; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FailedProof? FailedProof { get; init; }

    /// <summary>The periods in which every moment can be restored, oldest first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RestorablePeriod>? Periods { get; init; }

    /// <summary>Objects that are damaged or missing, and other remarks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>The base copy or proof that the answering node works on; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Doing { get; init; }

    /// <summary>Why the answering node's last base copy failed; null: it did not fail.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CopyError { get; init; }
}

/// <summary>Every moment between these two can be restored.</summary>
public sealed record RestorablePeriod(DateTimeOffset From, DateTimeOffset Until);

/// <summary>A challenge that only a holder of the backup key can answer.</summary>
/// <param name="Name">The name under which the object is sealed.</param>
/// <param name="Sealed">The sealed object, in Base64.</param>
public sealed record KeyQuestion(string Name, string Sealed);

/// <summary>One base copy.</summary>
/// <param name="Id">Its name in the storage.</param>
/// <param name="Node">The node whose data was copied.</param>
/// <param name="Begun">When the copy was begun, and when it was complete.</param>
/// <param name="Ended">See <paramref name="Begun"/>.</param>
/// <param name="Bytes">Uncompressed size of the data.</param>
/// <param name="Transactions">All transactions in the copy.</param>
public sealed record BaseCopyView(string Id, string Node, DateTimeOffset Begun, DateTimeOffset Ended, long Bytes, GtidSet Transactions)
{
    /// <summary>The name that an operator gave it; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    /// <summary>The rule that keeps it longest: name, monthly, weekly or point-in-time; null: the cluster's rules are not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeptFor { get; init; }

    /// <summary>It stays at least until then; null: until it is deleted, or not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? KeptUntil { get; init; }
}

/// <summary>The result of comparing a follower's tables with those that the backups restore.</summary>
/// <param name="Holds">The backups were restored, and no table differs.</param>
/// <param name="Node">The follower.</param>
/// <param name="Moment">The point in time as of which the tables were compared.</param>
/// <param name="Begun">When the comparison was begun, and when it ended.</param>
/// <param name="Ended">See <paramref name="Begun"/>.</param>
/// <param name="Compared">How many tables were compared.</param>
/// <param name="Bytes">Approximate size of all tables.</param>
/// <param name="BytesCompared">Size of the compared tables.</param>
/// <param name="NotCompared">The skipped tables, each with the reason.</param>
/// <param name="Differences">Each names a table, and the rows if possible.</param>
/// <param name="Problem">Why nothing could be restored; empty: the restore succeeded.</param>
public sealed record ProofView(
    bool Holds, string Node, DateTimeOffset Moment, DateTimeOffset Begun, DateTimeOffset Ended,
    int Compared, long Bytes, long BytesCompared, ImmutableArray<string> NotCompared, ImmutableArray<string> Differences, string Problem);
