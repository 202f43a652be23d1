using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

internal enum SimProcess
{
    Agent,
    Mysqld,
    Guard,
}

/// <summary>
/// A host: a disk, a clock of its own rate, an agent (the real <see cref="NodeCore"/>), a mysqld and its guard (models).
/// </summary>
internal sealed class SimNode
{
    private readonly World _world;
    private readonly double _rate;
    private readonly long _offset;
    private readonly Dictionary<SimProcess, Instant> _frozenUntil = [];

    // When the core wants its next tick, and when the world next checks whether it is due (at or before that instant).
    private Instant _tickAt = Instant.Never;
    private Instant _checkAt = Instant.Never;

    // The guard's latest order. It survives the agent, but not the host.
    private (long Mysqld, Instant FenceAt) _order = (0, Instant.Never);

    public SimNode(World world, int number, NodeAddress? address = null)
    {
        _world = world;
        Number = number;
        Id = world.Place.IdOf(number);
        Address = address ?? new NodeAddress(world.Place.HostOf(number));
        _rate = 1 + (world.Weights.Drift * ((2 * world.Random.NextDouble()) - 1));
        _offset = world.Random.Next(1, 1_000_000);
        Mysqld = new SimMysqld(world, this);
        (Standalone, Voters) = world.Weights.Nodes == 1 ? (number == 0, 3) : (false, world.Weights.Nodes);
    }

    public int Number { get; }
    public NodeId Id { get; }
    public NodeAddress Address { get; }
    public NodeCore? Core { get; private set; }
    public SimDisk Disk { get; } = new();
    public SimMysqld Mysqld { get; }

    public int AppendsSent { get; private set; }

    public ProbeMysqld? LastProbe { get; private set; }

    /// <summary>This node's answers to operators, oldest first.</summary>
    public List<OperatorAnswer> Answers { get; } = [];
    public HashSet<long> AnsweredCalls { get; } = [];

    /// <summary>Takes effect at the agent's next start.</summary>
    public NodeTags Tags { get; set; } = NodeTags.None;

    /// <summary>Takes effect at the agent's next start. The first node of a single-node world is standalone.</summary>
    public bool Standalone { get; set; }
    public int Voters { get; set; }

    /// <summary>Takes effect at the agent's next start.</summary>
    public TimeSpan? CloseLag { get; set; }

    public Timing Timing { get; set; } = Weights.Timing;

    /// <summary>The node is configured without any peer.</summary>
    public bool HasNoPeers { get; set; }

    /// <summary>The settings in the node's own configuration file. Takes effect at the agent's next start.</summary>
    public System.Collections.Immutable.ImmutableSortedSet<string> OwnSettings { get; set; } = [];

    /// <summary>See <see cref="CoreOptions.Zone"/>.</summary>
    public string? Zone { get; set; }

    public System.Collections.Immutable.ImmutableSortedDictionary<string, string> AdoptedSettings { get; set; } = SettingValues.Empty;

    /// <summary>Null: the agent reports nothing about its machine. Takes effect at the agent's next start.</summary>
    public SimMachine? Machine { get; set; }

    /// <summary>Null: the disk never fills.</summary>
    public SimSpace? Space { get; set; }

    /// <summary>How far its wall clock is ahead of the world's, in milliseconds.</summary>
    public long WallAhead { get; set; }

    /// <summary>Log entries until a snapshot replaces them; from the agent's next start on.</summary>
    public int SnapshotEvery { get; set; } = 20;
    public bool AgentUp => Core is not null;
    public int Boots { get; private set; } = 1;
    public bool HostUp { get; private set; } = true;

    /// <summary>The machine is destroyed, disk and all: it never comes back.</summary>
    public bool Retired { get; private set; }
    public long AgentLife { get; private set; }

    /// <summary>The agent found its mysqld running, and has not read its status yet.</summary>
    public bool JustAdopted { get; set; }

    /// <summary>The end of the agent's announced absence. Until then its lease is valid without contact with other nodes.</summary>
    public Instant RestEnds { get; set; } = Instant.Zero;
    public Instant LeaseUntil => Disk.LeaseUntil;

    public Instant LocalNow => new((long)(_world.Now.Micros * _rate) + _offset);

    private Instant TrueTime(Instant local) =>
        local == Instant.Never ? Instant.Never : new Instant((long)((local.Micros - _offset) / _rate) + 1);

    public void StartAgent()
    {
        if (AgentUp || Retired)
        {
            return;
        }

        HostUp = true;
        AgentLife++;
        var options = new CoreOptions
        {
            Self = Id,
            Name = $"n{Number}",
            Address = Address,
            Group = new ServiceGroup(_world.Place.Group),
            Seeds = HasNoPeers ? []
                : [.. _world.Place.Seeds(_world.Weights.Nodes).Where(host => host != Address.Host).Select(host => (host, 9638))],
            Voters = Standalone ? 1 : Voters,
            Standalone = Standalone,
            DeadForLong = 8,
            Timing = Timing,
            BootId = $"boot-{Number}-{Boots}",
            Run = (Number * 1_000_000) + AgentLife,
            NewClusterId = $"{_world.Region?.Name ?? "cluster"}-{Number}",
            BackupsConfigured = _world.Region is null ? null : true,
            StandbyOf = _world.Region?.StandbyOf,
            StandbyRules = _world.Mutation.Standby,
            NewClusterSecret = "c2VjcmV0",
            SnapshotEvery = SnapshotEvery,
            Adopts = Mysqld.RowToAdopt != 0,
            Tags = Tags,
            CloseLag = CloseLag,
            OwnSettings = OwnSettings,
            Zone = Zone,
            AdoptedSettings = AdoptedSettings,
            ReaderPatience = TimeSpan.FromSeconds(8),
            MysqldRules = _world.Mutation.Mysqld,
            ControllerRules = _world.Mutation.Controller,
            Rules = _world.Mutation.Core,
        };
        if (Mysqld.HalfMade)
        {
            Mysqld.DropData();
        }

        var state = !Mysqld.HasData ? MysqldState.Absent : Mysqld.Running ? MysqldState.Running : MysqldState.Stopped;
        JustAdopted = state == MysqldState.Running;
        Core = new NodeCore(options, new CoreRestored(Disk.Raft, Disk.Local, state, Disk.LeaseUntil, Announced: Disk.Announced),
            new Random(_world.Random.Next()), LocalNow);
        Step(Tick.Instance);
        Machine?.AgentStarted();
    }

    public void StopAgent()
    {
        Core = null;
        AgentLife++;
        Mysqld.AccountGate.Set(AccountStatementMode.Run); // the lock ends with the agent's connection
    }

    /// <summary>A power failure kills the agent and mysqld and loses the page cache. The next boot has a new id.</summary>
    public void LosePower()
    {
        StopAgent();
        Mysqld.LosePower(_world.Random);
        HostUp = false;
        _order = (0, Instant.Never);
        Boots++;
        (Disk.LeaseUntil, Disk.Announced) = (Instant.Zero, 0);
    }

    public void Retire()
    {
        LosePower();
        Retired = true;
    }

    public void KillMysqld(string how, bool byShutdown = false)
    {
        if (!Mysqld.Running)
        {
            return;
        }

        (byShutdown ? (Action)Mysqld.Shutdown : Mysqld.Die)();
        _ = _frozenUntil.Remove(SimProcess.Mysqld);
        if (Mysqld.HalfMade)
        {
            return; // the cloning agent expects this exit
        }

        var life = AgentLife;
        _world.After(_world.Random.Next(500, 5_000), () => WhenAwake(SimProcess.Agent, () => StepIf(life, new MysqldExited(how))));
    }

    public void Freeze(SimProcess process, TimeSpan time) => _frozenUntil[process] = _world.Now + time;

    /// <summary>Whether the process was frozen at any time since then.</summary>
    public bool FrozenSince(SimProcess process, Instant then) => _frozenUntil.TryGetValue(process, out var until) && then < until;

    public bool Frozen(SimProcess process) => _frozenUntil.TryGetValue(process, out var until) && _world.Now < until;

    /// <summary>Runs now, or when the process is thawed.</summary>
    public void WhenAwake(SimProcess process, Action action)
    {
        if (Frozen(process))
        {
            _world.At(_frozenUntil[process] + TimeSpan.FromMicroseconds(_world.Random.Next(1, 2000)), () => WhenAwake(process, action));
        }
        else
        {
            action();
        }
    }

    /// <summary>Steps now or when the agent thaws, unless the agent has restarted by then.</summary>
    public void StepWhenAwake(CoreInput input)
    {
        if (Frozen(SimProcess.Agent))
        {
            var life = AgentLife;
            WhenAwake(SimProcess.Agent, () => StepIf(life, input));
        }
        else
        {
            Step(input);
        }
    }

    public void StepIf(long life, CoreInput input)
    {
        if (life == AgentLife && AgentUp)
        {
            Step(input);
        }
    }

    public void Step(CoreInput input)
    {
        if (Core is not { } core)
        {
            return;
        }

        _world.Steps++;
        var output = _world.Saboteur.Step(this, core, _world.WallClock + WallAhead, input);
        _world.Course.Add(_world.Now.Micros, Number, output, () => core.View(LocalNow));
        if (_world.DiesBeforePersisting(this))
        {
            StopAgent();
            return;
        }

        Disk.Persist(output);
        Disk.Announced = Math.Max(Disk.Announced, core.AppliedIndex);
        ArmGuard(output.FenceAt);
        _world.Checkers.Kept(this, core);
        _world.Link?.Checkers.Observe(core.State.Link);
        _world.Region?.Observe(core.State, output);
        if (_world.Checkers.Violation is not null)
        {
            return; // the run is over
        }

        foreach (var one in output.Events)
        {
            _world.Log(this, one.Text);
            if (one.Text.StartsWith(Preconditions.Refusal, StringComparison.Ordinal))
            {
                throw new InvalidOperationException($"n{Number}: {one.Text}");
            }
        }

        foreach (var (host, port, message) in output.Datagrams)
        {
            _world.SendDatagram(this, host, message);
        }

        foreach (var (to, _, message, urgent) in output.Frames)
        {
            AppendsSent += message is RaftFrame { Message: AppendRequest } ? 1 : 0;
            _world.SendFrame(this, to, message, urgent);
        }

        foreach (var effect in output.Effects)
        {
            LastProbe = effect as ProbeMysqld ?? LastProbe;
            if (_world.Region?.TryRun(this, effect) != true)
            {
                SimEffects.Run(_world, this, effect);
            }
        }

        foreach (var reply in output.Replies)
        {
            Answers.Add(reply.Answer);
            _ = AnsweredCalls.Add(reply.CallId);
            _world.Log(this, $"operator: {reply.Answer.Outcome} {reply.Answer.Reason.Text}");
        }

        ScheduleTick(core);
        Machine?.Follow(core);
    }

    private void ArmGuard(Instant fenceAt)
    {
        var order = (Mysqld.Life, fenceAt);
        if (_order != order)
        {
            _order = order;
            if (fenceAt != Instant.Never)
            {
                // A busy machine wakes the guard a little late.
                var late = TimeSpan.FromMicroseconds(_world.Random.Next(20_000));
                _world.At(TrueTime(fenceAt) + late, () => WhenAwake(SimProcess.Guard, Guard));
            }
        }
    }

    /// <summary>The guard checks its deadline. SIGKILL reaches a frozen process too.</summary>
    private void Guard()
    {
        if (_order.Mysqld == Mysqld.Life && LocalNow >= _order.FenceAt && !_world.Mutation.Effects.NoGuard)
        {
            _world.Log(this, "the guard kills mysqld");
            KillMysqld("killed by its guard");
        }
    }

    private void ScheduleTick(NodeCore core)
    {
        _tickAt = Instant.Later(TrueTime(core.NextDeadline), _world.Now + TimeSpan.FromMicroseconds(50));
        ScheduleCheck();
    }

    /// <summary>Most steps postpone the tick. An early check reschedules itself, which avoids one timer per step.</summary>
    private void ScheduleCheck()
    {
        if (_tickAt >= _checkAt)
        {
            return;
        }

        var at = _checkAt = _tickAt;
        _world.At(at, () =>
        {
            if (at != _checkAt)
            {
                return; // superseded by an earlier check
            }

            _checkAt = Instant.Never;
            if (_world.Now < _tickAt)
            {
                ScheduleCheck();
                return;
            }

            _tickAt = Instant.Never;
            StepWhenAwake(Tick.Instance);
        });
    }
}
