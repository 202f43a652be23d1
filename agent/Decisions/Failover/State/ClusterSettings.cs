using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// The settings of every mysqld of the cluster, part of the replicated state. A server tries names and values before they are proposed;
/// here only their number and length are limited, because every snapshot contains them.
/// </summary>
public sealed record ClusterSettings
{
    /// <summary>The maximum number of settings.</summary>
    public const int MaxKeys = 100;

    /// <summary>The maximum length of a name, in characters.</summary>
    public const int LongestKey = 64;

    /// <summary>The maximum length of a value, in characters.</summary>
    public const int LongestValue = 500;

    public static readonly ClusterSettings None = new();

    /// <summary>Grows by one with each change; 0: nothing was ever set.</summary>
    public long Version { get; init; }

    public ImmutableSortedDictionary<string, string> Values
    {
        get => field ?? SettingValues.Empty;
        init => field = value is null ? null : SettingValues.Ordered(value);
    }

    /// <summary>The time of the last change, in Unix milliseconds by the controller's wall clock; for display only.</summary>
    public long At { get; init; }

    /// <summary>The owner of the token that requested the last change; for display only.</summary>
    public string By { get => field ?? ""; init; }

    /// <summary>Null: the change was meant for another version, changes nothing, or is beyond the bounds.</summary>
    public ClusterSettings? With(ChangeSettings change)
    {
        if (change.Version != Version)
        {
            return null;
        }

        var isOutOfBounds =
            change.Set.Any(s => s.Key.Length is 0 or > LongestKey || s.Value.Length > LongestValue);
        if (isOutOfBounds)
        {
            return null;
        }

        var values = Values.RemoveRange(change.Unset).SetItems(change.Set);
        return values.Count > MaxKeys || SettingValues.Same(values, Values)
            ? null
            : new ClusterSettings { Version = Version + 1, Values = values, At = change.At, By = change.By };
    }
}

/// <summary>The next version of the cluster's settings.</summary>
/// <param name="Version">The version that it changes. If the current version is another one, the command does nothing.</param>
/// <param name="By">The owner of the token that requested it; empty: no token was needed.</param>
public sealed record ChangeSettings(
    long Version,
    ImmutableSortedDictionary<string, string> Set,
    ImmutableArray<string> Unset,
    long At,
    string By) : ClusterCommand;
