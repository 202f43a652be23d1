using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Applies the core's effects to the model, with realistic durations and injected failures.</summary>
internal static partial class SimEffects
{
    /// <summary>The password of each account of a tool.</summary>
    public const string Secret = "the password";

    public static void Run(World world, SimNode node, Effect effect)
    {
        if (effect is RunLinkStep step)
        {
            world.Link!.Run(node, step);
            return;
        }

        var (least, most) = effect switch
        {
            InitialiseData => (100_000, 300_000),
            StartMysqld or CloseData => (100_000, 400_000),
            RewindBinlog or ReadOwnLog => (2_000, 50_000),
            KillMysqld => (300, 2_000),
            ProbeMysqld => (300, 4_000),
            AwaitApplied => (200, 1_000),
            StopReceiving or DropRelayLog => (2_000, 10_000),
            FollowSource => (4_000, 20_000),
            PromoteServer => (3_000, 20_000),
            SetAccess or ForgetSource => (1_000, 10_000),
            ReseedServer => (300_000, 1_500_000),
            _ => (500, 3_000),
        };
        var (life, mysqld, boot) = (node.AgentLife, node.Mysqld.Life, node.Boots);
        void After(int micros, Action action) =>
            world.After(micros, () => node.WhenAwake(SimProcess.Agent, () => node.WhenAwake(SimProcess.Mysqld, action)));
        void Reply(EffectResult result) => world.After(world.Random.Next(50, 500), () =>
            node.WhenAwake(SimProcess.Agent, () => node.StepIf(life, new EffectDone(effect.Id, result))));

        if (effect is KillMysqld kill)
        {
            // SIGKILL reaches a frozen process too.
            world.After(world.Random.Next(least, most), () => node.WhenAwake(SimProcess.Agent, () => Fence(world, node, life, kill.Why)));
            return;
        }

        if (effect is AbandonClone)
        {
            Abandon(node);
            return;
        }

        if (effect is ProbeMysqld && node.Mysqld.SlowStatements > TimeSpan.Zero)
        {
            // While the probe waits for its answer, the server still accepts connections.
            for (var greeting = node.Timing.Probe; greeting < node.Mysqld.SlowStatements; greeting += node.Timing.Probe)
            {
                After((int)greeting.TotalMicroseconds, () => node.StepIf(life, SignOfLifeNoted.Instance));
            }
        }

        var donor = effect is ReseedServer begun ? BeginClone(world, node, begun) : 0;

        if (effect is MeasureReach measure)
        {
            Measure(world, node, measure, world.Random.Next(least, most), Reply);
            return;
        }

        // A mutant may read the sets before the receiver is off.
        var early = effect is StopReceiving && world.Mutation.Effects.ReadsSetsFirst ? node.Mysqld.Holds : null;
        var recovery = effect is StartMysqld ? node.Mysqld.SlowStart + node.Mysqld.Large.Recovery : TimeSpan.Zero;
        var slowdown = node.Mysqld.SlowStatements + recovery;
        After(world.Random.Next(least, most) + (int)slowdown.TotalMicroseconds, () =>
        {
            // An effect of a dead agent may still run to its end: a statement does run after its connection closed. None outlives its host.
            if (boot != node.Boots)
            {
                return;
            }

            // A rewind runs in the agent and dies with it. The next agent aborts a running clone and adopts a mysqld that was already
            // started, so no start happens after the agent's death.
            if (life != node.AgentLife
                && (effect is StartMysqld or RewindBinlog or ReadOwnLog or ReseedServer || world.Random.NextDouble() < 0.5))
            {
                return;
            }

            if (effect is ReseedServer interrupted && mysqld != node.Mysqld.Life)
            {
                GiveUp(node, interrupted, "mysqld ended while it was cloned", Reply);
                return;
            }

            if (effect is not (ProbeMysqld or WriteMarker) && !world.Healed && world.Random.NextDouble() < world.Weights.EffectFailure)
            {
                if (effect is ReseedServer failed)
                {
                    GiveUp(node, failed, "injected", Reply);
                    return;
                }

                Reply(Failed("injected"));
                return;
            }

            if (life == node.AgentLife)
            {
                node.Mysqld.TakeLock(life);
            }

            if (NeedsServer(effect) && effect is not ReseedServer && mysqld != node.Mysqld.Life)
            {
                // Its connection ended with that process: a statement does not move to the next one.
                Reply(Failed("the connection to mysqld is lost"));
                return;
            }

            if (effect is ReseedServer reseed)
            {
                Reseed(world, node, reseed, life, donor, Reply);
                return;
            }

            DoAfterLogins(
                world, node, effect, life, early is null ? Reply : result => Reply(((StopReceiving)effect).Returns(early, result)));
        });
    }

    private static void Fence(World world, SimNode node, long life, Reason why)
    {
        if (life == node.AgentLife)
        {
            world.Checkers.Killing(node, why);
            node.KillMysqld("killed by its agent", world.Mutation.Effects.FencesByShutdown);
        }
    }

    private static void Do(World world, SimNode node, Effect effect, long life, Action<EffectResult> tell)
    {
        var mysqld = node.Mysqld;
        if (NeedsServer(effect) && !mysqld.Running)
        {
            tell(Failed("mysqld does not run"));
            return;
        }

        switch (effect)
        {
            case InitialiseData initialise:
                tell(Initialise(mysqld, initialise));
                break;
            case CloseData:
                tell(new EffectResult());
                break;
            case StartMysqld when node.Space?.Free < DiskSpace.MinFree:
                tell(Failed("the disk is full"));
                break;
            case StartMysqld when mysqld.CannotStart || mysqld.SystemFileLost || !mysqld.OpenData():
                tell(Failed("mysqld ended right after its start"));
                break;
            case StartMysqld start:
                RemoveFolders(world, node, Start(node, start, life), life, tell);
                break;
            case ApplySettings apply:
                tell(mysqld.Apply(apply));
                break;
            case CheckSettings check:
                tell(SimMysqld.Check(check));
                break;
            case ReadOwnLog read:
                tell(mysqld.Running ? Failed("the data is in use")
                    : mysqld.LogUnreadable ? Failed("its last log is damaged")
                    : read.Returns(new ServerAtRest(mysqld.Uuid, read.Began.Union(mysqld.Purged).Union(mysqld.Logged))));
                break;
            case RunRequest asked:
                tell(asked.Returns(new OperatorAnswer(OperatorOutcome.Done, new Reason("user", $"node {node.Number}"))
                {
                    User = asked.Request.GetType().Name,
                    Password = Secret,
                }));
                break;
            case RewindBinlog rewind:
                Rewind(world, node, rewind, life, tell);
                break;
            case ProbeMysqld:
                tell(Probe(world, node, life));
                break;
            case StopReceiving when mysqld.StopTimeouts > 0:
                mysqld.StopTimeouts--;
                tell(new EffectResult { Failure = new MySqlHa.Model.Reason("unknown", "did not answer in time") });
                break;
            case StopReceiving stop:
                var held = world.Mutation.Effects.KeepsReceiving ? mysqld.Holds : mysqld.StopReceiver();
                if (!mysqld.Executed.Contains(held) && !world.Mutation.Effects.PromisesWithoutApplying)
                {
                    mysqld.StartApplier();
                }

                tell(stop.Returns(held, Good(node)));
                break;
            case ReadRelayLog read:
                tell(ReadRelayLog(node, read));
                break;
            case ReceiveCommits commits:
                tell(ReceiveCommits(world, node, commits, life));
                break;
            case FollowSource follow:
                var (refusal, lost) = mysqld.Follow(world.Node(follow.Leader.Id), follow.SemiSync, follow.ReportedFinalSet);
                tell(follow.Returns(lost, Good(node) with { Failure = refusal is null ? null : Failed(refusal).Failure }));
                break;
            case RequireAcks or PurgeLogs or DelayCommits or FindDiskConsumers or EndClients:
                tell(Maintain(node, effect));
                break;
            case DropRelayLog or DiscardData or RepairTables:
                Repair(world, node, effect, tell);
                break;
            case AwaitApplied wait:
                WaitUntilApplied(world, node, wait, tell);
                break;
            case PromoteServer promote:
                Promote(world, node, promote, life, tell);
                break;
            case ForgetSource:
                tell(RemoveSource(node));
                break;
            case SetAccess set:
                mysqld.AccountGate.Interrupt();
                mysqld.SetAccess(set.Access.LetIn, set.Access.LockedOut);
                tell(Good(node));
                break;
            case HoldAccountStatements hold:
                mysqld.AccountGate.Set(life == node.AgentLife ? hold.Mode : mysqld.AccountGate.Mode);
                tell(new EffectResult());
                break;
            case StartApplier or FreeApplier or ProbeClients:
                tell(Clients(world, node, effect));
                break;
            case WriteMarker:
                void Done(bool ok) => tell(ok ? new EffectResult() : Failed("not acknowledged"));
                mysqld.Write(world.NextContent(), agent: true, ok =>
                {
                    if (mysqld.MarkerDelay == TimeSpan.Zero)
                    {
                        Done(ok);
                    }
                    else
                    {
                        world.After((int)mysqld.MarkerDelay.TotalMicroseconds, () => Done(ok));
                    }
                });
                break;
            case OpenServerToClients:
                mysqld.SetOffline(false);
                tell(Good(node));
                break;
            case ReadErrants read:
                tell(ReadErrants(mysqld, read));
                break;
            case CommitErrants taken:
                Absorb(node, taken, tell);
                break;
            case PassKnownEnd pass:
                tell(mysqld.SkipKnownEnd(pass.Force) ? Good(node)
                    : new EffectResult { Failure = new MySqlHa.Model.Reason("ended-otherwise", "it ended otherwise here") });
                break;
            case EnableEvents:
                tell(mysqld.RunEvents() ? new EffectResult() : Failed("read-only"));
                break;
            case DemoteServer demote:
                Demote(world, node, demote, world.Now, mysqld.Life, tell);
                break;
            default:
                throw new InvalidOperationException(effect.GetType().Name);
        }
    }

    private static void Rewind(World world, SimNode node, RewindBinlog rewind, long life, Action<EffectResult> tell)
    {
        var mysqld = node.Mysqld;
        var faults = world.Mutation.Effects;
        var made = faults.ForgetsArchives ? null : mysqld.Archives.GetValueOrDefault(rewind.Epoch);
        var keep = faults.CutsTooMuch ? rewind.Began : rewind.Keep;
        var (tail, refusal) = mysqld.TailBeyond(keep, rewind.Began);
        if (refusal is not null || mysqld.Running || (mysqld.Uuid != rewind.ServerUuid && tail.Count > 0))
        {
            tell(Failed(refusal ?? "the data is in use, or another server's"));
            return;
        }

        if (tail.Count == 0)
        {
            tell(rewind.Returns(made));
            return;
        }

        var set = tail.Aggregate(GtidSet.Empty, (all, t) => all.Union(t.Gtid));
        if (!faults.CutsUnarchived)
        {
            made ??= new ArchivedTail(node.Id, set, $"archive/epoch-{rewind.Epoch}-{rewind.ServerUuid}", DateTimeOffset.UnixEpoch);
            mysqld.Archives[rewind.Epoch] = made;
            world.Checkers.Archived(set);
        }

        // The agent may die between any two of these.
        void Then(Action action) => world.After(world.Random.Next(1_000, 10_000) + (int)mysqld.RewindPause.TotalMicroseconds, () =>
            node.WhenAwake(SimProcess.Agent, () =>
            {
                if (life == node.AgentLife && !mysqld.Running)
                {
                    action();
                }
            }));
        Then(() =>
        {
            world.Checkers.Cutting(node, tail);
            world.Log(node, $"cuts {set}");
            mysqld.Cut(tail);
            Then(() => tell(rewind.Returns(made)));
        });
    }

    private static EffectResult Good(SimNode node) => new() { Status = node.Mysqld.Running ? node.Mysqld.Status() : null };

    private static EffectResult Failed(string text) => new() { Failure = new MySqlHa.Model.Reason("failed", text) };
}
