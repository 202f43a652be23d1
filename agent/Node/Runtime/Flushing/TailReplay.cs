using System.Security.Cryptography;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// R24: gives InnoDB the commits of the binary log that it lost with the page cache, on a private server. No complete transaction leaves
/// the log, so this can be interrupted and repeated at any point.
/// </summary>
internal sealed class TailReplay(MysqldOptions options, CancellationToken cancellation)
{
    private const string User = "mysqlha_replay";
    private const string DropUser = $"DROP USER IF EXISTS {User}@localhost";

    /// <summary>How long the server may stand still. It may work for any time.</summary>
    private static readonly TimeSpan WithoutProgress = TimeSpan.FromMinutes(5);

    /// <summary>An interruption, a lack of disk space or memory, or a lock of a transaction that is being rolled back.</summary>
    private static readonly long[] PassingErrors = [0, 3, 1021, 1037, 1041, 1053, 1114, 1135, 1205, 1213, 1317];

    /// <summary>
    /// Returns the number of replayed transactions. Throws <see cref="SupervisionException"/> with
    /// <see cref="SupervisionError.ReplayFailed"/> if another attempt would fail too.
    /// </summary>
    public async Task<int> RunAsync()
    {
        var account = new MysqlAccount(User, Passwords.Derive(RandomNumberGenerator.GetBytes(32), "account"));
        var own = options with { StartStatements = [DropUser, .. BootstrapSql.RestoringAccount(account)] };
        var mysqld = await PrivateMysqld.StartWithoutLogAsync(own, cancellation);
        try
        {
            var access = new ServerAccess(PrivateMysqld.SocketOf(options), account.User, account.Password);
            return await ReplayAsync(access, mysqld.Pid);
        }
        catch (InvalidOperationException) when (cancellation.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellation);
        }
        finally
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
        }
    }

    private async Task<int> ReplayAsync(ServerAccess access, int pid)
    {
        await using var server = new ReplayServer(access, () => ProcessUsage.WorkOf(pid), WithoutProgress, ReplayInput.Channel);
        var inEngine = (await server.ExecutedAsync(cancellation)).OrThrow();
        var logs = ReplayLog.Needed(options.DataDirectory, inEngine);
        var plan = ReplayPlan.For(logs.SelectMany(log => log.Read()), inEngine);
        if (plan.Hole is { } hole)
        {
            throw ReplayLog.Failed($"InnoDB lacks {hole.Source}:{hole.Number}, but has later transactions");
        }

        logs[^1].CutTornEnd();
        await RemoveChannelAsync(server);
        _ = (await ForeignKeys.LoadAsync(access, cancellation)).OrThrow();
        await SettleBranchesAsync(server, plan, logs[0], inEngine);
        var schemas = (await server.SchemasAsync(cancellation)).OrThrow();
        _ = SchemaFolders.RemoveUnowned(options.DataDirectory, schemas, options.Settings.Values);
        foreach (var ofOneLog in plan.Replayed.GroupBy(commit => commit.File))
        {
            await ApplyAsync(server, [.. ofOneLog]);
            await RemoveChannelAsync(server);
        }

        _ = (await server.DoAsync($"{RedoSync.SyncNow}; {DropUser}", cancellation)).OrThrow();
        return plan.Replayed.Count;
    }

    private async Task RemoveChannelAsync(ReplayServer server)
    {
        _ = (await server.ForgetSourceAsync(cancellation)).OrThrow();
        ReplayInput.RemoveRelayLogs(options.DataDirectory);
    }

    private async Task SettleBranchesAsync(ReplayServer server, ReplayPlan plan, ReplayLog oldest, GtidSet inEngine)
    {
        IEnumerable<string> Again(LoggedCommit logged) =>
            logged.Kind == CommitKind.XaPrepare ? ReplayInput.PrepareAgain(logged) : [EndAgain(logged, inEngine)];

        var prepared = (await server.PreparedAsync(cancellation)).OrThrow().ToHashSet(StringComparer.OrdinalIgnoreCase);
        var unsettled = plan.Unsettled(oldest.EarlierXaStatements(), prepared.Contains, inEngine);
        foreach (var statement in unsettled.SelectMany(Again))
        {
            var outcome = await server.DoAsync(statement, cancellation);
            if (outcome is Outcome<Nothing>.Failed failed)
            {
                throw Stopped(failed.ErrorNumber, "in an XA transaction");
            }

            _ = outcome.OrThrow();
        }
    }

    /// <summary>The head of the next log lacks the GTID of an end that a rotation has overtaken, so InnoDB needs it.</summary>
    private static string EndAgain(LoggedCommit end, GtidSet inEngine)
    {
        var statement = new XaEnd(end.Source, end.Number, end.Kind == CommitKind.XaCommit, end.Branch!).ToStatement();
        return inEngine.Contains(end.Source, end.Number) ? statement : Statements.WithGtid($"{end.Source}:{end.Number}", statement);
    }

    /// <summary>Leaves out MySQL's message, which may quote a row.</summary>
    private Exception Stopped(long error, string where)
    {
        var why = $"MySQL stopped with error {error} {where}";
        return PassingErrors.Contains(error)
            ? new InvalidOperationException($"the replay of the binary log will be repeated: {why}; see {options.ErrorLog}")
            : ReplayLog.Failed(why);
    }

    private async Task ApplyAsync(ReplayServer server, List<LoggedCommit> commits)
    {
        var gtids = new GtidCollector();
        commits.ForEach(commit => gtids.Add(commit.Source, commit.Number));
        var awaited = gtids.ToSet();
        var relayLog = ReplayInput.WriteRelayLog(options.DataDirectory, commits);
        _ = (await server.BeginAsync(relayLog, cancellation)).OrThrow();
        while (true)
        {
            var state = (await server.WaitAsync(awaited, cancellation)).OrThrow();
            if (state.Executed.Contains(awaited))
            {
                return;
            }

            if (!state.Runs)
            {
                throw Stopped(state.ErrorNumber, $"before {awaited.Minus(state.Executed)}");
            }

            if (state.HasStalled)
            {
                DataDisk.RequireRoom(options.DataDirectory); // mysqld waits on a full disk, which is no damage
                throw ReplayLog.Failed($"MySQL has made no progress for {WithoutProgress.TotalMinutes} minutes");
            }
        }
    }
}
