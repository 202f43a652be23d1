using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>Collects the output of a step. It is reused for every step.</summary>
internal sealed class OutputBuilder
{
    private readonly ImmutableArray<RaftOutput>.Builder _raft = ImmutableArray.CreateBuilder<RaftOutput>();
    private readonly ImmutableArray<(string, int, GossipMessage)>.Builder _datagrams =
        ImmutableArray.CreateBuilder<(string, int, GossipMessage)>();
    private readonly ImmutableArray<(NodeId, NodeAddress, PeerMessage, bool)>.Builder _frames =
        ImmutableArray.CreateBuilder<(NodeId, NodeAddress, PeerMessage, bool)>();
    private readonly ImmutableArray<Effect>.Builder _effects = ImmutableArray.CreateBuilder<Effect>();
    private readonly ImmutableArray<OperatorReply>.Builder _replies = ImmutableArray.CreateBuilder<OperatorReply>();
    private readonly ImmutableArray<ClusterEvent>.Builder _events = ImmutableArray.CreateBuilder<ClusterEvent>();
    private LocalRecord? _local;
    private ClientRoutes? _routes;

    public void Save(RaftOutput output) => _raft.Add(output);

    public void KeepLocal(LocalRecord record) => _local = record;

    public void Datagram(string host, int port, GossipMessage message) => _datagrams.Add((host, port, message));

    public void Frame(NodeId to, NodeAddress address, PeerMessage message, bool urgent) => _frames.Add((to, address, message, urgent));

    public void Begin(Effect effect) => _effects.Add(effect);

    public void Reply(long callId, OperatorAnswer answer) => _replies.Add(new OperatorReply(callId, answer));

    public void Route(ClientRoutes routes) => _routes = routes;

    /// <summary>An event that only this node saw or caused.</summary>
    public void Event(EventCode code, string text, NodeId? node = null, long epoch = 0) =>
        _events.Add(new ClusterEvent(code.Name, PlainText.OneLine(text), EventScope.Node, node, epoch));

    /// <summary>An event that happened outside of the core.</summary>
    public void Event(Reason happened) =>
        _events.Add(new ClusterEvent(happened.Code, PlainText.OneLine(happened.Text), EventScope.Node, null, 0));

    public void SessionsEnded(IEnumerable<ClientSession> sessions, string why)
    {
        foreach (var session in sessions)
        {
            Event(EventCodes.SessionEnded, $"{session}: ended, because {why}");
        }
    }

    /// <summary>An event about a committed entry. Each member publishes the same one.</summary>
    public void Agreed(EventCode code, string text, NodeId? node = null, long epoch = 0) =>
        _events.Add(new ClusterEvent(code.Name, PlainText.OneLine(text), EventScope.Cluster, node, epoch) { Index = Index });

    /// <summary>The index of the log entry that the events are about; 0: none.</summary>
    public long Index { private get; set; }

    /// <summary>Returns everything since the last call.</summary>
    public CoreOutput Take(Instant leaseUntil, Instant fenceAt)
    {
        var local = _local;
        var routes = _routes;
        _local = null;
        _routes = null;
        return new CoreOutput
        {
            RaftSaves = Take(_raft),
            Local = local,
            Datagrams = Take(_datagrams),
            Frames = Take(_frames),
            Effects = Take(_effects),
            Replies = Take(_replies),
            Events = Take(_events),
            LeaseUntil = leaseUntil,
            FenceAt = fenceAt,
            Routes = routes,
        };
    }

    private static ImmutableArray<T> Take<T>(ImmutableArray<T>.Builder collected)
    {
        if (collected.Count == 0)
        {
            return [];
        }

        var all = collected.ToImmutable();
        collected.Clear();
        return all;
    }
}
