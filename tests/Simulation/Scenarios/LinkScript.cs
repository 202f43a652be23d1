using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The steps of scenarios with a link.</summary>
internal static class LinkScript
{
    /// <summary>Adds a source with some rows, and waits until the cluster follows it.</summary>
    public static SimLink FollowSource(this Script s, bool hasGtids = false)
    {
        var link = SimLink.Start(s.World, hasGtids);
        s.For(0.5);
        s.Reach(LinkAction.Start, LinkPhase.Following);
        return link;
    }

    /// <summary>Asks until the link rests in the phase. Each answer has to agree with what happened.</summary>
    public static void Reach(this Script s, LinkAction action, LinkPhase phase)
    {
        var seen = s.World.Link!.Checkers;
        for (var attempt = 0; seen.Record?.Phase != phase; attempt++)
        {
            s.Demand("Converges", attempt < 12, $"link {action} does not succeed");
            s.Until("an agent runs", () => s.World.Nodes.Any(n => n.AgentUp));
            var at = s.World.Nodes.Last(n => n.AgentUp);
            var (answers, life) = (at.Answers.Count, at.AgentLife);
            s.Ask(at, new LinkRequest(0, action));
            _ = s.Within("it is answered", () => at.Answers.Count > answers || at.AgentLife != life, 8);
            s.For(0.5);
            s.DemandRest();
            var outcome = at.Answers.ElementAtOrDefault(answers)?.Outcome;
            s.Demand("Answered", outcome != (seen.Record?.Phase == phase ? OperatorOutcome.Refused : OperatorOutcome.Done),
                $"the answer to link {action} is {outcome}, and the phase is {seen.Record?.Phase}");
        }
    }

    public static void DemandRest(this Script s)
    {
        var seen = s.World.Link!.Checkers;
        s.Demand("Converges", s.Within("the link rests", () => seen.WhyNotAtRest() is null, 30), $"{seen.WhyNotAtRest()}");
    }

    public static void DemandNoClone(this Script s) =>
        s.Demand("Undisturbed", s.World.Nodes.All(n => n.Mysqld is { Clones: 0, HalfMade: false }), "a node was cloned");

    /// <summary>Runs the action when a step next reaches the point.</summary>
    public static void Once(this SimLink link, string point, Action<SimNode> action) => link.AtPoint = (node, reached) =>
    {
        if (reached == point)
        {
            link.AtPoint = (_, _) => { };
            action(node);
        }
    };
}
