using MySqlHa.Core;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Standby;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Measures this node's <see cref="MemberView.Job"/>.</summary>
internal sealed class ProgressJob(MysqldSetup setup, MysqldHost host, DataEffects data, StandbyRunner standby, LoopPort loop)
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    private readonly CatchUp _catchUp = new(() => host.Running is { } mysqld ? ProcessUsage.WorkOfApplier(mysqld.Pid) : default);
    private JobProgress? _reported;

    public BackgroundJob Define() => new("progress", "measure the progress of mysqld", () => Every, Report);

    private void Report()
    {
        var view = loop.KnownView;
        var job = view.Member(view.Self) is { } self ? JobOf(self) : null;
        if (job != _reported)
        {
            _reported = job;
            loop.PostOrWait(new JobMeasured(job));
        }
    }

    private JobProgress? JobOf(MemberView self) => self.Mysqld switch
    {
        MysqldState.Running => standby.Job ?? _catchUp.Observe(self),
        MysqldState.Cloning when host.Running is { } mysqld => Clone(mysqld.Pid),
        MysqldState.Cloning or MysqldState.Starting or MysqldState.Initialising => MysqldProcess.ProgressOfStart(setup.Options),
        _ => null,
    };

    /// <summary>The process's bytes would go on rising if each attempt failed at the same place.</summary>
    private JobProgress Clone(int pid) =>
        new JobProgress("cloning", data.ClonedBytes) { Busy = ProcessUsage.WorkOf(pid).IsBusy };
}
