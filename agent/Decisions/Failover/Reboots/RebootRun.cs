using System.Text.Json.Serialization;

namespace MySqlHa.Failover;

/// <summary>Makes a <see cref="RollingRestart"/> reboot the machines.</summary>
/// <param name="TimeoutMilliseconds">How long each node may take to return.</param>
/// <param name="InterruptWrites">The only voter may be rebooted.</param>
/// <param name="InWindow">The maintenance window began it, so a node is begun only while its window is open.</param>
public sealed record RebootRun(long TimeoutMilliseconds, bool InterruptWrites, bool InWindow)
{
    /// <summary>The work that has to end before the next step; null: none.</summary>
    public string? Awaits { get; init; }

    /// <summary>The operator has set no time limit, so a node that advances gets more time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AwaitsProgress { get; init; }
}

/// <summary>The reboot of one machine.</summary>
/// <param name="BootId">The boot that is to end. A node with another boot id has been rebooted.</param>
/// <param name="Since">When the stage began, by the controller's wall clock.</param>
public sealed record RebootStep(string BootId, RebootStage Stage, long Since);

public enum RebootStage
{
    /// <summary>The node fails its health checks, and serves until load balancers have noticed.</summary>
    Leaving,

    /// <summary>Its session proxy accepts no clients, and closes each session between two transactions.</summary>
    Closing,

    /// <summary>The node may have got the order to reboot.</summary>
    Ordered,
}
