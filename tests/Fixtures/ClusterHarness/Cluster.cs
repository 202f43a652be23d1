using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>
/// Nodes with real agents, and the ways to wait for them. Each failure shows their logs. A subclass says how the nodes come to run and
/// how they end.
/// </summary>
public abstract class Cluster<TNode>
    where TNode : ClusterNode
{
    /// <summary>In seconds, for a wait that names no deadline.</summary>
    internal const int UsualSeconds = 180;

    internal abstract IReadOnlyList<TNode> Nodes { get; }

    /// <summary>Between two looks of a wait.</summary>
    private protected virtual TimeSpan PollPause => TimeSpan.FromMilliseconds(250);

    internal string LogTails() => string.Join('\n', Nodes.Select(node => node.LogTail));

    internal async Task AssertAsync(bool holds, string what)
    {
        if (!holds)
        {
            Assert.Fail($"{what}\n{await DescribeAsync()}");
        }
    }

    /// <summary>Waits for a condition while agents and servers may be unavailable.</summary>
    internal Task UntilAsync(string what, Func<Task<bool>> condition, double seconds = UsualSeconds, TimeSpan? every = null) =>
        Eventually.HoldsAsync(what, condition, seconds, every ?? PollPause, IsNotYet, DescribeAsync);

    /// <summary>Waits for a condition while all that it asks must answer: any exception fails the test.</summary>
    internal Task ExpectAsync(string what, double within, Func<Task<bool>> condition) =>
        Eventually.HoldsAsync(what, condition, within, PollPause, explain: DescribeAsync);

    /// <summary>The same for a value, which is returned, or shown in the failure.</summary>
    internal Task<T> ExpectAsync<T>(string what, double within, Func<Task<T>> read, Func<T, bool> accepts, TimeSpan? every = null) =>
        Eventually.ReadAsync(what, read, accepts, within, every ?? PollPause, explain: DescribeAsync);

    /// <summary>Waits until a node knows a writable leader, and returns that.</summary>
    /// <param name="except">A leader that does not count.</param>
    internal async Task<TNode> LeaderKnownToAsync(TNode asked, double within, TNode? except = null)
    {
        var host = await asked.UntilLeaderAsync(within, except);
        return Nodes.Single(node => node.Host == host);
    }

    /// <summary>Asks each node, because any may be the controller, which decides by the reports that it has.</summary>
    internal async Task UntilAllFollowAsync(double within)
    {
        foreach (var node in Nodes)
        {
            await node.UntilFollowersAsync(Nodes.Count - 1, within);
        }
    }

    private protected virtual bool IsNotYet(Exception e) => ClusterNode.IsUnavailable(e);

    /// <summary>What a failure shows of the cluster.</summary>
    private protected virtual Task<string> DescribeAsync() => Task.FromResult(LogTails());

    /// <summary>Waits until all nodes but one receive from a source that they have verified.</summary>
    internal Task UntilFollowersVerifyAsync() => UntilAsync("the followers verify their source", async () =>
    {
        const string Verifying = "SELECT 'yes' FROM performance_schema.replication_connection_configuration"
            + " JOIN performance_schema.replication_connection_status USING (CHANNEL_NAME)"
            + " WHERE CHANNEL_NAME = '' AND SERVICE_STATE = 'ON' AND SSL_CA_FILE LIKE '%/members.pem'";
        var answers = await Task.WhenAll(Nodes.Select(node => node.ReadAsync(Verifying)));
        return answers.Count(rows => rows.Count == 1) == Nodes.Count - 1;
    }, seconds: 60);
}
