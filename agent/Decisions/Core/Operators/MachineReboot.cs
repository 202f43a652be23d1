using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>R23: this node's part in a rolling reboot.</summary>
internal sealed class MachineReboot(NodeState node)
{
    /// <summary>If the reboot fails, the agent is started again and gets the same order. This spaces its attempts.</summary>
    private static readonly TimeSpan ShortestLife = TimeSpan.FromSeconds(20);

    /// <summary>The agent has to exit, so that its service manager reboots the machine.</summary>
    public bool IsDue { get; private set; }

    public bool ClosesSessions => Stage is RebootStage.Closing or RebootStage.Ordered;

    private RebootStage? Stage =>
        node.State.Rolling?.RebootOf(node.Self) is { } step && step.BootId == node.Options.BootId ? step.Stage : null;

    /// <summary>The replicated state alone starts no reboot, because a restarted agent applies old entries again.</summary>
    public void Requested(NodeId from, RebootOrder order)
    {
        var isCurrent = node.Raft?.Leader == from && node.State.Current is { Closed: false } open && open.Number == order.Epoch;
        if (isCurrent && Stage == RebootStage.Ordered && node.Now - node.StartedAt >= ShortestLife)
        {
            IsDue = true;
        }
    }
}
