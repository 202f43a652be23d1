using MySqlHa.Tests.Fixtures.ClusterHarness;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>What an operator is told about a fault that nobody repairs.</summary>
public sealed record ExpectedAlarm(string Name, Func<IReadOnlySet<string>, bool> Fits)
{
    /// <summary>The cluster repairs it, or it does no harm.</summary>
    public static ExpectedAlarm None { get; } = new("no alarm", holding => holding.Count == 0);

    /// <summary>A node is out of service, and clients can write.</summary>
    public static ExpectedAlarm Member { get; } = new(
        "the alarm member", holding => holding.Contains("member") && holding.IsSubsetOf(["member", "no-failover"]));

    /// <summary>The node may also fall behind, or need minutes for a start. Clients can write.</summary>
    public static ExpectedAlarm SlowDisk { get; } = new(
        "the alarm machine", holding => holding.Contains("machine") && holding.IsSubsetOf(["machine", "member", "no-failover"]));

    public static ExpectedAlarm Outage { get; } = new("the alarm no-leader", holding => holding.Contains("no-leader"));

    public static ExpectedAlarm Sessions { get; } = new("the alarm sessions", holding => holding.SetEquals(["sessions"]));

    internal Task CheckAsync() => StackAlarms.OfSandbox.UntilAsync(Name, Fits);
}
