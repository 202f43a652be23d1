using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>
/// What the parts of a node share: the time, the replicated state of the cluster, the record that this node stores on its disk, what it
/// knows of its mysqld and of the members, and the output of the step. Everything else belongs to one part.
/// </summary>
internal class NodeState
{
    private readonly Action<NodeId, PeerMessage> _receive;
    private long _reportsSent;

    /// <param name="receive">Handles what this node sends to itself.</param>
    public NodeState(CoreOptions options, CoreRestored restored, Random random, Instant now, Action<NodeId, PeerMessage> receive)
    {
        Options = options;
        Random = random;
        Now = now;
        StartedAt = now;
        _receive = receive;
        Effects = new PendingEffects(Out);
        Local = restored.Local with
        {
            Life = restored.Local.Life + 1,
            Group = restored.Local.ClusterId.Length > 0 ? options.Group.Group : "",
        };
        Mysqld = new MysqldTracker(options.Timing);
        Mysqld.Begin(restored.Mysqld, restored.MysqldPid);
        var adopts = options.Adopts && Local.ClusterId.Length == 0;
        var facts = new MemberFacts(options.Group.Group, options.Name, Local.ClusterId, options.AgentVersion, adopts);
        Gossip = new Swim(
            new MemberRecord(options.Self, options.Address, 0, MemberStatus.Alive, facts), SwimOptions.From(options.Timing), random, now);
        Gossip.AddSeeds(options.Seeds);

        Reports = new MemberReports(this);
        Older = new OlderAgents(this);
    }

    public CoreOptions Options { get; }
    public NodeId Self => Options.Self;
    public Timing Timing => Options.Timing;
    public Random Random { get; }
    public Instant StartedAt { get; }
    public Instant Now { get; private set; }

    /// <summary>Unix milliseconds. Shown to people, and used for planned switchovers.</summary>
    public long WallClock { get; private set; }

    /// <summary>The output of this step.</summary>
    public OutputBuilder Out { get; } = new();

    public PendingEffects Effects { get; }

    /// <summary>The record on this node's disk. A change is durable before any other output of the step is carried out.</summary>
    public LocalRecord Local { get; private set; }

    /// <summary>The replicated state, as of <see cref="AppliedIndex"/>.</summary>
    public ClusterState State { get; set; } = ClusterState.Empty;

    /// <summary>The index of the last log entry that <see cref="State"/> contains.</summary>
    public long AppliedIndex { get; set; }

    /// <summary>Null: this node belongs to no cluster yet, or was removed from it.</summary>
    public RaftCore? Raft { get; set; }

    /// <summary>This node leads Raft, and decides for the cluster.</summary>
    public bool IsController => Raft is { LeaderIsReady: true };

    public long CurrentEpoch => State.Current?.Number ?? 0;

    public Swim Gossip { get; }
    public MysqldTracker Mysqld { get; }

    public MemberReports Reports { get; }

    public OlderAgents Older { get; }

    /// <summary>The node was accepted, but has received nothing since. It may have been removed meanwhile.</summary>
    public bool WaitsForTheLog => Raft is not null && Local.Joined && State.Members.IsEmpty;

    /// <summary>Something has changed that the other members have to know before the next heartbeat.</summary>
    public bool IsReportDue { get; private set; } = true;

    /// <summary>The stamp of this node's next report.</summary>
    public ReportStamp NextStamp => new(Local.Life, _reportsSent + 1);

    /// <summary>In this round, a part has changed something that a decision of another part may depend on.</summary>
    public bool NeedsAnotherRound { get; set; }

    /// <summary>Sends a report at the end of this step.</summary>
    public void ReportSoon() => IsReportDue = true;

    /// <summary>Returns the stamp of the report that is being sent.</summary>
    public ReportStamp BeginReport()
    {
        IsReportDue = false;
        return new ReportStamp(Local.Life, ++_reportsSent);
    }

    public void RepeatRoundIf(bool hasChanged) => NeedsAnotherRound |= hasChanged;

    public void BeginStep(Instant now, long wallClock)
    {
        Now = Instant.Later(Now, now);
        WallClock = wallClock;
    }

    public void KeepLocal(LocalRecord record)
    {
        Local = record;
        Out.KeepLocal(record);
    }

    public void Send(NodeId to, PeerMessage message)
    {
        if (to == Self)
        {
            _receive(to, message);
        }
        else if (AddressOf(to) is { } address && (message is ExchangeFrame or RemovedNotice || !Older.Has(to)))
        {
            Out.Frame(to, address, message, Reports.AcceptsDatagrams(to) && Urgency.Of(message));
        }
    }

    public bool IsMember(NodeId node) => State.Members.ContainsKey(node);

    /// <summary>The newest known address. The address that the member gossips takes precedence over the replicated state.</summary>
    public NodeAddress? AddressOf(NodeId node) => Gossip.Find(node)?.Address ?? State.Members.GetValueOrDefault(node)?.Address;

    /// <summary>Name and address, for messages.</summary>
    public string NameOf(NodeId node) =>
        State.Members.TryGetValue(node, out var member) ? $"{member.Name} ({member.Address.Host})" : node.Short;
}
