using MySqlHa.Model;
using MySqlHa.Configuration;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>
/// Decides whether the data that the agent finds at its start belongs to this node, may be adopted (<c>--adopt</c>), or must be left alone.
/// </summary>
internal sealed class DataOwnership(AgentOptions options, NodeId self)
{
    /// <summary>There is existing data, and it may be adopted.</summary>
    public bool Adopts { get; private set; }

    /// <param name="cluster">The cluster of this node; empty: none yet.</param>
    /// <exception cref="SupervisionException">The data does not belong to this node.</exception>
    public DataDirectoryState Inspect(string cluster)
    {
        var state = DataDirectory.Inspect(options.MysqldDirectory);
        Adopts = MayAdopt(state, founded: cluster.Length > 0);
        if (state == DataDirectoryState.OurData && WhyNotOwn(cluster) is { } why)
        {
            throw new SupervisionException(SupervisionError.ForeignData, why);
        }

        return state;
    }

    /// <summary>
    /// Call it before the data is given up. The check at the agent's start is not enough, because an operator can put other data there
    /// while mysqld is down. Returns why the data must be left alone; null: it is this node's, or there is no complete data.
    /// </summary>
    public string? AgainstReplacing(string cluster) => DataDirectory.Inspect(options.MysqldDirectory) switch
    {
        DataDirectoryState.ForeignData => $"'{options.MysqldDirectory}' lacks the agent's mark, and is left alone; move it away",
        DataDirectoryState.OurData => WhyNotOwn(cluster),
        _ => null,
    };

    public void Adopted() => Adopts = false;

    public SupervisionException NothingToAdopt() => new(
        SupervisionError.NotInitialised,
        $"adopt: there is no data to take over in '{options.MysqldDirectory}'; put the data directory of a MySQL that is shut down there,"
        + " or start without --adopt");

    private bool MayAdopt(DataDirectoryState state, bool founded) => (state, options.Adopt) switch
    {
        (DataDirectoryState.ForeignData, true) => true,
        (DataDirectoryState.ForeignData, false) => throw new SupervisionException(
            SupervisionError.ForeignData,
            $"data: '{options.MysqldDirectory}' holds data that no agent made; it is left alone. Name another directory,"
            + " or pass --adopt to start a new cluster with this data"),
        (DataDirectoryState.Missing or DataDirectoryState.Empty, true) when !founded => throw NothingToAdopt(),
        _ => false,
    };

    /// <summary>
    /// Data that a cluster created may be served only by a node of that cluster, which knows its accounts and what the data lacks.
    /// </summary>
    private string? WhyNotOwn(string cluster)
    {
        var (owner, node) = DataDirectory.OwnerOf(options.MysqldDirectory);
        if (cluster.Length == 0)
        {
            return Foreign($"data of a cluster{Named(owner)}, but '{options.StateDirectory}' knows of none; it is left alone."
                + " Restore the state directory, or move the data away");
        }

        if (owner.Length > 0 && owner != cluster)
        {
            return Foreign($"data of a cluster{Named(owner)}, but this node belongs to cluster {cluster}; it is left alone."
                + " Restore this node's own data, or move this data away, and the node is cloned from the others");
        }

        // Data that was copied by hand has the other node's server_uuid, so its transactions look like this node's own. It also lacks what
        // this node acknowledged.
        if (node.Length > 0 && node != self.Hex)
        {
            return Foreign($"the data of node {node}, and this is node {self.Hex}; it is left alone. Restore this node's own data, or move"
                + " this data away, and the node is cloned from the others");
        }

        return null;

        string Foreign(string what) => $"data: '{options.MysqldDirectory}' is {what}";
        static string Named(string owner) => owner.Length > 0 ? $" {owner}" : "";
    }
}
