using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;
using static System.FormattableString;

namespace MySqlHa.Linking;

/// <summary>The source's channel from the cluster, by MySQL's statements or else by the procedures of RDS.</summary>
internal sealed class WayBack
{
    private const string Channel = "mysqlha", For = $"FOR CHANNEL '{Channel}'";
    private const string SetSource = "rds_set_external_source_with_auto_position", AddPurged = "rds_set_external_source_gtid_purged";
    private const int ProcedureFailed = 1644;
    private static readonly TimeSpan Reconnect = TimeSpan.FromSeconds(5);
    private static readonly string NeedsFilter = "the source would apply the cluster's own tables and accounts;"
        + $" set its parameter replicate-wild-ignore-table={string.Join(',', LinkSessions.OwnTables)}";

    private readonly Stopwatch _sinceStart = new();

    public static async Task<List<string>> ObstaclesAsync(LinkSessions both, ServerProfile source)
    {
        if (RdsLimits.NoWayBack(source) is { } limit)
        {
            return [limit];
        }

        // Without performance_schema, the filter shows only once the source has a channel.
        var filter = source.CanReplicate || source["performance_schema"] != "ON" ? LinkSessions.OwnTables : (await both.Source.ColumnAsync(
            "SELECT FILTER_RULE FROM performance_schema.replication_applier_global_filters"
            + " WHERE FILTER_NAME = 'REPLICATE_WILD_IGNORE_TABLE'"))
            .SelectMany(rule => rule.Split(','));
        (bool Holds, string Sentence)[] all =
        [
            (source["gtid_mode"] == "OFF", "with gtid_mode=OFF the source cannot follow the cluster; set gtid_mode=OFF_PERMISSIVE"),
            (!source.CanReplicate && (source.Procedure(SetSource) is null || source.Procedure(AddPurged) is null),
                "the account cannot make the source a replica; use RDS 8.0.37 or newer, or MySQL 8.0.23 or newer with the privileges"
                + " REPLICATION_SLAVE_ADMIN, SYSTEM_VARIABLES_ADMIN and RELOAD"),
            (LinkSessions.OwnTables.Except(filter).Any(), NeedsFilter),
            (source["rpl_semi_sync_replica_enabled"] == "ON" || source["rpl_semi_sync_slave_enabled"] == "ON",
                "the source would acknowledge commits as if it were a member; set rpl_semi_sync_replica_enabled=OFF"),
        ];
        return [.. all.Where(o => o.Holds).Select(o => o.Sentence)];
    }

    public static Task CreateAccountAsync(LinkSessions both) =>
        both.Cluster.RunAsync(string.Join("; ", BootstrapSql.ReplicationAccount(both.Node.WayBack)
            .Append(BootstrapSql.RenewReplicationAccount(both.Node.WayBack))));

    public static async Task<bool> CatchUpAsync(LinkSessions both, int seconds = 1) =>
        !(await both.Source.RowAsync(await both.Cluster.WaitStatementAsync(seconds))).Flag("late");

    public static async Task<LinkProgress> ProgressAsync(LinkSessions both) => await StateAsync(both) is { } state
        ? await state.ProgressAsync("the source", () => CatchUpAsync(both))
        : new LinkProgress { WaitsFor = ["the source is connecting"] };

    /// <summary>On RDS the reset stops the threads. Its procedure that only stops them fails if they have stopped.</summary>
    public static async Task RemoveAsync(LinkSessions both)
    {
        if (await StateAsync(both) is { } state)
        {
            await both.FenceAsync();
            _ = await both.Source.RunAsync(state.Name == Channel ? $"STOP REPLICA {For}; RESET REPLICA ALL {For}"
                : $"CALL mysql.{(await ServerProfile.ReadAsync(both.Source)).Procedure("rds_reset_external_source")}");
        }
    }

    /// <summary>Before a switch: lets one commit of the cluster reach the source, whose filter drops it.</summary>
    public static async Task ProveAsync(LinkSessions both)
    {
        var before = await both.Cluster.ExecutedAsync();
        await StartAsync(both, before);
        var own = (await both.Cluster.RowAsync($"{BootstrapSql.RenewReplicationAccount(both.Node.WayBack)}; SELECT @@server_uuid")).First;
        var sent = Sql.Quoted((await both.Cluster.ExecutedAsync()).OnlyServer(own).ToString());
        var why = (await both.Source.RowAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET({sent}, 8) AS late")).Flag("late")
            ? (await ProgressAsync(both)).Problem ?? "the source did not follow the cluster within 8 s; let it reach the nodes' MySQL port"
            : null;
        await RemoveAsync(both);
        if (why is not null)
        {
            throw LinkSessions.Refused($"{why}, or switch with --no-way-back");
        }
    }

    public static async Task<GtidSet> SkipAsync(LinkSessions both, LinkRecord link, string? transaction)
    {
        if (link.Shared is null || transaction is null || (await StateAsync(both))?.StoppedAt != transaction)
        {
            throw WayIn.NotStoppedAt(transaction);
        }

        await RemoveAsync(both);
        return link.Shared.Union(GtidSet.Parse(transaction));
    }

    public async Task KeepAsync(LinkSessions both, LinkRecord link)
    {
        var waited = _sinceStart.IsRunning ? _sinceStart.Elapsed : TimeSpan.MaxValue;
        if (await StateAsync(both) is not { } state || (state.HasStopped && waited > ChannelState.Retry)
            || (waited > Reconnect && (!state.Receives || Servers(both).TrueForAll(s => s.Host != state.Host))))
        {
            // The source's own transactions that arrived after the switch, such as heartbeats, must not return either.
            await StartAsync(both, link.Shared!.Union((await both.Cluster.ExecutedAsync()).OnlyServer(link.Position!.Uuid)));
            _sinceStart.Restart();
        }
    }

    private static Task<ChannelState?> StateAsync(LinkSessions both) =>
        ChannelState.ReadAsync(both.Source, $"c.USER = {Sql.Quoted(both.Node.WayBack.User)} AND c.HOST <> ''");

    /// <summary>A leader would send commits before they are acknowledged, so it serves only if it needs no acknowledgement.</summary>
    private static List<NodeAddress> Servers(LinkSessions both) => both.Node.View is not { } view ? [] :
    [
        .. view.Members.Where(m => view.AcksNeeded == 0 ? m.Id == view.Self
            : m is { Role: MemberRole.Follower, Readable: true, ReceiverRunning: true, ApplierRunning: true, Defect: null })
            .OrderBy(m => m.LagSeconds ?? double.MaxValue).Select(m => m.Address),
    ];

    /// <param name="shared">Transactions that the source must never apply, such as those of the copy.</param>
    private static async Task StartAsync(LinkSessions both, GtidSet shared)
    {
        var from = Servers(both).FirstOrDefault() ?? throw LinkSessions.Refused("no follower can serve the source; see 'mysqlha status'");
        var source = await ServerProfile.ReadAsync(both.Source);
        if (await ObstaclesAsync(both, source) is [var obstacle, ..])
        {
            throw LinkSessions.Refused(obstacle);
        }

        await both.FenceAsync();
        await RemoveAsync(both);
        foreach (var (uuid, (first, last)) in shared.Minus(await both.Source.ExecutedAsync()).Intervals())
        {
            _ = await both.Source.RunAsync(source.CanReplicate ? $"SET GLOBAL gtid_purged = '+{GtidSet.Of(uuid, first, last)}'"
                : Invariant($"CALL mysql.{AddPurged}({Sql.Quoted(uuid)}, {first}, {last})"));
        }

        // RDS' procedures may report a failure as a result.
        if (!(await both.Source.ExecutedAsync()).Contains(shared))
        {
            throw LinkSessions.Refused("the source did not add the cluster's transactions to gtid_purged; see its error log");
        }

        var (host, user, password) = (Sql.Quoted(from.Host), Sql.Quoted(both.Node.WayBack.User), Sql.Quoted(both.Node.WayBack.Password));
        if (source.CanReplicate)
        {
            _ = await both.Source.RunAsync(Invariant($"""
                CHANGE REPLICATION SOURCE TO SOURCE_HOST = {host}, SOURCE_PORT = {from.MysqlPort}, SOURCE_USER = {user}, SOURCE_SSL = 1,
                  SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1 {For};
                {LinkSessions.Filter(Channel)}; START REPLICA USER = {user} PASSWORD = {password} {For}
                """));
            return;
        }

        _ = await both.Source.RunAsync($"CALL mysql.{source.Procedure(SetSource)}({host}, {from.MysqlPort}, {user}, {password}, 1, 0)");
        var channels = await both.Source.RunAsync("SHOW REPLICA STATUS");
        if (LinkSessions.OwnTables.Except(channels.SelectMany(channel => channel.Text("Replicate_Wild_Ignore_Table").Split(','))).Any())
        {
            await RemoveAsync(both);
            throw LinkSessions.Refused(NeedsFilter);
        }

        // It fails unless both threads run two seconds later. The channel's state tells why.
        _ = await both.Source.TryAsync("CALL mysql.rds_start_replication", ProcedureFailed);
    }
}
