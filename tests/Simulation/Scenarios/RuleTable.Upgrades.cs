using MySqlHa.Failover;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The rows of R22.</summary>
internal static partial class RuleTable
{
    private static RuleRow[] UpgradeRows =>
    [
        new("R22", UpgradeScenarios.WithinSeries, "a node changes its program before the last one has caught up",
            new() { Controller = new ControllerRules { UpgradeInTurn = false } }, "Undisturbed"),
        new("R22", UpgradeScenarios.LateOrder, "a node follows a late order although it alone acknowledges",
            new() { Mysqld = new MysqldRules { UpgradeOnlyIfSpare = false } }, "Undisturbed"),
        new("R22", UpgradeScenarios.LateOrder, "a node counts itself as spare while its receiver restarts",
            new() { Mysqld = new MysqldRules { AttachBeforeUpgrade = false } }, "Undisturbed"),
        new("R22", UpgradeScenarios.ThereAndBack, "no node stays in the old series",
            new() { Controller = new ControllerRules { KeepWayBack = false } }, "Undisturbed"),
        new("R22", UpgradeScenarios.ThereAndBack, "the old program is started on data of the new series",
            new() { Mysqld = new MysqldRules { ReplaceNewerData = false } }, "Converges"),
        new("R22", UpgradeScenarios.Interrupted, "an upgrade that was interrupted keeps no old node",
            new() { Controller = new ControllerRules { KeepWayBack = false } }, "Converges"),
        new("R22", UpgradeScenarios.WayBackLost, "the way back is taken for granted",
            new() { Controller = new ControllerRules { CheckWayBack = false } }, "Undisturbed"),
        new("R22", UpgradeScenarios.BackDuringRetry, "an applier that tries again counts as sound",
            new() { Controller = new ControllerRules { RememberApplierFailure = false } }, "Undisturbed"),
        new("R22", UpgradeScenarios.BackBeforeFailure, "a return waits for ever for a way that is gone",
            new() { Controller = new ControllerRules { GiveUpLostReturn = false } }, "Converges"),
        new("R22", UpgradeScenarios.FinishWithDefect, "the upgrade ends before the last repair",
            new() { Controller = new ControllerRules { UpgradeAwaitsRepair = false } }, "Undisturbed"),
        new("R22", UpgradeScenarios.FailoverWhileKept, "a failover ignores the series",
            new() { Controller = new ControllerRules { PreferLeadersSeries = false } }, "Undisturbed"),
        new("R22", UpgradeScenarios.LoneNewLeader, "the only node of a new series goes on leading",
            new() { Controller = new ControllerRules { LeaveLoneNewSeries = false } }, "Undisturbed"),
    ];
}
