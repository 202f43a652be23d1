using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Checks that the agents' own remedies do no needless harm.</summary>
internal sealed partial class Checkers
{
    /// <summary>A mysqld is not killed because it is slow, because its agent was frozen, or for what one client does.</summary>
    public void Killing(SimNode node, Reason why)
    {
        var wasFrozen = node.FrozenSince(SimProcess.Mysqld, world.Now - (node.Timing.Hung * 2));
        var sound = why.Code switch
        {
            "mysqld-hangs" when !wasFrozen => "accepts connections",
            "failed" when node.Mysqld.Large.IsAtWork => "works on a large transaction",
            "disk-full" when node.Space is { IsFilledByClient: true } => "would have room without one client",
            _ => null,
        };
        if (sound is not null && node.Mysqld.Running)
        {
            Fail("TheHealthyLive", $"n{node.Number} kills a mysqld that {sound}: {why.Text}");
        }
    }
}
