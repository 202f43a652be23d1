using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// Probes one member in each period: directly, then through others. A member that has not answered by the end of the period is suspected.
/// All living members are probed once, in random order, before any is probed again, so each node detects a death within 2n − 1 periods.
/// </summary>
internal sealed class Prober(MemberTable table, Outbox outbox, LocalHealth health, SwimOptions options, Random random, Instant now)
{
    /// <summary>How many suspects are pinged per period, in addition to the probed member.</summary>
    private const int SuspectPings = 3;

    /// <summary>In a large ring, about this many members probe a suspect in a period, so that it is not flooded.</summary>
    private const int Pingers = 32;

    private readonly List<NodeId> _round = [];
    private Probe? _probe;
    private Instant _next = now;
    private Instant _nextSuspectPing = now;

    public Instant NextDeadline
    {
        get
        {
            var next = table.HasSuspects ? Instant.Earlier(_nextSuspectPing, _next) : _next;
            return _probe is { Answered: false, Indirect: false } probe ? Instant.Earlier(probe.AskOthersAt, next) : next;
        }
    }

    public void Tick(Instant now)
    {
        if (_probe is { Answered: false, Indirect: false } probe && probe.AskOthersAt <= now)
        {
            AskOthers(probe);
        }

        if (_next <= now)
        {
            EndProbe(now);
            BeginProbe(now);
        }

        if (table.HasSuspects && _nextSuspectPing <= now)
        {
            _nextSuspectPing = now + options.Period;
            PingSuspects();
        }
    }

    public void OnAck(Ack ack)
    {
        if (_probe is { Answered: false } probe && probe.Sequence == ack.Sequence && probe.Target == ack.Of)
        {
            probe.Answered = true;
            health.Improve();
        }
    }

    public void OnNack(Nack nack)
    {
        if (_probe is { Answered: false } probe && probe.Sequence == nack.Sequence && probe.Target == nack.Of)
        {
            _ = probe.Silent.Remove(nack.Sender);
        }
    }

    private void BeginProbe(Instant now)
    {
        // An unhealthy node probes more slowly, so the others have more time to answer, and it suspects fewer of them.
        _next = now + health.Scaled(options.Period);
        _probe = null;
        if (NextTarget() is { } target)
        {
            _probe = new Probe(target.Id, target.Incarnation, outbox.NextSequence(), now + health.Scaled(options.ProbeTimeout));
            outbox.Ping(target, _probe.Sequence);
        }
    }

    private void AskOthers(Probe probe)
    {
        probe.Indirect = true;
        if (table.Find(probe.Target) is not { } target)
        {
            return;
        }

        var others = table.Living.Where(m => m.Status == MemberStatus.Alive && m.Id != probe.Target).ToArray();
        random.Shuffle(others);
        foreach (var other in others.Take(options.IndirectProbes))
        {
            _ = probe.Silent.Add(other.Id);
            _ = probe.Asked.Add(other.Id);
            outbox.PingRequest(other, probe.Sequence, target.Record);
        }
    }

    private void EndProbe(Instant now)
    {
        if (_probe is not { Answered: false } probe)
        {
            return;
        }

        // The target raised its incarnation meanwhile: a partition healed during a period that this node's poor health had extended.
        if (table.Find(probe.Target)?.Record.Incarnation > probe.Incarnation)
        {
            return;
        }

        // Healthy nodes that were asked sent a nack. Each one that is silent too is a sign that the problem is on this node.
        health.Degrade(probe.Asked.Count == 0 ? 1 : probe.Silent.Count);
        var helped = probe.Asked.Count switch { 0 => "", 1 => ", not even via another node", var n => $", not even via {n} others" };
        table.Accuse(now, probe.Target, $"is suspected: it answered no probe{helped}");
    }

    /// <summary>
    /// Probes suspects, so that none is confirmed dead without having been told and asked, because gossip may have missed it. This happens
    /// in each period, however healthy this node is, because the time to refute does not wait either. In a small ring each node does so; in
    /// a large one enough of them, at random.
    /// </summary>
    private void PingSuspects()
    {
        var suspects = table.Suspects.Where(m => m.Record.Id != _probe?.Target && ShouldPing()).Select(m => m.Record).ToArray();
        random.Shuffle(suspects);
        foreach (var suspect in suspects.Take(SuspectPings))
        {
            outbox.Ping(suspect, outbox.NextSequence());
        }
    }

    private bool ShouldPing() => table.Size <= Pingers || random.Next(table.Size) < Pingers;

    private MemberRecord? NextTarget()
    {
        var fresh = false;
        while (true)
        {
            if (_round.Count == 0)
            {
                if (fresh || table.Living.Count == 0)
                {
                    return null;
                }

                var order = table.Living.Select(m => m.Id).ToArray();
                random.Shuffle(order);
                _round.AddRange(order);
                fresh = true;
            }

            var id = _round[^1];
            _round.RemoveAt(_round.Count - 1);
            if (table.Find(id) is { IsLiving: true } member)
            {
                return member.Record;
            }
        }
    }

    private sealed class Probe(NodeId target, long incarnation, long sequence, Instant askOthersAt)
    {
        public NodeId Target { get; } = target;

        public long Incarnation { get; } = incarnation;

        public long Sequence { get; } = sequence;

        public Instant AskOthersAt { get; } = askOthersAt;

        public bool Answered { get; set; }

        public bool Indirect { get; set; }

        public SortedSet<NodeId> Asked { get; } = [];

        /// <summary>The nodes that were asked to probe and have not even sent a nack.</summary>
        public SortedSet<NodeId> Silent { get; } = [];
    }
}
