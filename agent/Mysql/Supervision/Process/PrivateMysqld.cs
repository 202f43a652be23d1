using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// A mysqld only for the agent, to examine data before the cluster uses it. It has no network, its socket is in a directory that only this
/// user can enter, and it asks for no passwords. No client waits for an acknowledgement of it, so it may be shut down cleanly.
/// </summary>
public static class PrivateMysqld
{
    /// <summary>The account for a server without grant tables. It has no password.</summary>
    public const string User = "root";

    private const string Folder = "private";

    /// <summary>How long a server on a copy may do no work.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Starts a server on the node's data, and returns when it answers. Crash recovery or an upgrade may take minutes. Cancellation ends
    /// the server. Throws <see cref="SupervisionException"/>.
    /// </summary>
    public static Task<RunningMysqld> StartAsync(MysqldOptions options, CancellationToken cancellation) =>
        StartAsync(Private(options), MysqldSettings.RenderPrivate, lowPriority: false, disposable: false, cancellation);

    /// <summary>Starts a server that replays an archived log. It writes no binary log, and has only the settings of the data.</summary>
    public static Task<RunningMysqld> StartAsync(MysqldOptions options, ReplaySettings replay, CancellationToken cancellation) =>
        StartAsync(
            Private(options), own => MysqldSettings.RenderForReplay(own, replay) + OwnAccounts.Write(own), replay.LowPriority,
            disposable: true, cancellation);

    /// <summary>R24: starts a server on blocked data, without its binary log. Its gtid_executed is then what InnoDB has.</summary>
    public static Task<RunningMysqld> StartWithoutLogAsync(MysqldOptions options, CancellationToken cancellation) =>
        StartAsync(
            Private(options) with { Variables = [UuidFile.PassingVariable] },
            own => MysqldSettings.RenderWithoutLog(own) + OwnAccounts.Write(own), lowPriority: false, disposable: true, cancellation);

    /// <summary>Starts a small server on a copy, beside production: with the lowest priority, without events and binary log.</summary>
    public static Task<RunningMysqld> StartAsync(ScratchOptions scratch, CancellationToken cancellation) => StartAsync(
        scratch.Mysqld, own => MysqldSettings.RenderScratch(own, scratch.Settings), lowPriority: true, disposable: true, cancellation);

    /// <summary>For a server on a copy. Throws <see cref="SupervisionException"/> if it stands still.</summary>
    public static async Task<ExitReport> ShutDownAsync(RunningMysqld mysqld, CancellationToken cancellation)
    {
        mysqld.ShutDown();
        await WhileWorkingAsync(mysqld, mysqld.Exited.WaitAsync(cancellation), "shutting down");
        return await mysqld.Exited;
    }

    /// <summary>Kills a server on a copy that stands still within this work, and throws <see cref="SupervisionException"/>.</summary>
    /// <param name="phase">Continues "while": "starting".</param>
    public static async Task WhileWorkingAsync(RunningMysqld mysqld, Task work, string phase, TimeSpan? patience = null)
    {
        var job = new TimedJob(patience ?? Patience, TimeProvider.System);
        using var looks = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await Task.WhenAny(work, looks.WaitForNextTickAsync().AsTask()) != work)
        {
            if (job.HasStalledAfter(ProcessUsage.WorkOf(mysqld.Pid).AsJob(phase)))
            {
                mysqld.Kill();
                _ = await mysqld.Exited;
                await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw new SupervisionException(
                    SupervisionError.Stalled, $"the temporary mysqld stood still while {phase}; check the disk and the memory");
            }
        }

        await work;
    }

    public static string SocketOf(MysqldOptions options) => Private(options).Socket;

    public static string SocketOf(ScratchOptions scratch) => scratch.Mysqld.Socket;

    /// <summary>Shuts down a server that outlived its agent, and waits for its end.</summary>
    public static void EndEarlier(MysqldOptions options) => End(Private(options).RunDirectory, LinuxProcess.Terminate);

    /// <summary>Kills a server that outlived its agent and whose data is no longer needed, and waits for its end.</summary>
    /// <param name="runDirectory">The run directory of its <see cref="MysqldOptions"/>.</param>
    public static void KillEarlier(string runDirectory) => KillScratch(Path.Combine(runDirectory, Folder));

    /// <summary>The same for the run directory of <see cref="ScratchOptions"/>.</summary>
    public static void KillScratch(string runDirectory) => End(runDirectory, LinuxProcess.Kill);

    /// <param name="disposable">
    /// The data needs no clean shutdown, so the server is killed when this process ends. One that is in the way is killed too: agents of
    /// earlier releases leave theirs running, and so does a process that dies right after the start.
    /// </param>
    private static async Task<RunningMysqld> StartAsync(
        MysqldOptions options, Func<MysqldOptions, string> configuration, bool lowPriority, bool disposable, CancellationToken cancellation)
    {
        try
        {
            End(options.RunDirectory, disposable ? LinuxProcess.Kill : LinuxProcess.Terminate);
            RunFolder.MakeClean(options);
            _ = Directory.CreateDirectory(Path.GetDirectoryName(options.ErrorLog)!);
            SecretFile.Write(options.ConfigFile, configuration(options));
            File.Delete(options.Socket);
            File.Delete(options.Socket + ".lock");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw StartFailure.FromSystem(e, options);
        }

        var log = MysqldErrorLog.FromNow(options.ErrorLog);
        var mysqld = MysqldProcess.Launch(
            options, [$"--defaults-file={options.ConfigFile}", MysqldProcess.DataDirectoryArgument(options)], log, endsWithUs: disposable);
        if (lowPriority)
        {
            LinuxPriority.SetLow(mysqld.Pid);
        }

        try
        {
            var ready = MysqldProcess.WaitUntilReadyAsync(options, mysqld, log, cancellation);
            await (disposable ? WhileWorkingAsync(mysqld, ready, "starting") : ready);
            return mysqld;
        }
        catch (OperationCanceledException)
        {
            (disposable ? mysqld.Kill : (Action)mysqld.ShutDown)();
            _ = await mysqld.Exited;
            throw;
        }
    }

    private static MysqldOptions Private(MysqldOptions options)
    {
        options = options.Validated();
        return options with { RunDirectory = Path.Combine(options.RunDirectory, Folder), Certificate = null };
    }

    private static void End(string runDirectory, Action<int> signal) =>
        LinuxProcess.EndAllWith($"--defaults-file={Path.Combine(Path.GetFullPath(runDirectory), "my.cnf")}", signal);
}
