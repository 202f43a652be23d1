using MySqlHa.Configuration;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Rules that refuse settings for the whole cluster before a server is asked.</summary>
internal static class SettingRules
{
    /// <summary>An older or newer agent may have another list.</summary>
    public static bool IsForAll(string name) => ClusterWideSettings.IsForAll(name) && MysqldSettings.MayBeSet(name);

    /// <summary>Why the setting is refused; null: it is not.</summary>
    public static Reason? Refusal(string name, string value) =>
        IsForAll(name) ? CheckLimits(name, value) ?? CheckZone(name, value) : NotTaken(
        name,
        Configuration.SettingNames.IsOwned(name)
            ? "only the agents set this, because the cluster's safety depends on their value"
                + (Configuration.SettingNames.FixedValue(name) is { } kept ? $", which is {kept}" : "")
            : SecretText.IsSetting(name) ? "this is a secret, and every node shows the settings of all nodes; set it in agent.yaml"
            : "this cannot be set for all nodes, because it describes one machine or could lock the agents out");

    /// <summary>
    /// Refuses values that a server would accept, but that would lock the agents out or overload the machine; null: allowed.
    /// </summary>
    public static Reason? CheckLimits(string name, string value) =>
        ClusterWideSettings.ValueProblem(name, value, MachineMemory.Read() is > 0 and var has ? has : long.MaxValue) is { } why
            ? NotTaken(name, why)
            : null;

    public static Reason NotTaken(string name, string why) => new(RequestCodes.BadValue, $"{name}: {why}");

    private static Reason? CheckZone(string name, string value) => name == SettingsRecord.ZoneKey && !ServerZone.IsKnown(value)
        ? NotTaken(name, $"{Quoted.Of(value)} is no time zone of this machine; allowed: {ServerZone.Allowed}")
        : null;
}
