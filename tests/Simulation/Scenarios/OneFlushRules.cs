using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The rows of R24 in <see cref="RuleTable"/>.</summary>
internal static class OneFlushRules
{
    public static RuleRow[] Rows =>
    [
        new("R24", OneFlushScenarios.PowerLoss, "a server starts without a replay",
            new() { Effects = new EffectFaults { SkipsReplay = true } }, "RowsMatchLog"),
        new("R24", OneFlushScenarios.PowerLoss, "all that is not in the engine's GTID set is replayed",
            new() { Effects = new EffectFaults { ReplaysAllMissingGtids = true } }, "RowsMatchLog"),
        new("R24", OneFlushScenarios.PowerLoss, "the replay begins after the last GTID in the engine's set",
            new() { Effects = new EffectFaults { ReplaysAfterLastGtid = true } }, "RowsMatchLog"),
        new("R24", OneFlushScenarios.PowerLoss, "the note is written after the switch to one flush",
            new() { Effects = new EffectFaults { WritesNoteLate = true } }, "RowsMatchLog"),
        new("R24", OneFlushScenarios.CutReplay, "the note is removed before the replay has ended",
            new() { Effects = new EffectFaults { RemovesNoteEarly = true } }, "RowsMatchLog"),
        new("R24", OneFlushScenarios.CutStart, "the note is removed only after the normal start has begun",
            new() { Effects = new EffectFaults { RemovesNoteLate = true } }, "RowsMatchLog"),
        new("R24", OneFlushScenarios.CutAfterKill, "the page cache is not synced after kill -9",
            new() { Effects = new EffectFaults { SkipsSyncAfterKill = true } }, "RowsMatchLog"),
        new("R24", OneFlushScenarios.XaCommit, "the end of an XA transaction counts as done if its GTID is stored",
            new() { Effects = new EffectFaults { LeavesXaEndsUnfinished = true } }, "RowsMatchLog"),
    ];
}
