using System.Data.Common;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>A measured cluster, with one node on each host. At most one cluster runs at a time.</summary>
/// <param name="home">The parent of the nodes' folders, which are kept between starts.</param>
internal abstract class BenchmarkedCluster(BenchmarkNetwork network, string home)
{
    protected BenchmarkNetwork Network { get; } = network;

    protected string Home { get; } = home;

    /// <summary>The value of innodb_buffer_pool_size; null: the agent's default.</summary>
    public string? Pool { get; set; }

    /// <summary>How long after its start an idle cluster still does work that it does not repeat.</summary>
    public virtual TimeSpan Settling => BenchmarkPlan.Rest;

    public virtual IReadOnlyList<int> Nodes => BenchmarkNetwork.Numbers;

    /// <summary>Starts all nodes, and performs any operator steps needed to form a cluster.</summary>
    public abstract Task StartAsync();

    /// <summary>Starts a node whose processes were all killed, and makes it rejoin the cluster.</summary>
    public abstract void StartNode(int node);

    /// <summary>Restarts mysqld immediately, as an init system would.</summary>
    protected abstract void RestartMysqld(int node);

    public abstract Task SwitchoverAsync(int from, int to);

    /// <summary>Returns the writable node that all others follow, or 0 if there is none.</summary>
    public abstract Task<int> FindLeaderAsync();

    /// <summary>Whether a node is a healthy follower again.</summary>
    public abstract Task<bool> FollowsAsync(int node, int leader);

    /// <summary>A connection of an application, not yet open.</summary>
    protected abstract DbConnection Application(int node);

    public Task<DbConnection> ConnectAsync(int node, double within) => SqlClient.OpenAsync(Application(node), within);

    /// <summary>Its socket blocks, which saves the client a change of threads for each answer.</summary>
    public DbConnection ConnectBlocking(int node)
    {
        var connection = Application(node);
        connection.Open();
        return connection;
    }

    /// <summary>Connects to the leader through a node's proxy.</summary>
    public virtual Task<DbConnection> ConnectThroughAsync(int node, double within) =>
        throw new NotSupportedException("this cluster has no proxy of its own");

    /// <summary>Returns the node that serves a connection.</summary>
    public Task<int> NodeOfAsync(DbConnection connection) => SandboxCluster.NodeOfAsync(connection, Nodes, BenchmarkNetwork.Address);

    public async Task KillMysqldAsync(int node)
    {
        await Network.KillMysqldAsync(node);
        RestartMysqld(node);
    }

    public virtual Task KillNodeAsync(int node) => Network.KillAsync(node, _ => true);

    public Task CutAsync(int node) => Network.CutAsync(node);

    public Task HealAsync(int node) => Network.HealAsync(node);

    /// <summary>Kills all processes and restores all links.</summary>
    public virtual async Task EndAsync()
    {
        foreach (var node in Nodes)
        {
            await Network.KillAllAsync(node);
            await Network.HealAsync(node);
        }
    }

    /// <summary>Copies the logs that the nodes have written on this machine.</summary>
    public void CopyLogs(string folder)
    {
        var logs = Directory.Exists(Home) ? Directory.GetFiles(Home, "*.log", SearchOption.AllDirectories) : [];
        foreach (var log in logs)
        {
            var copy = Path.Combine(folder, Path.GetRelativePath(Home, log));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(log, copy, overwrite: true);
        }
    }

    /// <summary>Deletes the cluster's files, so that the next start recreates it.</summary>
    public virtual void DeleteData()
    {
        if (Directory.Exists(Home))
        {
            Directory.Delete(Home, recursive: true);
        }
    }

    /// <summary>Waits until the cluster is healthy; returns the leader's number.</summary>
    public async Task<int> ReadyAsync(double within)
    {
        var leader = 0;
        await UntilAsync("a leader that all others follow", within, async () => (leader = await FindLeaderAsync()) > 0);
        return leader;
    }

    /// <summary>Waits for a condition. A failed request counts as false.</summary>
    public static Task UntilAsync(string what, double within, Func<Task<bool>> condition) =>
        Eventually.HoldsAsync(what, condition, within, every: TimeSpan.FromMilliseconds(20), IsFailure);

    protected string Folder(int node) => Path.Combine(Home, BenchmarkNetwork.Host(node));

    private static bool IsFailure(Exception e) => SqlClient.IsFailure(e) || e is HttpRequestException or OperationCanceledException;
}
