using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>
/// The protocol on one screen: what the nodes A, B and C and the controller decide in an ordinary failover, when the old leader rejoins,
/// and in a switchover. Each row has the situation, the party that decides next, and its decision. The rules are in
/// <see cref="MysqldPolicy"/> (nodes) and <see cref="ControllerPolicy"/>.
/// </summary>
public sealed class FailoverStepsTests
{
    [Fact]
    public void A_leader_crashes_and_rejoins() => new ClusterStory(leader: A)
        .Step("A leads epoch 1, B and C follow", "controller", "watches")
        .Step("mysqld of A has died", "A", "releases epoch 1", c => c.Crash(A))
        .Step("A no longer leads epoch 1", "controller", "closes epoch 1: the leader's mysqld died")
        .Step("epoch 1 is closed", "B", "promises to take nothing more from epoch 1")
        .Step("", "C", "promises to take nothing more from epoch 1")
        .Step("both have promised, and hold every acknowledged commit", "controller", "opens epoch 2 for B")
        .Step("epoch 2 is open, and B has a lease", "B", "becomes writable in epoch 2")
        .Step("B leads", "C", "follows B in epoch 2")
        .Step("C can acknowledge", "B", "commits a marker")
        .Step("C has acknowledged the marker", "controller", "establishes epoch 2")
        .Step("A can be started, and its log holds nothing that epoch 2 lacks", "A", "starts mysqld")
        .Step("mysqld of A runs, read-only", "A", "follows B in epoch 2")
        .Step("the cluster is healthy again, with a new leader", "controller", "watches");

    [Fact]
    public void A_leader_becomes_unreachable() => new ClusterStory(leader: A)
        .Step("A is unreachable, but its lease may still be valid", "controller", "watches", c => c.Silence(A))
        .Step("the lease of A has expired", "controller", "closes epoch 1: nothing was heard from the leader", c => c.LetLeaseLapse())
        .Step("A cannot renew its lease", "A", "kills mysqld")
        .Step("epoch 1 is closed", "B", "promises to take nothing more from epoch 1")
        .Step("", "C", "promises to take nothing more from epoch 1")
        .Step("both have promised", "controller", "opens epoch 2 for B");

    [Fact]
    public void An_operator_requests_a_switchover() => new ClusterStory(leader: A)
        .Step("an operator wants B to lead", "controller", "waits: nc (10.0.0.3) does not follow nb (10.0.0.2) yet", c => c.Ask(B))
        .Step("C must follow B before the handover", "C", "follows B in epoch 1")
        .Step("the preparation is complete", "controller", "hands epoch 1 over: epoch 2 for B")
        .Step("epoch 2 is open, but A has not reported its final GTID set", "B", "waits")
        .Step("A is still writable", "A", "becomes read-only")
        .Step("A has reported the final GTID set of epoch 1", "B", "becomes writable in epoch 2")
        .Step("C can acknowledge the first commit", "A", "waits: mysqld is read-only")
        .Step("", "B", "commits a marker")
        .Step("C has acknowledged the marker", "controller", "establishes epoch 2")
        .Step("B has no urgent work left", "A", "releases epoch 1")
        .Step("", "A", "follows B in epoch 2");
}
