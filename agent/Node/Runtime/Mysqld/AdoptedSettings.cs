using System.Collections.Immutable;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>R28: what a cluster is founded with, from the <see cref="CarriedSettings"/> of the data that this node adopts.</summary>
internal sealed record AdoptedSettings(string Zone, ImmutableSortedDictionary<string, string> Settings)
{
    /// <summary>Throws <see cref="SupervisionException"/> if the data would give other results on this node.</summary>
    /// <param name="adopts">False: the node brings no data, and proposes its machine's zone.</param>
    public static AdoptedSettings Of(AgentOptions options, bool adopts)
    {
        var carried = adopts ? CarriedBy(options.MysqldDirectory) : SettingValues.Empty;
        var own = options.Settings.Keys.Select(ClusterWideSettings.Bare).ToList();
        var lacking = carried.Where(one => SettingsRecord.IsOnlyInFile(one.Key) && !own.Contains(one.Key)).ToList();
        if (lacking.Count > 0)
        {
            throw new SupervisionException(
                SupervisionError.WrongOptions,
                $"The data was used with {SettingValues.Describe(lacking, [])}, which only agent.yaml can set:"
                + " add that to 'settings' on every node, with this value or the one that you want.");
        }

        var zone = new SettingsRecord(carried, options.Settings).Zone() ?? ServerZone.OfMachine;
        if (!ServerZone.IsKnown(zone))
        {
            throw new SupervisionException(
                SupervisionError.WrongOptions, $"This machine lacks the time zone {Quoted.Of(zone)}: install the package tzdata.");
        }

        var settings = carried.Where(one => SettingRules.IsForAll(one.Key) && one.Key != SettingsRecord.ZoneKey
            && one is not { Key: SettingsRecord.CollationKey, Value: SettingsRecord.UsualCollation });
        return new AdoptedSettings(zone, SettingValues.Empty.SetItems(settings));
    }

    /// <summary>Data that no cluster has used brings the results of SET PERSIST.</summary>
    private static ImmutableSortedDictionary<string, string> CarriedBy(string directory) => File.Exists(CarriedSettings.PathIn(directory))
        ? CarriedSettings.Read(directory)
        : SettingValues.Empty.SetItems(PersistedSettings.In(directory).Where(one => SettingsRecord.DecidesResults(one.Key)));
}
