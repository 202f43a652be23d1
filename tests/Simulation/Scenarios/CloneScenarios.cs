using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R10: nodes whose data is recreated. n0 led and wrote; its server_id is the same in each of its data directories.</summary>
internal static class CloneScenarios
{
    /// <summary>n0 is cloned from n2, which has not applied T yet: the rest comes from n1, and n0 itself once wrote it.</summary>
    public static readonly Scenario DonorBehind = new("a clone of a follower that is behind is completed", 3, s =>
    {
        s[2].Mysqld.ApplierStalled = true;
        var t = s.Write(s[0]);
        s.Until("T is acknowledged, and on n1 and n2",
            () => t.Ok == true && t.IsOn(s[1]) && s[2].Mysqld.Holds.Contains(s[0].Mysqld.Executed));
        FailOverToN1(s);
        s.Ask(s[0], new ReinitRequest(2, s[0].Id));
        s.Until("n0 is cloned", () => s[0].Mysqld.Clones > 0);
        s.Demand("Copied", !t.IsOn(s[0]), "the scenario needs a donor without T");
        s.Until("n0 follows n1", () => Script.Follows(s[0], s[1]));
        s[2].Mysqld.ApplierStalled = false;
    });

    /// <summary>n0's host fails during a clone, so n0 loses all its data. It must be cloned again, not merely replay binary logs.</summary>
    public static readonly Scenario Interrupted = new("a node whose clone was interrupted is cloned", 3, s =>
    {
        var t = WriteAndFollow(s);
        s[0].Mysqld.PageDamaged = true; // a reinit would begin again by itself
        SimChecks.Start(s.World);
        s.Until("n0 is being cloned", () => s[0].Mysqld.HalfMade);
        s[0].LosePower();
        s.For(1);
        s[0].StartAgent();
        DemandCopied(s, t);
    });

    /// <summary>Only n0's agent is killed, and mysqld continues the clone unsupervised. The resulting data is not served.</summary>
    public static readonly Scenario Unseen = new("a clone that nobody sees to its end is begun again", 3, s =>
    {
        var t = WriteAndFollow(s);
        s[0].Mysqld.PageDamaged = true; // a reinit would begin again by itself
        SimChecks.Start(s.World);
        s.Until("n0 is being cloned", () => s[0].Mysqld.HalfMade);
        s.RestartAgent(s[0]);
        DemandCopied(s, t);
    });

    /// <summary>
    /// n0's data was lost, and n2's mysqld does not start: commits wait for n0, and a CLONE would wait for them. So n0 follows.
    /// </summary>
    public static readonly Scenario WaitedFor = new("a node that lost its data follows where commits wait for it", 3, s =>
    {
        var t = WriteAndFollow(s);
        s[0].LosePower();
        s[0].Mysqld.DropData(); // not by 'reinit', whose request for a clone would outlast the power loss
        Script.BreakMysqld(s[2]);
        s.For(1);
        var waits = s.Write(s[1]);
        s[0].StartAgent();
        _ = s.Within("n0 has T, and the commit is answered", () => waits.Ok is not null && t.IsOn(s[0]), 10);
        s.Demand("Answered", waits.Ok == true && t.IsOn(s[0]),
            "n0 is up but lacks its own earlier writes, or a commit waits for it");
    });

    /// <summary>
    /// As above, but n1 has purged binary logs, so n0 must be cloned from n1, whose commits wait for n0. The clone does not wait for these
    /// commits, and none of them is confirmed to a client.
    /// </summary>
    public static readonly Scenario CopiedFromWhoWaits = new("a leader whose commits wait for a node gives it its data", 3, s =>
    {
        var t = WriteAndFollow(s);
        s[1].Mysqld.ExpireLogs();
        s.Ask(s[0], new ReinitRequest(2, s[0].Id));
        s.Until("n0 is being cloned", () => s[0].Mysqld.HalfMade);
        s[0].LosePower();
        Script.BreakMysqld(s[2]);
        s.For(1);
        var waits = s.Write(s[1]);
        s[0].StartAgent();
        _ = s.Within("n0 has T", () => Script.Follows(s[0], s[1]) && t.IsOn(s[0]), seconds: 30);
        s.Demand("Copied", t.IsOn(s[0]), "n0 is up but never gets the data");
        s.DemandLeader(seconds: 10, s[0], s[1]);
        s.Demand("Answered", waits.Ok == false, "an unacknowledged commit did not fail");
    });

    /// <summary>
    /// As above, and n0 fails again after n1's mysqld was killed for the clone. n1 leads again. It sees no node that needs a clone, but
    /// knows that no follower could acknowledge a marker. So no commit blocks n0's clone when n0 returns.
    /// </summary>
    public static readonly Scenario LostAgain = new("a leader that is started anew knows who has long been missing", 3, s =>
    {
        var t = WriteAndFollow(s);
        s[1].Mysqld.ExpireLogs();
        s.Ask(s[0], new ReinitRequest(2, s[0].Id));
        s.Until("n0 is being cloned", () => s[0].Mysqld.HalfMade);
        s[0].LosePower();
        Script.BreakMysqld(s[2]);
        s.For(1);
        _ = s.Write(s[1]);
        s[0].StartAgent();
        s.Until("n1's mysqld is ended", () => !s[1].Mysqld.Running, seconds: 30);
        s[0].LosePower();
        s.Until("n1 leads on", () => s.Leads(s[1], 3), seconds: 20);
        var life = s[1].Mysqld.Life;
        s.For(3);
        s[0].StartAgent();
        _ = s.Within("n0 has T", () => Script.Follows(s[0], s[1]) && t.IsOn(s[0]), seconds: 30);
        s.Demand("Undisturbed", s[1].Mysqld.Life == life,
            "n1's mysqld was killed a second time, for a marker that nobody could acknowledge");
        s.DemandLeader(seconds: 10, s[0], s[1]);
    });

    /// <summary>
    /// n2, the only acker, is cloned from the leader n0, because n1 is unreachable. Then a commit waits for n2, and the clone for that
    /// commit. n1 returns. It is tagged nosync, so it can be a donor but acknowledges nothing.
    /// </summary>
    public static readonly Scenario BlockedByCommits = new("a clone that waits for the leader's commits is taken from a follower", 3, s =>
    {
        PreferenceScenarios.Tag(s, s[1], new NodeTags(NoSync: true));
        s.Until("an epoch counts on n2 alone",
            () => s[0].Core!.State.Current is { Established: true, Ackers: [var only] } && only == s[2].Id);
        s.For(1);
        s[0].Mysqld.ExpireLogs();
        s.CutControl(s[1]);
        s.For(4);
        s.Ask(s[2], new ReinitRequest(2, s[2].Id));
        s.Until("n2 is being cloned", () => s[2].Mysqld.HalfMade);
        var (life, waits) = (s[0].Mysqld.Life, s.Write(s[0]));
        s.HealControl(s[1]);
        _ = s.Within("the commit is answered", () => waits.Ok is not null, seconds: 30);
        s.Demand("Answered", waits.Ok == true && s[2].Mysqld.Clones == 1, "a commit waits for n2, whose clone waits for that commit");
        s.Demand("Undisturbed", s[0].Mysqld.Life == life, "the leader's mysqld was killed although a follower could be the donor");
    });

    /// <summary>
    /// n2 is in maintenance with its mysqld stopped, and n0's machine is replaced. The new machine must acknowledge commits.
    /// </summary>
    public static readonly Scenario Replaced = new("a new machine acknowledges where no other can", 3, s =>
    {
        FailOverToN1(s);
        s.Ask(s.Controller!, new MaintenanceRequest(0, s[2].Id, 600_000, "a new disk"));
        s.Until("all know it", () => s.World.Nodes.All(n => n.Core!.State.Maintenance.ContainsKey(s[2].Id)));
        s[2].KillMysqld("shut down", byShutdown: true);
        s.Step("n0's machine is destroyed", s[0].Retire);
        var waits = s.Write(s[1]);
        var added = s.World.AddNode(inPlaceOf: s[0]);
        added.StartAgent();
        _ = s.Within("n3 follows", () => Script.Follows(added, s[1]), seconds: 40);
        s.Demand("Copied", Script.Follows(added, s[1]), "n3 is up but never gets the data");
        s.DemandLeader(seconds: 40, s[1], added);
        s.Demand("Answered", waits.Ok == false, "an unacknowledged commit did not fail");
        s.Ask(s.Controller!, new MaintenanceRequest(0, s[2].Id, null, null));
    });

    /// <summary>n2's max_allowed_packet is too small for a clone, so n2 keeps its data and keeps following.</summary>
    public static readonly Scenario NotCloneable = new("a node that could not be cloned keeps its data", 3, s =>
    {
        var before = s[2].Mysqld.Clone;
        s[2].Mysqld.Clone = before with { MaxAllowedPacket = 1 << 20 };
        s.For(1);
        var life = s[2].Mysqld.Life;
        s.Ask(s[2], new ReinitRequest(1, s[2].Id));
        s.For(5);
        s.Demand("Undisturbed", s[2].Mysqld.Life == life && Script.Follows(s[2], s[0]),
            "n2 was healthy, but was stopped for a clone that MySQL refuses");
        s[2].Mysqld.Clone = before;
    });

    private static ScriptedCommit WriteAndFollow(Script s)
    {
        var t = s.Write(s[0]);
        s.Until("T is on all", () => t.Ok == true && t.IsOn(s[1]) && t.IsOn(s[2]));
        FailOverToN1(s);
        return t;
    }

    private static void FailOverToN1(Script s)
    {
        s.AskFailover(to: s[1]);
        s.Until("n1 leads, and the others follow",
            () => s.Leads(s[1], 2) && Script.Writable(s[1]) && Script.Follows(s[0], s[1]) && Script.Follows(s[2], s[1]));
        s.For(0.5);
    }

    private static void DemandCopied(Script s, ScriptedCommit t)
    {
        s.Until("n0 follows n1", () => Script.Follows(s[0], s[1]), seconds: 20);
        s.For(1);
        s.Demand("Copied", s[0].Mysqld.Clones > 0 && t.IsOn(s[0]), "n0 lost its data, and was not cloned");
    }
}
