using MySqlHa.Client;
using static MySqlHa.Tests.Units.ClientPackage.FakeMysqld;

namespace MySqlHa.Tests.Units.ClientPackage;

/// <summary>Fake cluster nodes on several addresses with the same port, and a client for them.</summary>
internal sealed class ClientFixture : IAsyncDisposable
{
    private readonly List<FakeMysqld> _nodes = [];

    /// <param name="more">Additional connection string options.</param>
    public ClientFixture(int nodes = 1, string more = "", Action<MySqlHaOptions>? configure = null)
    {
        for (var i = 0; i < nodes; i++)
        {
            _nodes.Add(new FakeMysqld($"127.0.82.{100 + i}", i == 0 ? 0 : _nodes[0].Port));
        }

        var addresses = string.Join(',', Enumerable.Range(100, nodes).Select(i => $"127.0.82.{i}"));
        Options = new MySqlHaOptions
        {
            ConnectionString = $"Server={addresses};Port={_nodes[0].Port};User ID=app;Password=secret;SSL Mode=None;{more}",
            RetryTimeout = TimeSpan.FromSeconds(20),
        };
        configure?.Invoke(Options);
        Source = new MySqlHaDataSource(Options);
    }

    public MySqlHaOptions Options { get; }

    public MySqlHaDataSource Source { get; }

    public FakeMysqld this[int node] => _nodes[node];

    /// <summary>The statements that the first node received, without those that the driver adds.</summary>
    public IEnumerable<string> Statements =>
        _nodes[0].Statements.Where(s => !s.StartsWith("SET NAMES", StringComparison.OrdinalIgnoreCase));

    /// <summary>Makes the first node give this answer to the statement once, and its usual answer afterwards.</summary>
    public void Once(string statement, Answer answer)
    {
        var left = 1;
        var others = _nodes[0].Answers;
        _nodes[0].Answers = sql => sql.Equals(statement, StringComparison.OrdinalIgnoreCase) && Interlocked.Exchange(ref left, 0) == 1
            ? answer
            : others?.Invoke(sql);
    }

    public async ValueTask DisposeAsync()
    {
        await Source.DisposeAsync();
        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }
    }
}
