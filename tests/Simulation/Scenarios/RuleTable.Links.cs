using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The rows of R21.</summary>
internal static partial class RuleTable
{
    private static RuleRow[] LinkRows =>
    [
        new("R21", LinkScenarios.LeaderReturns, "a leader opens to clients during a link",
            new() { Mysqld = new MysqldRules { ReadOnlyForLink = false } }, "OneSide"),
        new("R21", LinkScenarios.LeaderReturns, "a leader enables the source's events before the switch",
            new() { Mysqld = new MysqldRules { EventsAfterSwitch = false } }, "EventsOnOneSide"),
        new("R21", LinkScenarios.LeaderReturns, "a former leader's statements name no channel",
            new() { Effects = new EffectFaults { NamesNoChannel = true } }, "Converges"),
        new("R21", LinkScenarios.LeaderReturns, "a channel from before a restart is started again",
            new() { Effects = new EffectFaults { ReusesLinkChannel = true } }, "LinkIsFiltered"),
        new("R21", LinkScenarios.Switchover, "a demotion leaves the channel running",
            new() { Effects = new EffectFaults { DemotesWithLinkChannel = true } }, "NothingAddedLate"),
        new("R21", LinkScenarios.NoAckers, "the channel starts without followers",
            new() { Core = new NodeRules { LinkNeedsAckers = false } }, "Undisturbed"),
        new("R21", LinkScenarios.Backlog, "lag counts from the source's commit",
            new() { Effects = new EffectFaults { LagsFromOriginalCommit = true } }, "Undisturbed"),
        new("R21", LinkScenarios.LateProposal, "a restarted agent continues without a revision of its own",
            new() { Core = new NodeRules { ClaimLink = false } }, "NothingLost"),
        new("R21", LinkScenarios.OldRevision, "a restarted agent acts on an older revision",
            new() { Mysqld = new MysqldRules { RememberLink = false } }, "NothingLost"),
        new("R21", LinkScenarios.LateUnlock, "the source is changed without its named lock",
            new() { Effects = new EffectFaults { ChangesSourceWithoutLock = true } }, "OneSide"),
        new("R21", LinkScenarios.LateLock, "the source is changed without a lease",
            new() { Effects = new EffectFaults { ChangesSourceWithoutLease = true } }, "OneSide"),
        new("R21", LinkScenarios.LostAcks, "waiting commits of the link count as a surplus",
            new() { Mysqld = new MysqldRules { SpareWaitingLinkCommits = false } }, "Undisturbed"),
        new("R21", LinkScenarios.AcceptedLoss, "the position is trusted after an accepted loss",
            new() { Core = new NodeRules { CopyAgainAfterLoss = false } }, "NothingLost"),
    ];
}
