using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// An orderly reboot, as the units in the package do it: a leader is asked to step down, the agent gets SIGTERM, mysqld is killed, and
/// the page cache reaches the disk.
/// </summary>
/// <param name="away">How long the host is down.</param>
internal sealed class SimReboot(World world, SimNode node, TimeSpan away)
{
    private static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);
    private readonly int _boot = node.Boots;
    private readonly long _life = node.AgentLife;

    /// <summary>The host went down, by this reboot or by a power failure.</summary>
    public bool IsOver => _boot != node.Boots;

    public void Begin()
    {
        world.Fault(node, "hosts rebooted", "reboot");
        if (node.Core?.State.Current is not { Closed: false } epoch || epoch.Leader != node.Id || world.Mutation.Effects.RebootsAsLeader)
        {
            StopAgent();
            return;
        }

        var call = 7_000_000 + (node.Number * 1000) + _boot;
        node.StepWhenAwake(new OperatorCalled(call, new StepDownRequest(epoch.Number), World.Operator));
        Wait(() => node.AnsweredCalls.Contains(call), world.Now + HandOverTimeout, StopAgent);
    }

    private void StopAgent()
    {
        node.StepWhenAwake(StopAsked.Instance);
        node.RestEnds = world.Now + (Weights.Timing.Rest * 1.02);
        Wait(() => node.Core!.MayStop, world.Now + StopTimeout, () =>
        {
            node.StopAgent();
            world.After(50_000, GoDown);
        });
    }

    private void GoDown()
    {
        if (IsOver)
        {
            return;
        }

        world.Log(node, "host shuts down cleanly");
        node.KillMysqld("killed for the reboot", byShutdown: world.Mutation.Effects.RebootsUnfenced);
        node.Mysqld.SyncRelayLog();
        node.LosePower();
        world.At(world.Now + away, node.StartAgent);
    }

    /// <summary>Waits for the agent, unless it ends.</summary>
    private void Wait(Func<bool> done, Instant deadline, Action then) => world.After(5_000, () => node.WhenAwake(SimProcess.Agent, () =>
    {
        if (IsOver)
        {
            return;
        }

        if (_life != node.AgentLife || !node.AgentUp || world.Now >= deadline || done())
        {
            then();
        }
        else
        {
            Wait(done, deadline, then);
        }
    }));
}
