using MySqlHa.Model;

namespace MySqlHa.Consensus;

/// <summary>
/// Raft as a pure state machine. Time, messages and requests go in, and <see cref="TakeOutput"/> returns what has to be done;
/// <see cref="RaftOutput"/> has the caller's duties. The same inputs and the same seed give the same outputs. The first output after a
/// restart restores the stored snapshot and repeats the entries that were known to be committed. An impossible state (two leaders in one
/// term, a committed entry that differs) throws <see cref="InvalidOperationException"/>: something outside has failed, such as a disk that
/// forgot data, and continuing would spread the damage.
/// </summary>
public sealed partial class RaftCore
{
    private readonly Random _random;
    private readonly RaftLeader _leader;
    private NodeId? _votedFor;
    private HardState? _hard; // cached by HardToKeep

    /// <summary>How much of the committed log the caller was given to apply.</summary>
    private long _delivered;

    public RaftCore(NodeId self, RaftOptions options, RaftPersistent kept, Random random, Instant now)
        : this(self, options, kept, random, now, RaftRules.All)
    {
    }

    internal RaftCore(NodeId self, RaftOptions options, RaftPersistent kept, Random random, Instant now, RaftRules rules)
    {
        RaftOptionsRules.Check(options);
        ArgumentNullException.ThrowIfNull(kept);
        Self = self;
        Options = options;
        _random = random;
        Rules = rules;
        Now = now;
        Log = new RaftLog(kept.Snapshot, kept.Entries);
        Out = new Outbox(Log, kept.Hard);
        _leader = new RaftLeader(this);
        Term = Math.Max(kept.Hard.Term, Log.LastTerm);
        _votedFor = Term == kept.Hard.Term ? kept.Hard.VotedFor : null;
        CommitIndex = Math.Max(Log.Snapshot.Index, Math.Min(kept.Hard.Commit, Log.LastIndex));
        _delivered = Log.Snapshot.Index;
        if (_delivered > 0)
        {
            Out.Restore(Log.Snapshot);
        }

        // Just before its restart, this node may have acknowledged a leader, so it also refuses to vote for a while after the start.
        _quietUntil = Term == 0 && Log.LastIndex == 0 ? now : now + options.ElectionMin;
        ResetElectionTimer();
        if (Configuration.Voters.Count == 1 && IsVoter)
        {
            _electionDue = now; // the only voter need not wait for another leader
        }
    }

    public NodeId Self { get; }

    public RaftRole Role { get; private set; }

    public long Term { get; private set; }

    /// <summary>The leader of <see cref="Term"/> as far as this node knows.</summary>
    public NodeId? Leader { get; private set; }

    public long CommitIndex { get; private set; }

    public long LastIndex => Log.LastIndex;

    public long SnapshotIndex => Log.Snapshot.Index;

    /// <summary>The configuration in force: the newest in the log, committed or not.</summary>
    public RaftConfiguration Configuration => Log.Configuration;

    /// <summary>Leader only: an entry of the leader's own term is committed, so reads and configuration changes may start.</summary>
    public bool LeaderIsReady => Role == RaftRole.Leader && CommitIndex >= _leader.Start;

    /// <summary>
    /// When <see cref="Tick"/> must be called next; <see cref="Instant.Never"/> for a node that neither leads nor votes.
    /// </summary>
    public Instant NextDeadline => Role switch
    {
        RaftRole.Leader => _leader.NextDeadline,
        RaftRole.PreCandidate or RaftRole.Candidate => Instant.Earlier(_electionDue, _askAgainDue),
        _ => MayCampaign ? _electionDue : Instant.Never,
    };

    internal RaftOptions Options { get; }

    internal RaftRules Rules { get; }

    internal RaftLog Log { get; }

    internal Outbox Out { get; }

    internal Instant Now { get; private set; }

    internal bool IsVoter => Configuration.Voters.Contains(Self);

    /// <summary>
    /// A voter may campaign. So may a node whose removal is in its log but not known to be committed: it may be the only node of the old
    /// majority that holds the entry, and then no other node can win (thesis §4.2.2). It does not count its own vote.
    /// </summary>
    private bool MayCampaign => IsVoter ||
        (Log.ConfigurationIndex > CommitIndex && Log.ConfigurationBefore.Voters.Contains(Self));

    /// <summary>Leader only: when each other member was last heard (null: not in this term).</summary>
    public Instant? LastHeard(NodeId member) => _leader.LastHeard(member);

    /// <summary>Leader only: last index known to be on the member.</summary>
    public long MatchIndex(NodeId member) => _leader.MatchIndex(member);

    public ProposeOutcome Propose(Instant now, ReadOnlyMemory<byte> command) => _leader.Propose(now, command);

    public ProposeOutcome ProposeConfiguration(Instant now, RaftConfiguration next) => _leader.ProposeConfiguration(now, next);

    /// <summary>Transfers leadership. Returns false if this node does not lead or the target is not another voter.</summary>
    public bool TransferLeadership(Instant now, NodeId to) => _leader.TransferLeadership(now, to);

    /// <summary>
    /// Starts a quorum round. If it succeeds, a <see cref="ReadConfirmed"/> with this context follows; a failure is not reported. Returns
    /// false if this node cannot start a round.
    /// </summary>
    public bool ReadIndex(Instant now, long context) => _leader.ReadIndex(now, context);

    public void Tick(Instant now)
    {
        Advance(now);
        if (Now < NextDeadline)
        {
            return;
        }

        if (Role == RaftRole.Leader)
        {
            _leader.Tick();
        }
        else if (Now >= _electionDue)
        {
            StartPreVote();
        }
        else
        {
            AskForVotes();
        }
    }

    public void Step(Instant now, NodeId from, RaftMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        Advance(now);
        if (from == Self)
        {
            return;
        }

        switch (message)
        {
            case VoteRequest request:
                OnVoteRequest(from, request);
                break;
            case VoteResponse response:
                OnVoteResponse(from, response);
                break;
            case AppendRequest request:
                OnAppendRequest(from, request);
                break;
            case AppendResponse response:
                _leader.OnAppendResponse(from, response);
                break;
            case SnapshotRequest request:
                OnSnapshotRequest(from, request);
                break;
            case TimeoutNow request:
                OnTimeoutNow(from, request);
                break;
            default:
                throw new InvalidOperationException($"a {message.GetType().Name} is not a Raft message");
        }
    }

    /// <summary>Replaces the log up to an applied index by its state. An index that an earlier snapshot covers changes nothing.</summary>
    public void Compact(long index, ReadOnlyMemory<byte> state)
    {
        if (index > _delivered)
        {
            throw new InvalidOperationException($"cannot compact to {index}: entries up to {_delivered} were given out to be applied");
        }

        if (index <= Log.Snapshot.Index)
        {
            return;
        }

        Log.Compact(index, state);
        Out.Install();
    }

    /// <summary>
    /// Everything that is due since the last call; <see cref="RaftOutput"/> says what must be done with it, and in which order.
    /// </summary>
    public RaftOutput TakeOutput()
    {
        if (Role == RaftRole.Leader)
        {
            _leader.StartRound();
            _leader.Replicate();
        }

        var committed = Log.Range(_delivered + 1, CommitIndex);
        _delivered = CommitIndex;
        return Out.Take(HardToKeep(), committed, Rules);
    }

    internal void Advance(Instant now) => Now = Instant.Later(Now, now);

    private HardState HardToKeep()
    {
        var vote = Rules.KeepVote ? _votedFor : null;
        return _hard is { } same && same.Term == Term && same.VotedFor == vote && same.Commit == CommitIndex
            ? same
            : _hard = new HardState(Term, vote, CommitIndex);
    }

    /// <summary>Enters a newer term, in which this node has neither voted nor heard a leader.</summary>
    internal void EnterTerm(long term)
    {
        if (term <= Term)
        {
            throw new InvalidOperationException($"cannot go from term {Term} to {term}");
        }

        Term = term;
        _votedFor = null;
        BecomeFollower(null);
    }

    private void BecomeLeader()
    {
        Role = RaftRole.Leader;
        Leader = Self;
        _votes.Clear();
        _leader.Begin();
    }

    internal void BecomeFollower(NodeId? leader)
    {
        if (Role == RaftRole.Leader)
        {
            _leader.End();
            _leaderHeard = null; // a leader that steps down may vote for a successor at once
            ResetElectionTimer();
        }

        Role = RaftRole.Follower;
        Leader = leader;
        _votes.Clear();
    }

    internal void CommitTo(long index)
    {
        if (index > Log.LastIndex)
        {
            throw new InvalidOperationException($"told to commit {index}, but the log ends at {Log.LastIndex}");
        }

        CommitIndex = Math.Max(CommitIndex, index);
    }

    internal void Send(NodeId to, RaftMessage message) => Out.Send(to, message);
}
