using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.PowerCuts;

/// <summary>A plain mysqld that keeps its power. It runs the writers' own statements, and gets no log or row from the cluster.</summary>
internal sealed class JudgeServer : IAsyncDisposable
{
    private readonly TemporaryDirectory _home = new();
    private readonly DbConnection _root;
    private Process? _server;

    public JudgeServer() => _root = MysqlDriver.Local(_home.File("judge.sock"), "root", "");

    public async Task StartAsync()
    {
        await PlainServer.InitialiseAsync(_home.File("data"), _home.Path);
        _server = PlainServer.Run(
            _home.Path, $"--datadir={_home.File("data")}", $"--socket={_home.File("judge.sock")}", "--skip-networking", "--skip-log-bin",
            "--performance-schema=OFF", "--innodb-flush-log-at-trx-commit=0");
        await PlainServer.OpenAsync(_root, _server, _home.Path);
    }

    public async Task RunOnBothAsync(DbConnection leader, string sql)
    {
        await leader.ExecuteAsync(sql);
        await _root.ExecuteAsync(sql);
    }

    /// <summary>
    /// Runs a writer's acknowledged steps, and the step in doubt if the leader differs without it. All nodes must then equal this server.
    /// </summary>
    public async Task CompareAsync(ScriptWriter writer, IReadOnlyDictionary<int, DbConnection> nodes, int leader)
    {
        foreach (var steps in writer.AcknowledgedSteps.Chunk(100))
        {
            await _root.ExecuteAsync(string.Join("; ", steps));
        }

        var expected = await ContentsAsync(_root, writer.Script);
        var onLeader = await ContentsAsync(nodes[leader], writer.Script);
        if (writer.InDoubt is { } step && !expected.SequenceEqual(onLeader))
        {
            await _root.ExecuteAsync(step);
            expected = await ContentsAsync(_root, writer.Script);
        }

        foreach (var (node, connection) in nodes)
        {
            var actual = node == leader ? onLeader : await ContentsAsync(connection, writer.Script);
            Assert.True(
                expected.SequenceEqual(actual),
                $"""
                {writer.Script.Schemas[0]} differs on node {node}, with {actual.Count} lines for {expected.Count}; node {leader} leads
                missing: {string.Join(" | ", expected.Except(actual).Take(20))}
                surplus: {string.Join(" | ", actual.Except(expected).Take(20))}
                last acknowledged: {string.Join(" | ", writer.AcknowledgedSteps.TakeLast(5))}
                in doubt: {writer.Failure}
                """);
        }
    }

    /// <summary>Commits the XA transactions that were left prepared, so that their rows can be compared. False: there were none.</summary>
    public async Task<bool> CommitPreparedAsync(DbConnection leader)
    {
        var prepared = await PreparedAsync(_root);
        foreach (var xid in prepared)
        {
            await RunOnBothAsync(leader, $"XA COMMIT {xid}");
        }

        return prepared.Count > 0;
    }

    public async Task AssertEqualAsync(WriterScript script, DbConnection node) =>
        Assert.Equal(await ContentsAsync(_root, script), await ContentsAsync(node, script));

    public async ValueTask DisposeAsync()
    {
        await _root.DisposeAsync();
        if (_server is not null)
        {
            _server.Kill();
            await _server.WaitForExitAsync();
            _server.Dispose();
        }

        _home.Dispose();
    }

    private static async Task<List<string>> PreparedAsync(DbConnection server) =>
        [.. (await server.QueryAsync("XA RECOVER")).Select(row => WriterScript.Xid(row.Number("formatID"))).Order(StringComparer.Ordinal)];

    /// <summary>A writer's prepared transactions, schemas, tables, columns and rows.</summary>
    private static async Task<List<string>> ContentsAsync(DbConnection server, WriterScript script)
    {
        List<string> lines = script.UsesXa ? await PreparedAsync(server) : [];
        var existing = (await server.QueryAsync("SHOW DATABASES")).Select(row => row.Text("Database"));
        foreach (var schema in script.Schemas.Intersect(existing))
        {
            lines.Add(schema);
            lines.AddRange(await SchemaContents.ReadAsync(server, schema));
        }

        return lines;
    }
}
