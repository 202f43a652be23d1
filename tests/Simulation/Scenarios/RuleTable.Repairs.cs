using MySqlHa.Core;
using MySqlHa.Failover;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The rows of R17, R18, R27 and R29.</summary>
internal static partial class RuleTable
{
    private static RuleRow[] RepairRows =>
    [
        new("R17", RepairScenarios.BothDiffer, "nothing is repaired",
            new() { Mysqld = new MysqldRules { RepairDefects = false } }, "Converges"),
        new("R17", RepairScenarios.BothDiffer, "all nodes are repaired at once",
            new() { Mysqld = new MysqldRules { RepairInTurn = false } }, "RepairsInTurn"),
        new("R17", RepairScenarios.BadStatement, "every repair is a clone",
            new() { Mysqld = new MysqldRules { RepairTablesInPlace = false } }, "Undisturbed"),
        new("R17", RepairScenarios.OnlyDiffering, "a node that differs may lead",
            new() { Controller = new ControllerRules { OnlySoundLeaders = false } }, "NothingLost"),
        new("R17", RepairScenarios.DamagedLeader, "a damaged leader stays",
            new() { Controller = new ControllerRules { OnlySoundLeaders = false } }, "Answered"),
        new("R17", RepairScenarios.DamagedDonor, "a damaged node donates",
            new() { Mysqld = new MysqldRules { OnlySoundDonors = false } }, "DamageStays"),
        new("R17", RepairScenarios.AlteredTable, "a switchover does not wait for comparisons",
            new() { Controller = new ControllerRules { CompareBeforeSwitchover = false } }, "NothingLost"),
        new("R29", NumberingScenarios.Announced, "readers leave only when a follower has numbered rows",
            new() { Core = new NodeRules { AnnounceNumberings = false } }, "RoutesToTheOpen"),
        new("R29", NumberingScenarios.Failover, "other ids keep a node from leading",
            new() { Controller = new ControllerRules { LeadDespiteOtherIds = false } }, "MajorityLeads"),
        new("R29", NumberingScenarios.HandBack, "a leader stays although another node has the right ids",
            new() { Controller = new ControllerRules { LeadWithRightIds = false } }, "Answered"),
        new("R29", NumberingScenarios.OnlyCopy, "the node with the right ids is cloned",
            new() { Mysqld = new MysqldRules { KeepRightIds = false } }, "NothingLost"),

        new("R18", WayOutScenarios.FailedApplier, "a forecast counts only promises",
            new() { Controller = new ControllerRules { ForecastAckers = false } }, "ForecastHolds"),
        new("R18", WayOutScenarios.NobodyApplies, "the chosen node has to apply everything",
            new() { Mysqld = new MysqldRules { DropInapplicable = false } }, "AdviceHelps"),
        new("R18", WayOutScenarios.NobodyApplies, "the old leader is rewound after an accepted loss",
            new() { Mysqld = new MysqldRules { NoRewindAfterLoss = false } }, "NothingCommittedIsCut"),
        new("R18", WayOutScenarios.ChosenDies, "only the chosen node may lead",
            new() { Controller = new ControllerRules { LimitAcceptedLoss = false } }, "MajorityLeads"),
        new("R18", WayOutScenarios.CannotStart, "reinit needs a running mysqld",
            new() { Mysqld = new MysqldRules { DiscardUnstartable = false } }, "AdviceHelps"),
        new("R18", WayOutScenarios.DamagedLog, "the leader stays whatever receivers report",
            new() { Controller = new ControllerRules { ReplaceUnreadableLeader = false } }, "MajorityLeads"),
        new("R18", WayOutScenarios.BrokenReceiver, "a receiver is restarted for ever",
            new() { Mysqld = new MysqldRules { CloneWhenReceiverFails = false } }, "Converges"),
        new("R18", WayOutScenarios.SlowDisk, "a slow leader stays",
            new() { Controller = new ControllerRules { LeaveSlowDisks = false } }, "Answered"),
        new("R18", WayOutScenarios.SlowDisk, "each slow leader hands over",
            new() { Controller = new ControllerRules { LeaveSlowDisksRarely = false } }, "Undisturbed"),

        new("R15", StatementScenarios.JustEnded, "reports from before the statement's end show that the next leader is ready",
            new() { Core = new NodeRules { AwaitLagOfLongStatement = false } }, "Undisturbed"),
        new("R27", RemedyScenarios.Laggard, "logs stay until every member that is heard has executed them",
            new() { Core = new NodeRules { PurgeBeyondLaggards = false } }, "RoomReturns"),
        new("R27", RemedyScenarios.LastCommitsOnLaggard, "no node fetches the last commits",
            new() { Core = new NodeRules { FetchLastCommits = false } }, "WritesReturn"),
        new("R27", RemedyScenarios.LossAcceptedDuringFetch, "whatever the first set lacks is extra, even if the leader has it",
            new() { Mysqld = new MysqldRules { IgnoreErrants = false } }, "Undisturbed"),
    ];
}
