using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// The time that a suspected member has to refute (Lifeguard §IV.B). It is long at first, and shrinks when other nodes come to the same
/// result independently. So one slow node that suspects others waits longest and is probably corrected, while many nodes notice a real
/// death.
/// </summary>
internal sealed class Suspicion
{
    private readonly SortedSet<NodeId> _accusers = [];
    private readonly Instant _start;
    private readonly int _expected;
    private readonly TimeSpan _min;
    private readonly TimeSpan _max;

    /// <param name="expected">Further accusers needed for the shortest time.</param>
    public Suspicion(Instant start, NodeId accuser, int expected, TimeSpan min, TimeSpan max)
    {
        _start = start;
        _expected = expected;
        _min = min;
        _max = max;
        _ = _accusers.Add(accuser);
    }

    public int Accusers => _accusers.Count;

    public Instant Deadline => _start + Remaining(_accusers.Count - 1, _expected, TimeSpan.Zero, _min, _max);

    public TimeSpan Age(Instant now) => now - _start;

    /// <summary>Adds an accuser. Returns false if it was already counted, or if no more accusers are needed.</summary>
    public bool Accuse(NodeId accuser) => _accusers.Count <= _expected && _accusers.Add(accuser);

    /// <summary>
    /// The time left to refute, negative after expiry: max − (max − min) × log(n + 1) / log(k + 1), at least min, minus the elapsed time.
    /// </summary>
    /// <param name="n">Independent accusers beside the first.</param>
    /// <param name="k">How many of them shorten the time to <paramref name="min"/>; with 0 it is min from the start.</param>
    public static TimeSpan Remaining(int n, int k, TimeSpan elapsed, TimeSpan min, TimeSpan max)
    {
        var share = k < 1 ? 1 : Math.Log(n + 1) / Math.Log(k + 1);
        var total = max - ((max - min) * share);
        return (total < min ? min : total) - elapsed;
    }
}
