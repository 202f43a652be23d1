using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>How far a standby is.</summary>
public sealed record StandbyStatus(string Cluster)
{
    /// <summary>An idle primary archives an empty object at least twice a minute, so older data means a fault.</summary>
    public static readonly TimeSpan Late = TimeSpan.FromSeconds(45);

    /// <summary>It has the primary's commits up to this moment; null: it has no copy yet, or has not reported.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The primary has just confirmed that it commits nothing.</summary>
    public bool Idle { get; init; }

    /// <summary>When its rows were last found equal to the primary's backups; null: never, or they differ.</summary>
    public DateTimeOffset? EqualAt { get; init; }

    /// <summary>What the copy does that is under way; null: none is.</summary>
    public string? Copying { get; init; }

    /// <summary>That copy is at work. False: its last attempt has failed, as the problem says.</summary>
    public bool CopyRuns { get; init; }

    /// <summary>The settings that differ from the primary's; null: none is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SettingDifference>? Settings { get; init; }

    /// <summary>Why applications could get wrong data after a promotion, and what to do; null: no cause is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Risk { get; init; }

    /// <summary>What else an operator has to know before a promotion; null: nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Caveat { get; init; }

    /// <summary>The primary has an older series of MySQL, so it could not follow after a promotion.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksWayBack { get; init; }

    public string? Problem { get; init; }
}

/// <summary>What the leader last saw: on a standby its own status, and on a primary that of each standby.</summary>
public sealed record StandbyProgress
{
    public ImmutableArray<StandbyStatus> Standbys { get => field.IsDefault ? [] : field; init; }

    /// <summary>See <see cref="StandbyView.OtherAuthority"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OtherAuthority { get; init; }

    public string? Problem { get; init; }
}

/// <summary>This cluster's role beside its primary or its standbys, for people and scripts.</summary>
/// <param name="Primary">The id of the cluster that may take writes.</param>
/// <param name="ReadOnly">The role keeps clients from writing on this cluster.</param>
public sealed record StandbyView(StandbyPhase Phase, string Primary, bool ReadOnly, string Summary)
{
    /// <summary>False: it is a new standby whose first copy is not complete.</summary>
    public bool HasData { get; init; }

    /// <summary>False: the primary has not sent the application's password yet, so client.cnf does not work.</summary>
    public bool HasPassword { get; init; }

    /// <summary>On a standby: itself. On a primary: its standbys. Empty until the leader has reported.</summary>
    public ImmutableArray<StandbyStatus> Standbys { get => field.IsDefault ? [] : field; init; }

    /// <summary>What verifies the servers of the primary or the standbys, as PEM; null: they have not sent it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OtherAuthority { get; init; }

    /// <summary>What this cluster has committed as the primary, and its successor never got; null: it was not replaced.</summary>
    public LostWrites? Lost { get; init; }

    /// <summary>The data with which the primary was promoted; null: it is the first one.</summary>
    public PromotionView? Promotion { get; init; }

    /// <summary>The first fault, with what to do about it; null: none.</summary>
    public string? Problem { get; init; }

    /// <summary>The nodes have no data, or data that is about to be replaced. None of it is backed up.</summary>
    public bool AwaitsData() => !HasData || Phase == StandbyPhase.Replacing;

    /// <summary>Null: the cluster neither is a standby nor has one.</summary>
    public static StandbyView? Of(StandbyRecord? record, string cluster, StandbyProgress? seen)
    {
        if (record is null or { Phase: StandbyPhase.Primary, Turn.Standbys.IsEmpty: true })
        {
            return null;
        }

        return new StandbyView(record.Phase, record.Turn.Primary, record.KeepsReadOnly(), SummaryOf(record))
        {
            HasData = record.HasData(cluster),
            HasPassword = cluster == record.Root || record.Login is not null,
            Standbys = seen?.Standbys ?? [],
            OtherAuthority = seen?.OtherAuthority,
            Lost = record.Lost,
            Promotion = record.Turn.Promotion is { } last ? PromotionView.Of(last) : null,
            Problem = ProblemOf(record, seen),
        };
    }

    public static string NameOf(string cluster) => $"cluster {cluster[..Math.Min(8, cluster.Length)]}";

    public static string TextOf(DateTimeOffset moment) =>
        moment.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fff 'UTC'", CultureInfo.InvariantCulture);

    public static string SummaryOf(StandbyRecord record)
    {
        var primary = NameOf(record.Turn.Primary);
        var standbys = string.Join(", ", record.Turn.Standbys.Select(NameOf));
        return record.Phase switch
        {
            StandbyPhase.Primary when standbys.Length == 0 => "this cluster is the primary, and has no standby",
            StandbyPhase.Primary => $"this cluster is the primary of {standbys}",
            StandbyPhase.Closing => "writes are paused while they move to a standby",
            StandbyPhase.Fenced => $"this cluster takes no writes, because {primary} was promoted",
            StandbyPhase.Copying => $"this cluster is a standby of {primary}, and restores its backups",
            StandbyPhase.Replacing => $"this cluster is a standby of {primary}, and gives the restored data to its nodes",
            StandbyPhase.Following => $"this cluster is a standby of {primary}",
            _ => "this cluster is being promoted",
        };
    }

    private static string? ProblemOf(StandbyRecord record, StandbyProgress? seen)
    {
        if (record is { Phase: StandbyPhase.Fenced, Lost: { } lost })
        {
            return $"{SummaryOf(record)}, which lacks {lost.Transactions.Count} of its transactions;"
                + " see 'mysqlha standby status', then run 'mysqlha standby rejoin'";
        }

        return seen?.Problem ?? seen?.Standbys.Select(standby => standby.Problem).FirstOrDefault(problem => problem is not null);
    }
}
