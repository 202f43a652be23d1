using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>
/// Which settings of its primary a standby takes over. It remembers the values that both sides had in common. A setting that still has
/// that value on the standby follows the primary; any other one was changed there by an operator, and stays.
/// </summary>
/// <param name="inherited">The values that both sides had in common; null: the standby is from a release that took nothing over.</param>
public sealed class SettingsTakeover(SideSettings primary, SideSettings standby, ImmutableSortedDictionary<string, string>? inherited)
{
    /// <summary>An older standby changes nothing until an operator has decided each missing setting.</summary>
    public bool IsOn => inherited is not null || !Missing.Any();

    public IEnumerable<SettingDifference> Missing => Unequal.Where(difference => difference.Cause == DifferenceCause.Missing);

    public ImmutableArray<SettingDifference> Differences => [.. Unequal.Concat(Restarts)];

    /// <summary>The values to remember from now on; null: the takeover is not on.</summary>
    public ImmutableSortedDictionary<string, string>? Inherited
    {
        get
        {
            var agreed = primary.Values.Where(setting => IsEqual(setting.Key));
            var earlier = (inherited ?? SettingValues.Empty).Where(setting => !IsEqual(setting.Key));
            return IsOn ? SettingValues.Empty.SetItems(agreed.Concat(earlier)) : null;
        }
    }

    private IEnumerable<SettingDifference> Unequal =>
        from name in primary.Values.Keys.Union(standby.Values.Keys).Order(StringComparer.Ordinal)
        where !IsEqual(name)
        select new SettingDifference(name, CauseOf(name), primary.Values.GetValueOrDefault(name), standby.Values.GetValueOrDefault(name));

    private IEnumerable<SettingDifference> Restarts =>
        from name in standby.PendingRestart.Except(primary.PendingRestart)
        where IsEqual(name) && !SettingsRecord.IsSize(name)
        select new SettingDifference(name, DifferenceCause.Restart, primary.Values.GetValueOrDefault(name));

    private bool IsEqual(string name) => primary.Values.GetValueOrDefault(name) == standby.Values.GetValueOrDefault(name);

    private DifferenceCause CauseOf(string name)
    {
        if (SettingsRecord.IsSize(name))
        {
            return DifferenceCause.Size;
        }

        var isUntouched = standby.Values.GetValueOrDefault(name) == inherited?.GetValueOrDefault(name);
        return isUntouched && !standby.FromFile.Contains(name) ? DifferenceCause.Missing : DifferenceCause.Own;
    }
}
