using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation;

public sealed class IdleTrafficTests
{
    /// <summary>A lease is renewed five times per lease period. Separate heartbeats would raise the count to fourteen or more.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void An_idle_controller_sends_each_member_ten_Raft_messages_per_lease(int seed)
    {
        const int Leases = 30;
        var world = new World(seed, Weights.Quiet(3));
        foreach (var node in world.Nodes)
        {
            node.StartAgent();
        }

        _ = world.Run(Instant.Zero + (Timing.Lan.Lease * 20));
        var before = world.Nodes.Sum(n => n.AppendsSent);
        _ = world.Run(world.Now + (Timing.Lan.Lease * Leases));

        Assert.InRange((world.Nodes.Sum(n => n.AppendsSent) - before) / 2.0 / Leases, 9.5, 10.5);
    }
}
