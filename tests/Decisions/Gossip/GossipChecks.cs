using MySqlHa.Gossip;
using MySqlHa.Model;

namespace MySqlHa.Tests.Decisions.Gossip;

/// <summary>
/// Checks the invariants from outside: the checker knows which members are running and what each announced about itself. Each violation is
/// one sentence that begins with the name of the check.
/// </summary>
internal sealed class GossipChecks(GossipWorld world, SwimOptions options)
{
    private readonly SortedDictionary<NodeId, long> _ownIncarnation = [];
    private readonly Dictionary<(int Node, int Life, NodeId Member), long> _held = [];
    private long _seen;

    public List<string> Breaches { get; } = [];

    /// <summary>Set in runs in which no running member may be confirmed dead.</summary>
    public bool NobodyDies { get; set; }

    /// <summary>The member that is exempt from <see cref="NobodyDies"/>.</summary>
    public NodeId? MayDie { get; set; }

    /// <summary>A member that receives nothing, and may therefore consider all others dead.</summary>
    public NodeId? Deaf { get; set; }

    /// <summary>Receives one line per change, for debugging a seed.</summary>
    public Action<string>? Trace { get; set; }

    public long FalseSuspicions { get; private set; }

    public long FalseConfirmations { get; private set; }

    public void Started(GossipNode node) => _ownIncarnation[node.Id] = Math.Max(_ownIncarnation.GetValueOrDefault(node.Id), 0);

    public void Crashed(GossipNode node)
    {
        foreach (var key in _held.Keys.Where(k => k.Node == node.Index).ToList())
        {
            _ = _held.Remove(key);
        }
    }

    /// <summary>Checks every message and every table change of a node.</summary>
    public void Output(GossipNode node, SwimOutput output)
    {
        _ownIncarnation[node.Id] = Math.Max(_ownIncarnation.GetValueOrDefault(node.Id), node.Swim!.Self.Incarnation);
        foreach (var (_, message) in output.Datagrams)
        {
            DatagramSize(message);
        }

        foreach (var change in Trace is null ? [] : output.Changes)
        {
            var who = world.Nodes.First(n => n.Id == change.After.Id).Index;
            Trace!($"{world.Now.Micros / 1e6:0.000} db{node.Index}: db{who} "
                + $"{change.After.Status} {change.After.Incarnation}: {change.Reason}");
        }

        foreach (var change in output.Changes.Where(c => c.After.Id != node.Id))
        {
            IncarnationOwned(node, change.After);
            NeverBackwards(node, change.After);
            FalseConfirmation(node, change);
        }
    }

    /// <summary>Returns a violation unless all running members consider each other alive.</summary>
    public string? AllSeeAll()
    {
        foreach (var node in world.Running)
        {
            var seen = node.Swim!.Members.ToDictionary(m => m.Id);
            foreach (var other in world.Running)
            {
                if (seen.GetValueOrDefault(other.Id) is not { Status: MemberStatus.Alive })
                {
                    return $"accuracy: {node.Index} holds {other.Index} {seen.GetValueOrDefault(other.Id)?.Status.ToString() ?? "unknown"}";
                }
            }
        }

        return null;
    }

    public string? FactsConverged() =>
        (from node in world.Running
         from other in world.Running
         let held = node.Sees(other)
         where held?.Facts != other.Swim!.Self.Facts || held.Address != other.Swim!.Self.Address
         select $"facts: {node.Index} holds {other.Index} as {held?.Facts} at {held?.Address}, not {other.Swim!.Self.Facts}")
         .FirstOrDefault();

    /// <summary>Returns a violation unless every running member considers this one dead.</summary>
    public string? ConfirmedByAll(GossipNode dead) =>
        world.Running.Where(n => n.Sees(dead)?.Status is MemberStatus.Alive or MemberStatus.Suspect)
            .Select(n => $"completeness: {n.Index} holds {dead.Index}, which is dead, {n.Sees(dead)?.Status}").FirstOrDefault();

    /// <summary>Like <see cref="ConfirmedByAll"/>, for a member that is running but receives nothing.</summary>
    public string? ConfirmedByAllBut(GossipNode deaf) =>
        world.Running.Where(n => n != deaf && n.Sees(deaf)?.Status is MemberStatus.Alive or MemberStatus.Suspect)
            .Select(n => $"completeness: {n.Index} holds {deaf.Index}, which is deaf, {n.Sees(deaf)?.Status}").FirstOrDefault();

    private void DatagramSize(GossipMessage message)
    {
        // Check the first 2,000 messages, then one in 16. Encoding all of them would dominate the run time of large rings.
        if (++_seen < 2000 || _seen % 16 == 0)
        {
            var size = GossipCodec.Encode(message).Length;
            if (size > options.MaxDatagramBytes)
            {
                Breaches.Add($"datagram size: a {message.GetType().Name} of {size} bytes");
            }
        }
    }

    private void IncarnationOwned(GossipNode node, MemberRecord held)
    {
        if (held.Incarnation > _ownIncarnation.GetValueOrDefault(held.Id, -1))
        {
            Breaches.Add($"incarnation owned: {node.Index} holds {held.Id} at {held.Incarnation}, which that member never reached");
        }
    }

    private void NeverBackwards(GossipNode node, MemberRecord held)
    {
        var key = (node.Index, node.Life, held.Id);
        if (_held.TryGetValue(key, out var before) && before > held.Incarnation)
        {
            Breaches.Add($"never backwards: {node.Index} went from {before} to {held.Incarnation} for {held.Id}");
        }

        _held[key] = held.Incarnation;
    }

    private void FalseConfirmation(GossipNode node, MemberChange change)
    {
        if (change.After.Status is not (MemberStatus.Suspect or MemberStatus.Confirmed))
        {
            return;
        }

        var lives = world.Running.Any(n => n.Id == change.After.Id);
        FalseSuspicions += lives && change.After.Status == MemberStatus.Suspect ? 1 : 0;
        if (lives && change.After.Status == MemberStatus.Confirmed)
        {
            FalseConfirmations++;
            if (NobodyDies && change.After.Id != MayDie && node.Id != Deaf)
            {
                Breaches.Add($"no false confirmation: {node.Index} holds {change.After.Id}, which lives, confirmed: {change.Reason}");
            }
        }
    }
}
