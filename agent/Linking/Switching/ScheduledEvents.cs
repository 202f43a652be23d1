using System.Data.Common;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Linking;

/// <summary>Lets scheduled events run on the side that takes the writes. Replication does not tell which ones are enabled.</summary>
internal static class ScheduledEvents
{
    public static async Task<List<string>> EnabledAsync(TableReader server) =>
        [.. (await AllAsync(server)).Where(e => e.Flag("enabled")).Select(NameOf)];

    /// <summary>Tells the cluster which events it must not enable after the switch.</summary>
    /// <param name="cannotEnable">The link could not enable the source's events again, so only those count that a user disabled.</param>
    public static async Task NoteDisabledAsync(LinkSessions both, bool cannotEnable)
    {
        var all = await AllAsync(both.Source);
        _ = await both.Cluster.UseAsync(c => Events.KeepDisabledAsync(
            c, all.Where(e => cannotEnable ? e.Flag("disabled") : !e.Flag("enabled")), all.Where(e => e.Flag("enabled"))));
    }

    /// <summary>Returns the events that could not be switched.</summary>
    public static async Task<List<string>> SwitchAsync(TableReader server, IReadOnlyCollection<string> names, bool on)
    {
        var failed = new List<string>();
        foreach (var found in names.Count == 0 ? []
            : (await AllAsync(server)).Where(e => e.Flag("enabled") != on && names.Contains(NameOf(e))))
        {
            try
            {
                _ = await server.RunAsync(Events.Switch(found, on));
            }
            catch (DbException e) when (MysqlSession.IsServersAnswer(e))
            {
                failed.Add(NameOf(found));
            }

            _ = await server.RunAsync(Events.UseDriversCharacterSet);
        }

        return failed;
    }

    private static async Task<List<Row>> AllAsync(TableReader server) =>
        [.. (await server.RunAsync(Events.All)).Where(e => Catalog.IsUsers(e.Text("event_schema")))];

    private static string NameOf(Row row) => Sql.Name(new TableName(row.Text("event_schema"), row.Text("event_name")));
}
