using Microsoft.Extensions.Logging;
using MySqlHa.Core;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Measures this node's <see cref="MemberView.Job"/>.</summary>
internal sealed class OwnJobWatch(EffectRunner effects, NodeLoop loop)
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    private readonly CatchUp _catchUp = new(() => effects.Running is { } mysqld ? ProcessUsage.WorkOfApplier(mysqld.Pid) : default);
    private JobProgress? _reported;

    public Task RunAsync(ILogger logger, CancellationToken cancellation) =>
        Watching.UntilCancelledAsync("the progress of mysqld", Every, Report, logger, cancellation);

    private void Report()
    {
        var view = loop.View;
        var job = view.Member(view.Self) is { } self ? JobOf(self) : null;
        if (job != _reported)
        {
            _reported = job;
            loop.PostOrWait(new JobMeasured(job));
        }
    }

    private JobProgress? JobOf(MemberView self) => self.Mysqld switch
    {
        MysqldState.Running => effects.Standby.Job ?? _catchUp.Observe(self),
        MysqldState.Cloning when effects.Running is { } mysqld => Clone(mysqld.Pid),
        MysqldState.Cloning or MysqldState.Starting or MysqldState.Initialising => effects.ProgressOfStart(),
        _ => null,
    };

    /// <summary>The process's bytes would go on rising if each attempt failed at the same place.</summary>
    private JobProgress Clone(int pid) =>
        new JobProgress("cloning", effects.ClonedBytes) { Busy = ProcessUsage.WorkOf(pid).IsBusy };
}
