using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>The moments of a recovery at which the power can fail.</summary>
internal enum RecoveryMoment
{
    DuringReplay,
    BeforeStart,
    DuringStart,
}

/// <summary>R24: a model of the agent's <c>FlushSwitch</c> and <c>TailReplay</c> around the real <see cref="ReplayPlan"/>.</summary>
internal sealed class SimFlushSwitch(World world, SimNode node)
{
    private const int StepMicros = 200_000;

    // The life of the agent that wrote the note; null: there is no note.
    private long? _noteBy;

    public SimEngine Engine { get; } = new(world, node);

    /// <summary>Asked before each step of a switch: whether the node is to use one flush.</summary>
    public Func<bool> IsWanted { get; set; } = () => true;

    /// <summary>Asked at each moment of a recovery, until the world is healed.</summary>
    public Func<RecoveryMoment, bool> PowerFails { get; set; } = _ => false;

    private EffectFaults Faults => world.Mutation.Effects;

    /// <summary>Configures one flush on a node that has no commit in progress.</summary>
    public static SimFlushSwitch Configure(World world, SimNode node)
    {
        var flushes = new SimFlushSwitch(world, node);
        node.Mysqld.Flushes = flushes;
        flushes.KeepSwitching();
        return flushes;
    }

    public void DropData()
    {
        _noteBy = null;
        Engine.Reset();
    }

    /// <summary>Runs the agent's recovery, and then that of a normal start. False: the power has failed.</summary>
    public bool Recover()
    {
        var outlivedServer = _noteBy == node.AgentLife;
        var needsReplay = _noteBy is not null && !outlivedServer;
        if (outlivedServer && !Faults.SkipsSyncAfterKill)
        {
            world.Tally.Count("caches synced after a kill");
            Engine.Sync();
        }

        if (needsReplay && !Faults.SkipsReplay)
        {
            _noteBy = Faults.RemovesNoteEarly ? null : _noteBy;
            Replay();
            if (LosesPower(RecoveryMoment.DuringReplay))
            {
                return false;
            }

            Engine.Sync();
        }

        _noteBy = Faults.RemovesNoteLate ? _noteBy : null;
        if (LosesPower(RecoveryMoment.BeforeStart))
        {
            return false;
        }

        Engine.CommitPrepared();
        if (LosesPower(RecoveryMoment.DuringStart))
        {
            return false;
        }

        Engine.Open();
        _noteBy = null;
        return true;
    }

    /// <summary>Replays the end of the log, without the final sync.</summary>
    public void Replay()
    {
        var inEngine = Engine.StartWithoutLog();
        var first = Engine.Files.Last(file => Faults.ReplaysOnlyLastFile || inEngine.Contains(file.Head)).Start;
        var plan = ReplayPlan.For(Engine.Log.Skip(first), inEngine);
        if (plan.Hole is { } hole)
        {
            world.Checkers.Fail("RowsMatchLog", $"n{node.Number} refuses the replay because of {hole.Source}:{hole.Number}");
        }

        var earlier = Engine.Log.Take(Faults.IgnoresEarlierXa ? 0 : first).Where(commit => commit.Branch is not null);
        SettleBranches(plan.Unsettled(earlier.Reverse(), IsPrepared, inEngine), inEngine);

        bool IsStored(LoggedCommit commit) => inEngine.Contains(commit.Source, commit.Number);
        IEnumerable<LoggedCommit> relayed = Faults switch
        {
            { ReplaysAllMissingGtids: true } => Engine.Log,
            { ReplaysAfterLastGtid: true } => Engine.Log.Skip(Engine.Log.FindLastIndex(IsStored) + 1),
            _ => plan.Replayed,
        };
        var applied = relayed.Where(commit => !IsStored(commit)).ToList(); // an applier skips the GTIDs that it has
        applied.ForEach(Engine.Apply);
        world.Tally.Count("transactions replayed", applied.Count);
        world.Log(node, $"replays {applied.Count} transactions");
    }

    private bool IsPrepared(string branch)
    {
        var statements = Engine.Log.FindAll(statement => statement.Branch == branch);
        var wasPreparedAtStart = statements[0].Kind != CommitKind.XaPrepare;
        return statements.FindLast(Engine.HasEffect) is { } last ? last.Kind == CommitKind.XaPrepare : wasPreparedAtStart;
    }

    private void SettleBranches(List<LoggedCommit> unsettled, GtidSet inEngine)
    {
        foreach (var statement in unsettled)
        {
            var isPrepare = statement.Kind == CommitKind.XaPrepare;
            var hasGtid = inEngine.Contains(statement.Source, statement.Number);
            var isWhollyLost = unsettled.Count(other => other.Branch == statement.Branch) > 1;
            var isSkipped = isPrepare
                ? Faults.SkipsLostXaPrepares || (isWhollyLost && Faults.SkipsPrepareOfOvertakenXa)
                : hasGtid && Faults.LeavesXaEndsUnfinished;
            if (isSkipped)
            {
                continue;
            }

            if (isPrepare)
            {
                world.Tally.Count(hasGtid ? "XA PREPAREs with a stored GTID repeated" : "XA PREPAREs without a stored GTID repeated");
            }
            else if (!hasGtid && !Faults.EndsXaWithoutGtid)
            {
                world.Tally.Count("overtaken XA ends repeated");
                Engine.StoreGtid(statement);
            }

            Engine.StoreEffect(statement);
        }
    }

    private bool LosesPower(RecoveryMoment moment)
    {
        if (world.Healed || !PowerFails(moment))
        {
            return false;
        }

        world.Fault(node, $"power lost {moment}", $"power lost {moment}");
        node.LosePower();
        world.After(500_000, node.StartAgent);
        return true;
    }

    /// <summary>Takes one step at a time, so that commits and faults come between the note and the setting.</summary>
    private void KeepSwitching()
    {
        world.After(StepMicros, KeepSwitching);
        if (!node.AgentUp || !node.Mysqld.Running || node.Frozen(SimProcess.Agent) || node.Frozen(SimProcess.Mysqld))
        {
            return;
        }

        if (IsWanted() && !node.Mysqld.HalfMade)
        {
            var isNoteDue = Faults.WritesNoteLate ? Engine.SkipsSync : _noteBy != node.AgentLife;
            if (isNoteDue)
            {
                _noteBy = node.AgentLife;
            }
            else
            {
                Engine.SkipsSync = true;
            }
        }
        else if (Engine.SkipsSync)
        {
            Engine.SkipsSync = false;
        }
        else
        {
            Engine.Sync();
            _noteBy = null;
        }
    }
}
