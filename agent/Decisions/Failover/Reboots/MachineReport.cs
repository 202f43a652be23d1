using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>What a rolling reboot has to know about a member's machine.</summary>
public sealed record MachineReport
{
    /// <summary>The agent's service manager reboots the machine when the agent asks for it.</summary>
    public bool CanReboot { get; init; }

    public RebootNeed? Need { get; init; }

    /// <summary>The node's <see cref="MaintenanceWindow"/>; null: it has none.</summary>
    public string? Window { get; init; }

    /// <summary>A base copy, a proof or a rehearsal is running.</summary>
    public bool BacksUp { get; init; }

    /// <summary>A session proxy runs on the node. One that closes its sessions exits after the last one.</summary>
    public bool ProxyRuns { get; init; }
}
