using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>The cluster's settings that one node uses: all except those that its own configuration file sets.</summary>
public sealed record SettingsTaken(long Version, ImmutableSortedDictionary<string, string> Values)
{
    public static readonly SettingsTaken None = new(0, SettingValues.Empty);

    public bool SameValues(SettingsTaken other) => SettingValues.Same(Values, other.Values);
}

/// <summary>
/// What a node stores about the cluster's settings: those that its mysqld was started with, to know which ones still need a restart; and
/// the last ones with which it came up, so that bad settings never keep it down.
/// </summary>
public sealed record LocalSettings
{
    /// <summary>How many starts in a row may end before mysqld answers, until the node returns to the last settings that worked.</summary>
    public const int MaxFailures = 2;

    public static readonly LocalSettings None = new();

    /// <summary>The settings with which mysqld was started, or is being started.</summary>
    public SettingsTaken Begun { get => field ?? SettingsTaken.None; init; }

    /// <summary>The last settings with which mysqld came up.</summary>
    public SettingsTaken Good { get => field ?? SettingsTaken.None; init; }

    /// <summary>The names of settings that were changed, or may have been, while it ran.</summary>
    public ImmutableSortedSet<string> Touched { get => field ?? []; init; }

    /// <summary>How many times in a row mysqld ended before it answered, with <see cref="Begun"/> not being <see cref="Good"/>.</summary>
    public int Failures { get; init; }

    /// <summary>
    /// The version with which mysqld does not start; 0: none. A later version is tried, and this one again when an operator requests it.
    /// </summary>
    public long Refused { get; init; }

    /// <summary>The error that mysqld reported for the refused version.</summary>
    public string RefusedBecause { get => field ?? ""; init; }

    /// <summary>Records the settings for the next start of mysqld.</summary>
    public LocalSettings Starting(SettingsTaken wanted)
    {
        var next = wanted.Version == Refused && Refused > 0 ? Good : wanted;
        return next == Begun && Touched.IsEmpty ? this : this with
        {
            Begun = next,
            Touched = [],
            Failures = next.Version == Begun.Version ? Failures : 0,
        };
    }

    /// <summary>mysqld answered.</summary>
    public LocalSettings Started() =>
        Begun == Good && Failures == 0 ? this : this with { Good = Begun, Failures = 0 };

    /// <summary>mysqld ended by itself before it answered.</summary>
    public LocalSettings Failed(string why)
    {
        if (Begun.SameValues(Good))
        {
            return this;
        }

        return Failures + 1 < MaxFailures
            ? this with { Failures = Failures + 1 }
            : this with { Failures = 0, Refused = Begun.Version, RefusedBecause = why };
    }

    /// <summary>Clears the refusal, because an operator wants the refused version to be tried again.</summary>
    public LocalSettings TriedAgain() =>
        Refused == 0 && Failures == 0
            ? this
            : this with { Refused = 0, RefusedBecause = "", Failures = 0 };
}

/// <summary>R28: the cluster's time zone. If members have recorded different ones, that of the earliest epoch counts.</summary>
/// <param name="Epoch">The epoch on whose leader it was found; 0: the cluster was founded with it.</param>
public sealed record ClusterZone(long Epoch, string Name)
{
    /// <summary>Within an epoch, both names are of the same zone. A name such as Asia/Tokyo precedes an offset.</summary>
    public bool Precedes(ClusterZone? other) =>
        other is null || Epoch < other.Epoch || (Epoch == other.Epoch && string.CompareOrdinal(Name, other.Name) > 0);
}

/// <summary>How far a member uses the cluster's settings, for its report.</summary>
/// <param name="Version">The version that its mysqld uses, except for settings that need a restart or have failed.</param>
public sealed record SettingsReport(long Version)
{
    /// <summary>Settings that mysqld reads only when it starts, and that have changed since.</summary>
    public ImmutableArray<string> PendingRestart { get => field.IsDefault ? [] : field; init; }

    /// <summary>Settings that both the cluster and the node's own configuration file set.</summary>
    public ImmutableArray<string> Own { get => field.IsDefault ? [] : field; init; }

    /// <summary>The settings that did not work, and why.</summary>
    public ImmutableArray<MySqlHa.Model.Reason> Problems { get => field.IsDefault ? [] : field; init; }

    /// <summary>See <see cref="LocalRecord.Zone"/>.</summary>
    public ClusterZone? Zone { get; init; }

    /// <summary>The zone that SYSTEM means on the running mysqld; null: not known.</summary>
    public string? RunsIn { get; init; }

    /// <summary>R28: mysqld runs in another time zone than the cluster's, and a restart corrects that.</summary>
    public bool HasOtherZone { get; init; }

    /// <summary>Whether its mysqld may give other results than the cluster's other servers.</summary>
    public bool AreLacking() => HasOtherZone || AreRefused();

    /// <summary>Whether mysqld did not start with the cluster's settings, and runs with earlier ones.</summary>
    public bool AreRefused() => Problems.Any(p => p.Is(RequestCodes.ConfigurationRefused));
}
