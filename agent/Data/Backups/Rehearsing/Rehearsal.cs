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
    private static readonly string[] Plugins = ["semisync_source.so", "semisync_replica.so", "mysql_clone.so"];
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
                FolderOf(node), folder => new DriveInfo(folder).AvailableFreeSpace, () => MachineMemory.Available());
            var data = ScratchSpace.SizeOf(node.MysqldDirectory, PageCheck.HasPages);
            return space.FindShortage(data) is { } shortage ? throw new ProofException(shortage) : await space.WithinAsync(
                ending => RehearseAsync(copying, check, ending), null, (lack, e) => new ProofException(lack, e), cancellation);
        }
        catch (Exception e) when (e is ProofException or SupervisionException or DbException or IOException or UnauthorizedAccessException)
        {
            return check with { Obstacles = [$"the rehearsal failed: {e.Message.TrimEnd('.')}{Otherwise}"] };
        }
        finally
        {
            _scratch.Clear();
        }
    }

    private static string FolderOf(IBackupNode node) => Path.Combine(node.Backup?.Scratch ?? node.Data, "upgrade-rehearsal");

    private async Task<UpgradeCheck> RehearseAsync(DataCopying copying, UpgradeCheck check, CancellationToken cancellation)
    {
        report("copying the data for a rehearsal");
        var source = SummedTables.Value(await copying.InspectAsync(cancellation), cancellation);
        if (!source.Unfit.IsEmpty)
        {
            throw new ProofException($"the data cannot be copied, because it has {string.Join("; ", source.Unfit)}");
        }

        var pace = Pace.Of(node.Backup?.Rate ?? CopyRate.Unlimited, new ClientStrain(() => node.View, TimeProvider.System));
        _ = SummedTables.Value(await copying.RunAsync(_scratch.Data, pace.NextLimit, cancellation), cancellation);
        var options = new ScratchOptions
        {
            Command = node.Mysqld.Command, DataDirectory = _scratch.Data, RunDirectory = _scratch.Run,
            Settings = source.Settings.SetItems(source.DataSettings),
        };
        var (before, _) = await ReadAsync(options, source.Version, cancellation);
        var (after, start) = await ReadAsync(options with { Command = program }, check.Version, cancellation);
        var obstacles = Plugins.Where(file => !File.Exists(Path.Combine(after.PluginFolder, file)))
            .Select(file => $"the plugin {file} is not in {after.PluginFolder}; install the whole server").Concat(before.BrokenIn(after))
            .ToList();
        var (reserved, more) = (before.NewlyReservedIn(after), obstacles.Count - MaxObstacles);
        string?[] notes =
        [
            Invariant($"in the rehearsal MySQL {check.Version} took {start.TotalSeconds:0} s to start on a copy of the data;")
                + Invariant($" tables and views read: {after.Objects.Count(o => o.Value.Works)}"),
            reserved.Count == 0 ? null : $"these names become reserved words: {NewNames.List(reserved)}; quote them in all statements",
        ];
        return check with
        {
            Obstacles = more <= 0 ? [.. obstacles] : [.. obstacles.Take(MaxObstacles), Invariant($"{more} more; correct these first")],
            Notes = [.. notes.OfType<string>()],
        };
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
            var content = await ServerContent.ReadAsync(
                server, (done, all) => report(Invariant($"rehearsing: MySQL {version} reads the tables, {done * 10 / all * 10} %")));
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
