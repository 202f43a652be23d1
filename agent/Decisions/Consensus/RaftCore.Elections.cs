using MySqlHa.Model;

namespace MySqlHa.Consensus;

/// <summary>Elections: PreVote, leader stickiness, votes.</summary>
public sealed partial class RaftCore
{
    private readonly SortedSet<NodeId> _votes = [];
    private readonly Instant _quietUntil;
    private Instant? _leaderHeard;
    private Instant _electionDue;
    private Instant _askAgainDue;
    private bool _campaignIsForced;

    /// <summary>
    /// A node that has heard from a leader within the shortest election timeout votes for nobody. So a node that was cut off, removed or
    /// never belonged cannot depose a leader that a majority hears (Raft §6).
    /// </summary>
    private bool RefusesVotes => Rules.HonourLeader &&
        (Role == RaftRole.Leader || Now < _quietUntil || (_leaderHeard is { } heard && Now < heard + Options.ElectionMin));

    private void ResetElectionTimer()
    {
        var spread = (long)((Options.ElectionMax - Options.ElectionMin).TotalMicroseconds * _random.NextDouble());
        _electionDue = Now + Options.ElectionMin + TimeSpan.FromMicroseconds(spread);
    }

    private void StartPreVote()
    {
        ResetElectionTimer();
        Role = RaftRole.PreCandidate;
        Leader = null;
        _campaignIsForced = false;
        StartTally();
    }

    private void StartElection(bool forced)
    {
        ResetElectionTimer();
        Term++;
        _votedFor = Self;
        Role = RaftRole.Candidate;
        Leader = null;
        _campaignIsForced = forced;
        StartTally();
    }

    private void StartTally()
    {
        _votes.Clear();
        _votes.Add(Self);
        if (!CountVotes())
        {
            AskForVotes();
        }
    }

    /// <summary>
    /// Asks the voters that have not granted a vote yet, because a request may be lost, or may have arrived while a voter still heard the
    /// old leader.
    /// </summary>
    private void AskForVotes()
    {
        _askAgainDue = Now + Options.Heartbeat;
        var pre = Role == RaftRole.PreCandidate;
        var request = new VoteRequest(pre ? Term + 1 : Term, Log.LastIndex, Log.LastTerm, pre, _campaignIsForced);
        foreach (var voter in Configuration.Voters)
        {
            if (!_votes.Contains(voter))
            {
                Send(voter, request);
            }
        }
    }

    private bool CountVotes()
    {
        if (_votes.Count(Counts) < Configuration.Majority)
        {
            return false;
        }

        if (Role == RaftRole.PreCandidate)
        {
            StartElection(forced: false);
        }
        else
        {
            BecomeLeader();
        }

        return true;
    }

    private void OnVoteRequest(NodeId from, VoteRequest request)
    {
        var forced = request.Force && Configuration.Voters.Contains(from);
        if (RefusesVotes && !forced)
        {
            // The newer term is ignored; otherwise a request would be enough to depose a leader.
            Send(from, new VoteResponse(Term, false, request.Pre));
            return;
        }

        var covered = !Rules.VoteForCurrentLogs || Log.IsCoveredBy(request.LastIndex, request.LastTerm);
        if (request.Pre)
        {
            var wouldVote = request.Term > Term && covered;
            Send(from, new VoteResponse(wouldVote ? request.Term : Term, wouldVote, true));
            return;
        }

        if (request.Term > Term)
        {
            EnterTerm(request.Term);
        }

        var granted = request.Term == Term && covered && (_votedFor is null || _votedFor == from || !Rules.VoteOnce);
        if (granted)
        {
            _votedFor = from;
            ResetElectionTimer();
        }

        Send(from, new VoteResponse(Term, granted, false));
    }

    private void OnVoteResponse(NodeId from, VoteResponse response)
    {
        if (!Counts(from))
        {
            return;
        }

        if (!response.Granted)
        {
            if (response.Term > Term)
            {
                EnterTerm(response.Term);
            }

            return;
        }

        var asked = Role switch
        {
            RaftRole.PreCandidate => response.Pre && response.Term == Term + 1,
            RaftRole.Candidate => !response.Pre && response.Term == Term,
            _ => false,
        };
        if (asked)
        {
            _votes.Add(from);
            CountVotes();
        }
    }

    /// <summary>The leader hands over: campaign at once. Voters grant the vote although they have just heard from that leader.</summary>
    private void OnTimeoutNow(NodeId from, TimeoutNow request)
    {
        if (request.Term == Term && Leader == from && Role == RaftRole.Follower && IsVoter)
        {
            StartElection(forced: true);
        }
    }

    internal bool Counts(NodeId member) => Configuration.Voters.Contains(member) || !Rules.CountVotersOnly;
}
