using MySqlHa.Model;

namespace MySqlHa.Tests.Simulation;

/// <summary>The receiving side: receiver, relay log and applier.</summary>
internal sealed partial class SimMysqld
{
    private bool _applies;
    private int _applied; // of the relay log, from its beginning, what the binary log holds too: no more than that
    private int? _torn; // from here on the relay log cannot be read, whatever is received behind it

    /// <summary>So often STOP REPLICA IO_THREAD does not return in time: the receiver tries to connect.</summary>
    public int StopsInVain { get; set; }

    /// <summary>What the agent finds wrong with the files of the relay log.</summary>
    public string RelayLogProblem => _torn is null ? "" : "its last file is gone";

    /// <summary>Whom the channel names, with a receiver or without.</summary>
    public SimNode? Source { get; private set; }

    /// <summary>Makes and unlocks accounts, locks others and cuts their receivers off.</summary>
    public void SetAccess(IEnumerable<NodeId> letIn, IEnumerable<NodeId> lockedOut)
    {
        LetIn.UnionWith(letIn);
        LetIn.ExceptWith(lockedOut);
        foreach (var dump in Dumps.Where(d => !LetIn.Contains(d.Follower.Id)).ToList())
        {
            dump.Drop();
        }
    }

    /// <summary>RESET REPLICA ALL. False where something received is not applied.</summary>
    public bool ForgetSource()
    {
        if (!Executed.Contains(Received))
        {
            return false;
        }

        DropRelayLog();
        return true;
    }

    /// <summary>START REPLICA SQL_THREAD.</summary>
    public void StartApplier()
    {
        (_applies, ApplierErrorNumber) = (true, 0);
        Apply();
    }

    /// <summary>
    /// The applier stands at the end of an XA transaction that has its end here: an empty transaction takes that one's identifier, and it
    /// goes on. False: it ended otherwise here.
    /// </summary>
    public bool PassKnownEnd(bool whatever)
    {
        if (ApplierErrorNumber != UnknownBranch || _applied >= Relay.Count)
        {
            return true;
        }

        var next = Relay[_applied];
        if (!whatever && next.Xa is { } xa && Branches.EndOf(xa.Branch) is { } commit && commit != xa.Commit)
        {
            return false;
        }

        var empty = next with { Xa = null };
        Log(empty);
        Commit1(empty);
        StartApplier();
        return true;
    }

    /// <summary>STOP REPLICA IO_THREAD: what was received until now is what a promise names.</summary>
    public GtidSet StopReceiver()
    {
        Receiver?.Stop();
        Receiver = null;
        return Holds;
    }

    /// <summary>STOP REPLICA SQL_THREAD.</summary>
    public void StopApplier() => _applies = false;

    /// <summary>What is not synced of the relay log is lost with its last file: that is empty, full of zeros, or gone.</summary>
    public void TearRelayLog(bool all = false)
    {
        KeepOfRelay(all ? 0 : RelaySynced);
        _torn = Relay.Count;
    }

    /// <summary>The host writes its page cache to the disk.</summary>
    public void SyncRelayLog() => RelaySynced = Relay.Count;

    private void KeepOfRelay(int keep)
    {
        world.Checkers.GivesUp(node);
        Relay.Skip(keep).ToList().ForEach(t => _relayed.Remove((t.Source, t.Number)));
        Relay.RemoveRange(keep, Relay.Count - keep);
        _applied = 0;
        Received = Relay.Aggregate(GtidSet.Empty, (set, t) => set.Union(t.Gtid));
    }

    /// <summary>RESET REPLICA ALL, whatever is applied.</summary>
    public void DropRelayLog()
    {
        _ = StopReceiver();
        PurgeRelay();
        Source = null;
        (_applies, ApplierErrorNumber) = (false, 0);
    }

    /// <summary>
    /// Refused where turning semi-sync off would tell each waiting client OK. What is lost was received, and went with the relay log.
    /// </summary>
    /// <param name="afterLastWord">What waits was written after this server had become read-only for good.</param>
    public (string? Refusal, GtidSet Lost) Follow(SimNode source, bool semiSync, bool afterLastWord = false)
    {
        if (ReadOnly && afterLastWord)
        {
            CompleteAll();
        }

        if (!ReadOnly || _waiting.Count > 0)
        {
            return (ReadOnly ? "sessions wait" : "writable", GtidSet.Empty);
        }

        if (!_applies && ApplierErrorNumber == UnknownBranch)
        {
            return ("the applier stands before an unknown XA transaction", GtidSet.Empty);
        }

        if (SemiSyncSource)
        {
            SetOffline(true);
        }

        var held = StopReceiver();
        SemiSyncSource = RunsEvents = false;
        if (world.Mutation.Effects.MovesWithBothOff)
        {
            _applies = false;
        }
        else
        {
            StartApplier();
            if (ApplierErrorNumber > 0)
            {
                // It ended at that very moment, and the relay log goes with the old source. The agent sees that, and doubts its receipts.
                world.Checkers.GivesUp(node);
            }
        }

        ChangeSource(source);
        world.Checkers.KeepsWhatItHolds(node);
        if (!world.Mutation.Effects.MovesWithBothOff && held.Minus(Holds) is { IsEmpty: false } lost)
        {
            return (null, lost);
        }

        Offline = false;
        Receiver = new SimReceiver(world, source, node, semiSync);
        Receiver.Connect();
        StartApplier();
        return (null, GtidSet.Empty);
    }

    /// <summary>Semi-sync is switched off: each client that waits is told OK.</summary>
    private void CompleteAll()
    {
        foreach (var commit in _waiting.ToList())
        {
            _ = _waiting.Remove(commit);
            Commit1(commit.Transaction);
            if (!commit.Gone)
            {
                commit.Told(true);
            }
        }
    }

    /// <summary>CHANGE REPLICATION SOURCE: where neither thread runs, as after each start, MySQL deletes the relay log.</summary>
    private void ChangeSource(SimNode source)
    {
        if (!_applies)
        {
            PurgeRelay();
        }

        Source = source;
    }

    private void PurgeRelay()
    {
        Relay.Clear();
        _relayed.Clear();
        _applied = 0;
        Received = GtidSet.Empty;
        RelaySynced = 0;
        _torn = null;
    }

    /// <summary>The receiver wrote a transaction to the relay log; true: it was news.</summary>
    public bool Receive(Transaction transaction)
    {
        if (transaction.ServerId == node.Number + 1 && world.Mutation.Effects.SkipsOwnServerId)
        {
            return false;
        }

        if (Executed.Contains(transaction.Source, transaction.Number) || Received.Contains(transaction.Source, transaction.Number))
        {
            return false;
        }

        Relay.Add(transaction);
        _relayed[(transaction.Source, transaction.Number)] = transaction.Content;
        Received = Received.Union(transaction.Gtid);
        RelaySynced = world.Random.Next(50) == 0 ? Relay.Count : RelaySynced;
        Apply();
        return true;
    }

    public void Apply()
    {
        if (_applying || !_applies || !Running || ApplierStalled)
        {
            return;
        }

        var readable = _torn ?? Relay.Count;
        while (_applied < readable && _known.ContainsKey((Relay[_applied].Source, Relay[_applied].Number)))
        {
            _applied++;
        }

        if (_applied == readable)
        {
            // Of an empty file the applier is told, and ends; one that is gone it waits for.
            _applies = _torn is null || _torn % 2 == 0;
            return;
        }

        var next = Relay[_applied];
        if (Collides(next))
        {
            return;
        }

        _applying = true;
        var life = _life;
        world.After(world.Random.Next(1, world.Weights.ApplyMicros) + (next.Ddl is Ddl.AlterTable alter ? alter.Micros : 0), () =>
        {
            if (life != _life)
            {
                return;
            }

            _applying = false;
            if (_relayed.TryGetValue((next.Source, next.Number), out var content) && content == next.Content && !ApplierStalled)
            {
                if (!Branches.CanTake(next))
                {
                    EndApplier(UnknownBranch);
                    return;
                }

                Log(next);
                Commit1(next);
                foreach (var dump in Dumps.ToList())
                {
                    dump.Pump();
                }
            }

            Apply();
        });
    }
}
