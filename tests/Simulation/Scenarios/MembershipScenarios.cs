using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>Which nodes may acknowledge if not all members are ackers.</summary>
internal static class MembershipScenarios
{
    /// <summary>
    /// n3 follows but is not an acker. Only n3 receives T, and then n0 fails. n1 and n2 suffice for a failover, so T must not have been
    /// acknowledged.
    /// </summary>
    public static readonly Scenario OnlyAckersAcknowledge = new("what a node that is no acker received does not count", 3, s =>
    {
        var follower = s.AddFollower(s[0]);
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        var commit = s.Write(s[0]);
        s.Until("n3 has it", () => follower.Mysqld.Rows.Contains(commit.Content));
        s[0].LosePower();
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>
    /// n2's disk is restored from an older copy, which loses its later votes, promises and log entries. The other nodes report this and n2
    /// no longer counts. After it is recreated, it is a normal member.
    /// </summary>
    public static readonly Scenario DiskWentBack = new("a node whose disk went back to an older copy counts no more", 3, s =>
    {
        var goBack = s[2].Disk.Copy();
        s.MakeController(s[1]);
        s.Ask(s[1], new VotersRequest(0, 5));
        s.Until("n2 has applied it", () => s[2].Core!.State.VotersTarget == 5);
        s.Ask(s[1], new VotersRequest(0, 3));
        s.For(1);
        s.Step("n2's machine is put back to its snapshot", s[2].LosePower, goBack);
        s.For(3);
        s[2].StartAgent();
        s.Demand("Answered", s.Within("all say so", () => s.World.Nodes.All(n => Reports(n, "disk-went-back")), 10),
            "no node reports that n2's disk went back");
        s.For(2);
        s.Demand("Answered", !s[2].Mysqld.Running && s[2].Core!.RaftTerm == 0, "n2 goes on as if it had forgotten nothing");
        s[2].Retire();
        var anew = s.World.AddNode(inPlaceOf: s[2]);
        anew.StartAgent();
        s.Until("the new node votes, and n2 is removed",
            () => s[0].Core!.Voters.Contains(anew.Id) && !s[0].Core!.State.Members.ContainsKey(s[2].Id), seconds: 60);
    });

    /// <summary>
    /// Somebody upgrades a cluster of an old release node by node, and the leader n0 is left. It gets no entry, which it might misread. The
    /// others name it and replace it, and it follows them when it is upgraded too.
    /// </summary>
    public static readonly Scenario OlderAgent = new("a member with an older agent is named, and is given no orders", 3, s =>
    {
        _ = s.WriteReceivedBy(s[0], s[1]);
        s.World.Wire = frame => frame is ReportFrame { Report: var report } && report.Node == s[0].Id
            ? new ReportFrame(report with { Understands = MemberReport.Oldest - 1, AgentVersion = "0.5.0" })
            : frame;
        s.For(1);
        _ = s.Write(s[0]);
        s.For(5);
        s.Ask(s[1], new VotersRequest(0, 5));
        s.Until("n1 has applied it", () => s[1].Core!.State.VotersTarget == 5);
        s.For(1);
        s.Demand("Answered", s[0].Core!.State.VotersTarget != 5, "n0 has got an entry of the log from a newer agent");
        s.DemandLeader(10, s[1], s[2]);
        var alarms = s[1].Core!.View(s[1].LocalNow).Verdict.Alarms;
        var isInVerdict = alarms.Any(a => a.Member == s[0].Id && a.Text.Contains("stop all agents", StringComparison.Ordinal));
        s.Demand("Answered", isInVerdict && s.AllBut(0).All(n => Reports(n, "older-agent")), "n0 is not named, with the upgrade step");

        s.Ask(s[1], new VotersRequest(0, 3));
        s.Step("n0 is upgraded", s[0].StopAgent, () => s.World.Wire = frame => frame, s[0].StartAgent);
        s.Until("n0 follows", () => s.AllBut(0).Any(n => Script.Follows(s[0], n)), seconds: 60);
        s.Demand("Answered", !s.World.Nodes.Any(n => Reports(n, "older-agent")), "n0 is still named after its upgrade");
    });

    private static bool Reports(SimNode node, string code) => node.Core!.View(node.LocalNow).Reasons.Any(r => r.Code == code);

    /// <summary>
    /// n0 loses all persistent state except its id, including its log and votes. n2 lacks the last entry that n0 and n1 committed, so n0
    /// and n2 would form a majority without it. n0 is therefore not admitted under its id. It is removed, and the others continue.
    /// </summary>
    public static readonly Scenario RecordLost = new("a voter that lost its record does not vote any more", 3, s =>
    {
        s.MakeController(s[1]);
        s.CutControl(s[2]);
        s.Ask(s[1], new VotersRequest(0, 5));
        s.Until("n0 and n1 have applied it", () => s[0].Core!.State.VotersTarget == 5 && s[1].Core!.State.VotersTarget == 5);
        s.Step("n1's agent is away, and n0's disk is lost", s[1].StopAgent, s[0].LosePower, s[0].Disk.Lose, s[0].Mysqld.DropData);
        s.HealControl(s[2]);
        s[0].StartAgent();
        s.For(5);
        s[1].StartAgent();
        s.Until("another leads", () => s.AllBut(0).Any(n => Script.Writable(n)), seconds: 20);
        s.For(2);
        s.Ask(s.Controller!, new RemoveRequest(0, s[0].Id));
        s.Until("n0 is no member", () => s.AllBut(0).All(n => !n.Core!.State.Members.ContainsKey(s[0].Id)), seconds: 30);
        s[0].Retire();
    });
}
