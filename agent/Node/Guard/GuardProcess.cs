using System.Globalization;
using System.Net.Sockets;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Guard;

/// <summary>
/// R11: the guard of one node, a separate process beside agent and mysqld. While mysqld may be writable, the agent keeps postponing the
/// deadline at which the guard kills it. An agent that is frozen or gone does not, and then the guard kills mysqld. It knows nothing about
/// the cluster, and each order is one line.
/// </summary>
public sealed class GuardProcess : IDisposable
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(10);
    private readonly Instant _began = BootClock.Now;
    private readonly ProcessName _self = ProcessName.Of(Environment.ProcessId);
    private readonly FileStream _lockFile;
    private readonly AgentChannel _agent;
    private readonly TextWriter _log;
    private GuardDeadline? _order;
    private ProcessName _held = ProcessName.None;
    private int _handle = -1;
    private bool _killed;

    /// <summary>Throws <see cref="IOException"/> if another guard is running.</summary>
    private GuardProcess(string runDirectory, TextWriter log)
    {
        _ = Directory.CreateDirectory(runDirectory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _lockFile = TakeLock(GuardFiles.Lock(runDirectory));
        _agent = new AgentChannel(runDirectory);
        _log = log;
    }

    /// <summary>Runs for ever, or until neither an agent nor a mysqld is running: 0. Returns 1, with a message, if it cannot run.</summary>
    /// <param name="runDirectory">The node's run directory, where the agent writes its orders.</param>
    public static int Run(string runDirectory, bool untilIdle, TextWriter log)
    {
        try
        {
            using var guard = new GuardProcess(Path.GetFullPath(runDirectory), log);
            guard.Log($"the guard watches the mysqld of {Path.GetFullPath(runDirectory)}");
            GeneralLogBound.Start(Path.GetFullPath(runDirectory));
            while (guard.RunOnce(untilIdle))
            {
            }

            guard.Log("the guard exits: neither an agent nor a mysqld is running");
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException)
        {
            log.WriteLine($"mysqlha guard: {e.Message}");
            return 1;
        }
    }

    public void Dispose()
    {
        Track(ProcessName.None);
        _agent.Dispose();
        _lockFile.Dispose();
    }

    private static FileStream TakeLock(string path)
    {
        const int wouldBlock = 11;
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (e.HResult == wouldBlock)
        {
            throw new IOException($"another guard of this node runs already (it holds {path})", e);
        }
    }

    private bool RunOnce(bool untilIdle)
    {
        // If a line cannot be read, the order before it stays in force. The file may be behind the link.
        if (GuardDeadline.Parse(_agent.Read(), BootClock.BootId) is { } order && order.At >= (_order?.At ?? Instant.Zero))
        {
            _order = order;
        }

        Track(_order?.Mysqld ?? ProcessName.None);
        var now = BootClock.Now;
        if (_handle >= 0 && !_killed && _order!.IsDue(now))
        {
            LinuxProcess.Kill(_handle);
            _killed = true;
            var late = (now - _order.FenceAt).TotalMilliseconds;
            Log($"the guard killed mysqld {_held.Pid}, {late:0.0} ms after its deadline: its agent did not extend the deadline");
        }

        _agent.Answer(new GuardStatus(_order?.At ?? Instant.Zero, _self, _handle >= 0 ? _held : ProcessName.None).Line(BootClock.BootId));
        if (untilIdle && now - Instant.Later(_began, _order?.At ?? Instant.Zero) > Idle && !_held.IsAlive)
        {
            return false;
        }

        var deadline = _handle >= 0 && !_killed ? _order!.FenceAt : Instant.Never;
        _agent.Wait(untilIdle ? Instant.Earlier(deadline, now + Idle) : deadline);
        return true;
    }

    /// <summary>Opens a pidfd for this process, which can never refer to another one, and closes the one before.</summary>
    private void Track(ProcessName process)
    {
        if (process == _held && _handle >= 0)
        {
            return;
        }

        if (_handle >= 0)
        {
            LinuxProcess.Close(_handle);
        }

        _held = process;
        _handle = process.IsNone ? -1 : LinuxProcess.Open(process.Pid);
        _killed = false;
        if (_handle >= 0 && !process.IsAlive)
        {
            LinuxProcess.Close(_handle);
            _handle = -1;
        }
    }

    private void Log(string text)
    {
        var at = DateTimeOffset.Now.ToString("yyyy-MM-dd'T'HH:mm:ss.fffzzz", CultureInfo.InvariantCulture);
        _log.WriteLine($"{at} guard {_self.Pid}: {text}");
        _log.Flush();
    }
}
