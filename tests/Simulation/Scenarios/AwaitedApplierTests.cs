using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>The scheduling policy of the applier's threads depends on what the status query says about a change of leader.</summary>
public sealed class AwaitedApplierTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_follower_knows_of_a_change_of_leader_for_as_long_as_it_lasts(bool planned)
    {
        var script = new Script(3, seed: 1, mutation: null, verbose: false);
        script.Found();
        Assert.All(script.World.Nodes, node => Assert.False(node.LastProbe!.LeaderChanges));

        if (planned)
        {
            script.AskSwitchover(script[1]);
        }
        else
        {
            script[0].KillMysqld("killed by the test");
        }

        script.Until("n1 knows of the change", () => script[1].LastProbe!.LeaderChanges);
        // A switchover waits for the applier before it closes the epoch.
        Assert.True(!planned || !Script.KnowsClosed(script[1], 1));
        script.Until("the next epoch is led", () => script.World.Nodes.Any(node => script.Leads(node, 2)));
        script.Until("the change is over for all followers", () => script.AllBut(0).All(node => !node.LastProbe!.LeaderChanges));
    }
}
