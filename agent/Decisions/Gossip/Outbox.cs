using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// The outgoing messages. Each datagram first gets its required updates: the sender's own record, and any accusation against the receiver,
/// so that it can refute it at once. Queued updates fill the remaining space.
/// </summary>
internal sealed class Outbox(LocalMember oneself, MemberTable table, BroadcastQueue rumours, SwimOptions options)
{
    private readonly List<((string Host, int Port) To, GossipMessage Message)> _datagrams = [];
    private readonly List<(NodeId To, StateExchange Message)> _exchanges = [];
    private long _sequence;
    private MemberRecord? _sized;
    private int _ownSize;

    public long NextSequence() => ++_sequence;

    public void Ping(MemberRecord to, long sequence) => Ping(to.Gossip, to.Id, sequence);

    public void Ping((string Host, int Port) to, NodeId target, long sequence) =>
        Send(to, new Ping(oneself.Id, sequence, target, []), [oneself.Update, .. AccusationOf(target)]);

    /// <summary>Pings whichever node is at the address.</summary>
    public void PingAddress((string Host, int Port) to) => Send(to, new Ping(oneself.Id, NextSequence(), null, []), [oneself.Update]);

    public void PingRequest(MemberRecord to, long sequence, MemberRecord target) =>
        Send(to.Gossip, new PingRequest(oneself.Id, sequence, target.Id, target.Gossip.Host, target.Gossip.Port, []), []);

    /// <summary>
    /// Answers a ping. <paramref name="said"/> is the record that the sender included about itself. If this node's record of the sender
    /// differs, the answer includes it.
    /// </summary>
    public void Ack((string Host, int Port) to, Ping ping, MemberRecord? said)
    {
        var held = table.Find(ping.Sender);
        var news = held is not null && (said is null ? held.Record.Status != MemberStatus.Alive : held.Record != said);
        Send(to, new Ack(oneself.Id, ping.Sequence, oneself.Id, []), news ? [oneself.Update, held!.Update] : [oneself.Update]);
    }

    /// <summary>Relays an answer, together with the target's record.</summary>
    public void Relay((string Host, int Port) to, long sequence, NodeId target) =>
        Send(to, new Ack(oneself.Id, sequence, target, []), table.Find(target) is { } held ? [held.Update] : []);

    public void Nack((string Host, int Port) to, long sequence, NodeId target) => Send(to, new Nack(oneself.Id, sequence, target, []), []);

    public void News(MemberRecord to) => Send(to.Gossip, new News(oneself.Id, 0, []), AccusationOf(to.Id));

    /// <summary>Starts a comparison of tables by sending this node's digest.</summary>
    public void Compare(NodeId to) => _exchanges.Add((to, new StateExchange(ExchangeKind.Compare, [], TableDigest.Of(table.All))));

    /// <summary>Answers a comparison. If the tables are equal, sends nothing and returns false.</summary>
    public bool Difference(NodeId to, ImmutableArray<long> others)
    {
        var mine = TableDigest.Of(table.All, others.Length);
        if (mine.SequenceEqual(others))
        {
            return false;
        }

        _exchanges.Add((to, new StateExchange(ExchangeKind.Difference, TableDigest.Differing(table.All, others), mine)));
        return true;
    }

    /// <summary>After a difference was applied, sends the records that still differ on this node.</summary>
    public void SendRemaining(NodeId to, StateExchange theirs)
    {
        var said = theirs.Members.ToHashSet();
        var rest = TableDigest.Differing(table.All, theirs.Sums).Where(m => !said.Contains(m)).ToImmutableArray();
        if (!rest.IsEmpty)
        {
            _exchanges.Add((to, new StateExchange(ExchangeKind.Answer, rest)));
        }
    }

    public SwimOutput Take(List<MemberChange> changes)
    {
        if (_datagrams.Count == 0 && _exchanges.Count == 0 && changes.Count == 0)
        {
            return SwimOutput.Nothing;
        }

        var output = new SwimOutput { Datagrams = [.. _datagrams], Exchanges = [.. _exchanges], Changes = [.. changes] };
        _datagrams.Clear();
        _exchanges.Clear();
        changes.Clear();
        return output;
    }

    private ImmutableArray<MemberUpdate> AccusationOf(NodeId member) =>
        table.Find(member) is { } held && held.Record.Status != MemberStatus.Alive ? [held.Update] : [];

    /// <summary>Caches the size of this node's own record, which is in nearly every datagram and rarely changes.</summary>
    private int SizeOf(MemberUpdate update)
    {
        if (!ReferenceEquals(update.Record, oneself.Record))
        {
            return GossipCodec.Size(update);
        }

        if (!ReferenceEquals(_sized, oneself.Record))
        {
            _sized = oneself.Record;
            _ownSize = GossipCodec.Size(update);
        }

        return _ownSize;
    }

    private void Send((string Host, int Port) to, GossipMessage bare, ImmutableArray<MemberUpdate> first)
    {
        var room = options.MaxDatagramBytes;
        room -= GossipCodec.Size(bare);
        room -= first.Sum(u => SizeOf(u) + 1);
        var included = first.Select(u => u.Record.Id).ToArray();
        var more = rumours.Take(room, MemberLimits.UpdatesPerMessage - first.Length, options.Transmissions(table.Size), included);
        _datagrams.Add((to, bare with { Updates = [.. first, .. more] }));
    }
}
