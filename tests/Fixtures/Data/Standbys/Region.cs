using System.Collections.Concurrent;
using System.Data.Common;
using System.Globalization;
using System.Text.Json.Nodes;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Standbys;

/// <summary>A sandbox that stands for the cluster of one region.</summary>
internal sealed class Region(string baseIp) : Cluster<ClusterNode>
{
    /// <summary>Up to six nodes share the cores, so a shorter lease would expire without a fault.</summary>
    public const string Timing = "wan";

    public static readonly KillTargets WholeNode = new(Agent: true, Mysqld: true, Freeze: false);

    private readonly ConcurrentDictionary<SandboxNode, ClusterNode> _nodes = new();

    public int CommandSeconds { get; init; } = 900;

    public SandboxPlace Place => SandboxPlace.At(baseIp, SandboxCluster.Home);

    /// <summary>As many as the sandbox has now. A node is the same object at each call.</summary>
    internal override IReadOnlyList<ClusterNode> Nodes => [.. Place.Nodes.Select(NodeAt)];

    public ClientAccount Account => ClientAccount.Of(Place.Nodes) ?? throw new IOException($"{this} has no client.cnf yet");

    /// <summary>Whether a server has refused something, or could not be reached.</summary>
    public static bool IsFailure(Exception e) => e is DbException or IOException or TimeoutException;

    /// <summary>Returns the rows of the first result, with blanks between their values.</summary>
    public static async Task<List<string>> QueryAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // the tests' own statements
        command.CommandText = sql;
#pragma warning restore CA2100
        command.CommandTimeout = 300;
        await using var reader = await command.ExecuteReaderAsync();
        var rows = new List<string>();
        while (await reader.ReadAsync())
        {
            rows.Add(string.Join(' ', Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)));
        }

        return rows;
    }

    public override string ToString() => $"the sandbox at {baseIp}";

    public Task<(int Exit, string Output, string Errors)> TryAsync(params string[] words) =>
        SandboxProgram.TryAtAsync(baseIp, words, CommandSeconds);

    /// <summary>Runs <c>./sandbox</c>, which must succeed.</summary>
    public async Task<string> RunAsync(params string[] words)
    {
        var (exit, output, errors) = await TryAsync(words);
        if (exit != 0)
        {
            Assert.Fail($"./sandbox {string.Join(' ', words)} ended with {exit}: {output}{errors}\n{LogTails()}");
        }

        return output;
    }

    /// <summary>Runs <c>./sandbox</c>, which must fail with this text.</summary>
    public async Task RefusesAsync(string text, params string[] words)
    {
        var (exit, output, errors) = await TryAsync(words);
        var isRefused = exit != 0 && (output + errors).Contains(text, StringComparison.Ordinal);
        Assert.True(isRefused, $"expected '{text}', but ./sandbox {string.Join(' ', words)} ended with {exit}: {output}{errors}");
    }

    /// <summary>Returns what the command says about the promotion.</summary>
    public async Task<JsonNode> PromoteAsync(params string[] options) =>
        JsonNode.Parse(await RunAsync(["promote", "--json", .. options]))!["promotion"]!;

    /// <summary>Creates the nodes' files, with further lines in each agent.yaml. A later 'up' would remove these lines.</summary>
    public void Configure(int nodes, params string[] lines)
    {
        Place.Prepare(new SandboxSettings(nodes, Timing, MysqldOnThisMachine.Mysqld));
        foreach (var node in Nodes)
        {
            File.AppendAllLines(node.ConfigFile, lines);
        }
    }

    /// <summary>Starts the dead nodes, and resumes the frozen ones.</summary>
    public async Task StartAsync()
    {
        foreach (var node in Nodes)
        {
            _ = await RunAsync("start", node.Name, "--no-wait");
        }
    }

    /// <summary>Runs the code of <c>./sandbox kill-node</c> in this process, because the moment matters.</summary>
    public async Task KillAsync(ClusterNode node, KillTargets what)
    {
        using var census = new SandboxCensus();
        _ = await new SandboxFaults(Place, census, TextWriter.Null).KillAsync(node.Place, what);
    }

    public Task LoseAsync() => Task.WhenAll(Nodes.Select(node => KillAsync(node, WholeNode)));

    /// <summary>Kills the leader's node, and starts it again when another one leads.</summary>
    public async Task FailOverAsync()
    {
        var leader = await LeaderAsync();
        _ = await RunAsync("kill-node", leader.Name);
        await UntilAsync("another node leads", async () => await LeaderAsync() != leader);
        _ = await RunAsync("start", leader.Name, "--wait");
    }

    public async Task<ClusterNode> LeaderAsync()
    {
        await using var connection = await ConnectAsync();
        return NodeAt(Place.Node((await QueryAsync(connection, "SELECT @@bind_address"))[0]));
    }

    /// <summary>Connects to the leader through a living node.</summary>
    public Task<DbConnection> ConnectAsync() => ConnectAsync(Nodes.First(node => node.Processes.AgentPid != 0), ClusterNode.LeaderPort);

    public Task<DbConnection> ConnectAsync(ClusterNode node, int port, ClientAccount? account = null) =>
        node.ConnectAsync(port, within: 15, account ?? Account);

    /// <summary>Runs statements on the leader, once.</summary>
    public async Task DoAsync(string sql)
    {
        await using var connection = await ConnectAsync();
        _ = await SqlClient.DoAsync(connection, sql, within: 300);
    }

    /// <summary>Asks a server directly, by default the first one.</summary>
    public async Task<List<string>> ReadAsync(string sql, ClusterNode? node = null, ClientAccount? account = null)
    {
        node ??= Nodes[0];
        await using var connection = await ConnectAsync(node, node.MysqlPort, account);
        return await QueryAsync(connection, sql);
    }

    public async Task<HashSet<long>> NumbersAsync(string sql) =>
        [.. (await ReadAsync(sql)).Select(row => long.Parse(row, CultureInfo.InvariantCulture))];

    /// <summary>Waits until each server answers the query with this one row.</summary>
    public async Task UntilRowAsync(string sql, string row, double seconds = UsualSeconds)
    {
        foreach (var node in Nodes)
        {
            await UntilAsync(
                $"{node.Name} answers {sql} with {row}", async () => await ReadAsync(sql, node) is [var found] && found == row, seconds);
        }
    }

    /// <summary>What the agents say. It tells a test when to go on, and never whether the data is right.</summary>
    public async Task<ClusterView> ViewAsync()
    {
        using var census = new SandboxCensus();
        return SandboxCensus.Best(await census.AskAsync(Place.Nodes, default)) ?? throw new IOException($"no agent of {this} answers");
    }

    public Task UntilViewAsync(string what, Func<ClusterView, bool> condition, double seconds = UsualSeconds) =>
        UntilAsync(what, async () => condition(await ViewAsync()), seconds);

    /// <summary>Waits until all nodes serve in the current epoch.</summary>
    public Task UntilWholeAsync() => UntilViewAsync(
        "all nodes serve",
        view => view.LeaderServes
            && view.Members.Count(member => member is { Role: not MemberRole.None, Readable: true } && member.Epoch == view.Epoch)
                == Nodes.Count,
        seconds: 400);

    private protected override async Task<string> DescribeAsync() => $"in {this}:\n{(await TryAsync("status")).Output}\n{LogTails()}";

    private ClusterNode NodeAt(SandboxNode place) => _nodes.GetOrAdd(place, _ => new ClusterNode(place));
}
