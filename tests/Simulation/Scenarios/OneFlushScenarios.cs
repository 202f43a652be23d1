using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R24. The leader n0 uses one flush, and the seed decides how much of its redo log survives a power loss.</summary>
internal static class OneFlushScenarios
{
    public static readonly Scenario PowerLoss = new("with one flush, a replay restores the commits that a power loss took", 3, s =>
    {
        SwitchOn(s);
        Commit(s);
        s[0].Mysqld.Analyze(_ => { });
        Commit(s);
        s[0].LosePower();
    });

    public static readonly Scenario XaCommit = new("with one flush, an XA COMMIT that stored only its GTID is finished", 3, s =>
    {
        SwitchOn(s);
        var told = ScriptedBranch.PreparedOn(s, s[0]).End(s[0]);
        s.Until("it is committed", () => told() == true);
        s[0].LosePower();
    });

    public static readonly Scenario CutReplay = new("with one flush, an interrupted replay is repeated", 3, s =>
    {
        SwitchOn(s);
        Commit(s);
        s.Step("n0 loses its power and returns", s[0].LosePower, s[0].StartAgent);
        LosePowerAt(s, RecoveryMoment.DuringReplay);
    });

    public static readonly Scenario CutAfterKill = new("with one flush, a power loss after kill -9 takes no commit", 3, s =>
    {
        SwitchOn(s);
        Commit(s);
        s[0].KillMysqld("killed");
        LosePowerAt(s, RecoveryMoment.BeforeStart);
    });

    /// <summary>T is only prepared on n0. The followers have it, so no rewind cuts it, and the start commits it.</summary>
    public static readonly Scenario CutStart = new("with one flush, no replay follows an interrupted start", 3, s =>
    {
        SwitchOn(s);
        s.AllBut(0).ToList().ForEach(n => n.Mysqld.AcksLost = true);
        var commit = s.Write(s[0]);
        s.Until("the followers have T", () => s.AllBut(0).All(commit.IsOn));
        s[0].KillMysqld("killed");
        s.AllBut(0).ToList().ForEach(n => n.Mysqld.AcksLost = false);
        LosePowerAt(s, RecoveryMoment.DuringStart);
    });

    private static void SwitchOn(Script s)
    {
        var flushes = SimFlushSwitch.Configure(s.World, s[0]);
        s.Until("n0 uses one flush", () => flushes.Engine.SkipsSync);
    }

    private static void Commit(Script s)
    {
        var commit = s.Write(s[0]);
        s.Until("T is acknowledged", () => commit.Ok == true);
    }

    private static void LosePowerAt(Script s, RecoveryMoment moment)
    {
        s[0].Mysqld.Flushes!.PowerFails = reached => reached == moment;
        s.Until("n0 loses its power in the recovery", () => !s[0].HostUp, seconds: 30);
    }
}
