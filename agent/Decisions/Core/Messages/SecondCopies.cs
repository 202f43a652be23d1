using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>
/// Recognises the second copy of a message that was sent both as a datagram and on the stream. If both were handled, each would be
/// answered in two copies again, and a lease request would cause eight times the necessary messages. Thread-safe.
/// </summary>
public sealed class SecondCopies
{
    /// <summary>A copy that comes later is handled like a new message. That is harmless, and only costs the work.</summary>
    public static readonly TimeSpan Within = TimeSpan.FromMilliseconds(50);

    private const int MaxKept = 64;
    private readonly Lock _gate = new();
    private readonly List<(NodeId From, bool AsDatagram, Instant At, byte[] Bytes)> _first = [];

    /// <summary>
    /// Whether the same bytes of the same node have just arrived the other way. Each first copy hides one second copy at most, so a message
    /// that is sent again is handled again.
    /// </summary>
    public bool IsDuplicate(Instant now, NodeId from, bool asDatagram, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            if (IsExpected(now, from, asDatagram, bytes))
            {
                return true;
            }

            _first.Add((from, asDatagram, now, bytes.ToArray()));
            return false;
        }
    }

    /// <summary>The same, but other bytes are not noted as a first copy. So it can be called before a message is decoded.</summary>
    public bool IsExpected(Instant now, NodeId from, bool asDatagram, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            while (_first.Count > 0 && (now - _first[0].At > Within || _first.Count >= MaxKept))
            {
                _first.RemoveAt(0);
            }

            for (var i = 0; i < _first.Count; i++)
            {
                if (_first[i].AsDatagram != asDatagram && _first[i].From == from && bytes.SequenceEqual(_first[i].Bytes))
                {
                    _first.RemoveAt(i);
                    return true;
                }
            }

            return false;
        }
    }
}
