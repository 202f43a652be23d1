using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// Updates that still have to be spread: at most one per member, the newest. Those sent least often go first, of these the newest. An
/// update is removed after it was sent often enough.
/// </summary>
internal sealed class BroadcastQueue
{
    private readonly SortedSet<Broadcast> _order = new(Comparer<Broadcast>.Create(Compare));
    private readonly Dictionary<NodeId, Broadcast> _ofMember = [];
    private long _count;

    public bool IsEmpty => _order.Count == 0;

    public int Count => _order.Count;

    /// <summary>Queues an update, replacing an older one about the same member.</summary>
    public void Add(MemberUpdate update)
    {
        Remove(update.Record.Id);
        Put(new Broadcast(update, GossipCodec.Size(update), Sent: 0, Number: ++_count));
    }

    public void Remove(NodeId member)
    {
        if (_ofMember.Remove(member, out var rumour))
        {
            _ = _order.Remove(rumour);
        }
    }

    /// <summary>
    /// The next updates that fit into <paramref name="room"/> bytes, including a comma for each, and none about a member in
    /// <paramref name="included"/>. Each counts as sent once.
    /// </summary>
    public List<MemberUpdate> Take(int room, int most, int transmissions, IReadOnlyCollection<NodeId> included)
    {
        var taken = new List<Broadcast>();
        var attempts = MaxAttempts;
        foreach (var rumour in _order)
        {
            if (taken.Count >= most || room < SmallestUpdate || attempts-- == 0)
            {
                break;
            }

            if (rumour.Size + 1 <= room && !included.Contains(rumour.Update.Record.Id))
            {
                taken.Add(rumour);
                room -= rumour.Size + 1;
            }
        }

        foreach (var rumour in taken)
        {
            Remove(rumour.Update.Record.Id);
            if (rumour.Sent + 1 < transmissions)
            {
                Put(rumour with { Sent = rumour.Sent + 1 });
            }
        }

        return taken.ConvertAll(r => r.Update);
    }

    /// <summary>A lower bound for the size of an update: the id and the keys alone need this many bytes.</summary>
    private const int SmallestUpdate = 100;

    /// <summary>How many updates are tried for one message. If there are thousands, the next ones go into the next message.</summary>
    private const int MaxAttempts = 80;

    private void Put(Broadcast rumour)
    {
        _ofMember[rumour.Update.Record.Id] = rumour;
        _ = _order.Add(rumour);
    }

    private static int Compare(Broadcast a, Broadcast b) => a.Sent != b.Sent ? a.Sent.CompareTo(b.Sent) : b.Number.CompareTo(a.Number);

    private sealed record Broadcast(MemberUpdate Update, int Size, int Sent, long Number);
}
