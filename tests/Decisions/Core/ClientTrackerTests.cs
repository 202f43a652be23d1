using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

/// <summary>How a leader reports a commit that blocks all other commits.</summary>
public sealed class ClientTrackerTests
{
    private readonly ClientTracker _watch = new(Timing.Balanced, new NodeRules());
    private long _polls;

    [Fact]
    public void A_large_commit_is_reported_once_if_it_spans_two_polls()
    {
        Assert.Equal([null, 7, null, null], new long?[] { 7, 7, 7, 7 }.Select(Poll));
        Assert.Equal([null, null, null, 7], new long?[] { null, 8, 7, 7 }.Select(Poll));
    }

    /// <summary>The committing session no longer runs a statement, so it is not among the active sessions.</summary>
    [Fact]
    public void A_switchover_waits_for_a_large_commit()
    {
        var commit = new LargeCommit(new ClientSession(7, "app@10.0.0.9", "DELETE", 300), 1_000_000);
        Assert.Equal(0, ClearFor(commit));
        Assert.Equal([7], _watch.Sessions.Select(s => s.Id));
        Assert.Equal(5, ClearFor(null));
    }

    /// <summary>The switchover would wait forever. The commit is still reported.</summary>
    [Fact]
    public void A_switchover_does_not_wait_for_a_commit_that_nobody_can_acknowledge()
    {
        var commit = new LargeCommit(new ClientSession(7, "app@10.0.0.9", "DELETE", 300), 1_000_000);
        Assert.Equal(5, ClearFor(commit, commitsEnd: false));
        Assert.Equal(5, ClearFor(commit, commitsEnd: false));
        Assert.Equal(commit, _watch.LongCommit);
    }

    private long ClearFor(LargeCommit? commit, bool commitsEnd = true)
    {
        var now = new Instant(++_polls * 10_000_000);
        var look = Assert.IsType<ProbeClients>(_watch.Watch(now, new Switchover(1, null, "asked"), index: 5, now, isAsking: false));
        _watch.Found(now, look.Grace, index: 5, new ClientsFound([], commit), commitsEnd);
        return _watch.ClearFor;
    }

    private long? Poll(long? session)
    {
        var now = new Instant(++_polls * 10_000_000);
        var look = Assert.IsType<ProbeClients>(_watch.Watch(now, switchover: null, 0, Instant.Zero, isAsking: false));
        var commit = session is { } id ? new LargeCommit(new ClientSession(id, "app@10.0.0.9", "COMMIT", 3_000), 1_000_000) : null;
        _watch.Found(now, look.Grace, index: 0, new ClientsFound([], commit));
        return _watch.LongCommit?.Session.Id;
    }
}
