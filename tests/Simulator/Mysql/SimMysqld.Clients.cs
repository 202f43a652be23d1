using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Client locks, long statements, and conflicts that stop the applier.</summary>
internal sealed partial class SimMysqld
{
    /// <summary>innodb_lock_wait_timeout, and all retries of the applier.</summary>
    private static readonly TimeSpan LockWait = TimeSpan.FromSeconds(4);

    private const int UnknownBranch = 1397;
    private readonly HashSet<long> _conflicts = [];
    private bool _waitsForReader;
    private bool _readerHoldsOneTable;

    /// <summary>A client's session holds a lock that the applier needs, and never releases it by itself.</summary>
    public bool ReaderHolds { get; private set; }

    /// <summary>That lock is a row lock, so the applier times out and stays stopped.</summary>
    public bool ReaderHoldsRows { get; private set; }

    /// <summary>The error that stopped the applier; 0 if there was none since its last start.</summary>
    public int ApplierErrorNumber { get; private set; }

    /// <summary>Since when a client's statement has been writing; SET GLOBAL super_read_only waits for it. Null: none runs.</summary>
    public Instant? StatementSince { get; private set; }

    /// <summary>Starts a client statement that never ends by itself, if the server accepts writes.</summary>
    public void BeginStatement() => StatementSince = TakesClientWrites ? StatementSince ?? world.Now : null;

    /// <summary>The statement has finished or was killed.</summary>
    public void EndStatement() => StatementSince = null;

    /// <summary>Makes a reader take locks. Returns false if the server accepts no clients.</summary>
    /// <param name="oneTable">Locks only the table of the rows, so a transaction that changes nothing passes.</param>
    public bool HoldByReader(bool rows = false, bool oneTable = false)
    {
        (ReaderHolds, ReaderHoldsRows, _readerHoldsOneTable) = (Running && !Offline, rows, oneTable);
        return ReaderHolds;
    }

    /// <summary>Readers that hold locks disconnect or are killed.</summary>
    public void EndReaders()
    {
        ReaderHolds = false;
        Apply();
    }

    /// <summary>Disconnects all clients.</summary>
    private void EndClients()
    {
        EndReaders();
        EndStatement();
        Connections.EndAll();
        AccountGate.Interrupt();
    }

    /// <summary>Adds local data that conflicts with a future row.</summary>
    public void AddConflict(long content) => _conflicts.Add(content);

    /// <summary>An operator removes the conflicting data.</summary>
    public void ClearConflicts() => _conflicts.Clear();

    /// <summary>Returns true if the applier cannot apply this transaction now.</summary>
    private bool Collides(Transaction next)
    {
        if (ReaderHolds && !(_readerHoldsOneTable && next.Content == 0))
        {
            WaitForReader();
            return true;
        }

        if (MeetsFolder(next.Ddl))
        {
            EndApplier(FolderExists);
            return true;
        }

        if (_conflicts.Contains(next.Content) || IsTooNew(next))
        {
            EndApplier(error: IsTooNew(next) ? 1064 : 1062);
            return true;
        }

        return false;
    }

    private void WaitForReader()
    {
        if (_waitsForReader || !ReaderHoldsRows)
        {
            return;
        }

        _waitsForReader = true;
        var life = _life;
        world.After((int)LockWait.TotalMicroseconds, () =>
        {
            _waitsForReader = false;
            if (life == _life && ReaderHolds && _applies)
            {
                EndApplier(error: 1205);
            }
        });
    }

    private void EndApplier(int error)
    {
        world.Log(node, $"the applier ends with error {error}");
        (_applies, ApplierErrorNumber) = (false, error);
    }
}
