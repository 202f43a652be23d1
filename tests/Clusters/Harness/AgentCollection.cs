using Xunit;

namespace MySqlHa.Tests.Clusters.Harness;

/// <summary>Tests that start their own agents. They run after all parallel tests, because they fill disks and occupy ports.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AgentCollection
{
    public const string Name = "single agents";
}
