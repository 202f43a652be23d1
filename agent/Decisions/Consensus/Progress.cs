using MySqlHa.Model;

namespace MySqlHa.Consensus;

/// <summary>
/// The leader's replication state for one member. The leader first probes, with one message in flight, until it knows where the logs
/// diverge. Then it streams entries ahead of their acknowledgements. A refusal means that a message was lost, so it probes again.
/// Invariant: Match &lt; Next; Match never shrinks within a term.
/// </summary>
internal sealed class Progress(NodeId member, long next, Instant since)
{
    public NodeId Member { get; } = member;

    /// <summary>The last index known to be on the member.</summary>
    public long Match { get; private set; }

    /// <summary>The first index of the next message.</summary>
    public long Next { get; private set; } = next;

    public bool Streaming { get; private set; }

    /// <summary>A probe or snapshot is on its way and neither answered nor given up.</summary>
    public bool ProbeInFlight { get; private set; }

    /// <summary>The snapshot on its way, by index; 0 for none.</summary>
    public long SnapshotInFlight { get; private set; }

    public Instant ProbeSent { get; private set; }

    /// <summary>When the member was last heard in this term; null for never.</summary>
    public Instant? Heard { get; private set; }

    /// <summary>For CheckQuorum: if the member has not answered yet, its silence counts from when it was added.</summary>
    public Instant HeardOrNew => Heard ?? since;

    public long RoundSent { get; private set; }

    public long RoundHeard { get; private set; }

    /// <summary>The commit index of the last message.</summary>
    public long CommitSent { get; private set; }

    public bool HeartbeatDue { get; private set; }

    /// <summary>An unanswered probe is repeated with each heartbeat, and a snapshot after its timeout.</summary>
    public void OnHeartbeat(Instant now, TimeSpan snapshotTimeout)
    {
        HeartbeatDue = true;
        if (ProbeInFlight && (SnapshotInFlight == 0 || now >= ProbeSent + snapshotTimeout))
        {
            GiveUpProbe();
        }
    }

    public void OnHeard(Instant now, long round)
    {
        Heard = now;
        RoundHeard = Math.Max(RoundHeard, round);
    }

    /// <summary>Records that a message of any kind was sent.</summary>
    public void OnSent(long round, long commit)
    {
        RoundSent = round;
        CommitSent = Math.Max(CommitSent, commit);
        HeartbeatDue = false;
    }

    public void OnEntriesSent(Instant now, int count)
    {
        if (Streaming)
        {
            Next += count;
            return;
        }

        ProbeInFlight = true;
        ProbeSent = now;
    }

    public void OnSnapshotSent(Instant now, long index)
    {
        Streaming = false;
        ProbeInFlight = true;
        ProbeSent = now;
        SnapshotInFlight = index;
    }

    public void OnAccepted(long index)
    {
        Match = Math.Max(Match, index);
        if (!Streaming && (SnapshotInFlight == 0 ? index >= Next - 1 : index >= SnapshotInFlight))
        {
            Streaming = true;
            ProbeInFlight = false;
            SnapshotInFlight = 0;
        }

        Next = Math.Max(Next, Match + 1);
    }

    /// <summary>The member's log is too short or differs: the next message begins after this index.</summary>
    public void OnRefused(long lastWorthTrying)
    {
        if (SnapshotInFlight != 0)
        {
            // The member cannot know yet that a snapshot is on its way. The snapshot is sent again after a time, not because of refusals.
            return;
        }

        Streaming = false;
        ProbeInFlight = false;
        Next = Math.Max(Math.Min(Next - 1, lastWorthTrying), Match) + 1;
    }

    private void GiveUpProbe()
    {
        ProbeInFlight = false;
        SnapshotInFlight = 0;
    }
}
