using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Clusters.Linking;

/// <summary>Each test creates the cluster itself, because a link needs an empty one.</summary>
public sealed class LinkCluster : SandboxCluster
{
    /// <summary>A fourth server and the copy keep the cores busy.</summary>
    protected override string Timing => "wan";

    public override async ValueTask InitializeAsync() => await SandboxProgram.BuildAsync();
}

[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class LinkCollection : ICollectionFixture<LinkCluster>
{
    public const string Name = "links";
}
