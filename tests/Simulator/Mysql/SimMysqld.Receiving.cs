using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>The receiving side: receiver, relay log and applier.</summary>
internal sealed partial class SimMysqld
{
    private bool _applies;
    private int _applied; // length of a relay log prefix that is also in the binary log; may lag behind
    private int? _torn; // the relay log is unreadable from this index on, including anything received later

    /// <summary>How many times STOP REPLICA IO_THREAD will time out because the receiver is trying to connect.</summary>
    public int StopTimeouts { get; set; }

    /// <summary>What the agent finds wrong with the files of the relay log.</summary>
    public string RelayLogProblem => _torn is null ? "" : "its last file is gone";

    /// <summary>The channel's configured source, whether or not a receiver runs.</summary>
    public SimNode? Source { get; private set; }

    /// <summary>Creates and unlocks accounts; locks others and disconnects their receivers.</summary>
    public void SetAccess(IEnumerable<NodeId> letIn, IEnumerable<NodeId> lockedOut)
    {
        LetIn.UnionWith(letIn);
        LetIn.ExceptWith(lockedOut);
        foreach (var dump in Dumps.Where(d => !LetIn.Contains(d.Follower.Id)).ToList())
        {
            dump.Drop();
        }
    }

    /// <summary>RESET REPLICA ALL. Returns false if a received transaction is not applied.</summary>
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
    /// If the applier has stopped at the end of an XA transaction that already ended here, commits an empty transaction with that GTID and
    /// resumes. Returns false if the local outcome differs.
    /// </summary>
    public bool SkipKnownEnd(bool force)
    {
        if (ApplierErrorNumber != UnknownBranch || _applied >= Relay.Count)
        {
            return true;
        }

        var next = Relay[_applied];
        if (!force && next.Xa is { } xa && Branches.EndOf(xa.Branch) is { } commit && commit != xa.Commit)
        {
            return false;
        }

        var empty = next with { Xa = null };
        Log(empty);
        CommitInEngine(empty);
        StartApplier();
        return true;
    }

    /// <summary>STOP REPLICA IO_THREAD. Returns the held transactions, which a promise reports.</summary>
    public GtidSet StopReceiver()
    {
        Receiver?.Stop();
        Receiver = null;
        return Holds;
    }

    /// <summary>STOP REPLICA SQL_THREAD.</summary>
    public void StopApplier() => _applies = false;

    /// <summary>Loses the unsynced part of the relay log: its last file is empty, zeroed or missing.</summary>
    public void TearRelayLog(bool all = false)
    {
        TruncateRelay(all ? 0 : RelaySynced);
        _torn = Relay.Count;
    }

    /// <summary>The host writes its page cache to the disk.</summary>
    public void SyncRelayLog() => RelaySynced = Relay.Count;

    private void TruncateRelay(int keep)
    {
        world.Checkers.AllowLoss(node);
        Relay.Skip(keep).ToList().ForEach(t => _relayed.Remove((t.Source, t.Number)));
        Relay.RemoveRange(keep, Relay.Count - keep);
        _applied = 0;
        Received = Relay.Aggregate(GtidSet.Empty, (set, t) => set.Union(t.Gtid));
    }

    /// <summary>RESET REPLICA ALL, even with unapplied transactions.</summary>
    public void DropRelayLog()
    {
        _ = StopReceiver();
        PurgeRelay();
        Source = null;
        (_applies, ApplierErrorNumber) = (false, 0);
    }

    /// <summary>
    /// Follows a source. Refused if disabling semi-sync would confirm waiting commits. <c>Lost</c> contains received transactions that were
    /// deleted with the relay log.
    /// </summary>
    /// <param name="afterFinalSet">Any waiting commits were written after this server had become read-only for good.</param>
    public (string? Refusal, GtidSet Lost) Follow(SimNode source, bool semiSync, bool afterFinalSet = false)
    {
        if (Channel.Exists && world.Mutation.Effects.NamesNoChannel)
        {
            return ("error 3079: there are several channels", GtidSet.Empty);
        }

        _ = Channel.Remove();
        if (ReadOnly && afterFinalSet)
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
                // The applier just failed, so changing the source deletes the relay log. The agent notices this and marks its
                // acknowledgement history as doubtful.
                world.Checkers.AllowLoss(node);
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

    /// <summary>Switching semi-sync off confirms every waiting commit.</summary>
    private void CompleteAll()
    {
        foreach (var commit in _waiting.ToList())
        {
            _ = _waiting.Remove(commit);
            CommitInEngine(commit.Transaction);
            if (!commit.Gone)
            {
                commit.Reply(true);
            }
        }
    }

    /// <summary>CHANGE REPLICATION SOURCE: if neither thread runs, as after each start, MySQL deletes the relay log.</summary>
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

    /// <summary>Writes a received transaction to the relay log. Returns true if it was new.</summary>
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

        Large.Arrived(transaction);
        Relay.Add(transaction);
        Connections.Keep(transaction, Source);
        _relayed[(transaction.Source, transaction.Number)] = transaction.Content;
        Received = Received.Union(transaction.Gtid);
        RelaySynced = world.Random.Next(50) == 0 ? Relay.Count : RelaySynced;
        Apply();
        return true;
    }

    public void Apply()
    {
        if (_applying || !_applies || !Running || ApplierStalled || Large.RollsBack)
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
            // The applier stops at an empty file, but waits for a missing one.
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
        var extra = next.Size is { } size ? (int)Large.Applies(size).TotalMicroseconds : (next.Ddl as Ddl.AlterTable)?.Micros ?? 0;
        world.After(world.Random.Next(1, world.Weights.ApplyMicros) + extra, () =>
        {
            if (life != _life)
            {
                return;
            }

            _applying = false;
            if (_relayed.TryGetValue((next.Source, next.Number), out var content) && content == next.Content && !ApplierStalled)
            {
                if (!Branches.CanApply(next))
                {
                    EndApplier(UnknownBranch);
                    return;
                }

                Log(next);
                CommitInEngine(next);
                foreach (var dump in Dumps.ToList())
                {
                    dump.Pump();
                }
            }

            Apply();
        });
    }
}
