using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>R28: measures the servers' time zones for the core, and keeps the node's <see cref="CarriedSettings"/>.</summary>
internal sealed class RecordJob(RunningNode node, LoopPort loop)
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private (int Pid, string? Wanted)? _measured;
    private (int Pid, ImmutableSortedDictionary<string, string> Settings)? _written;

    public BackgroundJob Define() => new("cluster-zone", "check the cluster's time zone", () => Every, CheckAsync);

    private static async Task<ZoneOffsets> MeasureAsync(ServerAccess access, CancellationToken cancellation)
    {
        await using var server = new MysqlSession(access);
        var limit = ServerCalls.Within(Timeout, cancellation);
        return ZoneOffsets.Of(await server.UseAsync(connection => connection.RowAsync(ZoneOffsets.OfSystem), limit));
    }

    private static string? NameOf(ZoneOffsets offsets, string? wanted) =>
        new[] { wanted, ServerZone.OfMachine, "UTC" }.FirstOrDefault(name => name is not null && offsets.Fits(name)) ?? offsets.Name();

    private async Task CheckAsync(CancellationToken cancellation)
    {
        if (node.View is not { Established: true } view
            || view.Member(view.Self) is not { Mysqld: MysqldState.Running, MysqlVersion.Length: > 0, MysqldPid: > 0 and var pid })
        {
            return;
        }

        var record = node.Record;
        if (!record.Defaults.ContainsKey(SettingsRecord.ZoneKey))
        {
            await MeasureLeaderAsync(view, cancellation);
            return;
        }

        var wanted = record.Zone()!;
        if (_measured != (pid, wanted))
        {
            var name = NameOf(await MeasureAsync(node.Agent, cancellation), wanted) ?? "unknown";
            var isInstalled = ServerZone.IsKnown(wanted);
            loop.PostOrWait(new OwnZoneMeasured(pid, wanted, name, isInstalled));
            _measured = isInstalled || name == wanted ? (pid, wanted) : null;
        }

        // A clone replaces the directory, and restarts mysqld.
        var carried = record.Carried();
        if (_written is not { } written || written.Pid != pid || !SettingValues.Same(written.Settings, carried))
        {
            CarriedSettings.Write(node.MysqldDirectory, carried);
            _written = (pid, carried);
        }
    }

    /// <summary>The leader's agent may be of a release that reports no zone, so its server is asked.</summary>
    private async Task MeasureLeaderAsync(ClusterView view, CancellationToken cancellation)
    {
        if (view.Leader is not { } id || view.Member(id)?.Address is not { } leader)
        {
            return;
        }

        var access = id == view.Self ? node.Agent : node.AccessTo(leader);
        var name = NameOf(await MeasureAsync(access, cancellation), null)
            ?? throw new InvalidOperationException("this machine does not know the leader's time zone; install the package tzdata");
        loop.PostOrWait(new LeaderZoneMeasured(new ClusterZone(view.Epoch, name)));
    }
}
