namespace MySqlHa.Supervision;

/// <summary>
/// A mysqld only for the agent, to examine data before the cluster uses it. It has no network, its socket is in a directory that only this
/// user can enter, and it asks for no passwords. No client waits for an acknowledgement of it, so it may be shut down cleanly.
/// </summary>
public static class PrivateMysqld
{
    private const string Folder = "private";

    /// <summary>
    /// Starts it on the data directory as it is and returns when it answers on <see cref="SocketOf"/>; it recovers from a crash and
    /// upgrades older data first, which may take minutes. Cancelled, it is ended again. Throws <see cref="SupervisionException"/>.
    /// </summary>
    public static Task<RunningMysqld> StartAsync(MysqldOptions options, CancellationToken cancellation) =>
        StartAsync(options, MysqldSettings.RenderPrivate, givesWay: false, cancellation);

    /// <summary>The same to restore a backup: it replays an archived log and writes none, and has settings of the data alone.</summary>
    public static Task<RunningMysqld> StartAsync(MysqldOptions options, ReplaySettings replay, CancellationToken cancellation) =>
        StartAsync(options, own => MysqldSettings.RenderForReplay(own, replay) + OwnAccounts.Write(own), replay.LowPriority, cancellation);

    private static async Task<RunningMysqld> StartAsync(
        MysqldOptions options, Func<MysqldOptions, string> configuration, bool givesWay, CancellationToken cancellation)
    {
        options = Private(options.Validated());
        try
        {
            End(options);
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
            options, [$"--defaults-file={options.ConfigFile}", MysqldProcess.DataDirectoryArgument(options)], log);
        if (givesWay)
        {
            LinuxPriority.SetLowest(mysqld.Pid);
        }

        try
        {
            await MysqldProcess.WaitUntilReadyAsync(options, mysqld, log, cancellation);
            return mysqld;
        }
        catch (OperationCanceledException)
        {
            mysqld.ShutDown();
            _ = await mysqld.Exited;
            throw;
        }
    }

    public static string SocketOf(MysqldOptions options) => Private(options.Validated()).Socket;

    private static MysqldOptions Private(MysqldOptions options) => options with
    {
        RunDirectory = Path.Combine(options.RunDirectory, Folder),
        Certificate = null,
    };

    /// <summary>Ends one that outlived its agent, and returns when it is gone.</summary>
    public static void EndEarlier(MysqldOptions options) => End(Private(options.Validated()));

    /// <summary>The same, where its data is no longer wanted.</summary>
    /// <param name="runDirectory">Of the options that it was started with.</param>
    public static void KillEarlier(string runDirectory) => ScratchMysqld.EndEarlier(Path.Combine(runDirectory, Folder));

    private static void End(MysqldOptions options)
    {
        foreach (var pid in LinuxProcess.All().Where(p => LinuxProcess.CommandLine(p).Contains($"--defaults-file={options.ConfigFile}")))
        {
            var handle = LinuxProcess.Open(pid);
            if (handle >= 0)
            {
                LinuxProcess.Terminate(handle);
                LinuxProcess.WaitForEnd(handle);
                LinuxProcess.Close(handle);
            }
        }
    }
}
