using MySqlHa.Model;
using MySqlHa.Consensus;

namespace MySqlHa.Core;

/// <summary>
/// R10: before a stopped mysqld is started, a majority has to confirm which epoch is the current one. This is Raft's ReadIndex; any node
/// can request it, and the controller answers.
/// </summary>
internal sealed class EpochConfirmation(NodeState node) : NodePart
{
    private const int MaxRounds = 64;
    private readonly Dictionary<long, (NodeId From, long AskId)> _rounds = [];
    private long _nextRound = -1; // a lease's rounds are positive
    private long _askId;
    private Instant _askedAt = Instant.Zero;
    private long _confirmedStops = -1;
    private long _confirmedIndex = -1;

    /// <summary>The epochs known here were confirmed since mysqld last stopped.</summary>
    public bool IsFresh => !node.Options.Rules.ConfirmEpochBeforeStart
        || (_confirmedStops == node.Mysqld.Stops && _confirmedIndex >= 0 && node.AppliedIndex >= _confirmedIndex);

    public override Instant NextDeadline => IsNeeded ? _askedAt + node.Timing.Heartbeat : Instant.Never;

    private bool IsNeeded => node.Raft is not null && _confirmedStops != node.Mysqld.Stops && node.Mysqld.State is not MysqldState.Running;

    /// <summary>The same for all requests since this agent started and mysqld last stopped.</summary>
    private long Series => (node.Local.Life * 1_000_000_000) + (node.Mysqld.Stops * 1_000_000);

    public override void Advance() => node.RepeatRoundIf(Ask());

    /// <summary>Sends a request if one is due. True: it did.</summary>
    private bool Ask()
    {
        if (!IsNeeded || node.Now < _askedAt + node.Timing.Heartbeat)
        {
            return false;
        }

        _askedAt = node.Now;
        _askId = Series + (_askId % 1_000_000) + 1;
        foreach (var voter in node.Raft!.Configuration.Voters)
        {
            node.Send(voter, new ReadIndexRequest(_askId));
        }

        return true;
    }

    /// <summary>On the controller: starts a quorum round for a node's request.</summary>
    public void Requested(NodeId from, ReadIndexRequest ask)
    {
        if (!node.IsController)
        {
            return;
        }

        var round = _nextRound--;
        _rounds[round] = (from, ask.AskId);
        if (_rounds.Count > MaxRounds)
        {
            _ = _rounds.Remove(_rounds.Keys.Max());
        }

        _ = node.Raft!.ReadIndex(node.Now, round);
    }

    /// <summary>On the controller. False: the confirmation belongs to another request.</summary>
    public bool Confirmed(ReadConfirmed read)
    {
        if (!_rounds.Remove(read.Context, out var asked))
        {
            return false;
        }

        node.Send(asked.From, new ReadIndexResponse(asked.AskId, read.Index));
        return true;
    }

    public void Answered(ReadIndexResponse answer)
    {
        if (answer.AskId / 1_000_000 == Series / 1_000_000)
        {
            _confirmedStops = node.Mysqld.Stops;
            _confirmedIndex = answer.Index;
        }
    }
}
