using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R12: markers are for commits that stand still.</summary>
public sealed class MarkerTests
{
    [Fact]
    public void A_leader_writes_no_marker_while_commits_wait_and_complete() => Assert.Equal(0, MarkersUnderLoad(Mutation.None));

    [Fact]
    public void Without_the_rule_a_leader_writes_markers_under_load() =>
        Assert.True(MarkersUnderLoad(new Mutation { Mysqld = new MysqldRules { MarkOnlyAtStandstill = false } }) > 0);

    private static long MarkersUnderLoad(Mutation mutation)
    {
        var script = new Script(nodes: 3, seed: 1, mutation, verbose: false);
        script.Found();
        script.For(3);
        var leader = script[0];
        var before = leader.Mysqld.Executed.Count;
        var end = leader.LocalNow + TimeSpan.FromSeconds(2);
        var commits = 0;

        for (; leader.LocalNow < end; commits++)
        {
            var commit = script.Write(leader);
            script.Until("the commit is acknowledged", () => commit.Ok == true);
        }

        return leader.Mysqld.Executed.Count - before - commits;
    }
}
