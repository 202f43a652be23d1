using MySqlHa.Configuration;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Reads the status of this node's server.</summary>
internal sealed class ServerProbe(AgentOptions options, string socket, LoopPort loop, Func<bool> isRepairing)
{
    private readonly SignsOfLife _signs = new(socket, options.Timing, TimeProvider.System, () => loop.Post(SignOfLifeNoted.Instance));

    public async Task<EffectResult> ProbeAsync(LocalServer server, int pid, CancellationToken life)
    {
        var wasRepairing = isRepairing();
        var probe = server.ProbeAsync(life);
        await WaitAsync(probe, pid, life);
        if (await probe is ProbeOutcome.Answered or ProbeOutcome.TurnedAway)
        {
            _signs.Answered();
        }

        return await probe switch
        {
            ProbeOutcome.Answered { Status: var status } =>
                new EffectResult
                {
                    Status = SeenServer.StatusOf(BesideRepair(status)) with { RelayLogProblem = RelayLogProblem(status) },
                    MysqldPid = pid,
                },
            ProbeOutcome.TurnedAway turned => EffectResults.Failed(ReasonCodes.TurnedAway, turned.Sentence),
            ProbeOutcome.Unreachable gone => EffectResults.Failed(ReasonCodes.Unreachable, gone.Sentence),
            ProbeOutcome.Hangs hangs => EffectResults.Failed(ReasonCodes.Hangs, hangs.Sentence),
        };

        // A repair switches super_read_only off for itself, which is no reason to fence the server.
        ServerStatus BesideRepair(ServerStatus status) =>
            wasRepairing || isRepairing() ? status with { SuperReadOnly = status.ReadOnly } : status;
    }

    /// <inheritdoc cref="SignsOfLife.WaitAsync"/>
    public Task WaitAsync(Task work, int pid, CancellationToken life) => _signs.WaitAsync(work, pid, life);

    /// <summary>
    /// Checked while it matters: when the applier is off, as after each start, or has something to do. An applier that ended with a read
    /// error has found damage further on.
    /// </summary>
    private string RelayLogProblem(ServerStatus status) =>
        status.Receiver.State == ReplicationState.None || (status.Applier.State == ReplicationState.On && status.AllApplied) ? ""
        : RelayLogFiles.Problem(options.MysqldDirectory) is { } problem ? problem
        : status.Applier is { State: not ReplicationState.On, ErrorNumber: ApplierStatus.CannotRead } applier ? applier.ErrorText : "";
}
