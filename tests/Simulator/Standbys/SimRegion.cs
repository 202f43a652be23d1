using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>What a run with standbys adds to each cluster: a client, an operator, its backups, and its leaders' steps.</summary>
internal sealed class SimRegion(SimBucket bucket, World world)
{
    public const string NoAnswer = "the bucket does not answer";
    private readonly Dictionary<SimNode, SimStandbySteps> _steps = [];
    private readonly Dictionary<long, StandbyRequest> _requests = [];

    public SimBucket Bucket => bucket;
    public World World => world;
    public int Number { get; } = bucket.Regions.Count;
    public string Name => $"{(char)('A' + Number)}";
    public string? StandbyOf { get; init; }

    /// <summary>Empty until the cluster is founded.</summary>
    public string Id { get; private set; } = "";

    /// <summary>The newest one that a node has applied.</summary>
    public StandbyRecord? Record { get; private set; }

    public SimBucketAccess Access { get; } = new(world);
    public SimBackups Backups => field ??= new SimBackups(this);
    public SimStagedCopies Copies => field ??= new SimStagedCopies(this);
    public Dictionary<long, OperatorAnswer> Answers { get; } = [];

    /// <summary>An operator has ever asked for a promotion of this kind.</summary>
    public bool WasForced { get; private set; }
    public bool AcceptedLoss { get; private set; }

    /// <summary>As a standby, it cannot take over a setting of its primary.</summary>
    public bool LacksSetting { get; set; }

    public bool HasTurn => bucket.Newest.Primary == Id;
    public SimNode? Leader => world.Nodes.FirstOrDefault(Script.Writable);
    public SimNode? Writable => world.Nodes.FirstOrDefault(node => node.Mysqld.TakesClientWrites);
    public bool Follows => Record?.Phase == StandbyPhase.Following && Leader is { Mysqld.Channel.Runs: true };
    public DateTimeOffset Clock => DateTimeOffset.UnixEpoch + (world.Now - Instant.Zero);

    public void Start()
    {
        world.Region = this;
        bucket.Regions.Add(this);
        Backups.Start();
        Write();
    }

    public void StartAgents() => world.Nodes.ToList().ForEach(node => node.StartAgent());

    public void LosePower()
    {
        world.Fault(null, "regions lost", "the region is lost");
        world.Nodes.ToList().ForEach(node => node.LosePower());
    }

    /// <summary>Returns the key of the answer in <see cref="Answers"/>.</summary>
    public long Ask(StandbyAction action, bool acceptsLoss = false, bool force = false)
    {
        var call = 100_000_000 + world.NextContent();
        var request = _requests[call] = new StandbyRequest(0, action, acceptsLoss, force);
        var at = world.Nodes.LastOrDefault(node => node.AgentUp);
        WasForced |= force;
        AcceptedLoss |= acceptsLoss || force;
        world.Log(at, $"operator asks {request}");
        at?.StepWhenAwake(new OperatorCalled(call, request, World.Operator));
        return call;
    }

    public void Observe(ClusterState state, CoreOutput output)
    {
        Id = state.Current is null ? Id : state.ClusterId;
        if (state.Standby is { } next && next.Revision > (Record?.Revision ?? -1))
        {
            world.Tally.Count($"clusters from {Record?.Phase} to {next.Phase}", Record is null || Record.Phase == next.Phase ? 0 : 1);
            Record = next;
        }

        foreach (var reply in output.Replies)
        {
            if (_requests.Remove(reply.CallId, out var request))
            {
                Answers[reply.CallId] = reply.Answer;
                bucket.Checkers.Answered(this, request, reply.Answer);
            }
        }
    }

    /// <summary>False: the effect has nothing to do with standbys.</summary>
    public bool TryRun(SimNode node, Effect effect)
    {
        void Reply(PrimaryTerm? turn) => node.Step(new EffectDone(
            effect.Id,
            ((IEffect<StandbyResult>)effect).Returns(new StandbyResult { Turn = turn, Problem = turn is null ? NoAnswer : null })));

        switch (effect)
        {
            case ReadPrimaryTerm read:
                Access.Request(node, () => bucket.NewestAfter(read.Known), Reply);
                return true;
            case RunStandbyStep { Step: StandbyStep.Append } step:
                var point = $"Append: {step.Turn.Stage} while {step.Record.Phase}";
                Access.Request(node, () => bucket.Append(step.Turn), writes: true, reply: turn =>
                {
                    Reply(turn);
                    Reach(node, $"{point}, ended");
                });
                world.After(0, () => Reach(node, point));
                return true;
            case RunStandbyStep step:
                StepsOf(node, step).Run(step);
                return true;
            case InstallCopy install:
                Copies.Install(node, install);
                return true;
            default:
                return false;
        }
    }

    public void Reach(SimNode node, string point) => bucket.AtPoint(node, $"{Name} {point}");

    public void Cancel(SimNode node) => _steps.GetValueOrDefault(node)?.IsCancelled = true;

    private SimStandbySteps StepsOf(SimNode node, RunStandbyStep step)
    {
        if (_steps.GetValueOrDefault(node) is not { } steps || !steps.AreFor(step.Record.Turn))
        {
            Cancel(node);
            _steps[node] = steps = new SimStandbySteps(this, node, step.Record.Turn);
        }

        return steps;
    }

    /// <summary>The client writes wherever it can, whatever the cluster's role is.</summary>
    private void Write() => world.After(world.Random.Next(10_000, 90_000), () =>
    {
        bucket.Checkers.Check(this);
        if (bucket.ClientsWrite && Writable is { Mysqld.WaitingSessions: < 3 } node && !node.Frozen(SimProcess.Mysqld))
        {
            var transaction = node.Mysqld.Next(world.NextContent());
            node.Mysqld.Submit(transaction, bucket.Checkers.Writing(this, node, transaction));
        }

        Write();
    });
}
