using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>A session proxy beside an application. It is connected to all agents, and knows the cluster only from them.</summary>
internal sealed class SimProxy
{
    private const int TickMicros = 2_000;

    private readonly World _world;
    private readonly Dictionary<SimNode, Link> _links = [];
    private readonly Dictionary<SimNode, string> _firstUuids = [];
    private readonly Dictionary<string, long> _marks = [];
    private Instant _lastFree;

    private SimProxy(World world, int sessions)
    {
        _world = world;
        Sessions = [.. Enumerable.Range(0, sessions).Select(_ => new SimSession(world, this))];
    }

    public IReadOnlyList<SimSession> Sessions { get; }
    public List<SimRequest> Requests { get; } = [];

    /// <summary>The clients send short requests by themselves, until the world is healed.</summary>
    public bool Busy { get; set; }

    /// <summary>The step of a drain that is never reported as done.</summary>
    public DrainStep? NeverDone { get; set; }

    /// <summary>How long a hold needs to read the sessions' state.</summary>
    public TimeSpan SavingTime { get; set; }

    /// <summary>A server stopped to lead before that was done.</summary>
    public bool LostState { get; private set; }

    /// <summary>The next leader on which a hold has taken the sessions' locks; null: none, or that hold was released.</summary>
    public NodeId? LocksAt { get; private set; }

    /// <summary>The leader changed to a node that did not have them.</summary>
    public bool LostLocks { get; private set; }

    /// <summary>The agents' notices arrive no earlier.</summary>
    public Instant DeafUntil { get; set; }

    /// <summary>The highest epoch with a writer that any agent has told.</summary>
    public long Epoch { get; private set; }
    public SimNode? Leader { get; private set; }
    public TimeSpan LongestHold { get; private set; }

    public bool Holds => Leader is not null && _links.GetValueOrDefault(Leader)?.Heard.Step == DrainStep.Hold;

    /// <summary>The present hold is complete.</summary>
    public bool IsDrained => Holds && _links[Leader!].Reported == _links[Leader!].Heard.Round;

    public bool MayBegin => !Holds && !_links.Values.Any(l => l.Heard.Epoch > Epoch || (l.Heard.Epoch == Epoch && l.Heard.Closed));

    public static SimProxy Start(World world, int sessions = 1, bool busy = false)
    {
        world.Proxy = new SimProxy(world, sessions) { Busy = busy };
        world.Proxy.Tick();
        return world.Proxy;
    }

    public string UuidOf(SimNode node) =>
        _world.Mutation.ReadUuidAtLogin || _firstUuids.TryAdd(node, node.Mysqld.Uuid) ? node.Mysqld.Uuid : _firstUuids[node];

    public long MarkOf(string uuid) => _marks.GetValueOrDefault(uuid);

    public void NoteCommitted(string uuid, long number) => _marks[uuid] = Math.Max(MarkOf(uuid), number);

    /// <summary>Asks the leader's agent; null: ask again later.</summary>
    public CommitOutcome? Ask(OutcomeQuestion question) =>
        Leader is { Core: { } core, Mysqld.Connections: var server } && !Leader.Frozen(SimProcess.Agent)
            ? _world.Mutation.Outcome.Answer(
                core.State, Leader.Id, Leader.Timing, server.ServerAge, question, number => server.Of(question.ServerUuid, number))
            : null;

    private void Tick()
    {
        foreach (var node in _world.Nodes)
        {
            if (_links.GetValueOrDefault(node) is not { } link || link.AgentLife != node.AgentLife)
            {
                _links[node] = link = new Link(node.AgentLife, _world.Random.Next(50, _world.Weights.DelayMicros));
            }

            if (node.Core is { } core && !node.Frozen(SimProcess.Agent))
            {
                Notify(core, link);
                Report(node, link);
            }
        }

        foreach (var session in Sessions)
        {
            if (Busy && !_world.Healed && session.IsIdle && _world.Random.Next(10) == 0)
            {
                _ = session.Send(SimRequest.Draw(_world.Random));
            }

            session.Advance();
        }

        LocksAt = MayBegin ? null : LocksAt;
        _lastFree = Holds ? _lastFree : _world.Now;
        LongestHold = _world.Now - _lastFree > LongestHold ? _world.Now - _lastFree : LongestHold;
        _world.After(TickMicros, Tick);
    }

    private void Notify(NodeCore core, Link link)
    {
        var (route, status) = (core.SessionRoute, core.MysqldStatus);
        if (route == link.Sent.Route && _world.Now - link.Sent.At < TimeSpan.FromSeconds(1))
        {
            return;
        }

        link.Sent = (route, Instant.Later(Instant.Later(_world.Now, DeafUntil), link.Sent.At));
        _world.At(link.Sent.At + TimeSpan.FromMicroseconds(link.DelayMicros), () =>
        {
            (link.RoundBegan, link.Heard) = (route.Round == link.Heard.Round ? link.RoundBegan : _world.Now, route);
            if (route.Writer is { } writer && route.Epoch > Epoch)
            {
                LostLocks |= Leader is not null && LocksAt != writer.Node;
                (Epoch, Leader) = (route.Epoch, _world.Node(writer.Node));
            }

            if (status?.Executed.UnbrokenEnd(status.ServerUuid) is { } newest)
            {
                NoteCommitted(status.ServerUuid, newest);
            }
        });
    }

    private void Report(SimNode node, Link link)
    {
        var (step, round) = (link.Heard.Step, link.Heard.Round);
        var elapsed = _world.Now - link.RoundBegan;
        var isSaving = step == DrainStep.Hold && elapsed < SavingTime;
        LostState |= isSaving && node.Mysqld.ReadOnly;
        if (link.Reported != round && step != NeverDone && !isSaving && Sessions.All(IsDone))
        {
            link.Reported = round;
            LocksAt = step == DrainStep.Hold ? link.Heard.Next?.Node : LocksAt;
            _world.After(
                link.DelayMicros, () => node.WhenAwake(SimProcess.Agent, () => node.StepIf(link.AgentLife, new ProxiesNoted(round, null))));
        }

        bool IsDone(SimSession session) => step switch
        {
            DrainStep.Prepare => session.LastBetweenTransactions >= link.RoundBegan,
            DrainStep.Hold => session.IsBetweenTransactions || (link.Heard.Wait == DrainWait.Last && elapsed >= SessionRoute.ShortHold),
            _ => true,
        };
    }

    /// <summary>The connection to one agent. It keeps the order of notices.</summary>
    private sealed record Link(long AgentLife, int DelayMicros)
    {
        public (SessionRoute? Route, Instant At) Sent { get; set; }
        public SessionRoute Heard { get; set; } = SessionRoute.None;
        public Instant RoundBegan { get; set; }
        public long? Reported { get; set; }
    }
}
