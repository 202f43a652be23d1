using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>The cluster's settings of mysqld, and how far each member uses them.</summary>
public sealed record ConfigurationView
{
    /// <summary>Grows by one with each change; 0: nothing was ever set.</summary>
    public long Version { get; init; }

    /// <summary>The time of the last change, by the controller's wall clock; null: there was none since the cluster was founded.</summary>
    public DateTimeOffset? ChangedAt { get; init; }

    /// <summary>The owner of the token that requested it; empty: no token was needed.</summary>
    public string ChangedBy { get => field ?? ""; init; }

    public ImmutableSortedDictionary<string, string> Settings
    {
        get => field ?? ImmutableSortedDictionary<string, string>.Empty;
        init;
    }

    /// <summary>The cluster's time zone and collation, unless a setting replaces them.</summary>
    public ImmutableSortedDictionary<string, string> Defaults { get => field ?? SettingValues.Empty; init; }

    /// <summary>By member number.</summary>
    public ImmutableArray<MemberConfigurationView> Members { get => field.IsDefault ? [] : field; init; }

    public MemberConfigurationView? Member(NodeId id) => Members.FirstOrDefault(m => m.Id == id);
}

/// <summary>How far one member uses the cluster's settings.</summary>
public sealed record MemberConfigurationView
{
    public required int Number { get; init; }
    public required NodeId Id { get; init; }
    public required string Name { get; init; }

    /// <summary>The version that its mysqld uses, except for pending settings; null: the member is not heard.</summary>
    public long? Version { get; init; }

    /// <summary>Settings that mysqld reads only when it starts, and that have changed since.</summary>
    public ImmutableArray<string> PendingRestart { get => field.IsDefault ? [] : field; init; }

    /// <summary>Settings of the cluster that this member's own configuration file overrides.</summary>
    public ImmutableArray<string> Own { get => field.IsDefault ? [] : field; init; }

    /// <summary>The zone that SYSTEM means on its mysqld; null: not known.</summary>
    public string? TimeZone { get; init; }

    /// <summary>Settings that did not work, and why.</summary>
    public ImmutableArray<Reason> Problems { get => field.IsDefault ? [] : field; init; }
}
