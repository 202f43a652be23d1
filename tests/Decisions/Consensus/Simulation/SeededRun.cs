using MySqlHa.Consensus;

namespace MySqlHa.Tests.Decisions.Consensus.Simulation;

/// <summary>One seed from start to end.</summary>
internal static class SeededRun
{
    /// <summary>Runs a seed. Returns the violation, if any, and counters that show that the run did real work.</summary>
    public static RunOutcome Play(int seed, RaftRules rules, RaftFault fault = RaftFault.None)
    {
        var world = new World(seed, rules, fault);
        string? violation = null;
        try
        {
            world.RunChaos();
            new CalmPhase(world).Run();
        }
        catch (Exception bad) when (bad is Violation or InvalidOperationException)
        {
            violation = bad.Message;
        }

        return new RunOutcome(
            violation,
            world.Referee.Terms,
            world.Referee.Newest,
            world.Nodes.Values.Sum(n => n.Restores),
            world.Nodes.Values.Sum(n => n.Answered.Count));
    }
}

internal sealed record RunOutcome(string? Violation, int Terms, long Applied, int Restores, int Reads);
