using Microsoft.Extensions.Logging;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Guard;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>
/// The agent's side of the guard: sends it mysqld's deadline, checks that it answers, and starts one if that is this agent's task.
/// The guard outlives the agent, as mysqld does.
/// </summary>
/// <param name="own">This agent starts its guard; otherwise a service manager does.</param>
internal sealed class GuardClient(string runDirectory, string log, bool own, Timing timing, ILogger logger) : IDisposable
{
    private readonly GuardChannel _guard = new(runDirectory);
    private volatile GuardDeadline? _last;
    private Instant? _unanswered;
    private Instant _startedAt = Instant.Zero;
    private int _child;

    /// <summary>Called by the loop in each step, before effects begin. Writes the order if it changed, and once per heartbeat.</summary>
    public void Order(RunningMysqld? mysqld, Instant fenceAt)
    {
        var now = BootClock.Now;
        var process = mysqld is null ? ProcessName.None : new ProcessName(mysqld.Pid, mysqld.StartTime);
        if (_last is not { } last || last.Mysqld != process || last.FenceAt != fenceAt || now >= last.At + timing.Heartbeat)
        {
            var order = new GuardDeadline(now, process, fenceAt);
            _guard.Send(order);
            _last = order;
        }
    }

    /// <summary>
    /// True when the guard can kill the mysqld of the last order and knows its deadline; false if it does not answer in time.
    /// </summary>
    public async Task<bool> ConfirmAsync(CancellationToken timeout)
    {
        var order = _last;
        while (order is not null && !timeout.IsCancellationRequested)
        {
            if (_guard.ReadStatus()?.Covers(order) == true)
            {
                return true;
            }

            // There is no event for a change of another process's file.
            await ShortPause.WaitAsync();
        }

        return false;
    }

    /// <summary>Makes sure that there is a guard, and reports to the loop if it is missing for too long.</summary>
    public BackgroundJob Job(LoopPort loop)
    {
        var missing = false;
        return new BackgroundJob("guard", "check the guard of this node", () => timing.Heartbeat, Check);

        void Check()
        {
            var now = BootClock.Now;
            var sign = _guard.ReadStatus();
            _guard.Connect();
            var silence = Silence(now, sign);
            if (!HasAnswered(sign))
            {
                Supervise(sign, silence, now);
            }

            if (missing != GuardPolicy.IsMissing(silence, timing))
            {
                missing = !missing;
                loop.PostOrWait(
                    new ConditionChanged(Condition.Unguarded, missing ? $"the guard of this node is missing: {MissingReason}" : ""));
            }
        }
    }

    public void Dispose() => _guard.Dispose();

    private string MissingReason => own ? $"the agent cannot keep one running; see {log}" : "its service does not run (mysqlha guard)";

    /// <summary>
    /// Counted from the first order without an answer, not from the last answer, because a frozen agent has written no orders meanwhile.
    /// </summary>
    private TimeSpan Silence(Instant now, GuardStatus? sign)
    {
        var answered = sign?.At ?? Instant.Zero;
        if (_last is not { } last || answered >= last.At)
        {
            _unanswered = null;
            return TimeSpan.Zero;
        }

        _unanswered ??= last.At;
        return now - Instant.Later(_unanswered.Value, answered);
    }

    /// <summary>A guard that has answered the last order was running then, and there is no other child that could have ended.</summary>
    private bool HasAnswered(GuardStatus? sign) => sign is not null && sign.At >= _last?.At && (_child == 0 || _child == sign.Guard.Pid);

    private void Supervise(GuardStatus? sign, TimeSpan silence, Instant now)
    {
        if (_child > 0 && !ProcessName.Of(_child).IsAlive)
        {
            _ = LinuxProcess.Reap(_child);
            _child = 0;
        }

        switch (GuardPolicy.Decide(silence, sign?.Guard.IsAlive == true, own, now - _startedAt, timing))
        {
            case GuardAction.Kill:
                GuardLog.Silent(logger, sign!.Guard.Pid);
                Kill(sign.Guard);
                break;
            case GuardAction.Start:
                _startedAt = now;
                Start();
                break;
        }
    }

    private void Start()
    {
        try
        {
            string[] words = [.. ChildProcess.OwnProgram(), "guard", "--data", Path.GetDirectoryName(runDirectory)!, "--until-idle"];
            _child = ChildProcess.Spawn(words[0], words[1..], log, ours: true);
            GuardLog.Started(logger, _child);
        }
        catch (SupervisionException e)
        {
            GuardLog.CannotStart(logger, e.Message);
        }
    }

    private static void Kill(ProcessName process)
    {
        var handle = LinuxProcess.Open(process.Pid);
        if (handle >= 0)
        {
            if (process.IsAlive)
            {
                LinuxProcess.Kill(handle);
            }

            LinuxProcess.Close(handle);
        }
    }
}
