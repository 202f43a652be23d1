using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Failover;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>MySqlHaStack: an agent on each host, which starts its guard and its mysqld.</summary>
/// <param name="settings">Optional mysqld settings, in addition to the agent's.</param>
/// <param name="backsUp">Enables backups to an in-memory folder, which stands in for another disk or a bucket.</param>
internal sealed class AgentCluster(
    BenchmarkNetwork network, string home, string timing, IReadOnlyDictionary<string, string>? settings = null, bool backsUp = false)
    : BenchmarkedCluster(network, home)
{
    private ClientAccount? _client;

    /// <summary>The value of <c>memory</c> in agent.yaml.</summary>
    public string Memory { get; init; } = "small";

    public bool OneFlush { get; init; }

    /// <summary>It runs the program of the Debian package, instead of the stack's.</summary>
    public bool IsNative { get; init; }

    /// <summary>.NET compiles a method again after its 30th call, and some checks run only every five seconds.</summary>
    public override TimeSpan Settling => BenchmarkPlan.Rest * 9;

    public string BackupFolder => BackupFolderOf(Path.GetDirectoryName(Home)!);

    public string BackupKeyPath => Path.Combine(Home, "backup.key");

    private Dictionary<string, string> Settings => new(
        [.. settings?.ToArray() ?? [], .. Pool is null ? [] : new[] { KeyValuePair.Create("innodb_buffer_pool_size", Pool) }]);

    private string RingKeyFile => Path.Combine(Home, "ring.key");

    private string Agent => IsNative ? BenchmarkPlan.NativeAgent : Network.Agent;

    /// <param name="benchmark">The folder that has the homes of all clusters.</param>
    public static string BackupFolderOf(string benchmark) => Path.Combine("/dev/shm", Path.GetFileName(benchmark));

    public override void DeleteData()
    {
        base.DeleteData();
        if (backsUp)
        {
            Directory.Delete(BackupFolder, recursive: true);
            _ = Directory.CreateDirectory(BackupFolder);
        }
    }

    public override async Task StartAsync()
    {
        foreach (var node in Nodes)
        {
            _ = Directory.CreateDirectory(Folder(node));
            if (!File.Exists(RingKeyFile))
            {
                RingKey.Create("benchmark").Save(RingKeyFile);
                BackupKeyFile.Create(BackupKeyPath, new BackupKeys([BackupKey.Make()]));
            }

            await File.WriteAllTextAsync(Node(node).ConfigFile, Configuration(node));
            await Network.SendAsync(node, Folder(node), RingKeyFile);
            StartNode(node);
        }

        _ = await ReadyAsync(within: 180);
        _client = ClientAccount.Parse((await Network.RunAsync(Nodes[0], "cat", Node(Nodes[0]).Place.ClientFile)).Split('\n'));
        await UntilZonesAreLoadedAsync();
        if (OneFlush)
        {
            await UntilAsync("one flush is in force", within: 30, async () =>
                (await ViewAsync(Nodes[0])).Members.All(member => member.OneFlush is { InForce: true }));
        }
    }

    public override void StartNode(int node) =>
        Network.Start(node, Node(node).LogFile, Agent, "agent", "--config", Node(node).ConfigFile);

    protected override void RestartMysqld(int node)
    {
        // The agent restarts mysqld.
    }

    public override Task SwitchoverAsync(int from, int to) =>
        CommandAsync(from, "switchover", "--to", to.ToString(CultureInfo.InvariantCulture));

    public Task RestartAllAsync(int node) => CommandAsync(node, "restart-mysqld", "--rolling", "--all");

    /// <summary>Begins a base copy of a node.</summary>
    public Task BackUpAsync(int node) =>
        CommandAsync(node, "backup", "now", "--queue", "--no-wait", "--node", BenchmarkNetwork.Host(node));

    public Task ProveAsync(int node) =>
        CommandAsync(node, "backup", "verify", "--queue", "--node", BenchmarkNetwork.Host(node), "--no-wait");

    /// <summary>Clones a node's data with the accounts of its agent.</summary>
    public async Task<DataCopying> CopyingOfAsync(int node)
    {
        var (connection, accounts) = await RewindStoryTests.ConnectAsAgentAsync(Node(node).MysqlDirectory);
        await connection.DisposeAsync();
        var socket = Path.Combine(Node(node).Data, "run", "mysql.sock");
        return new DataCopying(new ServerAccess(socket, accounts.Agent.User, accounts.Agent.Password), accounts.Cloning);
    }

    public override async Task<int> FindLeaderAsync()
    {
        foreach (var node in Nodes)
        {
            var view = await ViewAsync(node);
            if (view.Leader is { } id && view.LeaderWritable && view.Member(id) is { } leader)
            {
                var number = Nodes.Single(n => BenchmarkNetwork.Address(n) == leader.Address.Host);
                return view.Members.Count(m => m is { Role: MemberRole.Follower, Health: MemberHealth.Ok }) == Nodes.Count - 1
                    && view.Ackers.Length == Nodes.Count - 1 && leader.Health == MemberHealth.Ok ? number : 0;
            }
        }

        return 0;
    }

    public override async Task<bool> FollowsAsync(int node, int leader) => (await ViewAsync(leader)).Members
        .Any(m => m.Address.Host == BenchmarkNetwork.Address(node) && m is { Role: MemberRole.Follower, Health: MemberHealth.Ok });

    protected override DbConnection Application(int node)
    {
        Assert.NotNull(_client);
        return MysqlDriver.Remote(BenchmarkNetwork.Address(node), 3306, _client.User, _client.Password);
    }

    public override Task<DbConnection> ConnectThroughAsync(int node, double within) => ConnectAsync(node, 6446, within);

    public Task<DbConnection> ConnectAsync(int node, int port, double within) => Node(node).ConnectAsync(port, within, Client);

    /// <summary>The files with a node's certificate and key, and with the cluster's CA.</summary>
    public (string Certificate, string Authority) TlsFiles(int node) =>
        (Path.Combine(Node(node).Data, "run", "tls", "server.pem"), Path.Combine(Node(node).Data, "run", "tls", "ca.pem"));

    public ClientAccount Client => _client ?? throw new InvalidOperationException("the cluster was not started");

    public string ConfigFolder(int node) => Path.GetDirectoryName(Node(node).ConfigFile)!;

    public Task<ClusterView> ViewAsync(int node) => Node(node).ClusterViewAsync(within: 1);

    /// <summary>
    /// A new cluster loads the named time zones in one large transaction, which must not overlap a measurement. A timeout is no failure,
    /// because the machine may have no time zone data.
    /// </summary>
    private async Task UntilZonesAreLoadedAsync()
    {
        const string Missing = "SELECT CONVERT_TZ(NOW(), 'UTC', 'Europe/Berlin') IS NULL AS missing";
        var since = Stopwatch.GetTimestamp();
        foreach (var node in Nodes)
        {
            await using var connection = await ConnectAsync(node, 10);
            var left = 30 - Stopwatch.GetElapsedTime(since).TotalSeconds;
            _ = await Eventually.HoldsInTimeAsync(
                async () => !(await connection.RowAsync(Missing)).Flag("missing"),
                left,
                every: TimeSpan.FromMilliseconds(200));
        }
    }

    private Task<string> CommandAsync(int at, params string[] words) => Network.RunAsync(
        at, [Agent, .. words, "--address", BenchmarkNetwork.Address(at), "--ring-key", RingKeyFile]);

    private ClusterNode Node(int node) => new(new SandboxNode(node, BenchmarkNetwork.Address(node), Folder(node)));

    private string Configuration(int node) =>
        $"""
        name: {BenchmarkNetwork.Host(node)}
        listen: {BenchmarkNetwork.Address(node)}
        data: {JsonSerializer.Serialize(Node(node).Data)}
        peers: [{string.Join(", ", Nodes.Where(n => n != node).Select(BenchmarkNetwork.Address))}]
        ring-key: {JsonSerializer.Serialize(RingKeyFile)}
        mysqld: {JsonSerializer.Serialize(MysqldOnThisMachine.Mysqld)}
        memory: {Memory}
        timing: {timing}
        {(OneFlush ? "one-flush: true" : "")}
        settings: {JsonSerializer.Serialize(Settings)}
        {(backsUp ? $"backup: {{to: {JsonSerializer.Serialize(BackupFolder)}, key: {JsonSerializer.Serialize(BackupKeyPath)}}}" : "")}

        """;
}
