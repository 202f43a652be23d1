using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The rows of R25 and R26 in <see cref="RuleTable"/>.</summary>
internal static class StandbyRows
{
    public static RuleRow[] All =>
    [
        new("R25", StandbyScenarios.ThereAndBack, "a standby opens to clients",
            new() { Standby = new StandbyRules { OnlyPrimaryWrites = false } }, "OnePrimary"),
        new("R25", StandbyScenarios.ThereAndBack, "a standby runs events",
            new() { Mysqld = new MysqldRules { EventsAfterSwitch = false } }, "EventsOnOneSide"),
        new("R25", StandbyScenarios.Forced, "a primary ignores its promoted standby",
            new() { Standby = new StandbyRules { CloseWhenReplaced = false } }, "OnePrimary"),
        new("R25", StandbyScenarios.RegionLost, "markers count as writes that the standby never got",
            new() { Effects = new EffectFaults { CountsMarkersAsLost = true } }, "LostAreListed"),
        new("R25", StandbyScenarios.SlowBucket, "a primary with a standby opens before it has read the turn",
            new() { Standby = new StandbyRules { ReadTurnBeforeOpening = false } }, "NoWriteWhenReplaced"),
        new("R25", StandbyScenarios.OldRevision, "a restarted agent acts on an older standby record",
            new() { Standby = new StandbyRules { RememberStandby = false } }, "NoWriteWhenReplaced"),
        new("R25", StandbyScenarios.LateClaim, "a primary stops waiting for its standby without a turn",
            new() { Faults = new CoreFaults { ReopensWithoutTurn = true } }, "NoWriteWhenReplaced"),
        new("R25", StandbyScenarios.LateClaim, "a standby opens although its primary has kept the turn",
            new() { Standby = new StandbyRules { WinTurn = false } }, "PlannedLosesNothing"),
        new("R25", StandbyScenarios.TwoAtOnce, "a standby ignores that another has taken the turn",
            new() { Standby = new StandbyRules { WinTurn = false } }, "Answered"),
        new("R25", StandbyScenarios.NoFinalSet, "a standby opens without the final set",
            new() { Standby = new StandbyRules { ApplyFinalSet = false } }, "PlannedLosesNothing"),
        new("R25", StandbyScenarios.OtherSettings, "a standby that differs opens without the operator's consent",
            new() { Standby = new StandbyRules { RefuseDifferent = false } }, "PromotedIsEqual"),
        new("R26", StandbyScenarios.CutOff, "a former primary keeps its lost writes as a standby",
            new() { Standby = new StandbyRules { CopyDivergedData = false } }, "StandbyIsEqual"),
        new("R26", StandbyScenarios.Gap, "a standby ignores a gap",
            new() { Effects = new EffectFaults { AppliesAnyObject = true } }, "StandbyIsEqual"),
        new("R26", StandbyScenarios.LossOnPrimary, "a standby keeps what its primary has given up",
            new() { Effects = new EffectFaults { AppliesAnyObject = true } }, "StandbyIsEqual"),
        new("R26", StandbyScenarios.LossOnStandby, "a standby trusts its position after an accepted loss",
            new() { Standby = new StandbyRules { CopyStandbyAfterLoss = false } }, "StandbyIsEqual"),
        new("R26", StandbyScenarios.HolderDies, "a standby takes its old data for the new copy",
            new() { Standby = new StandbyRules { RequireCopyMark = false } }, "PromotedAsNamed"),
        new("R26", StandbyScenarios.HolderCrashes, "a standby takes no copy after a gap",
            new() { Effects = new EffectFaults { AppliesAnyObject = true } }, "Copied"),
        new("R26", StandbyScenarios.GapAtChange, "a standby with a gap follows the new primary",
            new() { Standby = new StandbyRules { CopyDivergedData = false } }, "StandbyIsEqual"),
    ];
}
