using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;
using static System.FormattableString;

namespace MySqlHa.Linking;

/// <summary>
/// The source's channel from the cluster, by MySQL's statements or else by the procedures of RDS. It is proven and removed again before a
/// switch, kept while the cluster leads, and removed when the cluster follows again or the link ends.
/// The source must never apply what the cluster wrote for the copy, which would drop its tables. So every start first adds those
/// transactions to its gtid_purged, and checks that.
/// </summary>
internal sealed class WayBack
{
    private const string Channel = "mysqlha";
    private const string For = $"FOR CHANNEL '{Channel}'";
    private const string SetSource = "rds_set_external_source_with_auto_position";
    private const string AddPurged = "rds_set_external_source_gtid_purged";

    /// <summary>ER_SIGNAL_EXCEPTION, with which a stored procedure reports its own errors.</summary>
    private const int ProcedureFailed = 1644;

    /// <summary>For the source to connect and apply one commit. With the other steps it has to fit into the time of a request.</summary>
    private const int ProofSeconds = 8;

    /// <summary>A new channel gets this time to connect. Then another follower is chosen if necessary.</summary>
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

        var obstacles = new List<string>();
        if (source["gtid_mode"] == "OFF")
        {
            obstacles.Add("with gtid_mode=OFF the source cannot follow the cluster; set gtid_mode=OFF_PERMISSIVE");
        }

        var hasProcedures = source.Procedure(SetSource) is not null
            && source.Procedure(AddPurged) is not null;
        if (!source.CanReplicate && !hasProcedures)
        {
            obstacles.Add(
                "the account cannot make the source a replica; use RDS 8.0.37 or newer,"
                + " or MySQL 8.0.23 or newer with the privileges"
                + " REPLICATION_SLAVE_ADMIN, SYSTEM_VARIABLES_ADMIN and RELOAD");
        }

        if (await LacksFilterAsync(both, source))
        {
            obstacles.Add(NeedsFilter);
        }

        var acknowledges = source["rpl_semi_sync_replica_enabled"] == "ON"
            || source["rpl_semi_sync_slave_enabled"] == "ON";
        if (acknowledges)
        {
            obstacles.Add(
                "the source would acknowledge commits as if it were a member; set rpl_semi_sync_replica_enabled=OFF");
        }

        return obstacles;
    }

    public static Task CreateAccountAsync(LinkSessions both)
    {
        var create = BootstrapSql.ReplicationAccount(both.Node.WayBack);
        var renew = BootstrapSql.RenewReplicationAccount(both.Node.WayBack);
        return both.Cluster.RunAsync(string.Join("; ", create.Append(renew)));
    }

    public static async Task<bool> CatchUpAsync(LinkSessions both, int seconds = 1)
    {
        var wait = await both.Cluster.WaitStatementAsync(seconds);
        var waited = await both.Source.RowAsync(wait);
        return !waited.Flag("late");
    }

    public static async Task<LinkProgress> ProgressAsync(LinkSessions both) =>
        await StateAsync(both) is { } state
            ? await state.ProgressAsync("the source", () => CatchUpAsync(both))
            : new LinkProgress { WaitsFor = ["the source is connecting"] };

    /// <summary>On RDS the reset stops the threads. Its procedure that only stops them fails if they have stopped.</summary>
    public static async Task RemoveAsync(LinkSessions both)
    {
        if (await StateAsync(both) is not { } state)
        {
            return;
        }

        await both.FenceAsync();
        if (state.Name == Channel)
        {
            _ = await both.Source.RunAsync($"STOP REPLICA {For}; RESET REPLICA ALL {For}");
            return;
        }

        var source = await ServerProfile.ReadAsync(both.Source);
        var reset = source.Procedure("rds_reset_external_source");
        _ = await both.Source.RunAsync($"CALL mysql.{reset}");
    }

    /// <summary>Before a switch: lets one commit of the cluster reach the source, whose filter drops it.</summary>
    public static async Task ProveAsync(LinkSessions both)
    {
        var before = await both.Cluster.ExecutedAsync();
        await StartAsync(both, before);
        var commit = BootstrapSql.RenewReplicationAccount(both.Node.WayBack);
        var leader = await both.Cluster.RowAsync($"{commit}; SELECT @@server_uuid");
        var executed = await both.Cluster.ExecutedAsync();
        var sent = Sql.Quoted(executed.OnlyServer(leader.First).ToString());
        var waited = await both.Source.RowAsync(
            $"SELECT WAIT_FOR_EXECUTED_GTID_SET({sent}, {ProofSeconds}) AS late");
        string? why = null;
        if (waited.Flag("late"))
        {
            var progress = await ProgressAsync(both);
            why = progress.Problem
                ?? $"the source did not follow the cluster within {ProofSeconds} s; let it reach the nodes' MySQL port";
        }

        await RemoveAsync(both);
        if (why is not null)
        {
            throw LinkSessions.Refused($"{why}, or switch with --no-way-back");
        }
    }

    public static async Task<GtidSet> SkipAsync(
        LinkSessions both, LinkRecord link, string? transaction)
    {
        if (link.Shared is null || transaction is null)
        {
            throw WayIn.NotStoppedAt(transaction);
        }

        var state = await StateAsync(both);
        if (state?.StoppedAt != transaction)
        {
            throw WayIn.NotStoppedAt(transaction);
        }

        await RemoveAsync(both);
        return link.Shared.Union(GtidSet.Parse(transaction));
    }

    public async Task KeepAsync(LinkSessions both, LinkRecord link)
    {
        var waited = _sinceStart.IsRunning ? _sinceStart.Elapsed : TimeSpan.MaxValue;
        var state = await StateAsync(both);
        if (state is not null && !NeedsRestart(both, state, waited))
        {
            return;
        }

        // The source's own transactions that arrived after the switch, such as heartbeats, must not return either.
        var executed = await both.Cluster.ExecutedAsync();
        var fromSource = executed.OnlyServer(link.Position!.Uuid);
        await StartAsync(both, link.Shared!.Union(fromSource));
        _sinceStart.Restart();
    }

    private static bool NeedsRestart(LinkSessions both, ChannelState state, TimeSpan sinceStart)
    {
        if (state.HasStopped && sinceStart > ChannelState.Retry)
        {
            return true;
        }

        if (sinceStart <= Reconnect)
        {
            return false;
        }

        return !state.Receives || !Servers(both).Exists(server => server.Host == state.Host);
    }

    private static async Task<bool> LacksFilterAsync(LinkSessions both, ServerProfile source)
    {
        // Without performance_schema, the filter shows only once the source has a channel.
        if (source.CanReplicate || source["performance_schema"] != "ON")
        {
            return false;
        }

        var rules = await both.Source.ColumnAsync(
            "SELECT FILTER_RULE FROM performance_schema.replication_applier_global_filters"
            + " WHERE FILTER_NAME = 'REPLICATE_WILD_IGNORE_TABLE'");
        return !IgnoresOwnTables(rules);
    }

    private static bool IgnoresOwnTables(IEnumerable<string> rules) =>
        rules.SelectMany(rule => rule.Split(',')).ToHashSet().IsSupersetOf(LinkSessions.OwnTables);

    private static Task<ChannelState?> StateAsync(LinkSessions both) =>
        ChannelState.ReadAsync(
            both.Source, $"c.USER = {Sql.Quoted(both.Node.WayBack.User)} AND c.HOST <> ''");

    /// <summary>A leader would send commits before they are acknowledged, so it serves only if it needs no acknowledgement.</summary>
    private static List<NodeAddress> Servers(LinkSessions both)
    {
        if (both.Node.View is not { } view)
        {
            return [];
        }

        var servers = view.AcksNeeded == 0
            ? view.Members.Where(member => member.Id == view.Self)
            : view.Members.Where(IsHealthyFollower);
        return [.. servers.OrderBy(m => m.LagSeconds ?? double.MaxValue).Select(m => m.Address)];
    }

    private static bool IsHealthyFollower(MemberView member) =>
        member is { Role: MemberRole.Follower, Readable: true, Defect: null }
        && member is { ReceiverRunning: true, ApplierRunning: true };

    /// <param name="shared">Transactions that the source must never apply, such as those of the copy.</param>
    private static async Task StartAsync(LinkSessions both, GtidSet shared)
    {
        var from = Servers(both).FirstOrDefault()
            ?? throw LinkSessions.Refused("no follower can serve the source; see 'mysqlha status'");
        var source = await ServerProfile.ReadAsync(both.Source);
        if (await ObstaclesAsync(both, source) is [var obstacle, ..])
        {
            throw LinkSessions.Refused(obstacle);
        }

        await both.FenceAsync();
        await RemoveAsync(both);
        await AddToPurgedAsync(both, source, shared);
        await ConnectAsync(both, source, from);
    }

    private static async Task AddToPurgedAsync(
        LinkSessions both, ServerProfile source, GtidSet shared)
    {
        var missing = shared.Minus(await both.Source.ExecutedAsync());
        foreach (var (uuid, (first, last)) in missing.Intervals())
        {
            var add = source.CanReplicate
                ? $"SET GLOBAL gtid_purged = '+{GtidSet.Of(uuid, first, last)}'"
                : Invariant($"CALL mysql.{AddPurged}({Sql.Quoted(uuid)}, {first}, {last})");
            _ = await both.Source.RunAsync(add);
        }

        // RDS' procedures may report a failure as a result.
        var executed = await both.Source.ExecutedAsync();
        if (!executed.Contains(shared))
        {
            throw LinkSessions.Refused(
                "the source did not add the cluster's transactions to gtid_purged; see its error log");
        }
    }

    private static async Task ConnectAsync(
        LinkSessions both, ServerProfile source, NodeAddress from)
    {
        var host = Sql.Quoted(from.Host);
        var user = Sql.Quoted(both.Node.WayBack.User);
        var password = Sql.Quoted(both.Node.WayBack.Password);
        if (source.CanReplicate)
        {
            _ = await both.Source.RunAsync(Invariant($"""
                CHANGE REPLICATION SOURCE TO SOURCE_HOST = {host}, SOURCE_PORT = {from.MysqlPort}, SOURCE_USER = {user}, SOURCE_SSL = 1,
                  SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1 {For};
                {LinkSessions.Filter(Channel)}; START REPLICA USER = {user} PASSWORD = {password} {For}
                """));
            return;
        }

        _ = await both.Source.RunAsync(
            $"CALL mysql.{source.Procedure(SetSource)}({host}, {from.MysqlPort}, {user}, {password}, 1, 0)");
        var channels = await both.Source.RunAsync("SHOW REPLICA STATUS");
        var rules = channels.Select(channel => channel.Text("Replicate_Wild_Ignore_Table"));
        if (!IgnoresOwnTables(rules))
        {
            await RemoveAsync(both);
            throw LinkSessions.Refused(NeedsFilter);
        }

        // It fails unless both threads run two seconds later. The channel's state tells why.
        _ = await both.Source.TryAsync("CALL mysql.rds_start_replication", ProcedureFailed);
    }
}
