using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The steps of scenarios with standbys.</summary>
internal static class StandbyScript
{
    /// <summary>A scenario that begins when a standby follows. Its steps get the primary and the standby.</summary>
    public static Scenario WithStandby(string name, int nodes, int standbyNodes, Action<Script, SimRegion, SimRegion> steps) =>
        new(name, nodes, s => steps(s, s.World.Region!, s.AddStandby(standbyNodes))) { HasBucket = true };

    public static SimRegion AddStandby(this Script s, int nodes)
    {
        var standby = s.World.Region!.Bucket.AddStandby(Weights.Quiet(nodes));
        s.DemandFollowing();
        s.For(2.5); // until it has a base copy of its own
        return standby;
    }

    public static void DemandFollowing(this Script s)
    {
        var bucket = s.World.Region!.Bucket;
        var rests = s.Within("one cluster writes and the others follow", () => StandbyRun.WhyNotAtRest(bucket) is null, 40);
        s.Demand("Converges", rests, $"{StandbyRun.WhyNotAtRest(bucket)}");
    }

    /// <summary>Null: no answer came.</summary>
    public static OperatorAnswer? AnswerTo(this Script s, SimRegion region, long call)
    {
        _ = s.Within("it is answered", () => region.Answers.ContainsKey(call), 30);
        return region.Answers.GetValueOrDefault(call);
    }

    /// <summary>Asks until the cluster takes writes.</summary>
    public static void Promote(this Script s, SimRegion region, bool acceptsLoss = false, bool force = false)
    {
        for (var attempt = 0; region.Writable is null; attempt++)
        {
            s.Demand("Converges", attempt < 10, $"{region.Name} cannot be promoted");
            var call = region.Ask(StandbyAction.Promote, acceptsLoss, force);
            _ = s.Within("it is answered", () => region.Answers.ContainsKey(call) || region.Writable is not null, 12);
            s.For(1);
        }
    }

    public static void DemandCopies(this Script s, SimRegion region, int copies) =>
        s.Demand("Undisturbed", region.Copies.Installed == copies, $"{region.Name} took {region.Copies.Installed} copies, not {copies}");

    /// <summary>One follower gets nothing for this time. Then the other servers break, and an operator makes it the leader.</summary>
    public static void AcceptLoss(this SimRegion region, double seconds)
    {
        var s = new Script(region.World);
        s.Until("all nodes follow", () => s.World.Checkers.WhyNotConverged() is null);
        var leader = region.Leader!;
        var (behind, epoch) = (s.AllBut(leader.Number).Last(), Script.EpochOn(leader));
        s.CutData(leader, behind);
        s.For(seconds);
        s.AllBut(behind.Number).ToList().ForEach(Script.BreakMysqld);
        s.Until("the last node has promised", () => Script.Promised(behind, epoch));
        s.World.Checkers.LossAcceptedOn = behind;
        s.Ask(behind, new FailoverRequest(0, behind.Id, AcceptDataLoss: true));
        s.Until("it leads", () => s.Leads(behind, epoch + 1));
        foreach (var broken in s.AllBut(behind.Number))
        {
            s.Step("a broken disk is replaced", broken.StopAgent, broken.Mysqld.DropData, broken.StartAgent);
        }
    }
}
