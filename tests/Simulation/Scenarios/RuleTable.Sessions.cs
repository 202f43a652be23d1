using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The rows of R19 and R20.</summary>
internal static partial class RuleTable
{
    private static RuleRow[] SessionRows =>
    [
        new("R19", SessionScenarios.UnreportedCommit, "the mark is not read after an error",
            new() { LostCommand = new LostCommand { ReadMarkAfterUnreportedCommits = false } }, "AnswersAreTrue"),
        new("R19", SessionScenarios.NewUuid, "one server_uuid is remembered per node",
            new() { ReadUuidAtLogin = false }, "NothingRunsTwice"),
        new("R19", SessionScenarios.PartlyDone, "one commit in the log counts for the whole command",
            new() { LostCommand = new LostCommand { ClosePartlyDone = false } }, "AnswersAreTrue"),
        new("R19", SessionScenarios.StillRunning, "a new epoch counts as the end of old connections",
            new() { Outcome = new OutcomeRule { RequireRestart = false } }, "NothingRunsTwice"),
        new("R19", SessionScenarios.Gap, "what is in no kept log counts as not committed",
            new() { Outcome = new OutcomeRule { RequireEveryTransaction = false } }, "AnswersAreTrue"),

        new("R20", SessionScenarios.HandOver, "a hand-over does not wait for proxies",
            new() { Core = new NodeRules { WaitForProxies = false } }, "NoSessionInterrupted"),
        new("R20", SessionScenarios.LeaderStopsFirst, "a leader that stops first does not wait for proxies",
            new() { Core = new NodeRules { WaitForProxies = false } }, "NoSessionInterrupted"),
        new("R20", SessionScenarios.SlowSaving, "the last hold is as short as the first",
            new() { Core = new NodeRules { SaveInLastHold = false } }, "NoSessionInterrupted"),
        new("R20", SessionScenarios.NoTarget, "the longer way announces no next leader",
            new() { Core = new NodeRules { AnnounceOnLongerWay = false } }, "NoSessionInterrupted"),
        new("R20", SessionScenarios.LateHandOver, "the switchover goes on after a released last hold",
            new() { Core = new NodeRules { RepeatLastHold = false } }, "NoSessionInterrupted"),
        new("R20", LinkScenarios.Sessions, "a link does not wait for proxies",
            new() { Core = new NodeRules { DrainForLink = false } }, "NoSessionInterrupted"),
    ];
}
