using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Which rule is switched off in a run, or which fault is planted; by default none.</summary>
internal sealed record Mutation
{
    public static readonly Mutation None = new();

    public MysqldRules Mysqld { get; init; } = MysqldRules.All;
    public ControllerRules Controller { get; init; } = ControllerRules.All;
    public NodeRules Core { get; init; } = NodeRules.All;
    public StandbyRules Standby { get; init; } = StandbyRules.All;
    public CoreFaults Faults { get; init; } = CoreFaults.None;
    public EffectFaults Effects { get; init; } = EffectFaults.None;
    public ArchiveFaults Archive { get; init; } = ArchiveFaults.None;
    public OutcomeRule Outcome { get; init; } = OutcomeRule.Rules;
    public LostCommand LostCommand { get; init; } = LostCommand.Rules;

    /// <summary>The session proxy reads the server_uuid at each login, not once per node.</summary>
    public bool ReadUuidAtLogin { get; init; } = true;
}
