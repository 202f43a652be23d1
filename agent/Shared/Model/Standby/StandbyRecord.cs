using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>R25. Clients can write only on a cluster that is <see cref="Primary"/>.</summary>
public enum StandbyPhase
{
    Primary,

    /// <summary>A standby has asked for the turn.</summary>
    Closing,

    /// <summary>Another cluster was promoted. This one keeps its data until an operator decides.</summary>
    Fenced,

    /// <summary>The leader restores the primary's backups beside its data.</summary>
    Copying,

    /// <summary>That copy becomes the cluster's data.</summary>
    Replacing,
    Following,

    /// <summary>The cluster applies nothing more, and tries to take the turn.</summary>
    Promoting,
}

/// <summary>A complete copy of the primary's data, beside the data of one node.</summary>
/// <param name="Mark">A GTID that only this copy has, and that is in no binary log.</param>
public sealed record StagedCopy(NodeId Node, GtidSet Mark, ArchivePosition Position);

/// <summary>The application's password as another cluster has set it, encrypted with this cluster's secret.</summary>
/// <param name="Salt">Names the rotation to which it belongs.</param>
public sealed record InheritedLogin(string Salt, string Sealed);

/// <summary>What a former primary has committed, and the new one never got. It has no markers.</summary>
/// <param name="First">The commit time of the first one; null: there is none, or no binary log has it.</param>
public sealed record LostWrites(GtidSet Transactions, DateTimeOffset? First = null, DateTimeOffset? Last = null);

/// <summary>A promotion that this cluster has decided, and that the backups have not confirmed yet.</summary>
/// <param name="Resumes">The phase to return to if another cluster writes this turn first.</param>
/// <param name="Forced">The cluster opens even if the backups are unavailable.</param>
public sealed record Claim(PrimaryTerm Turn, StandbyPhase Resumes, bool Forced);

/// <summary>This cluster's role beside its primary or its standbys, as part of the replicated state.</summary>
/// <param name="Root">The id of the first primary, whose backups have the turns.</param>
/// <param name="Turn">The turn on which the phase is based.</param>
public sealed record StandbyRecord(string Root, StandbyPhase Phase, PrimaryTerm Turn)
{
    public long Revision { get; init; }

    /// <summary>The epoch whose leader wrote this revision, and the run of its agent.</summary>
    public long Epoch { get; init; }
    public long Life { get; init; }

    /// <summary>The cluster has applied at least this much of the primary's archive; null: its data is not from there.</summary>
    public ArchivePosition? Position { get; init; }

    /// <summary>The transactions of the position at which it began to follow this primary.</summary>
    public GtidSet? Origin { get; init; }

    /// <summary>Why a new copy is made; null: none is, or it is the first.</summary>
    public string? CopyCause { get; init; }

    public StagedCopy? Staged { get; init; }

    /// <summary>The <see cref="StagedCopy.Mark"/> of the cluster's data; null: it was never copied.</summary>
    public GtidSet? Mark { get; init; }

    /// <summary>Null: the cluster was not replaced as the primary, or they are not determined yet.</summary>
    public LostWrites? Lost { get; init; }

    public Claim? Claim { get; init; }

    public InheritedLogin? Login { get; init; }

    /// <summary>See <see cref="SettingsTakeover.Inherited"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableSortedDictionary<string, string>? Inherited { get; init; }

    public static StandbyRecord OfFirstPrimary(string cluster) => new(cluster, StandbyPhase.Primary, PrimaryTerm.First(cluster));

    public static StandbyRecord OfNewStandby(string root) =>
        new(root, StandbyPhase.Copying, PrimaryTerm.First(root)) { Inherited = SettingValues.Empty };

    public bool KeepsReadOnly() => Phase != StandbyPhase.Primary;

    /// <summary>The cluster was the primary before the present one, so applications may still try to write there.</summary>
    public bool WasReplaced(string cluster) => Phase == StandbyPhase.Fenced
        || (Phase is StandbyPhase.Copying or StandbyPhase.Replacing or StandbyPhase.Following && Turn.Promotion?.From == cluster);

    /// <summary>False: it is a new standby whose first copy is not complete.</summary>
    public bool HasData(string cluster) => cluster == Root || Mark is not null;
}
