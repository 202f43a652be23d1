using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Consensus;

/// <summary>
/// What a leader does: it proposes and replicates entries, commits them, watches whether a majority answers, confirms reads, and hands
/// over. Configuration changes are one voter at a time (thesis §4.1): old and new majorities then always overlap.
/// </summary>
internal sealed class RaftLeader(RaftCore core)
{
    /// <summary>How far a stream may run ahead of its acknowledgements, in full messages.</summary>
    private const int MaxMessagesInFlight = 16;

    private readonly SortedList<NodeId, Progress> _progress = [];
    private long[] _values = []; // one for each voter: reused
    private Instant _heartbeatDue;
    private NodeId? _transferTo;
    private Instant _transferDue;
    private readonly ReadRounds _reads = new();

    /// <summary>The first entry of this leader's own term.</summary>
    public long Start { get; private set; }

    /// <summary>Why proposals are refused; null: they are accepted.</summary>
    private ProposeOutcome? Obstacle => core.Role != RaftRole.Leader ? ProposeOutcome.NotLeader
        : _transferTo is not null ? ProposeOutcome.Transferring
        : null;

    public Instant NextDeadline
    {
        get
        {
            var due = Instant.Earlier(_heartbeatDue, QuorumDeadline());
            return _transferTo is null ? due : Instant.Earlier(due, _transferDue);
        }
    }

    public Instant? LastHeard(NodeId member) => _progress.TryGetValue(member, out var known) ? known.Heard : null;

    public long MatchIndex(NodeId member) =>
        core.Role != RaftRole.Leader ? 0
        : member == core.Self ? core.Log.LastIndex
        : _progress.TryGetValue(member, out var known) ? known.Match : 0;

    public ProposeOutcome Propose(Instant now, ReadOnlyMemory<byte> command)
    {
        core.Advance(now);
        if (Obstacle is { } obstacle)
        {
            return obstacle;
        }

        AppendOwn(EntryKind.Command, command);
        return ProposeOutcome.Accepted;
    }

    public bool TransferLeadership(Instant now, NodeId to)
    {
        core.Advance(now);
        if (core.Role != RaftRole.Leader || to == core.Self || !core.Configuration.Voters.Contains(to))
        {
            return false;
        }

        _transferTo = to;
        _transferDue = core.Now + core.Options.ElectionMax;
        HandOverWhenCaughtUp();
        return true;
    }

    public void Begin()
    {
        _heartbeatDue = core.Now + core.Options.Heartbeat;
        _reads.Begin();
        Start = core.Log.LastIndex + 1;
        FollowConfiguration();
        AppendOwn(EntryKind.Noop, ReadOnlyMemory<byte>.Empty);
    }

    public void End()
    {
        _progress.Clear();
        _reads.Clear();
        _transferTo = null;
    }

    private void AppendOwn(EntryKind kind, ReadOnlyMemory<byte> data)
    {
        var entry = new LogEntry(core.Log.LastIndex + 1, core.Term, kind, data);
        core.Log.Append(entry);
        core.Out.LogChangedFrom(entry.Index);
        if (kind == EntryKind.Configuration)
        {
            FollowConfiguration();
        }

        AdvanceCommit();
    }

    /// <summary>One progress for each other member of the configuration in force.</summary>
    private void FollowConfiguration()
    {
        var members = core.Configuration.Voters.Union(core.Configuration.Learners).Remove(core.Self);
        foreach (var gone in _progress.Keys.Where(m => !members.Contains(m)).ToImmutableArray())
        {
            _progress.Remove(gone);
        }

        foreach (var member in members)
        {
            if (!_progress.ContainsKey(member))
            {
                _progress.Add(member, new Progress(member, core.Log.LastIndex + 1, core.Now));
            }
        }
    }

    /// <summary>
    /// Raft §5.4.2: an entry of this term that a majority holds is committed, and with it all before it. An older entry on a
    /// majority is not: a candidate whose last entry is newer could still win and cut it.
    /// </summary>
    private void AdvanceCommit()
    {
        var onMajority = HighestOnMajority(core.Log.LastIndex, p => p.Match);
        if (onMajority <= core.CommitIndex || (core.Log.TermAt(onMajority) != core.Term && core.Rules.CountOwnTermOnly))
        {
            return;
        }

        core.CommitTo(onMajority);
        if (!core.IsVoter && core.CommitIndex >= core.Log.ConfigurationIndex)
        {
            StepDown();
        }
    }

    /// <summary>The highest value that a majority of the voters has reached.</summary>
    private long HighestOnMajority(long own, Func<Progress, long> value)
    {
        Array.Resize(ref _values, Math.Max(_values.Length, _progress.Count + 1));
        var count = 0;
        foreach (var progress in _progress.Values)
        {
            if (core.Counts(progress.Member))
            {
                _values[count++] = value(progress);
            }
        }

        if (core.IsVoter)
        {
            _values[count++] = own;
        }

        Array.Sort(_values, 0, count);
        var majority = core.Configuration.Majority;
        return count < majority ? 0 : _values[count - majority];
    }

    /// <summary>This node's removal is committed: it tells the others, names a successor, and stops leading.</summary>
    private void StepDown()
    {
        Replicate();
        var successor = _progress.Values.Where(p => core.Configuration.Voters.Contains(p.Member)).MaxBy(p => p.Match);
        if (successor is not null && successor.Match == core.Log.LastIndex)
        {
            core.Send(successor.Member, new TimeoutNow(core.Term));
        }

        core.BecomeFollower(null);
    }

    /// <summary>
    /// CheckQuorum: a leader that a majority has not answered for the longest election timeout is probably deposed already.
    /// </summary>
    private Instant QuorumDeadline()
    {
        if (!core.Rules.StepDownWithoutQuorum)
        {
            return Instant.Never;
        }

        var heard = HighestOnMajority(long.MaxValue, p => p.HeardOrNew.Micros);
        return heard == long.MaxValue ? Instant.Never : new Instant(heard) + core.Options.ElectionMax;
    }

    public void Tick()
    {
        if (core.Now >= QuorumDeadline())
        {
            core.BecomeFollower(null);
            return;
        }

        if (_transferTo is not null && core.Now >= _transferDue)
        {
            _transferTo = null;
        }

        if (core.Now >= _heartbeatDue)
        {
            Beat();
        }
    }

    private void Beat()
    {
        _heartbeatDue = core.Now + core.Options.Heartbeat;
        HandOverWhenCaughtUp();
        foreach (var member in _progress.Values)
        {
            member.OnHeartbeat(core.Now, snapshotTimeout: core.Options.ElectionMin);
        }
    }

    private void HandOverWhenCaughtUp()
    {
        if (_transferTo is { } to && _progress.TryGetValue(to, out var target) && target.Match == core.Log.LastIndex)
        {
            core.Send(to, new TimeoutNow(core.Term));
        }
    }

    /// <summary>Sends each member what it needs: entries, a snapshot, or a heartbeat with the newest commit index and round.</summary>
    public void Replicate()
    {
        foreach (var member in _progress.Values)
        {
            var sent = member.Streaming ? Stream(member) : Probe(member);
            var commitNews = member.Streaming && member.CommitSent < Math.Min(core.CommitIndex, member.Next - 1);
            var roundNews = member.RoundSent < _reads.Round && core.Configuration.Voters.Contains(member.Member);
            if (!sent && (member.HeartbeatDue || commitNews || roundNews))
            {
                SendAppend(member, []);
            }
        }
    }

    private bool Stream(Progress member)
    {
        // Compaction may overtake a stream whose window is full. Lost entries can then no longer be resent from the log.
        var window = (long)MaxMessagesInFlight * core.Options.MaxEntriesPerMessage;
        var sent = false;
        while (member.Streaming && member.Next <= core.Log.LastIndex
            && (member.Next - member.Match <= window || member.Next <= core.Log.Snapshot.Index))
        {
            sent = true;
            SendEntries(member);
        }

        return sent;
    }

    private bool Probe(Progress member)
    {
        if (member.ProbeInFlight)
        {
            return false;
        }

        SendEntries(member);
        return true;
    }

    private void SendEntries(Progress member)
    {
        if (core.Log.TermAt(member.Next - 1) is null)
        {
            core.Send(member.Member, new SnapshotRequest(core.Term, core.Log.Snapshot, _reads.Round));
            member.OnSnapshotSent(core.Now, core.Log.Snapshot.Index);
            member.OnSent(_reads.Round, core.Log.Snapshot.Index);
            return;
        }

        var batch = core.Log.Batch(member.Next, core.Options.MaxEntriesPerMessage, core.Options.MaxBytesPerMessage).ToImmutableArray();
        SendAppend(member, batch);
        member.OnEntriesSent(core.Now, batch.Length);
    }

    private void SendAppend(Progress member, ImmutableArray<LogEntry> entries)
    {
        // If it is no longer known where the member's log ends (a snapshot is on its way), (0, 0) matches every log.
        var prevTerm = member.SnapshotInFlight == 0 ? core.Log.TermAt(member.Next - 1) : null;
        var prev = prevTerm is null ? 0 : member.Next - 1;
        core.Send(member.Member, new AppendRequest(core.Term, prev, prevTerm ?? 0, entries, core.CommitIndex, _reads.Round));
        member.OnSent(_reads.Round, Math.Min(core.CommitIndex, prev + entries.Length));
    }

    public void OnAppendResponse(NodeId from, AppendResponse response)
    {
        if (core.Role != RaftRole.Leader || !_progress.TryGetValue(from, out var member))
        {
            return;
        }

        if (response.Term > core.Term)
        {
            core.EnterTerm(response.Term);
            return;
        }

        if (response.Term < core.Term || response.MatchIndex > core.Log.LastIndex || response.Round > _reads.Round)
        {
            return;
        }

        member.OnHeard(core.Now, response.Round);
        if (response.Success)
        {
            var before = member.Match;
            member.OnAccepted(response.MatchIndex);
            if (member.Match > before && _transferTo == from)
            {
                HandOverWhenCaughtUp();
            }

            AdvanceCommit();
        }
        else if (response.MatchIndex >= member.Match)
        {
            member.OnRefused(core.Log.LastIndexNotAfter(response.MatchIndex, response.HintTerm));
        }

        ConfirmReads();
    }

    public ProposeOutcome ProposeConfiguration(Instant now, RaftConfiguration next)
    {
        ArgumentNullException.ThrowIfNull(next);
        core.Advance(now);
        if (Obstacle is { } obstacle)
        {
            return obstacle;
        }

        // Ongaro's correction of 2015: a leader first commits an entry of its own term, or two leaders' changes could both
        // be one step from the same base and two steps from each other.
        var waits = !core.LeaderIsReady || core.Log.ConfigurationIndex > core.CommitIndex;
        if (waits && core.Rules.OneChangeAtATime)
        {
            return ProposeOutcome.ChangePending;
        }

        if (!IsOneStep(core.Configuration, next))
        {
            return ProposeOutcome.Invalid;
        }

        AppendOwn(EntryKind.Configuration, ConfigurationCodec.Encode(next));
        return ProposeOutcome.Accepted;
    }

    public bool ReadIndex(Instant now, long context)
    {
        core.Advance(now);

        // Before an entry of its own term is committed a leader does not know how far its predecessors committed.
        if (core.Role != RaftRole.Leader || (!core.LeaderIsReady && core.Rules.ReadAfterOwnCommit))
        {
            return false;
        }

        _reads.Add(context, core.CommitIndex);
        if (_heartbeatDue - core.Now < core.Options.Heartbeat / 2)
        {
            Beat(); // the round needs a message to each voter anyway
        }

        return true;
    }

    /// <summary>Requests that came since the last output share a round: it starts when its messages leave.</summary>
    public void StartRound()
    {
        _reads.StartRound();
        ConfirmReads();
    }

    private void ConfirmReads()
    {
        if (core.Role == RaftRole.Leader && _reads.Any)
        {
            _reads.Confirm(HighestOnMajority(_reads.Round, p => p.RoundHeard), core.Out);
        }
    }

    private static bool IsOneStep(RaftConfiguration from, RaftConfiguration to) =>
        !to.Voters.IsEmpty &&
        !to.Voters.Overlaps(to.Learners) &&
        to.Voters.Count + to.Learners.Count <= ConfigurationCodec.MaxMembers &&
        from.Voters.SymmetricExcept(to.Voters).Count <= 1;
}
