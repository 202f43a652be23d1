using MySqlHa.Model;

namespace MySqlHa.Consensus;

/// <summary>How a follower accepts entries and snapshots.</summary>
public sealed partial class RaftCore
{
    /// <summary>The common part of all messages that only a leader sends. False: the sender no longer leads, and is told so.</summary>
    private bool AcceptLeader(NodeId from, long term)
    {
        if (term < Term)
        {
            Send(from, new AppendResponse(Term, false, Log.LastIndex, Log.LastTerm, 0));
            return false;
        }

        if (term > Term)
        {
            EnterTerm(term);
        }

        if (Role == RaftRole.Leader || (Leader is { } known && known != from))
        {
            throw new InvalidOperationException($"two leaders in term {term}: {Leader} and {from}");
        }

        BecomeFollower(from);
        _leaderHeard = Now;
        ResetElectionTimer();
        return true;
    }

    private void OnAppendRequest(NodeId from, AppendRequest request)
    {
        if (!AcceptLeader(from, request.Term))
        {
            return;
        }

        // Committed entries always match the leader's log, even if this node's snapshot has already replaced them.
        var end = request.PrevIndex + request.Entries.Length;
        var known = Log.TermAt(request.PrevIndex);
        if (request.PrevIndex <= CommitIndex && known is not null && known != request.PrevTerm)
        {
            throw CommittedDiffers(request.PrevIndex, known, request.PrevTerm);
        }

        var holdsPrevious = known is not null && (known == request.PrevTerm || !Rules.CheckConsistency);
        var matches = request.PrevIndex <= CommitIndex || holdsPrevious;
        if (!matches)
        {
            var worth = Log.LastIndexNotAfter(Math.Min(request.PrevIndex - 1, Log.LastIndex), request.PrevTerm);
            Send(from, new AppendResponse(Term, false, worth, Log.TermAt(worth) ?? 0, request.Round));
            return;
        }

        AppendEntries(request);
        var proven = Math.Max(end, CommitIndex);
        CommitTo(Math.Min(request.Commit, proven));
        Send(from, new AppendResponse(Term, true, proven, 0, request.Round));
    }

    /// <summary>Raft §5.3: matching entries stay. Only a conflicting entry truncates the log, and never its committed part.</summary>
    private void AppendEntries(AppendRequest request)
    {
        foreach (var entry in request.Entries)
        {
            var known = Log.TermAt(entry.Index);
            if (known == entry.Term || entry.Index <= Log.Snapshot.Index)
            {
                continue;
            }

            if (entry.Index <= CommitIndex)
            {
                throw CommittedDiffers(entry.Index, known, entry.Term);
            }

            if (known is not null)
            {
                Log.CutFrom(entry.Index, Rules);
            }

            Log.Append(entry);
            Out.LogChangedFrom(entry.Index);
        }
    }

    private InvalidOperationException CommittedDiffers(long index, long? here, long there) =>
        new($"entry {index} is committed here with term {here}, and the leader of term {Term} has it with term {there}");

    private void OnSnapshotRequest(NodeId from, SnapshotRequest request)
    {
        if (!AcceptLeader(from, request.Term))
        {
            return;
        }

        var snapshot = request.Snapshot;
        if (snapshot.Index > CommitIndex)
        {
            if (Log.TermAt(snapshot.Index) == snapshot.Term && Rules.KeepNewerEntries)
            {
                // The log already contains the snapshot's last entry, and perhaps later ones that this node has acknowledged.
                CommitTo(snapshot.Index);
            }
            else
            {
                InstallSnapshot(snapshot);
            }
        }

        Send(from, new AppendResponse(Term, true, CommitIndex, 0, request.Round));
    }

    private void InstallSnapshot(RaftSnapshot snapshot)
    {
        Log.Reset(snapshot);
        CommitIndex = snapshot.Index;
        _delivered = snapshot.Index;
        Out.Install();
        Out.Restore(snapshot);
    }
}
