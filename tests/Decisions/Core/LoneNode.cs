using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

/// <summary>The shared state of one node without any part. A test adds the part, and plays mysqld and the other member.</summary>
internal sealed class LoneNode
{
    public const string Uuid = "11111111-1111-1111-1111-111111111111";
    public static readonly NodeId Self = NodeId.Parse(new string('a', 32));
    public static readonly NodeId Peer = NodeId.Parse(new string('b', 32));
    public static readonly Reason Failure = new(ReasonCodes.MysqlError, "it broke");
    public static readonly ClientSession Session = new(7, "app@10.0.0.9", "UPDATE", 60_000);

    public LoneNode(bool leads = false)
    {
        var options = new CoreOptions
        {
            Self = Self,
            Name = "a",
            Address = new NodeAddress("10.0.0.1"),
            Group = new ServiceGroup("default"),
            Seeds = [],
            Voters = 3,
            Timing = Timing.Balanced,
            BootId = "boot",
            NewClusterId = "cluster",
            NewClusterSecret = "c2VjcmV0",
            BackupsConfigured = true,
        };
        Restored = new CoreRestored(RaftPersistent.Initial, LocalRecord.Initial, MysqldState.Running, Instant.Zero);
        State = new NodeState(options, Restored, new Random(1), Instant.Zero + TimeSpan.FromHours(1), (_, _) => { });
        var epoch = new EpochRecord
        {
            Number = 1,
            Leader = leads ? Self : Peer,
            ServerUuid = Uuid,
            FirstSet = GtidSet.Empty,
            Ackers = [leads ? Peer : Self],
            AcksNeeded = 1,
            OpenReason = "founded",
            OpenedAt = 0,
            Established = true,
        };
        var members = ClusterState.Empty.Members
            .Add(Self, new MemberInfo(Self, "a", options.Address)).Add(Peer, new MemberInfo(Peer, "b", new NodeAddress("10.0.0.2")));
        State.State = ClusterState.Empty with { ClusterId = "cluster", Members = members, Epochs = [epoch] };
        var log = RaftBootstrap.Found(new RaftConfiguration([Self, Peer], []), Array.Empty<byte>());
        var raft = new RaftOptions { Heartbeat = Lease, ElectionMin = Lease * 10, ElectionMax = Lease * 20 };
        State.Raft = new RaftCore(Self, raft, log, State.Random, State.Now);
        State.Mysqld.SetRole(leads ? MysqldRole.Leading : MysqldRole.Following, 1);
        Shows(Healthy with { Writable = leads, ReceiverRunning = !leads, ApplierRunning = !leads, AttachedAckers = leads ? 1 : 0 });
    }

    public static MysqldStatus Healthy => new() { ServerUuid = Uuid, Executed = GtidSet.Parse($"{Uuid}:1-10") };

    public NodeState State { get; }

    public CoreRestored Restored { get; }

    public MysqldStatus Status => State.Mysqld.Status!;

    public TimeSpan Lease => State.Timing.Lease;

    /// <summary>The output since the last call.</summary>
    public CoreOutput Output() => State.Out.Take(Instant.Zero, Instant.Never);

    /// <summary>Advances the part, which has to begin exactly this effect.</summary>
    public TEffect Begins<TEffect>(NodePart part)
    {
        part.Advance();
        return Begun<TEffect>();
    }

    public TEffect Begun<TEffect>() => Assert.IsType<TEffect>(Assert.Single(Output().Effects));

    public void BeginsNothing(NodePart part)
    {
        part.Advance();
        Assert.Empty(Output().Effects);
    }

    /// <summary>False: no part waits for the result.</summary>
    public bool Ends(Effect effect, EffectResult result) => State.Effects.Deliver(new EffectDone(effect.Id, result));

    public void Fails(Effect effect) => Assert.True(Ends(effect, new EffectResult { Failure = Failure }));

    public void Answers<TValue>(IEffect<TValue> effect, TValue value)
        where TValue : class => Assert.True(Ends((Effect)effect, effect.Returns(value)));

    public IEnumerable<string> Events() => Output().Events.Select(happened => happened.Code);

    public TMessage Sent<TMessage>() => Assert.IsType<TMessage>(Assert.Single(Output().Frames).Message);

    public void Waits(TimeSpan time) => State.BeginStep(State.Now + time, 0);

    public void Shows(MysqldStatus status)
    {
        var probe = State.Effects.Begin(new ProbeMysqld(LeaderChanges: false));
        State.Mysqld.Started(probe, State.Now);
        _ = State.Mysqld.Ended(probe.Id, new EffectResult { Status = status }, State.Now);
        _ = Output();
    }

    public void Hears(NodeId member, Func<MemberReport, MemberReport> change) => State.Reports.Keep(member, change(new MemberReport
    {
        Node = member,
        ClusterId = "cluster",
        Stamp = new ReportStamp(1, 1),
        BootId = "boot",
        Mysqld = MysqldState.Running,
        Status = Healthy,
        RoleEpoch = 1,
        Leading = member == State.State.Current!.Leader,
    }));
}
