using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Servers.Harness;

/// <summary>Several nodes, started and stopped in parallel.</summary>
internal sealed class TestNodes : IAsyncDisposable
{
    private readonly TestNode[] _nodes;

    private TestNodes(TestNode[] nodes) => _nodes = nodes;

    public TestNode this[int index] => _nodes[index];

    /// <summary>Starts all nodes or none: a leftover server would block its address for all later tests.</summary>
    public static async Task<TestNodes> StartAsync(
        MysqldTemplate template, int count, Func<MysqldOptions, MysqldOptions>? change = null)
    {
        var starting = Enumerable.Range(1, count).Select(n => Task.Run(() => TestNode.StartAsync(template, n, change))).ToArray();
        try
        {
            return new TestNodes(await Task.WhenAll(starting));
        }
        catch
        {
            foreach (var started in starting.Where(node => node.IsCompletedSuccessfully))
            {
                await (await started).DisposeAsync();
            }

            throw;
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_nodes.Select(n => n.DisposeAsync().AsTask()));
}
