using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>What a proxy has heard of the server of one term.</summary>
/// <param name="WasDrained">See <see cref="Interruption.WasDrained"/>.</param>
/// <param name="WorkedUntil">By the proxy's clock; zero: its agent has never told.</param>
internal readonly record struct LeaderFate(LeaderEnd End, bool WasDrained, Instant WorkedUntil);

/// <summary>Remembers how the last leaders ended, also when their agents are gone or lead again. Thread-safe.</summary>
internal sealed class LeaderFates
{
    /// <summary>A command asks for its server's fate as soon as the next one serves.</summary>
    private const int MostTerms = 16;

    private readonly Lock _lock = new();
    private readonly List<(long Term, NodeId Node, LeaderFate Fate)> _terms = [];

    /// <param name="gate">It includes the notice already.</param>
    /// <param name="notice">Null: the connection to an agent has ended.</param>
    public void Heard(Gate gate, AgentNotice? notice, Instant now)
    {
        lock (_lock)
        {
            if (gate.Leader is { } leader)
            {
                Follow(gate, leader.Node);
            }

            if (notice?.Life is { } life)
            {
                Note(notice.Node, life, now);
            }
        }
    }

    /// <summary>A server can lead several terms in a row, while one statement runs.</summary>
    /// <param name="term">The newest term when the server was lost.</param>
    public LeaderFate Of(NodeId node, long term)
    {
        lock (_lock)
        {
            return _terms.FindLast(known => known.Node == node && known.Term <= term).Fate;
        }
    }

    private void Follow(Gate gate, NodeId leader)
    {
        if (_terms.Count == 0 || (_terms[^1].Term, _terms[^1].Node) != (gate.Term, leader))
        {
            _terms.Add((gate.Term, leader, default));
        }

        if (_terms.Count > MostTerms)
        {
            _terms.RemoveAt(0);
        }

        if (!gate.Closing.IsCancellationRequested)
        {
            var isHeld = gate.Drain?.Step == DrainStep.Hold;
            _terms[^1] = (gate.Term, leader, _terms[^1].Fate with { WasDrained = isHeld });
        }
    }

    private void Note(NodeId node, LeaderLife life, Instant now)
    {
        var at = _terms.FindLastIndex(known => known.Node == node && SessionTerms.EpochOf(known.Term) == life.Epoch);
        if (at >= 0)
        {
            var fate = _terms[at].Fate with { End = life.End, WorkedUntil = now - life.WorkedAgo };
            _terms[at] = (_terms[at].Term, node, fate);
        }
    }
}
