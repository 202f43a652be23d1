using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using static MySqlHa.Tests.Simulation.Scenarios.StandbyScript;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R25 and R26: the primary A, and its standbys B and C. A cluster has one node where its failovers do not matter.</summary>
internal static class StandbyScenarios
{
    public static readonly Scenario ThereAndBack = WithStandby("writes move to a standby and back", 3, 3, (s, a, b) =>
    {
        s.Promote(b);
        s.DemandFollowing();
        s.Promote(a);
        s.DemandFollowing();
        s.DemandCopies(a, 0);
        s.DemandCopies(b, 1);
    });

    public static readonly Scenario RegionLost = WithStandby("a lost primary returns, and rejoins as a standby", 3, 1, (s, a, b) =>
    {
        a.LosePower();
        var answer = s.AnswerTo(b, b.Ask(StandbyAction.Promote));
        s.Demand("Answered", answer?.Reason.Code == "primary-silent", $"without --accept-data-loss the answer is {answer}");
        s.Promote(b, acceptsLoss: true);
        a.StartAgents();
        s.Until("A lists its lost writes", () => a.Record!.Lost is not null, 20);
    });

    public static readonly Scenario SlowBucket = WithStandby("a primary returns while its promoted standby is down", 1, 1, (s, a, b) =>
    {
        a.LosePower();
        s.Promote(b, acceptsLoss: true);
        b.LosePower();
        a.Access.ExtraDelay = TimeSpan.FromSeconds(3.5);
        a.StartAgents();
        s.For(6);
    });

    public static readonly Scenario CutOff = WithStandby("a primary without the bucket writes beside its standby", 1, 1, (s, a, b) =>
    {
        a.Access.IsCut = true;
        s.Promote(b, acceptsLoss: true);
        s[0].KillMysqld("killed");
        s.Demand("MajorityLeads", s.Within("A opens again", () => a.Writable is not null, 12), "A stays closed without the bucket");
    });

    public static readonly Scenario Forced = WithStandby("a standby is forced to open without the bucket", 1, 1, (s, a, b) =>
    {
        b.Access.IsCut = true;
        s.Promote(b, force: true);
        b.Access.IsCut = false;
        s.Until("A is fenced", () => a.Record!.Phase == StandbyPhase.Fenced, 20);
    });

    public static readonly Scenario LateClaim = WithStandby("a standby loses the bucket before it takes its turn", 1, 1, (s, a, b) =>
    {
        a.Bucket.Once("B Drain: own position", _ => b.Access.IsCut = true);
        _ = b.Ask(StandbyAction.Promote);
        s.Until("B has logged its claim", () => b.Record!.Phase == StandbyPhase.Promoting);
        s.Until("A opens again", () => a.Writable is not null, 12);
    });

    public static readonly Scenario NoFinalSet = WithStandby("a standby cannot read its primary's last commits", 1, 1, (s, a, b) =>
    {
        a.Bucket.Once("B CatchUp: ended", _ => a.Backups.IsUnreadable = true);
        var answer = s.AnswerTo(b, b.Ask(StandbyAction.Promote));
        s.Demand("Answered", answer?.Reason.Code == "standby-incomplete", $"the answer is {answer}");
    });

    public static readonly Scenario OtherSettings = WithStandby("a standby lacks a setting of its primary", 1, 1, (s, a, b) =>
    {
        b.LacksSetting = true;
        var answer = s.AnswerTo(b, b.Ask(StandbyAction.Promote));
        s.Demand("Answered", answer?.Reason.Code == "standby-differs", $"the answer is {answer}");
        s.Demand("Undisturbed", a.Writable is not null, "A has closed for a promotion that was refused");
        s.Promote(b, acceptsLoss: true);
        s.DemandFollowing();
    });

    public static readonly Scenario OldRevision = WithStandby("an agent restarts, and forgets that a standby has asked", 3, 1, (s, a, b) =>
    {
        a.Bucket.Once("A Append: Released while Closing", leader =>
        {
            s.AllBut(leader.Number).ToList().ForEach(n => s.World.Network.Cut(n, leader, control: true, data: false));
            s.RestartAgent(leader);
        });
        s.Promote(b);
    });

    public static readonly Scenario TwoAtOnce = WithStandby("two standbys are promoted at once", 1, 1, (s, a, b) =>
    {
        var c = s.AddStandby(1);
        PromoteBoth(s, b, c, force: false);
        s.DemandFollowing();
        s.DemandCopies(a, 0);
        s.DemandCopies(b, 1);
        s.DemandCopies(c, 1);
        var (winner, loser) = b.HasTurn ? (b, c) : (c, b);
        winner.LosePower();
        PromoteBoth(s, a, loser, force: true);
    });

    public static readonly Scenario Gap = WithStandby("log objects expire before a standby reads them", 1, 1, (s, a, b) => MakeGap(s, a));

    public static readonly Scenario LossOnPrimary = WithStandby(
        "a primary gives up commits that its standby has", 3, 1, (_, a, _) => a.AcceptLoss(seconds: 2));

    public static readonly Scenario LossOnStandby = WithStandby(
        "a standby gives up commits before its position", 1, 3, (_, _, b) => b.AcceptLoss(seconds: 12));

    public static readonly Scenario HolderDies = WithStandby("the node with a standby's new copy is lost", 1, 3, (s, a, b) =>
    {
        a.Bucket.Once("B Install: exchanged", holder => holder.LosePower());
        MakeGap(s, a);
        s.Until("the holder is lost", () => b.World.Nodes.Any(n => !n.HostUp));
        s.DemandFollowing();
        s.Promote(b, force: true);
    });

    public static readonly Scenario HolderCrashes = WithStandby("the first leader of a standby's new copy crashes", 1, 3, (s, a, b) =>
    {
        var holder = b.Leader!;
        MakeGap(s, a);
        var leads = s.Within("the holder leads with the copy", () => b.Copies.Installed == 2 && !holder.Mysqld.ReadOnly, 10);
        s.Demand("Copied", leads, "no node leads with a new copy");
        holder.KillMysqld("killed");
    });

    public static readonly Scenario GapAtChange = WithStandby("a standby finds a gap after another was promoted", 1, 1, (s, a, b) =>
    {
        var c = s.AddStandby(1);
        c.LosePower();
        s.For(2);
        s.Promote(b);
        s.For(2);
        a.Backups.Expire();
    });

    private static void MakeGap(Script s, SimRegion primary)
    {
        primary.Backups.IsUnreadable = true;
        s.For(3);
        primary.Backups.Expire();
        s.For(0.2);
        primary.Backups.IsUnreadable = false;
    }

    private static void PromoteBoth(Script s, SimRegion one, SimRegion other, bool force)
    {
        var (first, second) = (one.Ask(StandbyAction.Promote, force: force), other.Ask(StandbyAction.Promote, force: force));
        var outcomes = (s.AnswerTo(one, first)?.Outcome, s.AnswerTo(other, second)?.Outcome);
        var oneWins = outcomes is (OperatorOutcome.Done, OperatorOutcome.Refused) or (OperatorOutcome.Refused, OperatorOutcome.Done);
        s.Demand("Answered", oneWins, $"the answers are {outcomes}");
    }
}
