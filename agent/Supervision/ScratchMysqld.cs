using System.Collections.Immutable;

namespace MySqlHa.Supervision;

/// <summary>What a <see cref="ScratchMysqld"/> runs on. Paths are absolute.</summary>
public sealed record ScratchOptions
{
    /// <summary>The server program.</summary>
    public required string Command { get; init; }

    /// <summary>Data that no other server has open. No mark of the agent is asked for in it.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>A folder of its own, closed to others: my.cnf, socket, log and temporary files. Nobody else uses it.</summary>
    public required string RunDirectory { get; init; }

    /// <summary>
    /// What the data has to be opened with (lower_case_table_names, say), and what its use needs. They win over the server's own.
    /// </summary>
    public ImmutableSortedDictionary<string, string> Settings { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    public string ErrorLog => Path.Combine(RunDirectory, "mysqld.log");

    internal MysqldOptions Mysqld => new MysqldOptions
    {
        Command = Command, DataDirectory = DataDirectory, RunDirectory = RunDirectory, ErrorLog = ErrorLog, Host = "127.0.0.1", ServerId = 1,
    }.Validated();
}

/// <summary>
/// A mysqld for copied or restored data, beside the production server: without network, accounts, events and binary log, with little memory
/// and the lowest priority. No client waits for an acknowledgement of it, so it may be shut down cleanly.
/// </summary>
public static class ScratchMysqld
{
    /// <summary>By this account, without a password.</summary>
    public const string User = "root";

    /// <summary>
    /// Returns when it answers on <see cref="SocketOf"/>; one that was started with the same folder is ended first. Cancelled, it is
    /// killed. Throws <see cref="SupervisionException"/>.
    /// </summary>
    public static async Task<RunningMysqld> StartAsync(ScratchOptions scratch, CancellationToken cancellation)
    {
        var options = scratch.Mysqld;
        try
        {
            EndEarlier(scratch.RunDirectory);
            RunFolder.MakeClean(options);
            SecretFile.Write(options.ConfigFile, MysqldSettings.RenderScratch(options, scratch.Settings));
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
        LinuxPriority.SetLowest(mysqld.Pid);
        try
        {
            await MysqldProcess.WaitUntilReadyAsync(options, mysqld, log, cancellation);
            return mysqld;
        }
        catch (OperationCanceledException)
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
            throw;
        }
    }

    public static string SocketOf(ScratchOptions scratch) => scratch.Mysqld.Socket;

    /// <summary>Kills one that outlived its agent, and returns when it is gone: its data is no longer wanted.</summary>
    public static void EndEarlier(string runDirectory)
    {
        var argument = $"--defaults-file={Path.Combine(Path.TrimEndingDirectorySeparator(Path.GetFullPath(runDirectory)), "my.cnf")}";
        foreach (var pid in LinuxProcess.All().Where(p => LinuxProcess.CommandLine(p).Contains(argument)))
        {
            var handle = LinuxProcess.Open(pid);
            if (handle >= 0)
            {
                LinuxProcess.Kill(handle);
                LinuxProcess.WaitForEnd(handle);
                LinuxProcess.Close(handle);
            }
        }
    }
}
