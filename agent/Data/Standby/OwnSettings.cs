using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Standby;

/// <summary>Reads the settings of this cluster, as its leader has them.</summary>
internal sealed class OwnSettings(IStandbyNode node)
{
    private const string Query = "SELECT @@version AS version, @@global.time_zone AS zone, @@system_time_zone AS machine,"
        + " @@global.collation_server AS collation";

    private static readonly TimeSpan ServerEvery = TimeSpan.FromSeconds(5);
    private (SideSettings Server, long Version, long At)? _last;

    /// <summary>Equal settings have the same text.</summary>
    public static string TextOf(SideSettings settings) =>
        string.Join(' ', [settings.Server, string.Concat(settings.Values), string.Concat(settings.Defaults), .. settings.PendingRestart]);

    public async Task<SideSettings> ReadAsync(TableReader session)
    {
        var view = node.View!;
        var cluster = view.Configuration ?? new ConfigurationView();
        var values = SettingValues.Empty.SetItems(cluster.Settings).SetItems(node.SettingsInFile);
        var server = await ServerAsync(session, cluster.Member(view.Self)?.Version ?? 0);
        var setsCollation = values.ContainsKey("collation_server") || values.ContainsKey("character_set_server");
        return server with
        {
            Values = values,
            Defaults = setsCollation ? server.Defaults.Remove("collation_server") : server.Defaults,
            PendingRestart = [.. cluster.Members.SelectMany(member => member.PendingRestart).Distinct().Order(StringComparer.Ordinal)],
            FromFile = [.. node.SettingsInFile.Keys],
        };
    }

    /// <param name="version">That of the cluster's settings which the server uses.</param>
    private async Task<SideSettings> ServerAsync(TableReader session, long version)
    {
        if (_last is { } last && last.Version == version && Stopwatch.GetElapsedTime(last.At) < ServerEvery)
        {
            return last.Server;
        }

        var row = await session.RowAsync(Query);
        var defaults = SettingValues.Empty.Add("collation_server", row.Text("collation"));
        var server = new SideSettings(row.Text("version"), SettingValues.Empty)
        {
            Defaults = row.Text("zone") == "SYSTEM" ? defaults.Add("time_zone", row.Text("machine")) : defaults,
        };
        _last = (server, version, Stopwatch.GetTimestamp());
        return server;
    }
}
