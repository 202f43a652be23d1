using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>The settings of a primary or a standby.</summary>
/// <param name="Server">The version of its leader's MySQL.</param>
/// <param name="Values">The cluster's settings, and above them those of its leader's agent.yaml.</param>
public sealed record SideSettings(string Server, ImmutableSortedDictionary<string, string> Values)
{
    /// <summary>See <see cref="SettingsRecord.Defaults"/>.</summary>
    public ImmutableSortedDictionary<string, string> Defaults { get => field ?? SettingValues.Empty; init; }

    /// <summary>Settings that a server of this side applies only at its next start.</summary>
    public ImmutableArray<string> PendingRestart { get => field.IsDefault ? [] : field; init; }

    /// <summary>The settings that are from agent.yaml, so that no change of the cluster's settings has an effect on them.</summary>
    public ImmutableArray<string> FromFile { get => field.IsDefault ? [] : field; init; }
}

[JsonConverter(typeof(CamelCaseEnum<DifferenceCause>))]
public enum DifferenceCause
{
    /// <summary>The setting has to fit the machines, so it is never taken over.</summary>
    Size,

    /// <summary>An operator has set or unset it on the standby.</summary>
    Own,

    /// <summary>The standby has not taken the primary's value over.</summary>
    Missing,

    /// <summary>The standby has it, but its servers have to restart.</summary>
    Restart,
}

/// <param name="Primary">Its value there; null: it is not set.</param>
/// <param name="Standby">The same for the standby.</param>
public sealed record SettingDifference(string Name, DifferenceCause Cause, string? Primary = null, string? Standby = null)
{
    public override string ToString() => Cause == DifferenceCause.Restart
        ? $"{Name} waits for a restart of the standby's servers"
        : $"{Name} is {Shown(Primary)} on the primary, and {Shown(Standby)} on the standby";

    private static string Shown(string? value) => value is null ? "not set" : Quoted.Of(value);
}
