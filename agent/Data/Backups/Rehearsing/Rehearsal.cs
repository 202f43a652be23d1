using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tables;
using static System.FormattableString;

namespace MySqlHa.Backups;

/// <summary>
/// Tries an upgrade of MySQL on a clone of this node's data: the present program reads all rows and shuts down, then the new one upgrades
/// the clone and reads them again. It needs no backups.
/// </summary>
/// <param name="report">Gets the present step.</param>
internal sealed class Rehearsal(IBackupNode node, string program, Action<string> report)
{
    private const int MaxObstacles = 30;
    private const string Otherwise = "; remove the cause, or pass --no-rehearsal";
    private static readonly string[] Plugins =
        ["semisync_source.so", "semisync_replica.so", "mysql_clone.so"];

    private readonly ProofScratch _scratch = new(FolderOf(node));

    /// <summary>Removes the remains of a rehearsal whose agent was killed.</summary>
    public static void Clear(IBackupNode node) => new ProofScratch(FolderOf(node)).Clear();

    /// <summary>Adds what it finds. Nothing is left on the disk.</summary>
    public async Task<UpgradeCheck> RunAsync(UpgradeCheck check, CancellationToken cancellation)
    {
        await using var copying = new DataCopying(node.Agent, node.Cloning);
        try
        {
            _ = await copying.EndAsync(); // of a killed agent
            _scratch.Clear();
            _scratch.Begin();
            var space = new ScratchSpace(
                FolderOf(node), ScratchSpace.FreeIn, () => MachineMemory.Available());
            var data = ScratchSpace.SizeOf(node.MysqldDirectory, PageCheck.HasPages);
            if (space.FindShortage(data) is { } shortage)
            {
                throw new ProofException(shortage);
            }

            return await space.WithinAsync(
                ending => RehearseAsync(copying, check, ending),
                report: null,
                (lack, e) => new ProofException(lack, e),
                cancellation);
        }
        catch (Exception e) when (e is ProofException or SupervisionException or DbException
            or IOException or UnauthorizedAccessException)
        {
            var obstacle = $"the rehearsal failed: {e.Message.TrimEnd('.')}{Otherwise}";
            return check with { Obstacles = [obstacle] };
        }
        finally
        {
            _scratch.Clear();
        }
    }

    private static string FolderOf(IBackupNode node) =>
        Path.Combine(node.Backup?.Scratch ?? node.Data, "upgrade-rehearsal");

    private async Task<UpgradeCheck> RehearseAsync(
        DataCopying copying, UpgradeCheck check, CancellationToken cancellation)
    {
        report("copying the data for a rehearsal");
        var source = SummedTables.Value(await copying.InspectAsync(cancellation), cancellation);
        if (!source.Unfit.IsEmpty)
        {
            var unfit = string.Join("; ", source.Unfit);
            throw new ProofException($"the data cannot be copied, because it has {unfit}");
        }

        var strain = new ClientStrain(() => node.View, TimeProvider.System);
        var pace = Pace.Of(node.Backup?.Rate ?? CopyRate.Unlimited, strain);
        var cloned = await copying.RunAsync(_scratch.Data, pace.NextLimit, cancellation);
        _ = SummedTables.Value(cloned, cancellation);
        var options = new ScratchOptions
        {
            Command = node.Mysqld.Command,
            DataDirectory = _scratch.Data,
            RunDirectory = _scratch.Run,
            Settings = source.Settings.SetItems(source.DataSettings),
            Zone = node.Mysqld.Zone,
        };
        var (before, _) = await ReadAsync(options, source.Version, cancellation);
        var upgraded = options with { Command = program };
        var (after, start) = await ReadAsync(upgraded, check.Version, cancellation);
        var read = after.Objects.Count(one => one.Value.Works);
        List<string> notes =
        [
            Invariant($"in the rehearsal MySQL {check.Version} took {start.TotalSeconds:0} s")
                + Invariant($" to start on a copy of the data; tables and views read: {read}"),
        ];
        if (before.NewlyReservedIn(after) is [_, ..] reserved)
        {
            var names = NewNames.List(reserved);
            notes.Add($"these names become reserved words: {names}; quote them in all statements");
        }

        return check with { Obstacles = [.. ObstaclesOf(before, after)], Notes = [.. notes] };
    }

    private static List<string> ObstaclesOf(ServerContent before, ServerContent after)
    {
        var folder = after.PluginFolder;
        var all = Plugins.Where(file => !File.Exists(Path.Combine(folder, file)))
            .Select(file => $"the plugin {file} is not in {folder}; install the whole server")
            .Concat(before.BrokenIn(after))
            .ToList();
        var more = all.Count - MaxObstacles;
        return more <= 0
            ? all
            : [.. all.Take(MaxObstacles), Invariant($"{more} more; correct these first")];
    }

    private async Task<(ServerContent Content, TimeSpan Start)> ReadAsync(
        ScratchOptions options, string version, CancellationToken cancellation)
    {
        report($"rehearsing: MySQL {version} starts on the copy");
        var begun = Stopwatch.GetTimestamp();
        var mysqld = await PrivateMysqld.StartAsync(options, cancellation);
        var start = Stopwatch.GetElapsedTime(begun);
        try
        {
            var access = new ServerAccess(PrivateMysqld.SocketOf(options), PrivateMysqld.User, "");
            await using var server = new TableReader(access, cancellation) { LimitsScans = false };
            void Report(int done, int all) => report(
                Invariant($"rehearsing: MySQL {version} reads the tables, {done * 10 / all * 10} %"));
            var content = await ServerContent.ReadAsync(server, Report);
            _ = await PrivateMysqld.ShutDownAsync(mysqld, cancellation);
            return (content, start);
        }
        finally
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
        }
    }
}
