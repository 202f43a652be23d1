using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>How a mysqld ended. Code and signal are unknown if it was not our child.</summary>
/// <param name="LastErrors">The last [ERROR] lines of its log, oldest first.</param>
public sealed record ExitReport(int Pid, int? ExitCode, int? Signal, IReadOnlyList<string> LastErrors)
{
    public string Sentence =>
        (ExitCode, Signal) switch
        {
            (_, { } signal) => $"mysqld (process {Pid}) was ended by signal {signal}.",
            ({ } code, _) => $"mysqld (process {Pid}) exited with {code}.",
            _ => $"mysqld (process {Pid}) ended.",
        }
        + (LastErrors.Count > 0 ? $" Its log ends with: {Quoted.Of(string.Join(" | ", LastErrors))}" : "");
}

/// <summary>
/// A running mysqld process, started by this agent or an earlier one. Its end is known at once. A pidfd is open until the end, so it is
/// never confused with another process that gets the same id.
/// </summary>
public sealed class RunningMysqld
{
    private readonly TaskCompletionSource<ExitReport> _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<ExitReport> _died = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _handleGate = new();
    private readonly MysqldErrorLog _log;
    private int _pidfd;

    private RunningMysqld(int pid, long startTime, int pidfd, bool child, MysqldErrorLog log)
    {
        Pid = pid;
        StartTime = startTime;
        _pidfd = pidfd;
        WasAdopted = !child;
        _log = log;
        new Thread(() => Watch(child)) { IsBackground = true, Name = $"mysqld {pid}" }.Start();
    }

    public int Pid { get; }

    /// <summary>
    /// The kernel's start time of the process, in its ticks since boot. With the pid it identifies the process for this boot.
    /// </summary>
    public long StartTime { get; }

    /// <summary>Started by an earlier agent: not our child.</summary>
    public bool WasAdopted { get; }

    /// <summary>
    /// Done as soon as the server cannot answer, confirm or write anything any more. Its ports and file locks are free only after
    /// <see cref="Exited"/>, which comes later by the time that the kernel needs to free its memory.
    /// </summary>
    public Task<ExitReport> Died => _died.Task;

    /// <summary>Done as soon as the process has ended and, if it was our child, is reaped.</summary>
    public Task<ExitReport> Exited => _exited.Task;

    /// <summary>
    /// SIGKILL, the only way in which a mysqld of the cluster is stopped, because anything gentler would confirm waiting commits. Await
    /// <see cref="Exited"/> afterwards.
    /// </summary>
    public void Kill()
    {
        lock (_handleGate)
        {
            if (_pidfd >= 0)
            {
                LinuxProcess.Kill(_pidfd);
            }
        }
    }

    /// <summary>Shuts a private server down (<see cref="PrivateMysqld"/>): one with clients is only ever killed.</summary>
    public void ShutDown()
    {
        lock (_handleGate)
        {
            if (_pidfd >= 0)
            {
                LinuxProcess.Terminate(_pidfd);
            }
        }
    }

    /// <summary>Opens a running process; null: it has ended already.</summary>
    internal static RunningMysqld? Open(int pid, bool child, MysqldErrorLog log)
    {
        var startTime = LinuxProcess.StartTime(pid);
        var pidfd = LinuxProcess.Open(pid);
        if (pidfd >= 0 && startTime is { } started && LinuxProcess.StartTime(pid) == started)
        {
            return new RunningMysqld(pid, started, pidfd, child, log);
        }

        // A child that has already died is reported as an exit. Its pid cannot be reused until it is reaped.
        if (child && pidfd >= 0)
        {
            return new RunningMysqld(pid, startTime ?? 0, pidfd, child, log);
        }

        if (pidfd >= 0)
        {
            LinuxProcess.Close(pidfd);
        }

        return null;
    }

    private void Watch(bool child)
    {
        if (LinuxThreads.WaitForDeath(Pid, _pidfd) is { } early)
        {
            _died.SetResult(Report(child ? LinuxProcess.Cause(early) : null));
        }

        LinuxProcess.WaitForEnd(_pidfd);
        var status = child ? LinuxProcess.Reap(Pid) : null;
        lock (_handleGate)
        {
            LinuxProcess.Close(_pidfd);
            _pidfd = -1;
        }

        var report = Report(status);
        _ = _died.TrySetResult(report);
        _exited.SetResult(report);
    }

    private ExitReport Report((int? ExitCode, int? Signal)? cause) => new(Pid, cause?.ExitCode, cause?.Signal, _log.LastErrors(3));
}
