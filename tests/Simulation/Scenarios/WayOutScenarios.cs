using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R18: lasting faults are reported truthfully, and there is a way out of each.</summary>
internal static class WayOutScenarios
{
    public static readonly Scenario FailedApplier = new("no failover is promised while a follower cannot apply", 3, s =>
    {
        RepairScenarios.StopAppliers(s, namesTable: false, s[1]);
        s.For(0.5);
        _ = s.DemandTrueForecast();
    });

    public static readonly Scenario NobodyApplies = new("an accepted loss leads to writes although no survivor can apply", 3, s =>
    {
        RepairScenarios.StopAppliers(s, namesTable: false, s[1], s[2]);
        s.For(0.1);
        s[0].LosePower();
        s.DemandHelpfulAdvice();
        s.Demand("AdviceHelps", !s[0].HostUp, "only the lost machine could help");
        s.Demand("NothingSilent", s[1].Core!.State.Epochs.Any(e => !e.Archived.IsEmpty), "the history does not name the lost commit");
    });

    public static readonly Scenario ChosenDies = new("a chosen node that dies keeps no other from leading", 3, s =>
    {
        s.MakeController(s[2]);
        s.Ask(s[2], new FailoverRequest(0, s[1].Id, AcceptDataLoss: true));
        s[1].LosePower();
        s.For(1);
        s.DemandLeader(10, s[0], s[2]);
    });

    public static readonly Scenario CannotStart = new("reinit replaces the data of a mysqld that cannot start", 3, s =>
    {
        foreach (var node in s.AllBut(0))
        {
            node.Mysqld.SystemFileLost = true;
            node.KillMysqld("killed");
        }

        s.DemandHelpfulAdvice();
    });

    public static readonly Scenario DamagedLog = new("a leader from which nobody can receive is replaced", 3, s =>
    {
        s[0].Mysqld.DamageBinlog();
        SimChecks.Start(s.World);
        s.Demand("MajorityLeads", s.Writes(seconds: 8), "writes wait for receivers that fail");
    });

    public static readonly Scenario BrokenReceiver = new("a follower whose receiver fails for good is cloned", 3, s =>
    {
        s[1].Mysqld.BreakReceiver();
        s.For(4);
        s.Demand("Answered", s[0].Core!.View(s[0].LocalNow).Member(s[1].Id) is { Health: not MemberHealth.Ok }, "n1 looks healthy");
    });

    /// <summary>At the end the disk of each leader is slow, because of its load.</summary>
    public static readonly Scenario SlowDisk = new("a leader with a slow disk hands over once", 3, s =>
    {
        Measure(_ => true);
        s.Demand("Undisturbed", !s.Opened(2), "the leader changed although all disks are slow");
        Measure(Script.Writable);
        s.Demand("Answered", s.Opened(2), "the leader with the slow disk stays");
        Measure(Script.Writable);
        s.Demand("Undisturbed", !s.Opened(3), "the leadership moves on and on");

        void Measure(Func<SimNode, bool> isSlow)
        {
            s.World.Nodes.ToList().ForEach(n => n.Step(new SyncMeasured(isSlow(n) ? 200 : 2)));
            s.For(2);
        }
    });
}
