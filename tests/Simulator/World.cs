using System.Globalization;
using System.Runtime.CompilerServices;
using MySqlHa.Core;
using MySqlHa.Gossip;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// A cluster of real node cores over a simulated network, clock, disk and MySQL. One seeded source of randomness decides everything,
/// so a seed is a bug report.
/// </summary>
internal sealed class World
{
    /// <summary>The caller of simulated operator requests.</summary>
    public static readonly Caller Operator = new("anna", Caller.Admin, "10.9.9.9");

    private readonly Timeline _time;
    private readonly List<SimNode> _nodes;
    private readonly Dictionary<(int From, int To), SimStream> _streams = [];
    private bool _healed;

    /// <param name="beside">Another cluster. Both have one clock and one transcript, and running either runs both.</param>
    public World(
        int seed, Weights? weights = null, Mutation? mutation = null, bool verbose = false, GroupPlace? place = null, World? beside = null)
    {
        Place = place ?? GroupPlace.Alone;
        Random = new Random(seed);
        Weights = weights ?? Weights.Draw(seed);
        Mutation = mutation ?? Mutation.None;
        Saboteur = new Saboteur(this, Mutation.Faults);
        _time = beside?._time ?? new Timeline(verbose);
        Checkers = new Checkers(this);
        Archive = new SimArchive(this);
        _nodes = [.. Enumerable.Range(0, Weights.Nodes).Select(n => new SimNode(this, n))];
        if (Weights.Adopts)
        {
            var bringer = Nodes[Random.Next(Nodes.Count)];
            bringer.Mysqld.RowToAdopt = NextContent();
            Checkers.Acknowledged(bringer, bringer.Mysqld.RowToAdopt, epoch: 0);
        }

        if (Weights.OperatorPreferences > 0)
        {
            bool Drawn(double chance) => Random.NextDouble() < chance;
            _nodes.ForEach(n => n.Tags = new NodeTags(
                Drawn(0.25), Drawn(0.3) ? Random.Next(1001) : NodeTags.Usual, Drawn(0.2), CloneFrom: Drawn(0.2), NoLoad: Drawn(0.2)));
        }

        if (Weights.PacketLoss > 0)
        {
            var (losing, others) = (Nodes[Random.Next(Nodes.Count)], Random.Next(3) > 0);
            LosePackets(Weights.PacketLoss, (a, b) => others || a == losing || b == losing);
        }

        Writers = [.. Enumerable.Range(0, Weights.Writers).Select(w => new SimWriter(this, w))];
    }

    /// <summary>Which group this is, and where its nodes are.</summary>
    public GroupPlace Place { get; }

    /// <summary>Another group in the same ring.</summary>
    public World? Neighbour { get; set; }

    /// <summary>No packet goes between this group and its neighbour.</summary>
    public bool NeighbourCut { get; set; }

    public Random Random { get; }
    public Weights Weights { get; }
    public Mutation Mutation { get; }
    public Saboteur Saboteur { get; }
    public SimNetwork Network { get; } = new();
    public Tally Tally { get; } = new();
    public Course Course { get; } = new();

    /// <summary>The number of inputs that the nodes' cores have processed.</summary>
    public long Steps { get; set; }
    public Checkers Checkers { get; }

    /// <summary>The log archive of this cluster's commits.</summary>
    public SimArchive Archive { get; }

    /// <summary>The session proxy; null: this run has none.</summary>
    public SimProxy? Proxy { get; set; }

    /// <summary>Null: this run has no server outside of the cluster.</summary>
    public SimLink? Link { get; set; }

    /// <summary>Null: this run has no standbys.</summary>
    public SimRegion? Region { get; set; }
    public IReadOnlyList<SimNode> Nodes => _nodes;
    public IReadOnlyList<SimWriter> Writers { get; }
    public Instant Now { get => _time.Now; private set => _time.Now = value; }
    public long WallClock => Now.Micros / 1000;
    public bool Healed => _healed;
    public string Transcript => string.Join('\n', _time.Log);

    public SimNode Node(NodeId id) => Nodes.Single(n => n.Id == id);

    /// <summary>Adds a machine, at a new address or at that of a destroyed one.</summary>
    public SimNode AddNode(SimNode? inPlaceOf = null)
    {
        var node = new SimNode(this, _nodes.Count, inPlaceOf?.Address);
        _nodes.Add(node);
        return node;
    }

    /// <summary>Sets the packet loss rate in both directions, on all links or on the selected ones.</summary>
    public void LosePackets(double share, Func<SimNode, SimNode, bool>? links = null)
    {
        foreach (var (a, b) in from a in _nodes from b in _nodes where a.Number < b.Number && links?.Invoke(a, b) != false select (a, b))
        {
            Network.SetLoss(a, b, share);
        }
    }

    public long NextContent() => ++_time.Content;

    /// <summary>The content number that the next commit will get.</summary>
    public long UpcomingContent => _time.Content + 1;

    public void After(int micros, Action action) => At(Now + TimeSpan.FromMicroseconds(micros), action);

    public void At(Instant at, Action action) => _time.Queue.Enqueue(action, (Math.Max(at.Micros, Now.Micros), _time.Order++));

    public int DataDelay() => Random.Next(50, Math.Max(400, Weights.DelayMicros / 4));

    public bool DiesBeforePersisting(SimNode node)
    {
        if (_healed || Weights.AgentCrash == 0 || Random.NextDouble() > 0.0003)
        {
            return false;
        }

        Tally.Count("agents killed in a step");
        Log(node, "agent dies before persisting its step");
        After(Random.Next(100_000, 2_000_000), node.StartAgent);
        return true;
    }

    /// <summary>Transforms each frame between agents. Returning null drops the frame.</summary>
    public Func<PeerMessage, PeerMessage?> Wire { get; set; } = frame => frame;

    /// <summary>The same for gossip.</summary>
    public Func<GossipMessage, GossipMessage?> Air { get; set; } = datagram => datagram;

    public void SendDatagram(SimNode from, string host, GossipMessage message)
    {
        foreach (var to in _nodes)
        {
            if (!to.Retired && to.Address.Host == host)
            {
                if (Air(message) is { } carried)
                {
                    Deliver(from, to, new DatagramReceived(from.Address.Host, 9638, carried), asDatagram: true);
                }

                return;
            }
        }

        Neighbour?.Deliver(from, this, n => !n.Retired && n.Address.Host == host, new DatagramReceived(from.Address.Host, 9638, message));
    }

    /// <param name="urgent">Also sends the message as a datagram.</param>
    public void SendFrame(SimNode from, NodeId to, PeerMessage message, bool urgent = false)
    {
        foreach (var node in _nodes)
        {
            if (node.Id == to)
            {
                if (Wire(Sent.PartOf(message)) is { } carried)
                {
                    var input = new FrameReceived(from.Id, carried);
                    // Without loss both copies arrive together, and the agent handles one.
                    var firstAt = urgent && Network.Loss(from, node) > 0 ? new StrongBox<Instant?>() : null;
                    Deliver(from, node, input, asDatagram: false, firstAt);
                    if (firstAt is not null)
                    {
                        Deliver(from, node, input, asDatagram: true, firstAt);
                    }
                }

                return;
            }
        }

        if (message is not ExchangeFrame && Neighbour is not null)
        {
            Checkers.Fail("OwnGroupOnly", $"n{from.Number} of {Place.Group} sends a {message.GetType().Name} to another group");
        }

        Neighbour?.Deliver(from, this, n => n.Id == to, new FrameReceived(from.Id, message));
    }

    /// <summary>Runs until the instant, or until the condition holds; returns false if it never did.</summary>
    public bool Run(Instant until, Func<bool>? condition = null)
    {
        var nextCheck = Now;
        while (_time.Queue.TryPeek(out _, out var key) && key.At <= until.Micros && Checkers.Violation is null)
        {
            Now = new Instant(key.At);
            _time.Queue.Dequeue()();
            if (condition is not null && Now >= nextCheck)
            {
                nextCheck = Now + TimeSpan.FromMilliseconds(20);
                if (condition())
                {
                    return true;
                }
            }
        }

        Now = Instant.Later(Now, until);
        return condition is null;
    }

    /// <summary>All faults end: everything is up, connected and on time from here on.</summary>
    public void Heal()
    {
        _healed = true;
        Network.Heal();
        Network.ClearLoss();
        Checkers.Healed();
        foreach (var node in Nodes)
        {
            node.Mysqld.ApplierStalled = false;
            node.Mysqld.Apply();
            node.StartAgent();
        }

        Log(null, "---- healed ----");
        Resume();
    }

    /// <summary>Resumes a paused cluster, as an operator eventually would.</summary>
    private void Resume()
    {
        if (Nodes.FirstOrDefault(n => n.Core is { IsController: true, State.Paused: true }) is { } at)
        {
            at.StepWhenAwake(new OperatorCalled(_time.Order + 2_000_000, new PauseRequest(0, Paused: false)));
        }

        After(500_000, Resume);
    }

    /// <summary>Counts a fault and writes it to the transcript.</summary>
    public void Fault(SimNode? node, string kind, string text)
    {
        Tally.Count(kind);
        Log(node, "FAULT " + text);
    }

    public void Log(SimNode? node, string text)
    {
        if (_time.IsVerbose)
        {
            var indent = new string(' ', (node?.Number ?? 0) * 4);
            _time.Log.Add(string.Create(CultureInfo.InvariantCulture,
                $"{Now.Micros / 1e6,10:0.000000} {Region?.Name}{indent}{(node is null ? "*" : "n" + node.Number)} {text}"));
        }
    }

    /// <summary>Delivers a message from the neighbouring group.</summary>
    private void Deliver(SimNode from, World its, Func<SimNode, bool> isMeant, CoreInput input)
    {
        if (_nodes.Find(n => isMeant(n)) is not { } to || (!_healed && Random.NextDouble() < Weights.Loss))
        {
            return;
        }

        At(its.Now + TimeSpan.FromMicroseconds(50 + Random.Next(Weights.DelayMicros)), () =>
        {
            if (!NeighbourCut && to.AgentUp)
            {
                to.StepWhenAwake(input);
            }
        });
    }

    /// <param name="firstAt">For a message in two copies: when the first arrived.</param>
    private void Deliver(SimNode from, SimNode to, CoreInput input, bool asDatagram, StrongBox<Instant?>? firstAt = null)
    {
        if ((!_healed && Random.NextDouble() < Weights.Loss) || LossDelay(from, to, asDatagram) is not { } held)
        {
            return;
        }

        var copies = !_healed && Random.NextDouble() < Weights.Duplication ? 2 : 1;
        for (var copy = 0; copy < copies; copy++)
        {
            // A heavy tail: most messages are quick, a few take long and are overtaken.
            var share = Random.NextDouble();
            var delay = 50 + (int)(Weights.DelayMicros * share * share * (Random.Next(50) == 0 && !_healed ? 10 : 1));
            After(delay + Network.DelayTo(to) + (int)held.TotalMicroseconds, () =>
            {
                if (Network.ControlFlows(from, to) && to.AgentUp && !(Now - firstAt?.Value <= SecondCopies.Within))
                {
                    firstAt?.Value = Now;
                    to.StepWhenAwake(input);
                }
            });
        }
    }

    /// <summary>How long lost packets delay the message; null: it does not arrive.</summary>
    private TimeSpan? LossDelay(SimNode from, SimNode to, bool asDatagram)
    {
        var loss = Network.Loss(from, to);
        if (loss == 0)
        {
            return TimeSpan.Zero;
        }

        if (asDatagram)
        {
            return Random.NextDouble() < loss ? null : TimeSpan.Zero;
        }

        if (!_streams.TryGetValue((from.Number, to.Number), out var stream))
        {
            _streams[(from.Number, to.Number)] = stream = new SimStream(Random, TimeSpan.FromSeconds(2)); // as the ring's sockets are set
        }

        return stream.Carry(Now, loss) - Now;
    }

    private sealed class Timeline(bool verbose)
    {
        public PriorityQueue<Action, (long At, long Order)> Queue { get; } = new();
        public List<string> Log { get; } = [];
        public bool IsVerbose => verbose;
        public Instant Now { get; set; } = Instant.Zero;
        public long Order { get; set; }
        public long Content { get; set; }
    }
}
