using Xunit;

namespace MySqlHa.Tests.Clusters.Harness;

/// <summary>A test with its own agents in its own folder. Both are removed after the test.</summary>
public abstract class OwnAgents : IAsyncLifetime
{
    private protected string Home { get; } = Directory.CreateTempSubdirectory("ha").FullName;

    private protected List<AgentNode> Nodes { get; } = [];

    public virtual ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public virtual async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
        }

        Directory.Delete(Home, recursive: true);
    }
}
