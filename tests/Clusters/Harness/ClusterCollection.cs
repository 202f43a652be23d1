using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Harness;

/// <summary>The tests that share the one cluster, and so run one after another.</summary>
[CollectionDefinition(Name)]
[RecordsFailures]
[Trait(Lane.SharedCluster, "sandbox")]
public sealed class ClusterCollection : ICollectionFixture<SandboxCluster>
{
    public const string Name = "sandbox cluster";
}
