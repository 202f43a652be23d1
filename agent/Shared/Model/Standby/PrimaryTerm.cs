using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

public enum PrimaryTermStage
{
    /// <summary>The primary takes writes.</summary>
    Open,

    /// <summary>A standby wants to become the primary.</summary>
    Asked,

    /// <summary>The primary is closed, and has archived all its commits.</summary>
    Released,
}

/// <summary>
/// R25: says which cluster may take writes; stored names and messages call it a turn. Terms are numbered objects in the backups. Each
/// number can be written only once, so of two clusters that answer the same term, one fails.
/// </summary>
/// <param name="Primary">The id of the cluster that may take writes.</param>
public sealed record PrimaryTerm(long Number, string Primary)
{
    /// <summary>Counts the promotions.</summary>
    public long Generation { get; init; }

    public PrimaryTermStage Stage { get; init; }

    /// <summary>The cluster that has asked; null: the term is open.</summary>
    public string? Next { get; init; }

    /// <summary>All transactions of the primary when it closed; null: it has not released its term.</summary>
    public GtidSet? Final { get; init; }

    /// <summary>Why the primary has ended the request of the previous term; null: it has not.</summary>
    public string? Refusal { get; init; }

    /// <summary>How the primary became it; null: it is the first one.</summary>
    public Promotion? Promotion { get; init; }

    /// <summary>The ids of the clusters that are expected to follow.</summary>
    public ImmutableArray<string> Standbys { get => field.IsDefault ? [] : field; init; }

    /// <summary>The id of the backup key that sealed the object; null: it is not written yet.</summary>
    public string? Key { get; init; }

    /// <summary>What holds while the backups have no term.</summary>
    public static PrimaryTerm First(string root) => new(0, root);

    /// <summary>The open term after this one.</summary>
    public PrimaryTerm Successor() => this with
    {
        Number = Number + 1,
        Stage = PrimaryTermStage.Open,
        Next = null,
        Final = null,
        Refusal = null,
        Key = null,
    };
}

/// <param name="From">The former primary.</param>
/// <param name="Planned">It had closed first, so no commit is lost.</param>
/// <param name="Start">All transactions of the new primary before it opened, and a place in its archive before any later one.</param>
public sealed record Promotion(string From, bool Planned, ArchivePosition Start)
{
    /// <summary>How far the new primary has applied the former one's archive; null: not known.</summary>
    public ArchivePosition? Applied { get; init; }

    /// <summary>It has exactly that much, so that other clusters with the same transactions need no new copy.</summary>
    public bool IsExact { get; init; }

    /// <summary>The settings that both sides had in common. The former primary goes on from them as a standby.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableSortedDictionary<string, string>? Inherited { get; init; }

    /// <summary>What was not in order with the rows, the settings or the way back; null: nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Caveat { get; init; }

    /// <summary>The former primary has an older series of MySQL, so it cannot follow.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksWayBack { get; init; }
}
