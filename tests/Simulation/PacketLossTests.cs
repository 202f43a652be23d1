using System.Globalization;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>Packet loss between all nodes in both directions, with no other fault.</summary>
public sealed class PacketLossTests(ITestOutputHelper output)
{
    /// <summary>With 10 % packet loss the leader does not change.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public void Ten_percent_loss_changes_no_leader() => Lose(0.1, seeds: 2, TimeSpan.FromMinutes(3), changes: 0, written: 0.95);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Ten_percent_loss_changes_no_leader_for_half_an_hour() =>
        Lose(0.1, seeds: Scale.Of(nightly: 4, soak: 50), TimeSpan.FromMinutes(30), changes: 0, written: 0.95);

    /// <summary>With 25 % packet loss clients can still write most of the time.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public void Most_writes_survive_25_percent_loss() => Lose(0.25, seeds: 2, TimeSpan.FromMinutes(3), changes: 6, written: 0.7);

    private void Lose(double share, int seeds, TimeSpan time, int changes, double written)
    {
        Parallel.For(1, seeds + 1, seed =>
        {
            var course = Play(seed, share, time);
            lock (output)
            {
                output.WriteLine(course.ToString());
            }

            Assert.True(course.Violation is null && course.Changes <= changes && course.Written >= written, course.ToString());
        });
    }

    private static Course Play(int seed, double share, TimeSpan time)
    {
        var world = new World(seed, Weights.Quiet(3) with { Writers = 3, WriteEvery = 20 });
        foreach (var node in world.Nodes)
        {
            node.StartAgent();
        }

        foreach (var writer in world.Writers)
        {
            writer.Start();
        }

        _ = world.Run(Instant.Zero + TimeSpan.FromSeconds(10));
        var (promotions, acknowledged, written) = (world.Checkers.Promotions, world.Checkers.AcknowledgedCount, 0);
        world.LosePackets(share);
        for (var second = 0; second < time.TotalSeconds; second++)
        {
            _ = world.Run(world.Now + TimeSpan.FromSeconds(1));
            written += world.Checkers.AcknowledgedCount > acknowledged ? 1 : 0;
            acknowledged = world.Checkers.AcknowledgedCount;
        }

        return new Course(seed, world.Checkers.Promotions - promotions, written / time.TotalSeconds, world.Checkers.Violation);
    }

    private sealed record Course(int Seed, int Changes, double Written, string? Violation)
    {
        public override string ToString() =>
            string.Create(CultureInfo.InvariantCulture,
                $"seed {Seed}: {Changes} changes of leader, writes in {Written:P0} of the seconds {Violation}");
    }
}
