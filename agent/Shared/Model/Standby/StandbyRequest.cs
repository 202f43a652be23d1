using System.Text.Json.Serialization;

namespace MySqlHa.Model;

[JsonConverter(typeof(CamelCaseEnum<StandbyAction>))]
public enum StandbyAction
{
    /// <summary>Make this standby the primary.</summary>
    Promote,

    /// <summary>Make this former primary a standby.</summary>
    Rejoin,

    /// <summary>Replace this standby's data by a new copy.</summary>
    Recopy,

    /// <summary>On the primary: no longer expect a standby to follow.</summary>
    Forget,
}

/// <summary>A request about a standby, which the leader's agent carries out.</summary>
/// <param name="AcceptDataLoss">Promote also if the primary is silent, or the standby has a <see cref="StandbyStatus.Risk"/>.</param>
/// <param name="Force">Promote without asking the primary, even if the backups are unavailable or cannot be applied to their end.</param>
/// <param name="Cluster">The id of the standby to forget, or its beginning.</param>
public sealed record StandbyRequest(
    long SeenEpoch, StandbyAction Action, bool AcceptDataLoss = false, bool Force = false, string? Cluster = null)
    : ServerRequest(SeenEpoch)
{
    public override string ToString()
    {
        var what = $"standby {Action.ToString().ToLowerInvariant()} {Cluster}".TrimEnd();
        return what + (AcceptDataLoss ? ", accepting a loss" : "") + (Force ? ", forced" : "");
    }
}

/// <summary>The data with which a standby was promoted, or would be.</summary>
/// <param name="Planned">The former primary closed first, so no commit is lost.</param>
/// <param name="Until">It has the former primary's commits up to this moment, and no later ones; null: not known.</param>
/// <param name="Transactions">These commits; null: not known.</param>
public sealed record PromotionView(bool Planned, DateTimeOffset? Until = null, GtidSet? Transactions = null)
{
    /// <summary>See <see cref="Promotion.Caveat"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Caveat { get; init; }

    /// <summary>See <see cref="Promotion.LacksWayBack"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksWayBack { get; init; }

    public static PromotionView Of(Promotion done) =>
        Of(done.Applied, done.Planned) with { Caveat = done.Caveat, LacksWayBack = done.LacksWayBack };

    public static PromotionView Of(ArchivePosition? applied, bool planned) => new(planned, applied?.Until, applied?.Transactions);
}
