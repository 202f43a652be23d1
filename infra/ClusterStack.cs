using MySqlHa.Provisioning;
using MySqlHa.Infra.Census;
using Pulumi;

namespace MySqlHa.Infra;

/// <summary>The stack of this repository: one cluster, defined by the stack's configuration.</summary>
public sealed partial class ClusterStack : Stack
{
    public ClusterStack()
        : this(null)
    {
    }

    /// <param name="census">Finds the leader; null: query the nodes.</param>
    public ClusterStack(ICensus? census, StackOptions? options = null)
        : base(options) => SetOutputs(MySqlCluster.OfStack(census));
}
