using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R13: voters change on operator request, and to replace dead ones.</summary>
internal static class VoteScenarios
{
    /// <summary>n3 takes the vote of a node that was not set to vote, and returns it. The number of voters stays the same.</summary>
    public static readonly Scenario AsRequested = new("who is wished to vote votes, who is not does not", 3, s =>
    {
        var added = s.AddFollower(s[0]);
        s.Ask(s.Controller!, new VotingRequest(0, added.Id, Votes: true));
        var votes = s.Within("n3 votes, and three do", () => Voters(s) is { Count: 3 } voters && voters.Contains(added.Id), seconds: 20);
        s.Demand("WishesKept", votes, "n3 is set to vote and is ready, but does not vote");
        s.For(1);
        s.Ask(s.Controller!, new VotingRequest(0, added.Id, Votes: false));
        bool Follows() => Voters(s) is { Count: 3 } voters && !voters.Contains(added.Id);
        var follows = s.Within("n3 votes no more, and three do", Follows, seconds: 20);
        s.Demand("WishesKept", follows, "n3 is set not to vote, but votes");
    });

    /// <summary>n3 is set to vote but is not ready. Meanwhile the others keep their votes, so the cluster survives losing one.</summary>
    public static readonly Scenario NotReady = new("no vote is taken while nobody is ready to have it", 3, s =>
    {
        var added = s.AddFollower(s[0]);
        Script.BreakMysqld(added);
        s.For(1);
        s.Ask(s.Controller!, new VotingRequest(0, added.Id, Votes: true));
        s.For(3);
        s.Step("n1 is lost", s[1].LosePower);
        s.DemandLeader(seconds: 10, s[0], s[2]);
    });

    /// <summary>n1 is dead, and after a while the follower n3 gets its vote. The cluster then survives losing n0 too.</summary>
    public static readonly Scenario DeadForLong = new("a voter that is dead for long loses its vote to one that lives", 3, s =>
    {
        var added = s.AddFollower(s[0]);
        s.Step("n1 is lost", s[1].LosePower);
        _ = s.Within("n3 votes, and is counted on", () => s[0].Core!.State.Current is { Closed: false, Established: true } open
            && open.Ackers.Contains(added.Id), seconds: 40);
        s.For(1);
        s.Step("n0 is lost too", s[0].LosePower);
        s.DemandLeader(seconds: 10, s[2], added);
    });

    private static System.Collections.Immutable.ImmutableSortedSet<NodeId>? Voters(Script s) => s.Controller?.Core?.Voters;
}
