using MySqlHa.Failover;

namespace MySqlHa.Tests.Simulator;

/// <summary>Compares the cluster's settings with each server's actual values.</summary>
internal sealed partial class Checkers
{
    /// <summary>Every server has the cluster's settings, except those that it reports as pending a restart.</summary>
    private string? WhySettingsAreNotFollowed(ClusterState state)
    {
        if (state.Rolling is { EndedAt: 0 } rolling)
        {
            return $"the rolling restart does not end: {RollingPolicy.Describe(state, rolling)}";
        }

        if (state.Settings.Version == 0)
        {
            return null;
        }

        foreach (var node in world.Nodes.Where(n => n.Core is not null && state.Members.ContainsKey(n.Id)))
        {
            if (node.Core!.State.Settings.Version != state.Settings.Version)
            {
                return $"n{node.Number} has configuration version {node.Core.State.Settings.Version}, not {state.Settings.Version}";
            }

            var shown = node.Core.View(node.LocalNow).Configuration!.Member(node.Id)!;
            var (wanted, real) = (state.Settings.Values.RemoveRange(node.OwnSettings), node.Mysqld.Variables);
            var differ = wanted.Keys.Union(real.Keys).Where(k => wanted.GetValueOrDefault(k) != real.GetValueOrDefault(k))
                .Order(StringComparer.Ordinal).ToList();
            if (differ.FirstOrDefault(k => !k.StartsWith(SimMysqld.AtStart, StringComparison.Ordinal)) is { } live)
            {
                return $"n{node.Number} has {live}={real.GetValueOrDefault(live)}, the cluster {wanted.GetValueOrDefault(live)}";
            }

            if (!shown.PendingRestart.SequenceEqual(differ) || shown.Version != state.Settings.Version || !shown.Problems.IsEmpty)
            {
                return $"n{node.Number} needs a restart for [{string.Join(' ', differ)}]"
                    + $" but reports [{string.Join(' ', shown.PendingRestart)}]"
                    + $" of version {shown.Version}: {string.Join("; ", shown.Problems)}";
            }
        }

        return null;
    }
}
