using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Faults of the data. They last until the data is repaired or replaced.</summary>
internal sealed partial class SimMysqld
{
    private GtidSet? _damagedLogEnd;

    /// <summary>The table with all rows of the model.</summary>
    public static readonly TableName Table = new("shop", "orders");

    /// <summary>Rows that are missing although their transactions are executed.</summary>
    public HashSet<long> LostRows { get; } = [];

    /// <summary>A clone copies this.</summary>
    public bool PageDamaged { get; set; }

    /// <summary>A file is missing without which mysqld does not start.</summary>
    public bool SystemFileLost { get; set; }

    /// <summary>Every receiver that connects to this server fails.</summary>
    public bool BinlogDamaged { get; private set; }

    /// <summary>This server's receiver fails, whatever its source.</summary>
    public bool ReceiverBroken { get; private set; }

    /// <summary>An error of the applier names its table.</summary>
    public bool ErrorsNameTable { get; set; }

    public bool IsBeingRepaired { get; set; }

    public void LoseRow(long row) => _ = Rows.Remove(row) && LostRows.Add(row);

    public void DamageBinlog()
    {
        (BinlogDamaged, _damagedLogEnd) = (true, null);
        Dumps.ToList().ForEach(dump => dump.Drop());
    }

    /// <summary>Begins a new log, as each start does, and as the agent does when it finds the damage.</summary>
    public void RotateDamagedLog() => _damagedLogEnd ??= BinlogDamaged ? Logged : null;

    /// <summary>A follower that holds all of the damaged log is served from the next one.</summary>
    public bool CannotServe(SimMysqld follower) => BinlogDamaged && (_damagedLogEnd is not { } end || !follower.Holds.Contains(end));

    public void BreakReceiver()
    {
        ReceiverBroken = true;
        Receiver?.Drop();
    }

    /// <summary>Takes the leader's rows and purges the binary logs.</summary>
    public void RepairFrom(SimMysqld leader)
    {
        Rows.UnionWith(LostRows.Where(leader.Rows.Contains));
        Rows.ExceptWith(leader.LostRows);
        LostRows.Clear();
        LostRows.UnionWith(leader.LostRows);
        ClearConflicts();
        (Purged, BinlogDamaged) = (Executed, false);
    }

    /// <param name="donor">Null: the data is new.</param>
    private void TakeDefectsOf(SimMysqld? donor)
    {
        (PageDamaged, SystemFileLost, BinlogDamaged, ReceiverBroken) = (donor?.PageDamaged ?? false, false, false, false);
        LostRows.Clear();
        LostRows.UnionWith(donor?.LostRows ?? []);
    }
}
