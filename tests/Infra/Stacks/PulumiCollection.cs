using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>These tests run sequentially, because programs under test read their configuration from the process environment.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class PulumiCollection : ICollectionFixture<NoSshAgent>
{
    public const string Name = "pulumi";
}

/// <summary>Hides the user's ssh agent, whether running or dead, from programs under test.</summary>
public sealed class NoSshAgent
{
    public NoSshAgent() => Environment.SetEnvironmentVariable("SSH_AUTH_SOCK", null);
}
