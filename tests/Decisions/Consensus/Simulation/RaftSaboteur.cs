using MySqlHa.Consensus;
using MySqlHa.Model;

namespace MySqlHa.Tests.Decisions.Consensus.Simulation;

/// <summary>Passes inputs to the cores of a world, and changes a core's state as the fault would.</summary>
internal sealed class RaftSaboteur(RaftFault fault)
{
    private readonly Dictionary<long, long> _firstReadOfTerm = [];

    public void Step(RaftCore core, Instant now, NodeId from, RaftMessage message)
    {
        core.Step(now, from, message);
        if (fault == RaftFault.None || message is not AppendRequest request || request.Term != core.Term)
        {
            return;
        }

        var wasAccepted = core.Log.TermAt(request.PrevIndex) == request.PrevTerm;
        if (!wasAccepted)
        {
            return;
        }

        var end = request.PrevIndex + request.Entries.Length;
        if (fault == RaftFault.CutsAfterMessage && end >= core.CommitIndex && end < core.LastIndex)
        {
            core.Log.CutFrom(end + 1, RaftRules.All);
            core.Out.LogChangedFrom(end);
        }

        if (fault == RaftFault.CommitsBeyondProof)
        {
            core.CommitTo(Math.Min(request.Commit, core.LastIndex));
        }
    }

    public bool ReadIndex(SimulatedNode node, RaftCore core, Instant now, long context)
    {
        if (core.LeaderIsReady && SkipsRound(node, core, context))
        {
            core.Out.Confirm(new ReadConfirmed(context, core.CommitIndex));
            return true;
        }

        return core.ReadIndex(now, context);
    }

    private bool SkipsRound(SimulatedNode node, RaftCore core, long context)
    {
        if (fault != RaftFault.ReusesConfirmation)
        {
            return fault == RaftFault.AnswersReadsAtOnce;
        }

        _ = _firstReadOfTerm.TryAdd(core.Term, context);
        return node.Answered.Contains(_firstReadOfTerm[core.Term]);
    }
}
