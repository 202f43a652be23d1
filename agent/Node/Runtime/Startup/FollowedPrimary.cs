using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>What <c>standby-of</c> means for a node that may found a cluster.</summary>
/// <param name="Root">See <see cref="Model.StandbyRecord.Root"/>; null: the node founds no standby.</param>
/// <param name="Ambiguity">Why the primary is not known; null: it is. A node that joins a cluster needs none.</param>
internal sealed record FollowedPrimary(string? Root, string? Ambiguity = null)
{
    /// <summary>Throws <see cref="RestoreRefusedException"/>.</summary>
    /// <param name="binary">The program of a node without a cluster; null: nothing is searched.</param>
    public static async Task<FollowedPrimary> FindAsync(AgentOptions options, MysqldBinary? binary, CancellationToken cancellation)
    {
        if (options is not { StandbyOf: { } wanted, Backup: { } backup } || binary is null)
        {
            return new FollowedPrimary(options.StandbyOf);
        }

        try
        {
            return new FollowedPrimary(await PrimarySearch.RootAsync(backup, wanted, binary.Version.ToString(), cancellation));
        }
        catch (RestoreRefusedException e) when (e.IsAmbiguous && options.Topology != Topology.Standalone)
        {
            return new FollowedPrimary(wanted, e.Message);
        }
    }
}
