using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// On a leader: watches the clients' sessions that a switchover would wait for or end, and decides when a waiting switchover is dropped.
/// </summary>
internal sealed class ClientTracker(Timing timing, NodeRules rules)
{
    /// <summary>After a session was ended, mysqld still rolls back its work for a while, and holds its locks.</summary>
    private static readonly TimeSpan RollbackTime = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(2);

    private Instant _next = Instant.Zero;
    private (long Session, bool Told) _commit;

    /// <summary>
    /// A follower begins a long statement only when it has ended here. Until its reports show that lag, it seems ready to lead.
    /// </summary>
    private Instant _lagIsReportedAt = Instant.Zero;

    /// <summary>The sessions at the last check, longest first.</summary>
    public ImmutableArray<ClientSession> Sessions { get; private set; } = [];

    /// <summary>See <see cref="MemberReport.ClearFor"/>.</summary>
    public long ClearFor { get; private set; }

    /// <summary>A large commit that was under way at the previous check too, and is reported for the first time; otherwise null.</summary>
    public LargeCommit? LongCommit { get; private set; }

    /// <param name="switchover">The switchover that is under way from this leader; null: none.</param>
    /// <param name="index">Its index in the Raft log.</param>
    /// <param name="since">When this node heard of it.</param>
    /// <param name="isAsking">The last effect is still under way.</param>
    public ProbeClients? Watch(Instant now, Switchover? switchover, long index, Instant since, bool isAsking)
    {
        ClearFor = switchover is null || ClearFor == index ? ClearFor : 0;
        if (isAsking || now < _next)
        {
            return null;
        }

        var grace = switchover?.Clients ?? ClientGrace.None;
        _next = now + (switchover is not null ? timing.SwitchoverProbe : timing.Lease > Quiet ? timing.Lease : Quiet);
        return new ProbeClients(grace, Ends: switchover is not null && grace.Force && now - since >= grace.Timeout);
    }

    /// <summary>A switchover has begun: the next check is due at once.</summary>
    public void Hurry() => _next = Instant.Zero;

    /// <param name="index">That of the switchover for which the clients were checked; 0: none.</param>
    /// <param name="commitsEnd">Enough followers are connected to acknowledge a commit. A switchover waits for no other one.</param>
    public void Found(Instant now, ClientGrace grace, long index, ClientsFound result, bool commitsEnd = true)
    {
        // If the query fails, the switchover does not wait, and the demotion ends whatever blocks it. A large commit cannot be ended: the
        // server stays writable until followers have received it.
        Sessions = commitsEnd && result.Commit is { Session: var commits }
            ? [commits with { KeepsWritable = true }, .. result.Sessions.Where(s => s.Id != commits.Id)]
            : result.Sessions;
        var isSwitchover = index > 0;
        if (isSwitchover && !grace.Force && Sessions.Any(WritesForLong) && rules.AwaitLagOfLongStatement)
        {
            _lagIsReportedAt = now + timing.LongStatement;
        }

        var mustWait = Sessions.Any(grace.WaitsFor) || now < _lagIsReportedAt;
        ClearFor = mustWait ? 0 : index;
        var goesOn = result.Commit is { } commit && commit.Session.Id == _commit.Session;
        LongCommit = goesOn && !_commit.Told ? result.Commit : null;
        _commit = (result.Commit?.Session.Id ?? 0, goesOn);
    }

    /// <summary>Why the switchover is dropped; empty: it is not.</summary>
    public string Problem(Instant now, Switchover switchover, Instant since)
    {
        var grace = switchover.Clients;
        var timeout = grace.Timeout + (grace.Force ? RollbackTime : TimeSpan.Zero);
        return Sessions.Any(grace.WaitsFor) && now - since >= timeout
            ? $"clients of the leader were busy for longer than {timeout.TotalSeconds:0.#} s"
                + $" ({BlockingSessions.Named([.. Sessions.Where(grace.WaitsFor)])}); writes continued"
            : "";
    }

    /// <summary>This node does not lead, or its mysqld has ended.</summary>
    public void Forget()
    {
        _next = Instant.Zero;
        Sessions = [];
        ClearFor = 0;
    }

    private bool WritesForLong(ClientSession session) => session.KeepsWritable && session.Milliseconds >= timing.Lease.TotalMilliseconds;
}
