using MySqlHa.Core;
using MySqlHa.Failover;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The rows of R12: commits wait for acknowledgements.</summary>
internal static class AckRows
{
    public static RuleRow[] All =>
    [
        new("R12", LeaderScenarios.LostAcknowledgements, "where four markers wait no other is written",
            new() { Core = new NodeRules { RepeatMarkers = false }, Mysqld = new MysqldRules { ReplaceStuckLeader = false } },
            "MajorityLeads"),
        new("R12", CloneScenarios.BlockedByCommits, "a leader is killed as soon as a follower has the commits that waited for long",
            new() { Mysqld = new MysqldRules { LetAcksArrive = false } }, "Answered"),
        new("R12", LeaderScenarios.SemiSyncOff, "semi-sync that went off stays off",
            new() { Mysqld = new MysqldRules { RestoreSemiSync = false } }, "NothingLost"),
        new("R12", LeaderScenarios.LostBesideRotation, "what no marker can free is waited for",
            new() { Mysqld = new MysqldRules { ReplaceStuckLeader = false } }, "Answered"),
        new("R12", LeaderScenarios.LostAcknowledgement, "no marker for clients that wait",
            new() { Mysqld = new MysqldRules { MarkForWaiters = false } }, "Answered"),
        new("R12", LeaderScenarios.AcksUnread, "each new commit puts off the kill of a leader that reads no acknowledgements",
            new() { Mysqld = new MysqldRules { IgnoreLaterCommits = false } }, "Answered"),
    ];
}
