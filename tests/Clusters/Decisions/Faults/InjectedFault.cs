using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>A fault injected into a healthy cluster. Anything it kills, freezes, cuts off or breaks is repaired afterwards.</summary>
/// <remarks>
/// The fault matrix covers:
/// <see cref="ProcessFaults"/>: mysqld, agent, guard or a whole node is killed, frozen or restarted; on the leader, one or both
/// followers, or all nodes; also in combination, and during a clone, a switchover or another failover.
/// <see cref="NetworkFaults"/>: one or both directions; the ring, the data or both; a single link; flapping; packet loss.
/// <see cref="DiskFaults"/>: full, read-only, stalled, slow, or without power.
/// <see cref="TimeFaults"/>: wall clock jumps, and followers that lag by 30 s.
/// Not covered: stopping mysqld externally with SIGTERM or SHUTDOWN, which confirms commits that no follower has to waiting clients; and
/// host clock drift, which the simulation covers.
/// </remarks>
/// <param name="Inject">Injects the fault, given the node numbers of the leader and its followers.</param>
public sealed record InjectedFault(string Name, ExpectedAlarm Alarm, Func<FaultCluster, int, int[], Task> Inject)
{
    public static readonly IReadOnlyList<InjectedFault> All =
        [.. ProcessFaults.All, .. NetworkFaults.All, .. DiskFaults.All, .. TimeFaults.All];

    /// <summary>Why the fault cannot be injected on this machine, or null if it can.</summary>
    public string? SkipReason { get; init; }

    /// <summary>The cluster is unavailable until the fault is repaired.</summary>
    public bool NeedsRepair { get; init; }

    /// <summary>The fault must not change the leader.</summary>
    public bool Harmless { get; init; }

    /// <summary>The index of the follower that must not lead before the repair, or -1 if any may.</summary>
    public int Unfit { get; init; } = -1;

    /// <summary>Returns the fault with this name. Skips the test if this machine cannot inject it.</summary>
    public static InjectedFault OrSkip(string name)
    {
        var fault = All.Single(fault => fault.Name == name);
        if (fault.SkipReason is { } reason)
        {
            Assert.Skip(reason);
        }

        return fault;
    }

    public override string ToString() => Name;
}
