using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>Fault and soak tests share one cluster, and run alone after all parallel tests.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
[Trait(Lane.SharedCluster, "faults")]
[Trait(Lane.OnDisk, "yes")]
public sealed class FaultCollection : ICollectionFixture<FaultCluster>
{
    public const string Name = "mistreated cluster";
}
