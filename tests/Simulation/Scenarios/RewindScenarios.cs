using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R10: a leader's unacknowledged commits. In each scenario, T is only in n0's binary log when n0 dies.</summary>
internal static class RewindScenarios
{
    /// <summary>n0's host fails and returns after the failover. T is archived and cut, and n0 follows with its own data.</summary>
    public static readonly Scenario HostBack = new("a returning leader's tail is cut", 3, s =>
    {
        var t = WriteAlone(s);
        s[0].LosePower();
        s.DemandLeader(10, s[1], s[2]);
        s.World.Network.Heal();
        s[0].StartAgent();
        DemandRewound(s, t);
    });

    /// <summary>Only n0's mysqld is killed. Its agent, which could start it at once, waits to learn what to cut.</summary>
    public static readonly Scenario MysqldBack = new("a killed leader waits for its successor", 3, s =>
    {
        var t = WriteAlone(s);
        s.Step("n0's mysqld is killed", () => s[0].KillMysqld("killed"));
        s.DemandLeader(10, s[1], s[2]);
        s.World.Network.Heal();
        DemandRewound(s, t);
    });

    /// <summary>n1 and n2 can commit without n0, so n0 does nothing until they have.</summary>
    public static readonly Scenario FirstCommitFirst = new("a killed leader is started after the first commit of its successor", 3, s =>
    {
        var killed = s.World.Now;
        s.Step("n0's mysqld is killed", () => s[0].KillMysqld("killed"));
        s.Until("n0's log is cut", () => s[0].Core!.Local.Rewindable == 0);
        var waited = s[0].Core!.State.Current is { Number: 2, Established: true } || s.World.Now - killed >= Weights.Timing.FirstCommit;
        s.Demand("Undisturbed", waited, "n0 began to start while clients waited for the first commit of epoch 2");
        s.Until("n0 follows", () => s[0].Mysqld.Receiver is { Attached: true });
    });

    /// <summary>
    /// n2 is briefly unreachable when n0's mysqld dies, so n0's promise is briefly needed. n0 does not start mysqld for that promise, and
    /// keeps its data whichever node leads next.
    /// </summary>
    public static readonly Scenario PromisedAtRest = new("a crashed leader is not started to promise", 3, s =>
    {
        s.MakeController(s[1]);
        s.CutControl(s[2]);
        s.For(2);
        _ = WriteAlone(s);
        s.Step("n0's mysqld is killed", () => s[0].KillMysqld("killed"));
        s.For(0.1);
        s.World.Network.Heal();
        s.DemandLeader(10, [.. s.World.Nodes]);
        s.For(3);
        s.Demand("Rewound", s[0].Mysqld.Clones == 0, "n0 was cloned because its start committed T before the next epoch was known");
    });

    /// <summary>n2 is unreachable, so n0 has to lead again, but its mysqld is very slow to start. Then n2 returns.</summary>
    public static readonly Scenario SlowStart = new("others lead where the chosen leader's mysqld takes long to start", 3, s =>
    {
        s[0].Mysqld.SlowStart = TimeSpan.FromSeconds(40);
        s.MakeController(s[1]);
        s.CutControl(s[2]);
        s.For(2);
        _ = WriteAlone(s);
        s.Step("n0's mysqld is killed", () => s[0].KillMysqld("killed"));
        s.Until("epoch 2 is opened for n0", () => s.Opened(2));
        s.World.Network.Heal();
        s.DemandLeader(seconds: 25, s[1], s[2]);
    });

    /// <summary>n0's agent dies after archiving T but before cutting it, and again after the cut but before reporting it.</summary>
    public static readonly Scenario Interrupted = new("an interrupted rewind is done again", 3, s =>
    {
        var t = WriteAlone(s);
        s[0].Mysqld.RewindPause = TimeSpan.FromSeconds(0.5);
        s.Step("n0's mysqld is killed", () => s[0].KillMysqld("killed"));
        s.Until("T is archived", () => s[0].Mysqld.Archives.Count > 0);
        s.For(0.1);
        s.RestartAgent(s[0]);
        s.Until("T is cut", () => !t.IsOn(s[0]));
        s.For(0.1);
        s.RestartAgent(s[0]);
        s[0].Mysqld.RewindPause = TimeSpan.Zero;
        s.World.Network.Heal();
        DemandRewound(s, t);
    });

    /// <summary>
    /// Semi-sync is disabled manually on n0, and its agent notices. The engine has committed T, so T is archived and n0 is cloned.
    /// </summary>
    public static readonly Scenario SwitchedOff = new("what the engine committed is archived, and the node cloned", 3, s =>
    {
        Isolate(s);
        s.Step("semi-sync is switched off by hand", s[0].Mysqld.SwitchSemiSyncOff);
        s.For(1);
        s.Step("n0 commits T and is lost", () => s.WriteUnheard(s[0]), s[0].LosePower);
        s.DemandLeader(10, s[1], s[2]);
        s.World.Network.Heal();
        s[0].StartAgent();
        DemandArchived(s);
    });

    /// <summary>
    /// As above, but n0 dies before the next probe. T is cut but remains in the engine, which the agent detects after the start.
    /// </summary>
    public static readonly Scenario FoundAfterStart = new("what the cut did not undo is found before the node follows", 3, s =>
    {
        Isolate(s);
        s.Step("semi-sync is switched off by hand", s[0].Mysqld.SwitchSemiSyncOff, () => s.WriteUnheard(s[0]), s[0].LosePower);
        s.DemandLeader(10, s[1], s[2]);
        s.World.Network.Heal();
        s[0].StartAgent();
        DemandArchived(s);
    });

    /// <summary>T is cut, and a row stays behind that no transaction accounts for: the checksum differs, and n0 is cloned.</summary>
    public static readonly Scenario Differing = new("data that differs after a rewind is cloned", 3, s =>
    {
        var t = WriteAlone(s);
        s[0].Mysqld.RewindPause = TimeSpan.FromSeconds(0.1);
        s.Step("n0's mysqld is killed", () => s[0].KillMysqld("killed"));
        s.Until("T is cut", () => !t.IsOn(s[0]));
        s[0].Mysqld.KeepStray();
        s.World.Network.Heal();
        DemandArchived(s);
        s.For(6);
        s.Demand("Converges", s[0].Mysqld.Clones == 1, "n0 follows with other data than the leader's");
    });

    /// <summary>An XA transaction that all nodes have precedes T in n0's binary log.</summary>
    public static readonly Scenario AfterXa = new("a tail is cut behind an XA transaction that stays", 3, s =>
    {
        _ = s[0].Mysqld.Branches.Begin("x", s.World.NextContent());
        s[0].Mysqld.Branches.Prepare("x", _ => { });
        s.Until("all have prepared it", () => s.World.Nodes.All(n => n.Mysqld.Branches.Prepared.Count == 1));
        var t = WriteAlone(s);
        s.Step("n0's mysqld is killed", () => s[0].KillMysqld("killed"));
        s.DemandLeader(10, s[1], s[2]);
        s.World.Network.Heal();
        DemandRewound(s, t);
    });

    /// <summary>T is CREATE DATABASE. Its client repeats it on the next leader, and n0 has to apply that.</summary>
    public static readonly Scenario SchemaAgain = new("an undone CREATE DATABASE can be repeated", 3, s => RepeatSchema(s, () => { }));

    /// <summary>The same, and n0's agent is restarted while the mysqld that it started undoes T.</summary>
    public static readonly Scenario SchemaAfterAdoption = new("an undone CREATE DATABASE can be repeated under the next agent", 3, s =>
        RepeatSchema(s, () => s.RestartAgent(s[0])));

    private static void RepeatSchema(Script s, Action whileItStarts)
    {
        Isolate(s);
        var t = s.CreateDatabase(s[0]);
        s.Step("n0's mysqld is killed", () => s[0].KillMysqld("killed"));
        s.Until("it starts again", () => s[0].Mysqld.Running);
        whileItStarts();
        s.DemandLeader(10, s[1], s[2]);
        s.World.Network.Heal();
        _ = s.CreateDatabase(s.World.Nodes.First(Script.Writable));
        s.Until("n0 has the schema", () => s[0].Mysqld.Schemas.Count == 1);
        DemandRewound(s, t);
    }

    private static void Isolate(Script s)
    {
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
    }

    private static ScriptedCommit WriteAlone(Script s)
    {
        Isolate(s);
        return s.Write(s[0]);
    }

    private static void DemandArchived(Script s)
    {
        s.Until("n0 follows", () => s[0].Mysqld.Receiver is { Attached: true });
        s.For(1);
        var named = s[1].Core!.State.Epochs.Any(e => e.Archived.Any(a => a.Node == s[0].Id));
        s.Demand("NothingSilent", named, "n0 lost T, and the history names no archive");
    }

    private static void DemandRewound(Script s, ScriptedCommit t)
    {
        DemandArchived(s);
        s.Demand("Rewound", s[0].Mysqld.Clones == 0 && !t.IsOn(s[0]), "n0 was cloned, though cutting T off was enough");
    }
}
