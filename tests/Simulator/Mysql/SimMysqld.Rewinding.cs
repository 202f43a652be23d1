using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// Binary log files. Only the last can be cut, while mysqld is down. At the next start the engine rolls back prepared transactions that are
/// no longer in the log, but keeps committed ones.
/// </summary>
internal sealed partial class SimMysqld
{
    private int _lastFile;
    private bool _endedInOrder;
    private int _stray;

    /// <summary>The tails archived before a cut, by epoch. They are on the host's disk and survive the agent.</summary>
    public Dictionary<long, ArchivedTail> Archives { get; } = [];

    /// <summary>How often the data was replaced by another server's.</summary>
    public int Clones { get; private set; }

    /// <summary>How long a rewind pauses between archiving and cutting, and between cutting and reporting.</summary>
    public TimeSpan RewindPause { get; set; }

    /// <summary>Semi-sync was disabled manually since this mysqld started, and the agent has not probed since.</summary>
    public bool UnnoticedSemiSyncOff { get; set; }

    /// <summary>An administrator bypasses the agent with SET GLOBAL rpl_semi_sync_source_enabled = OFF.</summary>
    public void SwitchSemiSyncOff() => (SemiSyncSource, UnnoticedSemiSyncOff) = (false, true);

    /// <summary>The engine keeps a row that no transaction accounts for.</summary>
    public void KeepStray()
    {
        _stray++;
        _ = Rows.Add(world.NextContent());
    }

    public bool IsCommitted(Transaction transaction) => Executed.Contains(transaction.Source, transaction.Number);

    /// <summary>SHUTDOWN or SIGTERM: confirms every waiting commit.</summary>
    public void Shutdown()
    {
        foreach (var commit in _waiting.Where(c => !c.Gone))
        {
            commit.Reply(true);
        }

        _waiting.Clear();
        Die();
        _endedInOrder = true;
    }

    /// <summary>What the last file holds beyond a set, or why it must not be cut.</summary>
    public (IReadOnlyList<Transaction> Tail, string? Refusal) TailBeyond(GtidSet keep, GtidSet began)
    {
        var first = Binlog.FindIndex(t => !keep.Contains(t.Gtid));
        if (first < 0)
        {
            return ([], null);
        }

        var tail = Binlog[first..];
        var careless = world.Mutation.Effects.CutsWhatItBeganWith;
        return _endedInOrder ? ([], "it was closed in order")
            : first < _lastFile && !careless ? ([], "an earlier file holds some too")
            : tail.Any(t => keep.Contains(t.Gtid)) ? ([], "what is to be kept follows on what is not")
            : tail.Any(t => t.Xa is not null || t.Content == 0) ? ([], "what the engine does not undo is in it")
            : world.Mutation.Effects.RefusesKeptXa && Binlog.Skip(_lastFile).Any(t => t.Xa is not null) ? ([], "XA is in its file")
            : tail.Any(t => began.Contains(t.Gtid)) && !careless ? ([], "committed before this server led")
            : (tail, null);
    }

    /// <summary>Cuts the tail while mysqld is down, and replaces the server_uuid that numbered it.</summary>
    public void Cut(IReadOnlyList<Transaction> tail)
    {
        world.Tally.Count("rewinds");
        Flushes?.Engine.Cut(tail.Count);
        foreach (var transaction in tail)
        {
            _ = Binlog.Remove(transaction);
            UndoDdl(transaction);
            _ = _known.Remove((transaction.Source, transaction.Number));
            Purged = IsCommitted(transaction) ? Purged.Union(transaction.Gtid) : Purged;
        }

        _applied = 0;
        Uuid = world.Mutation.Effects.KeepsServerUuid ? Uuid : NewUuid();
        _ownNumber = 0;
    }

    /// <summary>Expires all binary logs except the last, which is empty.</summary>
    public void ExpireLogs() => Purged = Executed;

    /// <summary>PURGE BINARY LOGS: returns the number of purged transactions.</summary>
    public long PurgeLogs(GtidSet had)
    {
        var gone = Executed.Minus(Executed.Minus(had)).Minus(Purged);
        Purged = Purged.Union(gone);
        return gone.Count;
    }

    private void BeginLog() => (_lastFile, _endedInOrder, UnnoticedSemiSyncOff) = (Binlog.Count, false, false);
}
