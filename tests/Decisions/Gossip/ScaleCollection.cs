using Xunit;

namespace MySqlHa.Tests.Decisions.Gossip;

/// <summary>Runs after the parallel tests, because large rings take hundreds of megabytes and a test measures memory.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class ScaleCollection
{
    public const string Name = "large rings";
}
