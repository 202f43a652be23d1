using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// Lets scheduled events run on the side that takes the writes. Replication tells neither which ones are enabled, nor whether the source's
/// scheduler is on. So the cluster starts only those in <see cref="RunningEvents"/>.
/// </summary>
internal static class ScheduledEvents
{
    public static async Task<List<string>> EnabledAsync(TableReader server) =>
        [.. (await AllAsync(server)).Where(e => e.Flag("enabled")).Select(NameOf)];

    public static async Task<HashSet<string>> NamesAsync(TableReader server) =>
        [.. (await AllAsync(server)).Select(NameOf)];

    /// <summary>Records which events the source runs.</summary>
    public static async Task ObserveAsync(LinkSessions both, ServerProfile source)
    {
        var known = await RunningEvents.ReadAsync(both.Cluster);
        var all = await AllAsync(both.Source);
        var running = all.Where(e => Runs(e) || WaitsForSwitch(e)).Select(NameOf);
        await RunningEvents.WriteAsync(both.Cluster, known, [.. running]);

        bool Runs(Row found) => source.RunsEvents && found.Flag("enabled");

        // A link that cannot alter events asks for the scheduler to be stopped, and cannot enable them again after the way back.
        bool WaitsForSwitch(Row found) =>
            !source.CanNameDefiners && !found.Flag("disabled") && known.Contains(NameOf(found));
    }

    /// <summary>Records and returns the events that the cluster runs.</summary>
    public static async Task<List<string>> ObserveClusterAsync(TableReader cluster)
    {
        _ = await cluster.UseAsync(new EventReconciler().SettleAsync);
        var enabled = await EnabledAsync(cluster);
        var known = await RunningEvents.ReadAsync(cluster);
        await RunningEvents.WriteAsync(cluster, known, [.. enabled]);
        return enabled;
    }

    /// <summary>Keeps any leader from starting the events that are not recorded as running. Returns a note on them; null: none.</summary>
    public static async Task<string?> HoldBackAsync(TableReader cluster)
    {
        var all = await AllAsync(cluster);
        if (all.Count == 0)
        {
            return null;
        }

        var running = await RunningEvents.ReadAsync(cluster);
        var held = all.FindAll(e => !running.Contains(NameOf(e)));
        _ = await cluster.UseAsync(c => DisabledEvents.DeclareAsync(c, held));
        foreach (var found in held.Where(e => e.Flag("enabled")))
        {
            // The leader that made the copy has them enabled. In the state that they have on followers, the list decides.
            _ = await cluster.RunAsync(
                $"{Events.Switch(found, on: false)} ON REPLICA; {Events.UseDriversCharacterSet}");
        }

        if (held.Count == 0)
        {
            return null;
        }

        var names = NewNames.List(held.ConvertAll(NameOf));
        return $"these events were not seen running on the source, and stay disabled: {names};"
            + " run ALTER EVENT … ENABLE in the cluster for those that you need";
    }

    /// <summary>Returns the events that could not be switched.</summary>
    public static async Task<List<string>> SwitchAsync(
        TableReader server, IReadOnlyCollection<string> names, bool on)
    {
        if (names.Count == 0)
        {
            return [];
        }

        var failed = new List<string>();
        var all = await AllAsync(server);
        foreach (var found in all.Where(e => e.Flag("enabled") != on && names.Contains(NameOf(e))))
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

    private static async Task<List<Row>> AllAsync(TableReader server)
    {
        var events = await server.RunAsync(Events.All);
        return [.. events.Where(e => UserSchemas.Include(e.Text("event_schema")))];
    }

    private static string NameOf(Row row) =>
        Sql.Name(new TableName(row.Text("event_schema"), row.Text("event_name")));
}
