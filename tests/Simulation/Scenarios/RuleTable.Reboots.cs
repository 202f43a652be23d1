using MySqlHa.Failover;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The rows of R23.</summary>
internal static partial class RuleTable
{
    private static RuleRow[] RebootRows =>
    [
        new("R23", RollingRebootScenarios.AllMachines, "a machine goes while a load balancer still uses it",
            new() { Controller = new ControllerRules { DrainBeforeReboot = false } }, "Undisturbed"),
        new("R23", RollingRebootScenarios.AllMachines, "a node counts as back before it has gone",
            new() { Controller = new ControllerRules { RebootNeedsNewBoot = false } }, "Converges"),
        new("R23", RollingRebootScenarios.AllMachines, "a rolling reboot ends with the machine of its controller",
            new() { Controller = new ControllerRules { RebootOutlivesDriver = false } }, "Converges"),
        new("R23", RollingRebootScenarios.OtherFollowerFails, "a machine is rebooted although it alone acknowledges",
            new() { Controller = new ControllerRules { RebootOnlyWhenSafe = false } }, "Undisturbed"),
        new("R23", RollingRebootScenarios.BackupBegins, "a machine is rebooted during a backup",
            new() { Controller = new ControllerRules { RebootAwaitsWork = false } }, "Undisturbed"),
        new("R23", RollingRebootScenarios.SlowRecovery, "a node has ten minutes, whatever it does",
            new() { Controller = new ControllerRules { AwaitNodeThatAdvances = false } }, "Converges"),
    ];
}
