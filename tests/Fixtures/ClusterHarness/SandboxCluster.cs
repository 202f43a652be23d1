using System.Data.Common;
using System.Globalization;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>
/// A cluster of three real nodes. Tests create it and inject faults with <c>./sandbox</c>, as a user would, and observe only the command's
/// output, the HTTP port, and MySQL through the application account.
/// </summary>
public class SandboxCluster : Cluster<ClusterNode>, IAsyncLifetime
{
    /// <summary>The first node's address; the others follow consecutively. Override it for concurrent runs.</summary>
    internal static string BaseIp { get; } = Environment.GetEnvironmentVariable("MYSQLHA_ACCEPTANCE_BASE_IP") ?? "127.0.0.41";

    /// <summary>The folder of all sandboxes.</summary>
    public static readonly string Home = Environment.GetEnvironmentVariable("MYSQLHA_SANDBOX_HOME") is { Length: > 0 } home
        ? home
        : Path.Combine(Repository.Root, ".sandbox");

    /// <summary>The application account, or null if it is not known yet.</summary>
    internal SandboxStatus.Account? Client { get; private set; }

    public static IReadOnlyList<int> Numbers { get; } = [1, 2, 3];

    internal override IReadOnlyList<ClusterNode> Nodes { get; } = [.. Numbers.Select(Node)];

    internal ClusterNode this[int number] => Node(number);

    /// <summary>Nodes count from 1. A test may have added more than three.</summary>
    internal static ClusterNode Node(int number) =>
        new(new SandboxNode(number, AddressOf(number), Path.Combine(Path.GetFullPath(Home), BaseIp, $"node{number}")));

    public static string AddressOf(int node)
    {
        var bytes = System.Net.IPAddress.Parse(BaseIp).GetAddressBytes();
        bytes[3] += (byte)(node - 1);
        return new System.Net.IPAddress(bytes).ToString();
    }

    public virtual async ValueTask InitializeAsync()
    {
        ThreadPool.SetMinThreads(64, 64); // the driver blocks a thread for each server that hangs
        await BuildAsync();
        await RunAsync("down");
        await LeaveCutAsync();
        await RunAsync(["up", "--timing", Timing]);
        await HealthyAsync(within: 60);
    }

    /// <summary>Leaves a partition behind, as a killed run would. The next sandbox at these addresses must remove it.</summary>
    private static async Task LeaveCutAsync()
    {
        if (Has.Partitions)
        {
            var table = $"mysqlha_{BaseIp.Replace('.', '_')}";
            _ = await MySqlHa.Machines.Hosts.Shell.MustAsync(
                "nft",
                $"add table inet {table}; add chain inet {table} arriving {{ type filter hook input priority -10; }}; "
                    + $"add rule inet {table} arriving ip daddr {AddressOf(2)} ip saddr != {AddressOf(2)} drop");
        }
    }

    public virtual async ValueTask DisposeAsync()
    {
        string[] keep = Environment.GetEnvironmentVariable("MYSQLHA_ACCEPTANCE_KEEP") == "1" ? ["--keep-data"] : [];
        await RunAsync(["down", .. keep]);
    }

    /// <summary>
    /// These tests check behaviour, not speed. On a machine that runs three nodes and the tests, a lease of one second would occasionally
    /// expire without any fault.
    /// </summary>
    protected virtual string Timing => "balanced";

    /// <summary>Whether "down" and "up" are enough to recreate the cluster.</summary>
    protected virtual bool CanBeRecreated => true;

    internal async Task<SandboxStatus> StatusAsync()
    {
        var status = await StatusAtAsync(BaseIp);
        Client = status.Client ?? Client;
        return status;
    }

    /// <summary>Waits for a matching status. Fails with the last status and the tails of the agents' logs.</summary>
    internal Task<SandboxStatus> ExpectAsync(string what, double within, Func<SandboxStatus, bool> condition) =>
        ExpectAsync(what, within, StatusAsync, condition);

    /// <summary>Waits for one leader and two healthy followers.</summary>
    internal Task<SandboxStatus> HealthyAsync(double within) => ExpectAsync("one leader, two healthy followers", within, s => s.Whole);

    /// <summary>Waits for a leader other than this node. The status of a minority names no leader.</summary>
    internal Task<SandboxStatus> OtherLeaderAsync(int than, double within) =>
        ExpectAsync($"a leader other than node {than}", within, s => s.LeaderNumber > 0 && s.LeaderNumber != than);

    /// <summary>Waits until another leader lets clients in. The status names a leader before its promotion.</summary>
    internal Task<SandboxStatus> OtherServingLeaderAsync(int than, double within) => ExpectAsync(
        $"a healthy leader other than node {than}",
        within,
        s => s.LeaderNumber > 0 && s.LeaderNumber != than && s.Nodes[s.LeaderNumber - 1] is { Role: "leader", Health: "ok" });

    /// <summary>Seconds after which nodes that are dead are started once more.</summary>
    private const double Timeout = 40;

    /// <summary>
    /// Undoes the faults of earlier tests. A failed test may leave any state, so the cluster is then recreated to avoid further failures.
    /// </summary>
    internal async Task<SandboxStatus> ReadyAsync(double within = 40)
    {
        if (CanBeRecreated && RecordsFailuresAttribute.TakeFailure())
        {
            await RecreateAsync();
        }

        await HealAsync();
        while (true)
        {
            foreach (var node in Numbers)
            {
                await StartAsync(node);
            }

            try
            {
                return await HealthyAsync(Math.Min(within, Timeout));
            }
            catch (Xunit.Sdk.XunitException) when (within > Timeout)
            {
                // A frozen agent with a pending stop signal was still running at the start attempt, and exited later.
                within -= Timeout;
            }
        }
    }

    internal async Task RecreateAsync(params string[] options)
    {
        (_, Client) = (RecordsFailuresAttribute.TakeFailure(), null); // the new cluster has a new password
        await RunAsync("down");
        await RunAsync(["up", "--timing", Timing, .. options]);
    }

    /// <summary>Removes the injected faults, but starts no dead process.</summary>
    internal virtual Task HealAsync() => TryAsync("heal"); // fails without root, but then no partition exists

    /// <summary>Starts a dead node, thaws a frozen one.</summary>
    internal virtual async Task StartAsync(int node)
    {
        if (!IsRunning(node))
        {
            _ = await RunAsync("start", $"{node}", "--no-wait");
        }
    }

    protected static bool IsRunning(int node)
    {
        var processes = Node(node).Processes;
        return processes.Agents.Count > 0 && !processes.All.Any(process => process.Stopped);
    }

    /// <summary>Restarts only the agent.</summary>
    internal virtual Task RestartAsync(int node) => RunAsync("restart-agent", node.ToString(CultureInfo.InvariantCulture));

    /// <summary>Opens a connection with the application account.</summary>
    internal Task<DbConnection> ConnectAsync(int node, double within) => ConnectThroughAsync(node, 3306, within);

    /// <summary>Connects through a node's proxy: port 6446 routes to the leader, 6447 to followers.</summary>
    internal async Task<DbConnection> ConnectThroughAsync(int node, int port, double within)
    {
        var client = Client ?? throw new InvalidOperationException("the application account is not known yet");
        return await Node(node).ConnectAsync(port, within, new ClientAccount(client.User, client.Password));
    }

    /// <summary>Returns the node that serves a connection.</summary>
    internal static Task<int> NodeOfAsync(DbConnection connection) => NodeOfAsync(connection, Numbers, AddressOf);

    /// <summary>Returns the node that serves a connection, among any nodes that listen on one address each.</summary>
    internal static async Task<int> NodeOfAsync(DbConnection connection, IEnumerable<int> nodes, Func<int, string> addressOf)
    {
        var address = (await Column.ReadAsync(connection, "SELECT @@bind_address", value => (string)value)).Single();
        return nodes.Single(n => addressOf(n) == address);
    }

    internal async Task<int> DoAsync(int node, string sql, double within = 5)
    {
        var connection = await ConnectAsync(node, within);
        try
        {
            return await SqlClient.DoAsync(connection, sql, within);
        }
        finally
        {
            SqlClient.Abandon(connection);
        }
    }

    /// <summary>Runs a query on a node and returns the first column.</summary>
    internal async Task<List<long>> ReadAsync(int node, string sql)
    {
        await using var connection = await ConnectAsync(node, within: 5);
        return await Column.ReadAsync(connection, sql, value => Convert.ToInt64(value, CultureInfo.InvariantCulture));
    }
}
