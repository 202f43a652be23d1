using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>The time zone of this node's mysqld was measured.</summary>
/// <param name="Pid">That of the measured server.</param>
/// <param name="Wanted">The cluster's zone at that time; null: it had none.</param>
/// <param name="Name">Equals <paramref name="Wanted"/> if the server has the offsets of that zone.</param>
/// <param name="IsInstalled">False: this machine has no file for the wanted zone.</param>
public sealed record OwnZoneMeasured(int Pid, string? Wanted, string Name, bool IsInstalled = true) : CoreInput;

/// <summary>The time zone of a leader's mysqld was measured, because the cluster has recorded none.</summary>
public sealed record LeaderZoneMeasured(ClusterZone Zone) : CoreInput;

/// <summary>
/// R28: keeps the <see cref="SettingsRecord.Defaults"/> in this node's record. A new cluster is founded with them. One of an earlier
/// release takes them from its leader, and they spread by reports, because agents of that release can apply no command for them.
/// </summary>
internal sealed class ClusterDefaults(NodeState node)
{
    private (OwnZoneMeasured Zone, long Stops)? _own;

    public ImmutableSortedDictionary<string, string> Values
    {
        get
        {
            var zone = node.Local.Zone is { } known ? SettingValues.Empty.Add(SettingsRecord.ZoneKey, known.Name) : SettingValues.Empty;
            return node.Local.Collation is { } collation ? zone.Add(SettingsRecord.CollationKey, collation) : zone;
        }
    }

    /// <summary>See <see cref="SettingsReport.RunsIn"/>.</summary>
    public string? RunsIn => Own?.Name;

    /// <summary>Whether the running mysqld has been compared with the zone that it should have now.</summary>
    public bool IsMeasured => Own is { Wanted: { } wanted } && wanted == WantedZone;

    /// <summary>See <see cref="SettingsReport.HasOtherZone"/>.</summary>
    public bool NeedsRestart => Differs && Own!.IsInstalled;

    /// <summary>Null: this machine has the cluster's zone, or its mysqld runs in it anyway.</summary>
    public Reason? Problem => Differs && !Own!.IsInstalled
        ? new Reason(
            RequestCodes.ConfigurationRefused, $"this machine lacks the cluster's time zone {WantedZone}; install the package tzdata")
        : null;

    private OwnZoneMeasured? Own =>
        _own is var (zone, stops) && stops == node.Mysqld.Stops && zone.Pid == node.Mysqld.Pid ? zone : null;

    private bool Differs => IsMeasured && Own!.Name != Own.Wanted;

    /// <summary>Null: it is not known, or this node's own configuration sets it.</summary>
    private string? WantedZone => node.Options.OwnSettings.Contains(SettingsRecord.ZoneKey)
        ? null
        : node.State.Settings.Values.GetValueOrDefault(SettingsRecord.ZoneKey) ?? node.Local.Zone?.Name;

    public void Measured(OwnZoneMeasured measured)
    {
        _own = (measured, node.Mysqld.Stops);
        node.ReportSoon();
    }

    public void Offer(ClusterZone? zone)
    {
        if (zone is not null && zone.Precedes(node.Local.Zone))
        {
            node.KeepLocal(node.Local with { Zone = zone });
            node.ReportSoon();
        }
    }

    public void Advance()
    {
        PinCollation();
        if (node.Options.Rules.TakeEarliestZone || node.Local.Zone is null)
        {
            foreach (var report in node.Reports.Fresh.Values)
            {
                Offer(report.Settings?.Zone);
            }
        }
    }

    /// <summary>With another default collation, new schemas would differ, and no clone would be possible.</summary>
    private void PinCollation()
    {
        if (node.Local.Collation is not null || node.Reports.Leader is not { } leader)
        {
            return;
        }

        var isBuildsDefault = leader.Node == node.Self && !node.Options.OwnSettings.Concat(node.State.Settings.Values.Keys)
            .Concat(node.Local.Settings.Begun.Values.Keys).Concat(node.Local.Settings.Touched)
            .Any(name => name is SettingsRecord.CharacterSetKey or SettingsRecord.CollationKey);
        if ((isBuildsDefault ? leader.Status?.ForClone?.Collation : leader.Collation) is { } collation)
        {
            node.KeepLocal(node.Local with { Collation = collation });
        }
    }
}
