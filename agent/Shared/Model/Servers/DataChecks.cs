using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>A table whose rows each server has computed by itself, in an ALTER TABLE.</summary>
/// <param name="Id">Identifies the statement.</param>
/// <param name="Table">Null: any table.</param>
public sealed record AlteredTable(long Id, TableName? Table = null)
{
    /// <summary>The leader has yet to find out whether the statement changed any row. Followers wait for that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Undecided { get; init; }

    /// <summary>Without a table: only those are compared whose foreign keys differ. An agent of 0.6.0 compares all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnlyForeignKeys { get; init; }

    /// <summary>The server_uuid of each follower that has found it equal; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableList<string>? ComparedBy { get; init; }

    public bool IsComparedBy(string? serverUuid) => serverUuid is not null && ComparedBy?.Contains(serverUuid) == true;
}

/// <summary>How far a node's data is verified.</summary>
public sealed record DataChecks
{
    public static readonly DataChecks None = new();

    /// <summary>When the last comparison began that found all tables equal to the leader's; null: there was none.</summary>
    public DateTimeOffset? RowsAt { get; init; }

    /// <summary>When the last check began that found all pages intact; null: there was none since the data was created.</summary>
    public DateTimeOffset? PagesAt { get; init; }

    /// <summary>The node was cloned, and its pages are being checked.</summary>
    public bool ChecksClone { get; init; }

    /// <summary>A pass has run for so long that the data cannot be verified each week.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLate { get; init; }

    /// <summary>Each check has ended lately, or is under way in time and leaves nothing out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOnSchedule { get; init; }

    /// <summary>What the last checks left out, and why; null: nothing.</summary>
    public string? LeftOut { get; init; }

    /// <summary>On the leader: for each follower, the next tables that it has not compared since they were altered.</summary>
    public ImmutableArray<AlteredTable> Altered { get => field.IsDefault ? [] : field; init; }

    /// <summary>On the leader: how many more tables wait for a place in <see cref="Altered"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Unlisted { get; init; }

    /// <summary>Null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableArray<UnprovedTable>? Unproved { get; init; }

    /// <summary>Null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableArray<HeldTable>? Held { get; init; }

    /// <summary>
    /// A recent statement that numbered rows, and that <see cref="Unproved"/> covers: on the leader, its last one.
    /// Null: the node does not say.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GtidSet? Numbered { get; init; }

    /// <summary>On a standby's leader: when it last gave a table other stop words, which its log does not show; null: never.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Rebuilt { get; init; }

    /// <summary>When such a rebuild began that is under way, has failed or was interrupted; null: the last one succeeded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? UnfinishedRebuild { get; init; }

    /// <summary>A restore from an older base copy would not be exact, because the log lacks a result; null: any copy is enough.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CopyAfter { get; init; }

    /// <summary>A table that clients use is unproved here, so this node must be neither read nor copied.</summary>
    [JsonIgnore]
    public bool HasUnprovedIds => Unproved?.Any(table => !table.IsAside) == true;

    /// <summary>On a follower: the ids of the leader's <see cref="Altered"/> tables that are equal here.</summary>
    public ImmutableArray<long> Confirmed { get => field.IsDefault ? [] : field; init; }

    /// <summary>R29: this follower has unproved ids, or will get them from a statement that the leader has announced.</summary>
    public bool MayShowOtherIds(DataChecks? leader) =>
        HasUnprovedIds || (leader?.Numbered is { } announced && Numbered?.Contains(announced) == false);
}
