using MySqlHa.Model;

namespace MySqlHa.Standby;

/// <summary>The settings of this cluster, as its leader has them.</summary>
internal static class OwnSettings
{
    /// <summary>Equal settings have the same text.</summary>
    public static string TextOf(SideSettings settings) =>
        string.Join(' ', [settings.Server, string.Concat(settings.Values), string.Concat(settings.Defaults), .. settings.PendingRestart]);

    public static SideSettings Of(IStandbyNode node)
    {
        var view = node.View!;
        var members = view.Configuration?.Members ?? [];
        var record = node.Record;
        return new SideSettings(view.Member(view.Self)?.MysqlVersion ?? "", record.Values)
        {
            Defaults = record.Defaults,
            PendingRestart = [.. members.SelectMany(member => member.PendingRestart).Distinct().Order(StringComparer.Ordinal)],
            FromFile = [.. node.SettingsInFile.Keys],
        };
    }
}
